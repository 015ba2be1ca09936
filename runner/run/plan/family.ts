/** The shape of a family of rounds, and how a table of families becomes the rounds of a plan. */
import { defined } from '../../shared/defined.js';
import { PRIORITY, type StoredFamily } from '../../store/families.js';
import type { Round } from '../../store/rounds.js';
import type { RoundDrawer } from './round-drawer.js';
import type { RunShape } from './run-shape.js';

/** With --time, no budget is more than this share of the load. */
export const BUDGET_SHARE = 0.25;
/** A plan has a repeat for every two seconds of load, up to the limit. A family that runs out starts over. */
const REPEATS = { everyMs: 2000, most: 120 };

/** What the budgets and the extra rounds depend on. */
export type Extent = Pick<RunShape, 'isComplete' | 'fixedTimeMs'>;

/** The fields of a family that may depend on the run. */
type Varying = 'priority' | 'share' | 'budgetMs' | 'joins';

export interface FamilyRule<Run extends Extent = RunShape> extends Omit<StoredFamily, Varying> {
  readonly description: string;
  /** By default, every run gets the family. */
  readonly suits?: (run: Run) => boolean;
  /** Defaults to `PRIORITY.usual`. */
  readonly priority?: number | ((run: Run) => number);
  readonly share: number | ((run: Run) => number);
  readonly joins?: (run: Run) => string | undefined;
  readonly budgetMs?: number | ((run: Run) => number | undefined);
  /** The rounds that every run owes the family. */
  readonly owed: (draw: RoundDrawer, run: Run) => readonly Round[];
  /** Whether a run has better uses for its time, so that those rounds are only extra. */
  readonly isDispensable?: (run: Run) => boolean;
  /** Further sequences, for a run that has time left. `--schedule complete` owes them too. */
  readonly extra?: (draw: RoundDrawer, run: Run) => readonly Round[];
  /** Rounds with other random choices, for a run that has played everything. Without them, the same ones repeat. */
  readonly repeats?: (draw: RoundDrawer, run: Run, count: number) => readonly Round[];
}

export interface DrawnFamilies {
  readonly families: StoredFamily[];
  readonly rounds: Round[];
}

/** Draws the rounds of the families that suit a run, with enough repeats for a load of `loadMs`. */
export function drawFamilies<Run extends Extent>(
  table: readonly FamilyRule<Run>[],
  run: Run,
  draw: RoundDrawer,
  loadMs: number,
): DrawnFamilies {
  const rules = table.filter((rule) => rule.suits?.(run) !== false);
  // All owed rounds are drawn first, so that no family loses one to the extra rounds of another.
  const usual = rules.map((rule) => rule.owed(draw, run));
  const drawn = rules
    .map((rule, i) => ({ rule, firsts: firstsOf(rule, usual[i] ?? [], rule.extra?.(draw, run) ?? [], run) }))
    .filter(({ firsts }) => firsts.length > 0);

  const repeatingShares = drawn.reduce(
    (sum, { rule }) => sum + (rule.repeats === undefined ? 0 : shareOf(rule, run)),
    0,
  );
  const repeatsPerShare = Math.min(REPEATS.most, loadMs / REPEATS.everyMs) / repeatingShares;
  const rounds = drawn.flatMap(({ rule, firsts }) => {
    const repeats = rule.repeats?.(draw, run, Math.ceil(shareOf(rule, run) * repeatsPerShare)) ?? [];
    return [...firsts, ...repeats].map((round) => ({ family: rule.name, ...round }));
  });
  return { families: drawn.map(({ rule }) => storedFamily(rule, run)), rounds };
}

function shareOf<Run extends Extent>({ share }: FamilyRule<Run>, run: Run): number {
  return typeof share === 'number' ? share : share(run);
}

function asOwed(rounds: readonly Round[]): readonly Round[] {
  return rounds.map((round) => ({ owed: 'once', ...round }));
}

/** A complete run begins with what a default run leaves out. */
function firstsOf<Run extends Extent>(
  rule: FamilyRule<Run>,
  usual: readonly Round[],
  extra: readonly Round[],
  run: Run,
): readonly Round[] {
  if (run.isComplete) return asOwed([...extra, ...usual]);
  return [...(rule.isDispensable?.(run) === true ? usual : asOwed(usual)), ...extra];
}

function storedFamily<Run extends Extent>(rule: FamilyRule<Run>, run: Run): StoredFamily {
  const { name, where, isCapped, priority = PRIORITY.usual } = rule;
  const budgetMs = typeof rule.budgetMs === 'function' ? rule.budgetMs(run) : rule.budgetMs;
  const hasBudget = budgetMs !== undefined && (!run.isComplete || isCapped === true);
  return {
    name,
    priority: typeof priority === 'number' ? priority : priority(run),
    share: shareOf(rule, run),
    ...defined({ where, isCapped, joins: rule.joins?.(run) }),
    ...(hasBudget && { budgetMs: Math.min(budgetMs, BUDGET_SHARE * run.fixedTimeMs) }),
  };
}
