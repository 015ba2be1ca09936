import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { EXIT, FaultlineError, messageOf } from '../../src/errors.js';
import { formatDuration } from '../../src/options/option-spec.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { NS_PER_MS, realClock, wallClock } from '../../src/time/clock.js';
import { outcomeOf, type ReportedBatch, type ReportedRun } from '../report/batch.js';
import { junitXml } from '../report/ci/junit.js';
import { githubAnnotation, githubLog, gitlabLog, plainLog, type CiLog } from '../report/ci/log.js';
import { stepSummary } from '../report/ci/step-summary.js';
import { batchSummaryText, runLine } from '../report/console/batch-summary.js';
import { worstExitCode } from '../run/judge/judge.js';
import { hasColor } from '../run/report.js';
import { runAndStore, type StoreOptions } from '../run/run.js';
import { notice, type CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';
import { freshSeed } from '../shared/entropy.js';
import { reportFailure } from '../shared/failure.js';
import { flakyEntries } from '../store/flaky.js';
import { readIndex } from '../store/run-index.js';
import { printJson, resultOf, type BatchItem, type ItemResult } from './batch-item.js';
import { searchAndStore } from './search-runs.js';

/** What one command carries out. */
export interface Batch {
  /** The name of the suite, or of the folder of its runs. */
  readonly name: string;
  readonly isSuite: boolean;
  readonly items: readonly BatchItem[];
  /** The options of the command itself. */
  readonly options: TestOptions;
  readonly argv: readonly string[];
  /** The seed that open seeds come from, and the command that does everything again. */
  readonly seed: number;
  readonly command: string;
}

/** By outcome, for an item that is expected to find a bug. */
const EXIT_CODES = { passed: EXIT.valid, failed: EXIT.invalid, unknown: EXIT.invalid, interrupted: EXIT.interrupted };

/** Runs the items one after the other, reports to people and CI services, and returns the worst exit code. */
export async function runBatch(batch: Batch, context: CliContext): Promise<number> {
  const { name, options, items, argv, seed, command } = batch;
  const [clock, started] = [realClock(), wallClock()];
  const { results: root = 'results', revision = revisionIn(context.environment), budget = Infinity } = options;
  const id = `batch-${started.getTime().toString(36)}-${process.pid.toString(36)}`;
  const isSpent = (): boolean => clock.now() / NS_PER_MS > budget;
  const brief = hasSummary(batch);
  const log = ciLog(context, id);
  const runs: ReportedRun[] = [];
  const codes: number[] = [];
  let stopped: string | undefined;
  if (items.length === 0) context.err('This shard has no run: there are more shards than runs.\n');
  for (const [number, item] of items.entries()) {
    if (context.signal.aborted) break;
    if (number > 0 && isSpent()) stopped ??= `the budget of ${formatDuration(budget)} was used up`;
    if (stopped !== undefined) break;
    if (brief) context.err(log.begin(`run ${number + 1} of ${items.length}: ${item.name}`, number));
    const quietIf = brief && item.options.verbose !== true ? item.expected : undefined;
    const expected = item.expected === 'valid' ? undefined : item.expected;
    const labels = defined({ batch: id, revision, entry: item.entry, expected, quietIf });
    const { code, ...run } = await attempt(
      item,
      { root, argv, verbose: item.options.verbose, ...labels },
      isSpent,
      context,
    );
    runs.push(run);
    codes.push(code);
    if (brief) context.err(`${log.end(number)}${runLine(run, hasColor(context))}`);
    if (isGithub(context)) context.err(githubAnnotation(run));
    stopped = reasonToStop(batch, code);
  }
  const code = context.signal.aborted ? EXIT.interrupted : worstExitCode(codes);
  const report: ReportedBatch = {
    ...{ name, started, runs, seed, command, ...defined({ revision }) },
    dir: folderOf(runs, root),
    durationMs: clock.now() / NS_PER_MS,
    leftOut: items.slice(runs.length).map((item) => item.name),
    leftOutWhy: stopped ?? 'the command was interrupted',
    flaky: revision === undefined ? [] : flakyEntries(readIndex(root).values(), name, revision),
  };
  reportBatch(batch, report, code, context);
  return code;
}

/** Compares the result of an item with what was expected. An error becomes its verdict, so that the batch can go on. */
async function attempt(
  item: BatchItem,
  store: StoreOptions,
  isSpent: () => boolean,
  context: CliContext,
): Promise<ReportedRun & ItemResult> {
  const { name, entry, expected } = item;
  const clock = realClock();
  const plan = item.planned(0);
  let result: ItemResult;
  try {
    if (item.searches) result = await searchAndStore(item, store, isSpent, context);
    else {
      const run = await runAndStore(plan, store, context);
      printJson(item, { dir: run.folder.dir, plan: run.plan, results: run.results }, context);
      result = resultOf(run);
    }
  } catch (error) {
    const code = reportFailure(error, context);
    printJson(item, { seed: plan.seed, error: messageOf(error) }, context);
    const hint = error instanceof FaultlineError && error.hint !== undefined ? ` ${error.hint}` : '';
    const verdict = code === EXIT.interrupted ? 'interrupted' : 'crashed';
    result = { verdict, headline: `${messageOf(error)}${hint}`, seed: plan.seed, command: plan.command, code };
  }
  const outcome = outcomeOf(result.verdict, expected);
  const code = expected === 'valid' || outcome === 'crashed' ? result.code : EXIT_CODES[outcome];
  return { name, ...defined({ entry }), expected, ...result, outcome, durationMs: clock.now() / NS_PER_MS, code };
}

function reasonToStop({ isSuite, options }: Batch, code: number): string | undefined {
  // Runs with the same options all have the same mistake, but the next entry of a suite may be fine.
  if (code === EXIT.usage && !isSuite) return 'the run before could not be carried out';
  if (options.failFast === true && code !== EXIT.valid) return 'a run before was not as it had to be (--fail-fast)';
  return undefined;
}

/** The folder that all runs lie in; runs of several workloads lie in several. */
function folderOf(runs: readonly ReportedRun[], root: string): string {
  const folders = new Set(runs.flatMap(({ dir }) => (dir === undefined ? [] : [dirname(dir)])));
  return folders.size === 1 ? ([...folders][0] ?? root) : root;
}

/** A single run prints its own summary. */
function hasSummary({ isSuite, items }: Batch): boolean {
  return isSuite || items.length > 1;
}

function isGithub({ environment }: CliContext): boolean {
  return environment['GITHUB_ACTIONS'] === 'true';
}

function ciLog(context: CliContext, id: string): CiLog {
  if (isGithub(context)) return githubLog(`${id}-${freshSeed().toString(36)}`);
  return context.environment['GITLAB_CI'] === 'true'
    ? gitlabLog(() => Math.floor(wallClock().getTime() / 1000))
    : plainLog;
}

/** Writes the reports of a batch. A report that cannot be written gives a warning and changes no verdict. */
function reportBatch(batch: Batch, report: ReportedBatch, code: number, context: CliContext): void {
  const { options } = batch;
  if (hasSummary(batch)) context.err(batchSummaryText(report, { columns: context.columns, color: hasColor(context) }));
  if (batch.isSuite && options.json === true) {
    const { name, runs, leftOut, flaky, seed, revision, durationMs, command } = report;
    context.out(
      `${JSON.stringify({ suite: name, exitCode: code, seed, revision, durationMs, command, runs, leftOut, flaky })}\n`,
    );
  }
  const summary = context.environment['GITHUB_STEP_SUMMARY'];
  if (isGithub(context) && summary !== undefined && summary !== '')
    orSay('the summary of the workflow step', context, () => appendFileSync(summary, stepSummary(report)));
  const { junit } = options;
  if (junit === undefined) return;
  orSay(`--junit ${junit}`, context, () => {
    mkdirSync(dirname(junit), { recursive: true });
    writeFileSync(junit, junitXml(report));
  });
}

function orSay(what: string, context: CliContext, write: () => void): void {
  try {
    write();
  } catch (error) {
    notice(context, `faultline: ${what} cannot be written: ${messageOf(error)}\n`);
  }
}

/** Where CI services name the commit that they build. */
const REVISION_VARIABLES = [
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'BUILDKITE_COMMIT',
  'CIRCLE_SHA1',
  'GIT_COMMIT',
  'BUILD_SOURCEVERSION',
  'BITBUCKET_COMMIT',
  'DRONE_COMMIT_SHA',
  'SEMAPHORE_GIT_SHA',
  'TRAVIS_COMMIT',
] as const;

/** What is being tested, as the CI service names it; undefined outside of one. */
function revisionIn(environment: Readonly<Record<string, string | undefined>>): string | undefined {
  return REVISION_VARIABLES.map((name) => environment[name]).find((value) => value !== undefined && value !== '');
}
