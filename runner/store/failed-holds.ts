/** The holds that the proofs of a run name, and that a replay can therefore repeat. */
import { isDeepStrictEqual } from 'node:util';
import type { Hold } from '../../src/history/holds.js';
import { APP_WORKLOAD, type TestProof } from './app-tests.js';
import type { StoredResults } from './schema.js';

type Results = Partial<Pick<StoredResults, 'tests' | 'checkers'>>;

/** Each hold appears once, even if it proves several wrong fields. */
export function failedHolds(results: Results): readonly Hold[] {
  const holds = failedProofs(results).flatMap(({ trace }) => trace?.hold ?? []);
  return holds.filter((hold, i) => holds.findIndex((other) => isDeepStrictEqual(other, hold)) === i);
}

/** Whether the run has failed, and its holds alone show all that went wrong. */
export function hasFailedOnlyAtHolds(results: Results): boolean {
  const { checkers = [] } = results;
  const proofs = failedProofs(results);
  const hasOtherFinding = checkers.some(({ name, valid }) => valid === false && name !== APP_WORKLOAD);
  return proofs.length > 0 && proofs.every(({ trace }) => trace !== undefined) && !hasOtherFinding;
}

function failedProofs({ tests = [] }: Results): readonly TestProof[] {
  return tests.filter(({ verdict }) => verdict === 'invalid').flatMap((test) => [test, ...(test.others ?? [])]);
}
