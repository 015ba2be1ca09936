import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isPredecessor, realClock, waitUntil, type CleanOptions, type Leftover } from '../../../src/internal.js';
import { faketimeLeftovers, forgetFaketime } from '../clocks/node-clock.js';
import {
  CONTROLLER_VARIABLE,
  FOLDER_VARIABLE,
  INSIDE_VARIABLE,
  isAlive,
  LEDGER_FILE,
  NODE_VARIABLE,
  parseName,
  readLedger,
  RUN_VARIABLE,
  type ProcessName,
} from './ledger.js';
import { commandOf, environmentOf, findProcess, listProcesses, signalGroup, signalProcess } from './process-table.js';

const GONE_MS = 5000;
/** results/<suite>/<run>/resources.ndjson */
const LEDGER_DEPTH = 2;

/** A process of a run whose controller is gone. */
interface Orphan extends ProcessName {
  readonly runId: string;
  readonly node: string;
}

/**
 * Kills the processes, including paused ones, of runs whose controller is gone. A process belongs to a run if its
 * environment has the run ID. A controller is gone if no process has its PID and start time. Also removes libfaketime's
 * shared memory for these processes and for those that exited earlier. Returns a line per process.
 */
export async function cleanProcesses(options: CleanOptions): Promise<readonly string[]> {
  if (findProcess(process.pid) === undefined) {
    options.onUnchecked?.(
      'the processes of this machine cannot be listed',
      'Listing processes requires /proc on Linux, and ps elsewhere.',
    );
    return [];
  }
  if (isInside()) {
    options.onUnchecked?.('this command runs inside a node', 'Run it outside faultline enter.');
    return [];
  }
  const found = [
    ...orphansByEnvironment(),
    ...(options.resultsDir === undefined ? [] : orphansByLedger(options.resultsDir)),
  ];
  const orphans = new Map(
    found
      .filter((orphan) => options.runId === undefined || orphan.runId === options.runId)
      .map((orphan) => [orphan.pid, orphan]),
  );
  const lines: string[] = [];
  for (const orphan of orphans.values()) {
    const what = `process ${orphan.pid} of ${orphan.node}, run ${orphan.runId}: ${commandOf(orphan.pid)}`;
    const killed = !options.dryRun && (await kill(orphan));
    if (killed) forgetFaketime(orphan.pid);
    if (options.dryRun || killed) lines.push(`${options.dryRun ? 'would kill' : 'killed'} ${what}`);
    else options.onFailure?.(`could not kill ${what}`);
  }
  if (options.resultsDir !== undefined) lines.push(...forgetEnded(options.resultsDir, options));
  return lines;
}

/** The processes that `cleanProcesses` would kill. */
export async function leftoverProcesses(): Promise<readonly Leftover[]> {
  if (isInside()) return [];
  return orphansByEnvironment().map(({ pid, runId }) => ({
    kind: 'process',
    runId,
    folder: environmentOf(pid, FOLDER_VARIABLE),
  }));
}

/**
 * Removes libfaketime's shared memory for the exited processes in the ledgers under a folder. Returns a line per
 * process.
 */
export function forgetEnded(resultsDir: string, options: Pick<CleanOptions, 'dryRun' | 'runId'>): readonly string[] {
  const ended = endedByLedger(resultsDir).filter(
    ({ pid, runId }) => (options.runId === undefined || runId === options.runId) && faketimeLeftovers(pid).length > 0,
  );
  if (!options.dryRun) for (const { pid } of ended) forgetFaketime(pid);
  return ended.map(
    ({ pid, node, runId }) =>
      `${options.dryRun ? 'would remove' : 'removed'} the shared memory of process ${pid} of ${node}, ` +
      `run ${runId}, which has ended`,
  );
}

/** Whether this process is in a run's namespaces, where the outer process is invisible and would seem to be gone. */
function isInside(): boolean {
  return process.env[INSIDE_VARIABLE] !== undefined;
}

function controls(controller: ProcessName): boolean {
  return isAlive(controller) && !isPredecessor(controller.pid);
}

/** Finds orphans by their environment, which child processes inherit. */
function orphansByEnvironment(): readonly Orphan[] {
  return listProcesses().flatMap((info) => {
    const runId = info.state === 'dead' ? undefined : environmentOf(info.pid, RUN_VARIABLE);
    const controller = runId === undefined ? undefined : parseName(environmentOf(info.pid, CONTROLLER_VARIABLE) ?? '');
    if (runId === undefined || controller === undefined || controls(controller)) return [];
    return [{ pid: info.pid, startTicks: info.startTicks, runId, node: environmentOf(info.pid, NODE_VARIABLE) ?? '?' }];
  });
}

/** Finds the processes in the ledgers that are still alive. */
function orphansByLedger(resultsDir: string): readonly Orphan[] {
  return listedProcesses(resultsDir).filter(
    (orphan) => isAlive(orphan) && environmentOf(orphan.pid, RUN_VARIABLE) === orphan.runId,
  );
}

/** Finds the processes in the ledgers that have exited and whose PID has not been reused. */
function endedByLedger(resultsDir: string): readonly Orphan[] {
  return listedProcesses(resultsDir).filter(({ pid }) => (findProcess(pid)?.state ?? 'dead') === 'dead');
}

/** The processes in the ledgers of runs whose controller is gone. */
function listedProcesses(resultsDir: string): readonly Orphan[] {
  return ledgersBelow(resultsDir, LEDGER_DEPTH).flatMap((path) => {
    const resources = readLedger(path);
    if (resources.some((resource) => resource.kind === 'controller' && controls(resource))) return [];
    return resources.flatMap((resource) =>
      resource.kind === 'process'
        ? [{ pid: resource.pid, startTicks: resource.startTicks, runId: resource.runId, node: resource.node }]
        : [],
    );
  });
}

function ledgersBelow(folder: string, depth: number): readonly string[] {
  const ledger = join(folder, LEDGER_FILE);
  if (existsSync(ledger)) return [ledger];
  if (depth === 0 || !existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? ledgersBelow(join(folder, entry.name), depth - 1) : [],
  );
}

/** Kills a process, or its whole group if it is the leader. Returns whether it is gone. */
async function kill(orphan: Orphan): Promise<boolean> {
  if (!isAlive(orphan)) return true;
  if (findProcess(orphan.pid)?.pgid === orphan.pid) signalGroup(orphan.pid, 'SIGKILL');
  else signalProcess(orphan.pid, 'SIGKILL');
  return waitUntil('its end', () => !isAlive(orphan), { clock: realClock(), timeoutMs: GONE_MS, intervalMs: 5 }).catch(
    () => false,
  );
}
