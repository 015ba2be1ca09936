import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { formatDuration } from '../../src/options/option-spec.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { EXIT, messageOf } from '../../src/errors.js';
import { worstExitCode } from '../run/judge/judge-run.js';
import { freshSeed } from '../shared/entropy.js';
import type { ReportedBatch, ReportedRun } from '../report/batch.js';
import {
  githubAnnotation,
  githubLog,
  gitlabLog,
  junitXml,
  plainLog,
  stepSummary,
  type CiLog,
} from '../report/ci/index.js';
import { batchSummaryText, runLine } from '../report/console/index.js';
import { flakyEntries } from '../store/flaky.js';
import { readIndex } from '../store/run-index.js';
import { NS_PER_MS, realClock, wallClock } from '../../src/time/clock.js';
import type { BatchItem } from './batch-item.js';
import { carryOut, type CarriedOut } from './carry-out.js';
import type { CliContext } from '../shared/context.js';
import { hasColor } from '../run/perform.js';
import type { BatchManner } from './search-runs.js';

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

/** Carries out one thing after the other, each once, tells people and CI services, and gives the worst exit code. */
export async function runBatch(batch: Batch, context: CliContext): Promise<number> {
  const { options, items } = batch;
  const clock = realClock();
  const started = wallClock();
  const root = options.results ?? 'results';
  const revision = options.revision ?? revisionIn(context.environment);
  const labels = {
    batch: `batch-${started.getTime().toString(36)}-${process.pid.toString(36)}`,
    ...(revision === undefined ? {} : { revision }),
  };
  const { done, leftOutWhy } = await carryOutAll(
    batch,
    labels,
    () => options.budget !== undefined && clock.now() / NS_PER_MS > options.budget,
    context,
  );
  const code = context.signal.aborted ? EXIT.interrupted : worstExitCode(done.map((carried) => carried.code));
  const runs = done.map(({ report }) => report);
  tell(
    batch,
    {
      name: batch.name,
      dir: folderOf(runs, root),
      ...(revision === undefined ? {} : { revision }),
      started,
      durationMs: clock.now() / NS_PER_MS,
      runs,
      leftOut: items.slice(done.length).map(({ name }) => name),
      leftOutWhy,
      flaky: revision === undefined ? [] : flakyEntries(readIndex(root).values(), batch.name, revision),
      seed: batch.seed,
      command: batch.command,
    },
    code,
    context,
  );
  return code;
}

interface CarriedOutAll {
  readonly done: readonly CarriedOut[];
  /** Why it is not everything, if it is not. */
  readonly leftOutWhy: string;
}

async function carryOutAll(
  batch: Batch,
  labels: BatchManner['labels'],
  isSpent: () => boolean,
  context: CliContext,
): Promise<CarriedOutAll> {
  const { options, items, argv, isSuite } = batch;
  const brief = isTold(batch);
  const log = ciLog(context, labels.batch ?? '');
  const done: CarriedOut[] = [];
  if (items.length === 0) context.err('This shard has no run: there are more shards than runs.\n');
  for (const [number, item] of items.entries()) {
    if (context.signal.aborted) break;
    if (number > 0 && isSpent())
      return { done, leftOutWhy: `the budget of ${formatDuration(options.budget ?? 0)} was used up` };
    if (brief) context.err(log.begin(`run ${number + 1} of ${items.length}: ${item.name}`, number));
    const carried = await carryOut(
      item,
      {
        argv,
        labels: { ...labels, ...(item.entry === undefined ? {} : { entry: item.entry }) },
        enough: isSpent,
        brief,
      },
      context,
    );
    done.push(carried);
    if (brief) context.err(`${log.end(number)}${runLine(carried.report, hasColor(context))}`);
    if (isGithub(context)) context.err(githubAnnotation(carried.report));
    // What makes one run of a suite impossible need not concern the next; runs of the same options all have the same
    // mistake.
    if (carried.code === EXIT.usage && !isSuite) return { done, leftOutWhy: 'the run before could not be carried out' };
    if (options.failFast === true && carried.code !== EXIT.valid)
      return { done, leftOutWhy: 'a run before was not as it had to be (--fail-fast)' };
  }
  return { done, leftOutWhy: 'the command was interrupted' };
}

/** The folder that all runs lie in; runs of several workloads lie in several. */
function folderOf(runs: readonly ReportedRun[], root: string): string {
  const folders = new Set(runs.flatMap(({ dir }) => (dir === undefined ? [] : [dirname(dir)])));
  return folders.size === 1 ? ([...folders][0] ?? root) : root;
}

/** A single run tells of itself. */
function isTold({ isSuite, items }: Batch): boolean {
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

/** Everybody who is to know. A report that cannot be written is told of, and changes no verdict. */
function tell(batch: Batch, report: ReportedBatch, code: number, context: CliContext): void {
  const { options } = batch;
  if (isTold(batch)) context.err(batchSummaryText(report, { columns: context.columns, color: hasColor(context) }));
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
    context.err(`faultline: ${what} cannot be written: ${messageOf(error)}\n`);
  }
}

/** Where CI services name the commit that they build. */
const VARIABLES = [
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
export function revisionIn(environment: Readonly<Record<string, string | undefined>>): string | undefined {
  return VARIABLES.map((name) => environment[name]).find((value) => value !== undefined && value !== '');
}
