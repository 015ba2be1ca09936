/** Fits a single run into --budget. What its start takes shows only when it runs, so the load's limit is set then. */
import { usageError } from '../../../src/options/option-spec.js';
import { TEST_OPTIONS, type TestOptions } from '../../../src/options/test-options.js';
import { PRIORITY, type StoredFamily } from '../../store/families.js';
import { assumedElectionMs, roundMs } from '../../store/round-length.js';
import { nemesesIn, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import type { Target } from '../target.js';
import { isSingleRun } from './from-options.js';

/** The family of the rounds that come first under a budget. */
export const EACH_KIND = {
  name: 'each-kind',
  description: 'Plays one fault of each nemesis, before the budget is used up.',
  priority: (PRIORITY.requested + PRIORITY.early) / 2,
  share: 1,
};

/** What follows the load takes about this long. A longer load also leaves more to read and to check. */
const END = { ms: 3000, withContainersMs: 10_000, shareOfBudget: 0.03 };
/** A sequence counts this many times as much as a single fault, because the run owes it anyway. */
const WORTH_OF_SEQUENCE = 2;
/** Most bugs need one of these, so even a small budget must reach them. Any other nemesis is worth 1. */
const WORTH_OF_NEMESIS: Readonly<Record<string, number>> = { kill: 8, pause: 4 };

/** Gives the plan its budget, if it has one. In a suite or with --runs, the budget only keeps runs from starting. */
export function withBudget(plan: Plan, options: Partial<TestOptions>, target: Target): Plan {
  const { budget: ms } = options;
  if (ms === undefined || !isSingleRun(options)) return plan;
  refuseBudget(options, target);
  const fixedMs = target.traits.restartsSlowly || target.provider.containers === true ? END.withContainersMs : END.ms;
  const endMs = Math.round((plan.timeoutFactor ?? 1) * fixedMs + END.shareOfBudget * ms);
  const command = `${plan.command} --budget ${TEST_OPTIONS.budget.format(ms)}`;
  return { ...plan, ...withEachKindFirst(plan), budget: { ms, endMs }, command };
}

function refuseBudget({ time }: Partial<TestOptions>, { provider, test }: Target): void {
  if (provider.virtual !== undefined)
    throw usageError(
      '--budget: there is only one run, and its time is simulated',
      'Use --runs 2 or more, or --time to set the length of a run.',
    );
  if (test.hasFixedFaults)
    throw usageError(
      '--budget cannot bound a single run of an application',
      'Use --time to set the length of its load, and --stepping off to save the time before that.',
    );
  if (time !== undefined)
    throw usageError(
      '--budget cannot be combined with --time in a single run',
      'Remove one of them. --time sets the length of the load, and --budget bounds the whole command.',
    );
}

/** Moves owed rounds that together have every nemesis into a family of their own. */
function withEachKindFirst(plan: Plan): Pick<Plan, 'rounds' | 'families'> {
  const { rounds, families } = plan;
  if (rounds === undefined || families === undefined) return {};
  const later = families.filter(({ priority, where }) => priority > EACH_KIND.priority && where === undefined);
  const movable = rounds.filter(({ owed, family }) => owed !== undefined && later.some(({ name }) => name === family));
  const chosen = coverOf(movable, assumedElectionMs(plan));
  const { description: _description, ...eachKind } = EACH_KIND;
  return {
    rounds: [
      ...rounds.filter((round) => !chosen.includes(round)),
      ...chosen.map((round) => ({ ...round, family: eachKind.name })),
    ],
    families: [...families.map(withProbeFirst), eachKind],
  };
}

/** VALID depends on the cuts that look for an unknown leader, and under a budget the load does not wait for them. */
function withProbeFirst(family: StoredFamily): StoredFamily {
  return family.where === 'each-minority' ? { ...family, priority: PRIORITY.probe } : family;
}

/** Takes the round that adds the most nemeses for its length, until none adds any. */
function coverOf(rounds: readonly Round[], electionMs: number): readonly Round[] {
  const chosen: Round[] = [];
  const worthOf = (round: Round): number => {
    const covered = nemesesIn(chosen);
    const added = [...nemesesIn([round])].filter((name) => !covered.has(name));
    const worth = added.reduce((sum, name) => sum + (WORTH_OF_NEMESIS[name] ?? 1), 0);
    const weight = round.owed === 'once' ? WORTH_OF_SEQUENCE : 1;
    return (weight * worth) / roundMs(round, electionMs);
  };
  for (;;) {
    const [best] = rounds.filter((round) => worthOf(round) > 0).toSorted((a, b) => worthOf(b) - worthOf(a));
    if (best === undefined) return chosen;
    chosen.push(best);
  }
}
