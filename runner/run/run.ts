import { appendFileSync, statSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';
import type { Capability } from '../../src/control/capability.js';
import type { Instance } from '../../src/control/deployment.js';
import { messageOf } from '../../src/errors.js';
import { History } from '../../src/history/history.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import type { TraceEvent } from '../../src/history/trace.js';
import { hide, hideInRecord } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { NS_PER_MS, realClock, wallClock, type Clock } from '../../src/time/clock.js';
import { loweredRateText, tooLongText } from '../analysis/room-words.js';
import { JournalWriter } from '../formats/journal.js';
import { clusters } from '../registry/built-ins.js';
import { limitsFor } from '../registry/models.js';
import { verdictOf, type RunVerdict } from '../report/batch.js';
import type { Progress } from '../report/console/progress.js';
import { notice, type CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';
import { diskError } from '../shared/full-disk.js';
import { unlessStalled } from '../shared/stalls/stalls.js';
import { leaveWord } from '../shared/stalls/thread-watch.js';
import { version } from '../shared/version.js';
import { logWaits } from '../shared/waiting.js';
import { withSpentBudget } from '../store/budget.js';
import { CRASH_MARK } from '../store/crash.js';
import { logsInMemory, storedLogs, watchLogs } from '../store/log-growth.js';
import { readLogs } from '../store/node-logs.js';
import { learnSecretsOfPlan, publicPlan } from '../store/plan-secrets.js';
import { FILES, RunFolder } from '../store/run-folder.js';
import { addToIndex } from '../store/run-index.js';
import { crashedRow, runRow, type RunRow } from '../store/run-row.js';
import { instancesOf, type StoredPlan, type StoredResults, type StoredRun } from '../store/schema.js';
import { record } from './controller/record-task.js';
import { DiskWatch } from './disk-watch.js';
import { judgeRun } from './judge/judge.js';
import { keepsDataOf, NodeFiles } from './node-files.js';
import { announceKept, recordAndKeep, type KeptCluster, type Recorded } from './keep-running.js';
import { partsOf } from './plan/parts.js';
import { withFactorOfEnvironment } from './plan/stretched.js';
import { readRunHistory } from './read-run.js';
import { LEFTOVER_MARK, requestedNeeds, type RunSinks } from './record/provision.js';
import { roomWith, spareIn } from '../shared/room.js';
import {
  headerText,
  progressOf,
  replayCommand,
  reportRun,
  runSummary,
  summaryOptions,
  type FinishedRun,
} from './report.js';
import type { JudgedRun } from './report-pages.js';
import { EventFilter, hideLateSecrets, keepLogFiltered, withoutPossibleTokens } from './run-secrets.js';
import type { Target } from './target.js';

/*
 * A run is planned (`planRun`), recorded (`recordRun`), checked (`judgeRun`) and reported (`reportRun`). The functions
 * here start from a plan, because a batch validates all its plans first, and `replay` and `shrink` use stored ones.
 */

/** Where a run is stored, and what run.json says about its origin. */
export interface StoreOptions extends Pick<StoredRun, 'revision' | 'batch' | 'entry' | 'expected'> {
  /** The results folder. Defaults to `results`. */
  readonly root: string | undefined;
  readonly argv: readonly string[];
  /** No summary is printed for this verdict: a batch prints one line instead. */
  readonly quietIf?: RunVerdict;
  /** Print neither header nor summary. */
  readonly silent?: boolean;
  readonly verbose?: boolean | undefined;
  /** Called as soon as the run has a folder, which stays even if the run throws. */
  readonly onFolder?: (dir: string) => void;
  /** If false, the caller adds the row to the index. */
  readonly isIndexed?: boolean;
  /** If false, the caller decides whether `latest` points at the run. */
  readonly isLatest?: boolean;
  /** Called with the row of the run when it has ended. */
  readonly onRow?: (row: RunRow) => void;
  /** Whether --keep-running applies to a run with these results. By default, it does not. */
  readonly keepIf?: (results: StoredResults) => boolean;
  /** The most lives that `runLives` may play. */
  readonly lives?: number | undefined;
  readonly firstCopy?: StartedNodes | undefined;
  /** For a run in a process of its own, how long the command had been running when it started that. */
  readonly beforeProcessMs?: number | undefined;
}

/** Nodes that were started to examine the target, and may still be up. */
export interface StartedNodes {
  /** Returns them if a run with these instances and needs can take them over. Otherwise removes them. */
  offer(instances: readonly Instance[] | undefined, needs: readonly Capability[]): Promise<OfferedNodes | undefined>;
}

/** `provision` takes the nodes over, and makes the run responsible for their removal. */
export type OfferedNodes = NonNullable<RunSinks['started']> & { readonly runId: string };

/** A finished run whose nodes may still be up. */
export interface HeldRun extends FinishedRun {
  /** Set if they are. Call it last: it prints their addresses and resolves once Ctrl-C has removed them. */
  readonly hold?: () => Promise<void>;
}

/** A run that is not stored on disk. */
export interface MemoryRun {
  readonly ops: readonly Op[];
  readonly results: StoredResults;
  /** The internal events of a simulation. Empty unless requested. */
  readonly trace: readonly TraceEvent[];
  /** Hashes of the abstract cluster states that the run reached. */
  readonly states: readonly number[];
}

/** A life that has its results, but no pages yet. */
export interface JudgedLife extends FinishedRun, JudgedRun {
  /** What its cluster could not remove. */
  readonly leftovers: readonly string[];
  /** Removes the nodes if they are still up, unless `keepIf` holds. */
  release(): Promise<Pick<HeldRun, 'hold'>>;
}

/** Records, checks and reports one life in a new folder. An error before the verdict is stored and then rethrown. */
export async function runAndStore(
  target: Target,
  draft: StoredPlan,
  options: StoreOptions,
  context: CliContext,
): Promise<HeldRun> {
  const life = await playLife(target, draft, options, context);
  await present(life, options, context);
  const { folder, plan, results } = life;
  return { folder, plan, results, ...(await life.release()) };
}

/** Writes the pages of a life, and prints its summary. */
export async function present(life: JudgedLife, options: StoreOptions, context: CliContext): Promise<void> {
  const { quietIf, silent = false, verbose } = options;
  const { folder, results } = life;
  await reportRun(folder, life, context);
  // The summary mentions the leftovers itself.
  const showsSummary = !silent && (results.besidesKnown ?? verdictOf(results)) !== quietIf;
  if (showsSummary) context.err(runSummary(life, summaryOptions(context, verbose)));
  else warn(context, life.leftovers);
}

/** Records and checks one life in a new folder. An error before the verdict is stored and then rethrown. */
export async function playLife(
  target: Target,
  draft: StoredPlan,
  options: StoreOptions,
  context: CliContext,
): Promise<JudgedLife> {
  const { silent = false, keepIf } = options;
  learnSecretsOfPlan(draft);
  const parts = partsOf(target, draft);
  // The run reports a broken project itself, and a bundle says that its files were not recorded.
  const sources = await target.sources(draft, context.signal).catch(() => undefined);
  const setup = defined({ sources, conditions: target.conditions(draft) });
  const started = await options.firstCopy?.offer(instancesOf(draft), requestedNeeds(draft, parts));
  const clock = started?.clock ?? realClock();
  const { revealsSecrets } = target.test;
  const beforeZeroMs = (context.uptimeMs?.() ?? 0) + (options.beforeProcessMs ?? 0) - clock.now() / NS_PER_MS;
  // A replay has as much time as its original, however many replays came before it.
  const spentMs = draft.budget?.spentMs ?? beforeZeroMs;
  const { folder, files, plan, run, log, finish, crash } = createRun(withSpentBudget(draft, spentMs), options, {
    id: started?.runId,
    clock,
    revealsSecrets,
    ...setup,
  });
  const runId = run.id;
  if (!silent) notice(context, headerText(target, plan, folder, runId));
  const lowered = loweredRateText(plan);
  if (!silent && lowered !== undefined) warn(context, [lowered]);
  const tooLong = tooLongText(plan, roomWith(spareIn(folder.dir), 0, target.test.keepsObjects(plan)));
  if (tooLong !== undefined) warn(context, [tooLong]);

  const trace: TraceEvent[] = [];
  const leftovers: string[] = [];
  using disk = new DiskWatch(plan, parts, folder.dir, context.signal, files.dir);
  const logLine = disk.guard((line: string): void => {
    if (line.startsWith(LEFTOVER_MARK)) leftovers.push(line.slice(LEFTOVER_MARK.length));
    log(line);
  });
  const isVirtual = parts.provider.virtual !== undefined;
  const mayKeep = plan.keepRunning === true && keepIf !== undefined && !isVirtual;
  const filter = new EventFilter({ mayLearnLate: revealsSecrets });
  using _filtering = keepLogFiltered(folder);
  const recording = { target, plan, folder, files, filter, disk, logLine, leftovers, isVirtual, mayKeep };

  let history: History;
  let results: StoredResults;
  let kept: KeptCluster | undefined;
  try {
    const recorded = await recordInFolder(recording, { runId, trace: (step) => trace.push(step), started }, context);
    kept = recorded.kept;
    disk.confirm();
    history = await originalHistory(folder, plan, filter);
    const durationMs = clock.now() / NS_PER_MS;
    const logs = files.originalLogs;
    const limits = limitsFor(statSync(folder.path(FILES.history)).size);
    const outcome = { ...recorded.outcome, runId, durationMs, ...logs };
    const judged = await unlessStalled(() => judgeRun(target, plan, history, outcome, limits));
    const wereLogsMasked = await files.publishLogs(context);
    await filter.settle(folder.path(FILES.history));
    const sawSecrets = filter.hasHidden || (wereLogsMasked && plan.logPatterns !== undefined);
    results = { ...hideInRecord(files.withStoredPaths(judged)), ...(sawSecrets && { sawSecrets }) };
    await disk.confirmResults(results, () => readLogs(folder), recorded.outcome.roomyNodes);
    finish(results);
  } catch (thrown) {
    const blamed = disk.blame(thrown);
    kept?.remove();
    await kept?.gone;
    await files.publishLogs(context);
    files.close({ keepsData: true }, context);
    // The history may be missing, or the disk full. The original error says more.
    await filter.settle(folder.path(FILES.history)).catch(() => undefined);
    const error = files.withStoredPathsInError(blamed);
    warn(context, leftovers);
    const wasInterrupted = context.signal.aborted && diskError(error) === undefined;
    if (wasInterrupted) logLine(`interrupted: ${messageOf(error)}`);
    else crash(messageOf(error));
    throw error;
  }

  const keepsData = keepsDataOf(plan, results);
  if (kept === undefined) files.close({ keepsData }, context);
  if (results.sawSecrets === true) ({ history } = await readRunHistory(folder.path(FILES.history), plan));
  const cluster = kept;
  const release: JudgedLife['release'] = async () => {
    if (cluster === undefined) return {};
    const tidyUp = async (): Promise<void> => {
      warn(context, await cluster.gone);
      await files.publishLogs(context);
      files.close({ keepsData }, context);
    };
    const hold = (): Promise<void> => {
      announceKept(plan, runId, cluster.nodes, context);
      return tidyUp();
    };
    if (keepIf?.(results) === true) return { hold };
    cluster.remove();
    await tidyUp();
    return {};
  };
  return { folder, plan, run, results, history, trace, leftovers, release };
}

/** The checkers see what really happened, so that hiding secrets cannot change the verdict. */
async function originalHistory(folder: RunFolder, plan: StoredPlan, filter: EventFilter): Promise<History> {
  const revise = filter.hasChanged ? filter.restore.bind(filter) : undefined;
  return (await readRunHistory(folder.path(FILES.history), plan, { revise })).history;
}

/** A run that is being recorded into its folder. */
interface FolderRecording {
  readonly target: Target;
  readonly plan: StoredPlan;
  readonly folder: RunFolder;
  readonly files: NodeFiles;
  readonly filter: EventFilter;
  readonly disk: DiskWatch;
  readonly logLine: (line: string) => void;
  /** What the cluster could not remove, as far as the log has said so. */
  readonly leftovers: string[];
  readonly isVirtual: boolean;
  /** Whether the nodes stay up after the recording. */
  readonly mayKeep: boolean;
}

/** Records the history and the logs. If an interrupt breaks the recording, the operations so far are still checked. */
function recordInFolder(
  { target, plan, folder, files, filter, disk, logLine, leftovers, isVirtual, mayKeep }: FolderRecording,
  otherSinks: Pick<RunSinks, 'runId' | 'trace' | 'started'>,
  context: CliContext,
): Promise<Recorded> {
  return withFolderSinks({ folder, files, disk }, logLine, progressOf(plan, context), async (folderSinks) => {
    const watch = plan.logPatterns && watchLogs(files.dir, isVirtual);
    let hasOperations = false;
    const event = (op: Op): void => {
      hasOperations ||= isClientOp(op);
      folderSinks.event?.(filter.hide(op));
      watch?.(op);
    };
    const sinks: RunSinks = { ...folderSinks, ...otherSinks, event };
    try {
      if (mayKeep) return await recordAndKeep(target, plan, sinks, disk.signal);
      return { outcome: await record(target, plan, sinks, disk.signal) };
    } catch (error) {
      // A logout signals every process, which also ends the namespaces and helpers. The history is still sound.
      if (!context.signal.aborted || !hasOperations) throw error;
      logLine(`interrupted: ${messageOf(error)}`);
      const nodes = Array.from({ length: plan.nodes }, (_, i) => ({ name: `n${i + 1}`, unexpectedExits: [] }));
      return { outcome: { nodes, troubles: leftovers, interrupted: true } };
    }
  });
}

export function warn(context: CliContext, troubles: readonly string[] = []): void {
  for (const trouble of troubles) notice(context, `faultline: ${trouble}`);
}

/** Stores the plan and the error of a run that is not carried out: it crashed in a search, or has no nodes. */
export function storeCrash(draft: StoredPlan, message: string, options: StoreOptions): Omit<FinishedRun, 'results'> {
  const { folder, files, plan, crash } = createRun(draft, options);
  files.close({ keepsData: false });
  crash(message);
  return { folder, plan };
}

interface RunSetup extends Pick<StoredRun, 'sources' | 'conditions'> {
  /** The ID that the run's nodes have, if they are up already. */
  readonly id?: string | undefined;
  /** Stamps the runner's log. For nodes that are up already, it must be theirs, which the history also uses. */
  readonly clock?: Clock;
  readonly revealsSecrets?: boolean;
}

/** Creates the folder of a run with its run.json and plan.json. `finish` or `crash` records how the run ended. */
function createRun(
  draft: StoredPlan,
  options: StoreOptions,
  { id = runIdOf(draft), clock = realClock(), revealsSecrets, ...setup }: RunSetup = {},
) {
  const { root = 'results', argv, batch, revision, entry, expected } = options;
  const started = wallClock();
  const folder = RunFolder.create({ root, suite: draft.suite, seed: draft.seed, started, isLatest: options.isLatest });
  options.onFolder?.(folder.dir);
  const files = new NodeFiles(folder, root, { runId: id, cluster: draft.cluster });
  knownSecrets().addNames([resolve(root), files.dir]);
  // The options of `test` cannot express a mutated or scripted plan, so it is replayed from its folder.
  const plan = { ...withFactorOfEnvironment(draft), command: draft.command || replayCommand(folder.dir) };
  const controller = { version: version(), started: started.toISOString(), controllerPid: process.pid };
  const labels = defined({ batch, revision, entry, expected, links: plan.links, linksNote: plan.linksNote });
  const facts = { ...controller, argv: [...argv], ...labels, ...setup, privateDir: files.dir };
  const original: StoredRun = { format: 1, id, ...facts };
  const run = hideInRecord(original);
  folder.writeJson(FILES.run, revealsSecrets === true ? withoutPossibleTokens(run) : run);
  folder.writePlan(publicPlan(plan));

  const dir = relative(resolve(root), folder.dir);
  const log = (message: string): void =>
    appendFileSync(folder.path(FILES.log), `${(clock.now() / 1e9).toFixed(3).padStart(9)} ${hide(message)}\n`);
  leaveWord({ run: { dir: folder.dir, root: resolve(root) } });
  const index = (row: RunRow): void => {
    leaveWord({ run: undefined });
    if (options.isIndexed !== false) addToIndex(root, row);
    options.onRow?.(row);
  };
  const finish = (results: StoredResults): void => {
    if (revealsSecrets === true) hideLateSecrets(folder, original, plan);
    folder.writeJson(FILES.results, results);
    index(runRow(dir, plan, run, results));
  };
  const crash = (message: string): void => {
    index(crashedRow(runRow(dir, plan, run, undefined), hide(message)));
    try {
      log(CRASH_MARK + message);
      if (revealsSecrets === true) hideLateSecrets(folder, original, plan);
    } catch {
      // The disk may be full. The caller reports the original error.
    }
  };
  return { folder, files, plan, run, log, finish, crash };
}

/** Records and checks a run for a search or for shrinking. Throws if the run cannot be completed. */
export async function runInMemory(
  target: Target,
  plan: StoredPlan,
  signal: AbortSignal,
  options: { readonly trace?: boolean } = {},
): Promise<MemoryRun> {
  const parts = partsOf(target, plan);
  const clock = realClock();
  const ops: Op[] = [];
  const trace: TraceEvent[] = [];
  const states = new Set<number>();
  const hasRealNodes = parts.provider.virtual === undefined;
  const runDir = hasRealNodes ? await mkdtemp(join(tmpdir(), 'faultline-trial-')) : '/run';
  const logs = hasRealNodes
    ? { watch: watchLogs(runDir, false), all: () => storedLogs(runDir, 'private') }
    : logsInMemory();
  const sinks: RunSinks = {
    runId: runIdOf(plan),
    runDir,
    event: (op) => {
      ops.push(op);
      logs.watch(op);
    },
    ...('record' in logs && plan.logPatterns !== undefined ? { nodeLog: logs.record } : {}),
    state: (fingerprint) => states.add(fingerprint),
    ...(options.trace === true ? { trace: (event: TraceEvent) => trace.push(event) } : {}),
  };
  using disk = hasRealNodes ? new DiskWatch(plan, parts, runDir, signal) : undefined;
  try {
    const outcome = await record(target, { ...plan, failFast: false }, sinks, disk?.signal ?? signal);
    disk?.confirm();
    const durationMs = clock.now() / NS_PER_MS;
    const results = await judgeRun(target, plan, History.from(ops), {
      ...outcome,
      runId: sinks.runId,
      durationMs,
      nodeLogs: logs.all,
    });
    return { ops, results, trace, states: [...states] };
  } catch (error) {
    throw disk?.blame(error) ?? error;
  } finally {
    if (hasRealNodes) await rm(sinks.runDir, { recursive: true, force: true });
  }
}

let lastIdMs = 0;

/** The id is unique on real nodes. In simulation, it is the same every time the run is repeated. */
export function runIdOf({ seed, cluster }: Pick<StoredPlan, 'seed' | 'cluster'>): string {
  if (clusters[cluster]?.virtual !== undefined) return `sim-${seed.toString(36)}`;
  // A run ends all processes that have its id, so two that start in the same millisecond must differ too.
  lastIdMs = Math.max(lastIdMs + 1, wallClock().getTime());
  return `fl-${lastIdMs.toString(36)}-${process.pid.toString(36)}-${seed.toString(36)}`;
}

/** Calls `record` with sinks that write the history and the logs to the folder and update the progress line. */
async function withFolderSinks(
  { folder, files, disk }: Pick<FolderRecording, 'folder' | 'files' | 'disk'>,
  log: (message: string) => void,
  progress: Progress,
  record: (sinks: Omit<RunSinks, 'runId'>) => Promise<Recorded>,
): Promise<Recorded> {
  using journal = new JournalWriter(folder.path(FILES.history));
  const append = disk.guard((op: Op) => journal.append(op));
  const logWait = logWaits(log);
  try {
    return await record({
      runDir: files.dir,
      storedIn: folder.dir,
      event: (op) => {
        append(op);
        progress.event(op);
      },
      phase: (phase, limitMs) => {
        if (phase !== 'provision') logWait();
        log(`phase ${phase}`);
        progress.phase(phase, limitMs);
      },
      log,
      waiting: (what) => {
        logWait(what);
        progress.waiting(what);
      },
      nodeLog: disk.guard((node, text) => files.appendLog(node, text)),
    });
  } finally {
    logWait();
    progress.end();
  }
}
