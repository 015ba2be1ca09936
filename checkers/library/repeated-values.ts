import { OUTCOME, type CheckResult, type Transactions } from '../../src/internal.js';
import type { Coverage, Decision } from '../isolation/decision.js';
import { ISOLATION_LEVELS } from '../isolation/levels.js';
import { STRICT } from '../isolation/names.js';

const NO_COVERAGE: Coverage = {
  committed: 0,
  failed: 0,
  unknown: 0,
  reads: 0,
  readsOfOthers: 0,
  keys: 0,
  unknownButSeen: 0,
  keysReadLast: 0,
  openPairs: 0,
  missingAppends: 0,
};

/** What is known if a check had to be interrupted. */
export const NO_LEVELS = {
  levels: Object.fromEntries(ISOLATION_LEVELS.map((level) => [level, 'unknown'])) as Decision['levels'],
  strongest: [],
  coverage: NO_COVERAGE,
};

/** What the verdict of the search for a strictly serializable order says about all levels. */
export function decisionBySearch(
  transactions: Transactions,
  { valid }: Pick<CheckResult, 'valid'>,
): Pick<Decision, 'levels' | 'coverage'> {
  const levels = ISOLATION_LEVELS.map((level) => [level, valid === true || level === STRICT ? valid : 'unknown']);
  return { levels: Object.fromEntries(levels) as Decision['levels'], coverage: coverageOf(transactions) };
}

/** Only the counts that do not depend on which write a read saw. */
function coverageOf({ size, outcome, firstStep, isWrite, key, value }: Transactions): Coverage {
  const count = (type: keyof typeof OUTCOME): number => outcome.filter((one) => one === OUTCOME[type]).length;
  const lastWriter = new Map<number | undefined, number>();
  let reads = 0;
  let readsOfOthers = 0;
  for (let row = 0; row < size; row++) {
    if (outcome[row] !== OUTCOME.ok) continue;
    for (let step = firstStep[row] as number; step < (firstStep[row + 1] as number); step++) {
      if (isWrite[step] === 1) lastWriter.set(key[step], row);
      else reads++;
      if (lastWriter.get(key[step]) !== row && (value[step] as number) >= 0) readsOfOthers++;
    }
  }
  const outcomes = { committed: count('ok'), failed: count('fail'), unknown: count('info') };
  return { ...NO_COVERAGE, ...outcomes, reads, readsOfOthers, keys: lastWriter.size };
}
