/** What both the verdict and the reports read from the results of a run. */
import { simplestFirst } from '../shared/findings.js';
import type { StoredAnomaly, StoredChecker, StoredFault, StoredResults } from '../store/schema.js';

type Judged = Pick<StoredResults, 'checkers' | 'kind'>;

/** The advice after a valid run without faults. */
export const UNDER_FAULTS = 'To test under faults, use --nemesis all.';

/** The findings that decided the verdict, the simplest first. The headline is about the first. */
export function decisiveFindings({ checkers, kind }: Judged): readonly StoredAnomaly[] {
  return simplestFirst(
    checkers.flatMap(({ judges, valid, anomalies }) => (judges === kind && valid === false ? anomalies : [])),
  );
}

/** The first checker that kept the run from being valid. */
export function decisiveChecker({ checkers, kind }: Judged): StoredChecker | undefined {
  const ofKind = checkers.filter(({ judges }) => judges === kind);
  return ofKind.find(({ valid }) => valid === false) ?? ofKind.find(({ valid }) => valid === 'unknown');
}

/** Whether a fault took effect and could have exposed a bug. */
export function counts({ effect, uncounted }: StoredFault): boolean {
  return effect?.observed === true && uncounted === undefined;
}

/** The number of client operations. */
export function operationCount({ operations }: Pick<StoredResults, 'operations'>): number {
  return operations.reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
}
