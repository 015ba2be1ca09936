/** What both the verdict and the reports read from the results of a run. */
import { isKnown, simplestFirst } from '../shared/findings.js';
import { APP_WORKLOAD } from '../store/app-tests.js';
import type { StoredAnomaly, StoredChecker, StoredResults } from '../store/schema.js';

type Judged = Pick<StoredResults, 'checkers' | 'kind'>;

/** The advice after a valid run without faults. */
export const UNDER_FAULTS = 'To test under faults, use --nemesis all.';

/**
 * The findings that decided the verdict, the simplest first. The headline is about the first. Known findings count
 * only if there are no others.
 */
export function decisiveFindings({ checkers, kind }: Judged): readonly StoredAnomaly[] {
  const all = simplestFirst(
    checkers.flatMap(({ judges, valid, anomalies }) => (judges === kind && valid === false ? anomalies : [])),
  );
  return all.every(isKnown) ? all : all.filter((finding) => !isKnown(finding));
}

/** The findings that --known has set aside. */
export function knownFindings({ checkers }: Pick<Judged, 'checkers'>): readonly StoredAnomaly[] {
  return checkers.flatMap(({ anomalies }) => anomalies.filter(isKnown));
}

/** The first checker that kept the run from being valid. One with only known findings comes after the others. */
export function decisiveChecker({ checkers, kind }: Judged): StoredChecker | undefined {
  const ofKind = checkers.filter(({ judges }) => judges === kind);
  const failed = ofKind.filter(({ valid }) => valid === false);
  const hasKnown = knownFindings({ checkers }).length > 0;
  const withNews = hasKnown ? failed.find(({ anomalies }) => !anomalies.every(isKnown)) : undefined;
  return withNews ?? failed[0] ?? ofKind.find(({ valid }) => valid === 'unknown');
}

/**
 * The number of client operations. The failed calls of an application are left out, because they have tested nothing.
 * Most are setups that find no connection while it is down.
 */
export function operationCount({ operations, checkers }: Pick<StoredResults, 'operations' | 'checkers'>): number {
  const isApplication = checkers.some(({ name }) => name === APP_WORKLOAD);
  return operations.reduce((sum, { ok, fail, info }) => sum + ok + info + (isApplication ? 0 : fail), 0);
}
