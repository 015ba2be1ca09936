/** Separates what a run has failed to test from what --part and --budget have kept it from. */
import { phaseStart } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { defined } from '../../shared/defined.js';
import { budgetLeftMs } from '../../store/budget.js';
import { wasMissed, type PlayedRounds, type Untested } from '../../store/rounds.js';
import type { Plan, StoredResults } from '../../store/schema.js';

/** A load that ends with less of its budget than this was ended by it. */
const USED_UP_MS = 1000;

/** The fields of the results that say how much of a whole run was played. */
export function roundsAndPortion(
  plan: Plan,
  rounds: PlayedRounds | undefined,
  notes: readonly Op[],
): Pick<StoredResults, 'rounds' | 'portion'> {
  const { part, elsewhere } = plan;
  const spentBudgetMs = hasUsedUpBudget(plan, notes) ? plan.budget?.ms : undefined;
  if (part === undefined && spentBudgetMs === undefined) return defined({ rounds });
  const untested = rounds?.untested;
  const portion = { ...defined({ part, spentBudgetMs, untested }), unfinished: unfinishedIn(plan, untested) };
  return { ...defined({ rounds: rounds && elsewhere ? withoutOtherParts(rounds, elsewhere) : rounds }), portion };
}

function hasUsedUpBudget(plan: Plan, notes: readonly Op[]): boolean {
  const heal = phaseStart(notes, 'heal');
  return heal !== undefined && budgetLeftMs(plan, heal.time) < USED_UP_MS;
}

function unfinishedIn({ rounds = [] }: Plan, untested: Untested | undefined): string[] {
  // An optional round may have been skipped, and more time would then not help.
  const required = rounds.filter(({ owed, optional }) => owed === 'once' && optional !== true);
  const owed = new Set(required.map(({ sequence }) => sequence));
  // One that has missed its goal was finished, and has a reason of its own.
  return [...owed].filter((name) => untested?.sequences.includes(name) && !wasMissed(name, untested));
}

function withoutOtherParts(rounds: PlayedRounds, { nemeses, sequences }: NonNullable<Plan['elsewhere']>): PlayedRounds {
  const unreached = rounds.unreached?.filter((name) => !nemeses.includes(name));
  const untested = rounds.untested && ownGaps(rounds.untested, sequences);
  return { ...rounds, ...defined({ unreached, untested }) };
}

/** The longest pause, the longest lag and the changes of members are known only for all parts together. */
function ownGaps(untested: Untested, elsewhere: readonly string[]): Untested {
  const { allSequences, missed, missingExports, compactFailure } = untested;
  const sequences = untested.sequences.filter((name) => wasMissed(name, untested) || !elsewhere.includes(name));
  return { sequences, allSequences, ...defined({ missed, missingExports, compactFailure }) };
}
