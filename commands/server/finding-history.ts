/** Compares the findings of a night with those of the nights before it. */
import { distinctFindings, type DistinctFinding } from '../../runner/report/distinct-findings.js';
import { seriesName } from './series.js';
import type { ListedRun } from './state.js';

/** A finding that nothing has tested again is listed for this many nights. Its test may have been removed. */
const REMEMBERED_NIGHTS = 7;

/**
 * `first`: there is no earlier night. `gone`: the tests that showed it have run again without it. `unchecked`: it did
 * not show either, but one of these tests was not completed.
 */
export type Status = 'first' | 'new' | 'ongoing' | 'gone' | 'unchecked';

/** Each night in a finding's history is represented by one of its runs. */
export interface FindingHistory {
  readonly status: Status;
  /** The tests that show it, or that showed it last. */
  readonly tests: readonly string[];
  /** The last night that completed one of these tests without it, and the first night after that with it. */
  readonly lastWithout?: ListedRun | undefined;
  readonly firstWith?: ListedRun | undefined;
  /** The last earlier night that showed it. */
  readonly lastWith?: ListedRun | undefined;
}

export interface TrackedFinding extends DistinctFinding {
  readonly history: FindingHistory;
}

type Runs = readonly ListedRun[];

/** Tonight's findings with their histories, followed by those of earlier nights. `earlier` starts with the oldest. */
export function trackFindings(
  findings: readonly DistinctFinding[],
  tonight: Runs,
  earlier: readonly Runs[],
): readonly TrackedFinding[] {
  const present = findings.map((finding) => ({ ...finding, history: historyOf(finding.name, tonight, earlier) }));
  const names = [...findings.flatMap((finding) => [finding, ...finding.symptoms]), ...findingsIn(tonight)];
  return [...present, ...absentFindings(new Set(names.map(({ name }) => name)), tonight, earlier)];
}

function historyOf(name: string, tonight: Runs, earlier: readonly Runs[]): FindingHistory {
  const showing = showingIn(tonight, name);
  const tests = testsOf(showing);
  if (earlier.length === 0) return { status: 'first', tests };
  const sightings = earlier.map((night) => showingIn(night, name)[0]);
  // A night without the finding does not clear a revision that has shown it on another night.
  const affected = new Set(sightings.flatMap((run) => run?.revision ?? []));
  const loads = new Set(showing.map(loadOf));
  const clears = (run: ListedRun): boolean =>
    isThorough(run) && loads.has(loadOf(run)) && !affected.has(run.revision ?? '');
  const lastClear = earlier.findLastIndex((night, i) => sightings[i] === undefined && night.some(clears));
  const since = sightings.slice(lastClear + 1).find((run) => run !== undefined);
  return {
    status: since === undefined ? 'new' : 'ongoing',
    tests,
    lastWithout: earlier[lastClear]?.findLast(clears),
    firstWith: since ?? showing[0],
    lastWith: sightings.findLast((run) => run !== undefined),
  };
}

/** The findings that were still open before tonight, and are not among the names that tonight has `shown`. */
function absentFindings(shown: ReadonlySet<string>, tonight: Runs, earlier: readonly Runs[]): TrackedFinding[] {
  const handled = new Set(shown);
  const absent: TrackedFinding[] = [];
  const laterRuns: ListedRun[] = [];
  for (const night of earlier.slice(-REMEMBERED_NIGHTS).reverse()) {
    for (const finding of distinctFindings(night.filter(isMeantToPass))) {
      const showing = showingIn(night, finding.name);
      const tests = testsOf(showing);
      if (handled.has(finding.name) || completesAll(laterRuns, showing)) continue;
      handled.add(finding.name);
      const isGone = completesAll([...laterRuns, ...tonight], showing);
      absent.push({ ...finding, history: { status: isGone ? 'gone' : 'unchecked', tests, lastWith: showing.at(-1) } });
    }
    for (const { name } of findingsIn(night)) handled.add(name);
    for (const run of night) laterRuns.push(run);
  }
  return absent;
}

function completesAll(runs: Runs, showing: Runs): boolean {
  const completed = new Set(runs.filter(isThorough).map(loadOf));
  return showing.every((run) => completed.has(loadOf(run)));
}

/** The workloads of an entry take turns, and one of them says nothing about the findings of another. */
function loadOf(run: ListedRun): string {
  return JSON.stringify([seriesName(run), run.workload]);
}

/** Whether it means something if a run lacks a finding. Another violation may have ended its load too early. */
function isThorough(run: ListedRun): boolean {
  if (run.interrupted === true || !isMeantToPass(run)) return false;
  if (run.besidesKnown !== undefined) return run.besidesKnown === 'valid';
  if (run.verdict !== 'invalid') return run.verdict === 'valid';
  // A simulated run may stand for a search that it has ended.
  const isReal = run.played !== undefined;
  return isReal && run.loadMs !== undefined;
}

/** The findings of a run that must find a planted bug are no news. */
export function isMeantToPass({ expected }: ListedRun): boolean {
  return expected === undefined;
}

function findingsIn(runs: Runs): readonly { readonly name: string }[] {
  return runs.filter(isMeantToPass).flatMap(({ findings = [] }) => findings);
}

function showingIn(runs: Runs, name: string): Runs {
  return runs.filter((run) => isMeantToPass(run) && run.findings?.some((finding) => finding.name === name) === true);
}

function testsOf(runs: Runs): readonly string[] {
  return [...new Set(runs.map(seriesName))];
}
