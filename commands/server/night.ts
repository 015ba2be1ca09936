/** What the page of a night shows. A night is one command, or the shards of one. */
import type { ReportedBatch } from '../../runner/report/batch.js';
import { findingOf, leftOutText, verdictText } from '../../runner/report/ci/finding.js';
import { countsOf, notPassed } from '../../runner/report/console/batch-summary.js';
import { distinctFindings, failsWithFindings, storedRunsOf } from '../../runner/report/distinct-findings.js';
import { relativePath } from '../../runner/shared/paths.js';
import { plural } from '../../runner/shared/text.js';
import { latestNight, nightsOf } from '../../runner/store/latest-night.js';
import { isMeantToPass, trackFindings, type TrackedFinding } from './finding-history.js';
import { countStates, seriesName } from './series.js';
import { hasFailed, type ListedRun } from './state.js';

export interface Night {
  readonly name: string;
  readonly revision: string | undefined;
  /** ISO 8601 */
  readonly started: string;
  /** "8 runs: 2 failed, 6 passed" */
  readonly counts: string;
  readonly runs: readonly ListedRun[];
  /** The runs of the nights before it, the oldest night first. */
  readonly earlier: readonly (readonly ListedRun[])[];
  readonly findings: readonly TrackedFinding[];
  readonly troubles: readonly Trouble[];
  /** Sentences about the services that valid runs did not cover. */
  readonly caveats: readonly string[];
  /** The result of each search in a sentence. Only a few of its runs are stored. */
  readonly searches: readonly string[];
}

/** Something other than a finding that keeps a night from passing in full, such as a crash or a lost shard. */
export interface Trouble {
  readonly subject: string;
  readonly text: string;
  /** The folder of the run, if it is about one. */
  readonly dir?: string | undefined;
  /** Set if it is only about runs that never started, as is normal under a budget. */
  readonly isLeftOut?: true;
}

/** The night of a command that has just run. `history` is the listing of the results folder `root`. */
export function nightOfBatch(batch: ReportedBatch, root: string, history: readonly ListedRun[]): Night {
  const { name, shard, revision, ids = [] } = batch;
  const inRoot = (dir: string | undefined): string | undefined => dir && relativePath(root, dir);
  const runs = history.filter((run) => ids.includes(run.batch ?? ''));
  const started = batch.started.toISOString();
  // A batch that has not completed a run may be a suite too.
  const earlier = nightsBefore(runs, started, history, batch.runs.every(hasEntry) ? name : undefined);
  const findings = distinctFindings(storedRunsOf(batch)).map((finding) => ({ ...finding, dir: inRoot(finding.dir) }));
  const unexplained = notPassed(batch.runs).filter((run) => !failsWithFindings(run));
  return {
    name: shard === undefined ? name : `${name}, shard ${shard}`,
    revision,
    started,
    counts: countsOf(batch),
    runs,
    earlier,
    findings: trackFindings(findings, runs, earlier),
    troubles: [
      ...(batch.problems ?? []).map((problem) => ({ subject: problem.name, text: problem.message })),
      ...unexplained.map((run) => ({
        subject: `${run.name} (${verdictText(run)})`,
        text: findingOf(run, batch).sentence,
        dir: inRoot(run.dir),
      })),
      ...leftOutRuns(batch),
    ],
    caveats: [...new Set(batch.runs.flatMap(({ caveat }) => caveat ?? []))],
    searches: batch.runs.filter(({ search }) => search !== undefined).map((run) => `${run.name}: ${run.headline}`),
  };
}

function leftOutRuns(batch: ReportedBatch): readonly Trouble[] {
  const text = leftOutText(batch);
  return text === undefined ? [] : [{ subject: plural(batch.leftOut.length, 'run'), text, isLeftOut: true }];
}

/** The latest night of a suite, as far as its runs tell. Undefined if it has none. */
export function latestNightOf(suite: string, history: readonly ListedRun[], isIncomplete: boolean): Night | undefined {
  const ofSuite = history.filter((run) => run.suite === suite);
  // The folder of a suite also gets the replays of its runs.
  const ofEntries = ofSuite.filter(hasEntry);
  const runs = latestNight(ofEntries.length > 0 ? ofEntries : ofSuite);
  const [first] = runs;
  if (first === undefined) return undefined;
  const earlier = nightsBefore(runs, first.started, ofSuite, hasEntry(first) ? suite : undefined);
  const unfinished = { subject: suite, text: 'The command was stopped, or is still running.' };
  return {
    name: suite,
    revision: first.revision,
    started: first.started,
    counts: `${plural(runs.length, 'run')}: ${countStates(runs)}`,
    runs,
    earlier,
    findings: trackFindings(distinctFindings(runs.filter(isMeantToPass)), runs, earlier),
    troubles: [...(isIncomplete ? [unfinished] : []), ...runs.filter(isTrouble).map(troubleOf)],
    caveats: [],
    searches: [],
  };
}

function hasEntry({ entry, foundBy }: { readonly entry?: string; readonly foundBy?: string }): boolean {
  return (entry ?? foundBy) !== undefined;
}

/** The earlier nights of a suite. Without one, they are the earlier commands that ran the same tests as `runs`. */
function nightsBefore(
  runs: readonly ListedRun[],
  started: string,
  history: readonly ListedRun[],
  suite: string | undefined,
): readonly (readonly ListedRun[])[] {
  const keyOf = (run: ListedRun): string => `${run.suite}/${seriesName(run)}`;
  const tests = new Set(runs.map(keyOf));
  const isRelated = (run: ListedRun): boolean =>
    suite === undefined ? tests.has(keyOf(run)) : run.suite === suite && hasEntry(run);
  const own = new Set(runs);
  const related = history.filter((run) => own.has(run) || (run.started < started && isRelated(run)));
  // Other shards of this night may have used the same folder.
  return nightsOf(related).filter((night) => !night.some((run) => own.has(run)));
}

function isTrouble(run: ListedRun): boolean {
  if (hasFailed(run)) return (run.findings ?? []).length === 0 || !isMeantToPass(run);
  const verdict = run.besidesKnown ?? run.verdict;
  return run.interrupted === true || verdict === 'unknown' || verdict === 'unfinished';
}

function troubleOf(run: ListedRun): Trouble {
  const expectation = run.expected === undefined ? '' : `, expected ${run.expected}`;
  return { subject: `${seriesName(run)} (${run.state}${expectation})`, text: run.headline, dir: run.dir };
}
