import { faultsOf, plural, showCount, type History, type Operation } from '../../src/internal.js';
import { finalPhaseOf } from './final-phase.js';

/** Contention aborts many transactions, but not so many that a share below this is left. */
export const LEAST_SHARE = 0.02;
const ENOUGH_ATTEMPTS = 20;
/** This many commits test something, however many others abort. */
export const ENOUGH_COMMITS = 1000;
/** How databases and client files say that they refused a transaction, as opposed to being out of reach. */
const ABORT = /^aborted|serializ|deadlock|conflict|checkread|has changed|\b40(001|P01)\b|insufficient-funds/i;

/** Says so if nearly none of the load's `writes` committed. The final phase retries, so it would hide that. */
export function fewCommits(writes: Iterable<Operation>, noun: string, history: History): string | undefined {
  const final = finalPhaseOf(history);
  const isCalm = faultsOf(history).faults.length === 0;
  // At a high rate, a short outage fails more attempts than the rest of the run makes.
  const counts = ({ completion }: Operation): boolean =>
    isCalm || completion?.type === 'ok' || ABORT.test(`${completion?.error?.code} ${completion?.error?.message}`);
  let tried = 0;
  let commits = 0;
  for (const write of writes) {
    if (final.includes(write) || !counts(write)) continue;
    tried++;
    if (write.completion?.type === 'ok') commits++;
    if (commits === ENOUGH_COMMITS) return undefined;
  }
  if (tried < ENOUGH_ATTEMPTS || commits >= LEAST_SHARE * tried) return undefined;
  return `${commits === 0 ? 'none' : `only ${showCount(commits)}`} of ${plural(tried, noun)} committed`;
}
