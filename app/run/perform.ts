import { appendFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { messageOf } from '../../src/errors.js';
import type { Op } from '../../src/history/op.js';
import type { TraceEvent } from '../../src/history/trace.js';
import type { HistoryMonitor } from '../../src/plugin/checker.js';
import { NS_PER_MS, realClock, wallClock, type Clock } from '../../src/time/clock.js';
import { JournalWriter, readHistory } from '../formats/journal.js';
import { DEFAULT_LIMITS } from '../registry/models.js';
import { verdictOf, type RunVerdict } from '../report/batch.js';
import { isLive, Progress, summaryText, wantsColor } from '../report/console/index.js';
import type { CliContext } from '../shared/context.js';
import { plural, shellWord } from '../shared/text.js';
import { version } from '../shared/version.js';
import { faultNames } from '../store/fault-names.js';
import { readLogs } from '../store/node-logs.js';
import { FILES, RunFolder } from '../store/run-folder.js';
import { addToIndex } from '../store/run-index.js';
import { runRow } from '../store/run-row.js';
import type { StoredPlan, StoredResults, StoredRun } from '../store/schema.js';
import { explainOptionsOf } from './explain-file.js';
import { judgeRun } from './judge/judge-run.js';
import { faultLengthText, shortLoadText } from './plan/fault-length.js';
import { partsOf } from './plan/plan.js';
import { promisedCheckers } from './plan/promised.js';
import type { RunParts } from './record/provision.js';
import { recordRun, type RunOutcome } from './record/record.js';
import { virtualRunId } from './run-once.js';

interface PlannedRun {
  readonly plan: StoredPlan;
  readonly parts: RunParts;
}

/** What came of a performed run. */
export interface PerformedRun {
  readonly folder: RunFolder;
  /** As it is stored. */
  readonly plan: StoredPlan;
  readonly results: StoredResults;
}

/** A run as one of several. */
export interface RunManner {
  /** What is stored of where it belongs. */
  readonly labels?: Pick<StoredRun, 'revision' | 'batch' | 'entry'>;
  /** A run that comes to this verdict is not summed up: who carries out many tells of it in a line. */
  readonly quietIf?: RunVerdict;
}

/**
 * Carries out a plan, judges it, stores everything and tells people. Throws what made the run impossible; the folder
 * then holds what there is.
 */
export async function performRun(
  draft: StoredPlan,
  root: string,
  argv: readonly string[],
  context: CliContext,
  { labels = {}, quietIf }: RunManner = {},
): Promise<PerformedRun> {
  const clock = realClock();
  const started = wallClock();
  const folder = RunFolder.create({ root, suite: draft.suite, seed: draft.seed, started });
  const planned = repeatable({ plan: draft, parts: partsOf(draft) }, folder);
  const { plan, parts } = planned;
  const id =
    planned.parts.provider.virtual !== undefined
      ? virtualRunId(plan)
      : `fl-${started.getTime().toString(36)}-${process.pid.toString(36)}-${plan.seed.toString(36)}`;
  const run: StoredRun = {
    format: 1,
    id,
    version: version(),
    started: started.toISOString(),
    controllerPid: process.pid,
    argv: [...argv],
    ...labels,
  };
  folder.writeJson(FILES.run, run);
  folder.writeJson(FILES.plan, plan);
  const trace: TraceEvent[] = [];
  const outcome = await record(planned, folder, id, clock, context, trace);
  const { ops } = await readHistory(folder.path(FILES.history));
  const now = (): number => clock.now() / NS_PER_MS;
  const results = await judgeRun(
    plan,
    parts.workload,
    ops,
    { runId: id, outcome, durationMs: now(), now },
    DEFAULT_LIMITS,
  );
  folder.writeJson(FILES.results, results);
  addToIndex(root, runRow(relative(resolve(root), folder.dir), plan, run, results));
  const reportPath = await report(folder, run, planned, results, ops, trace, context);
  if (results.verdict === 'valid' && !plan.keepData) folder.dropData();
  if (verdictOf(results) !== quietIf)
    context.err(
      summaryText(results, plan, {
        columns: context.columns,
        color: hasColor(context),
        reportPath,
        runDir: folder.dir,
      }),
    );
  return { folder, plan, results };
}

/** What no options of `test` give (a mutation, a script) is repeated from its folder. */
function repeatable({ plan, parts }: PlannedRun, { dir }: RunFolder): PlannedRun {
  return { plan: plan.command === '' ? { ...plan, command: `faultline replay ${shellWord(dir)}` } : plan, parts };
}

/** The running half: all that remains of it is the history and what the outcome says. */
async function record(
  { plan, parts }: PlannedRun,
  folder: RunFolder,
  runId: string,
  clock: Clock,
  context: CliContext,
  trace: TraceEvent[],
): Promise<RunOutcome> {
  using journal = new JournalWriter(folder.path(FILES.history));
  const progress = new Progress({
    write: (text) => context.err(text),
    terminal: isLive(context.environment, context.terminal),
    columns: () => context.columns,
    color: hasColor(context),
    totalMs: plan.timeMs,
  });
  const log = (message: string): void =>
    appendFileSync(folder.path(FILES.log), `${(clock.now() / 1e9).toFixed(3).padStart(9)} ${message}\n`);
  const faults = `${faultNames(plan).join(', ') || 'none'}${faultLengthText(plan)}`;
  context.err(
    `seed ${plan.seed}: ${plan.workload} on ${plural(plan.nodes, 'node')} (${plan.system}, ${plan.cluster}), ` +
      `faults: ${faults}${plan.bugs.length === 0 ? '' : `, bugs: ${plan.bugs.join(', ')}`}\n`,
  );
  const short = shortLoadText(plan);
  if (short !== undefined) context.err(`faultline: ${short}\n`);
  context.err(`stored in ${folder.dir}\n`);
  try {
    return await recordRun(
      plan,
      { ...parts, monitors: monitorsOf({ plan, parts }) },
      {
        runId,
        runDir: folder.dir,
        event: (op) => {
          journal.append(op);
          progress.event(op);
        },
        phase: (phase) => {
          log(`phase ${phase}`);
          progress.phase(phase);
        },
        log,
        trace: (event) => void trace.push(event),
        nodeLog: (node, text) => folder.appendNodeLog(node, text),
      },
      context.signal,
    );
  } catch (error) {
    log(`failed: ${messageOf(error)}`);
    throw error;
  } finally {
    progress.end();
  }
}

/** What follows the run in order to end it at its first violation, if that was asked for. */
function monitorsOf({ plan, parts }: PlannedRun): readonly HistoryMonitor[] {
  return plan.failFast === true
    ? promisedCheckers(parts.workload, plan.promise).flatMap((checker) => checker.monitor?.({}) ?? [])
    : [];
}

/** The report is not the verdict: if it cannot be made, that is said, and the run stands. */
async function report(
  folder: RunFolder,
  run: StoredRun,
  { plan, parts }: PlannedRun,
  results: StoredResults,
  ops: readonly Op[],
  trace: readonly TraceEvent[],
  context: CliContext,
): Promise<string> {
  try {
    // Loaded here: the drawing library takes longer to load than most commands take to run.
    const [
      { clockChart, latencyChart, throughputChart },
      { renderHtml },
      { EXPLAIN_FILE, explainHtml, parseExplained },
      { MESSAGES_FILE, messagesHtml },
    ] = await Promise.all([
      import('../report/charts/index.js'),
      import('../report/html/index.js'),
      import('../report/explain/index.js'),
      import('../report/messages/index.js'),
    ]);
    folder.write('latency.svg', latencyChart(ops));
    folder.write('throughput.svg', throughputChart(ops));
    const clocks = clockChart(ops);
    if (clocks !== undefined) folder.write('clock.svg', clocks);
    const explained = parseExplained(results);
    if (explained.length > 0)
      folder.write(EXPLAIN_FILE, explainHtml(explained, { ...explainOptionsOf(plan), report: FILES.report }));
    const anomalies = results.checkers.flatMap((checker) =>
      checker.judges === results.kind && checker.valid === false ? checker.anomalies : [],
    );
    const told = trace.length > 0 && anomalies.length > 0;
    if (told)
      folder.write(
        MESSAGES_FILE,
        messagesHtml(
          { trace, ops, anomalies, nodes: results.nodes.map(({ name }) => name) },
          { title: results.headline, system: plan.system },
        ),
      );
    folder.write(
      FILES.report,
      renderHtml({
        plan,
        run,
        results,
        ops,
        bugs: (parts.system.bugs ?? []).filter(({ name }) => plan.bugs.includes(name)),
        logs: (await readLogs(folder)).filter(({ source }) => plan.world === undefined || source !== 'runner'),
        ...(explained.length === 0 ? {} : { explanation: EXPLAIN_FILE }),
        ...(told ? { messages: MESSAGES_FILE } : {}),
      }),
    );
  } catch (error) {
    context.err(`faultline: the report could not be made: ${messageOf(error)}\n`);
    return 'none: see above';
  }
  return folder.path(FILES.report);
}

/** Whether messages are in color. */
export function hasColor({ environment, terminal }: CliContext): boolean {
  return wantsColor(environment, terminal);
}
