import { FaultlineError } from '../../../src/errors.js';
import { removeLeftovers, storeAsCrashed } from '../../../runner/run/blocked-run.js';
import { controllerCommand, runInController } from '../../../runner/run/controller/outside.js';
import type { FinishedRun } from '../../../runner/run/report.js';
import type { StoreOptions } from '../../../runner/run/run.js';
import type { CliContext } from '../../../runner/shared/context.js';
import { noteLackOfDisk } from '../../../runner/shared/failure.js';
import { currentInvocation } from '../../../runner/shared/invocation.js';
import { NATIVE_BLOCK } from '../../../runner/shared/stalls/succession.js';
import { readCrash } from '../../../runner/store/crash.js';
import { RunFolder } from '../../../runner/store/run-folder.js';
import type { StoredPlan } from '../../../runner/store/schema.js';
import { storedRunTask, type RunInput, type RunMessage } from './run-task.js';

/** How many characters are kept of what a run's plug-ins and client file print. */
const MAX_OUTPUT = 1_000_000;

/**
 * Like `runLives`, in a process of its own. In one process, runs would share the state of adapters and the lookup of
 * the nodes' names, and the check of one would hold up the clients of the others. If this one ends, so does the run.
 */
export async function runInProcess(plan: StoredPlan, options: StoreOptions, context: CliContext): Promise<FinishedRun> {
  const { onFolder, onRow, keepIf: _, ...store } = options;
  const { environment, terminal, columns } = context;
  const layout = { environment, terminal, columns };
  const beforeProcessMs = context.uptimeMs?.();
  const input: RunInput = { plan, store: { ...store, beforeProcessMs }, layout, invocation: currentInvocation() };
  let dir: string | undefined;
  const receive = (message: RunMessage): void => {
    if ('text' in message) context.err(message.text);
    else if ('progress' in message) context.progress?.(message.progress);
    else if ('row' in message) onRow?.(message.row);
    else {
      dir = message.dir;
      onFolder?.(dir);
    }
  };
  const launch = { argv: controllerCommand(), env: {}, onOutput: limitedOutput(context) };
  try {
    const result = await runInController(launch, storedRunTask, input, receive, context.signal);
    if (result.lacksDisk) noteLackOfDisk(context);
    return { folder: RunFolder.open(result.dir), plan: result.plan, results: result.results };
  } catch (error) {
    const wasKilled = error instanceof FaultlineError && ['controller-lost', NATIVE_BLOCK].includes(error.code);
    if (!wasKilled || dir === undefined) throw error;
    const folder = RunFolder.open(dir);
    await removeLeftovers(plan.cluster, folder.run().id, context);
    // The run's process has done so itself if it was its own controller that blocked.
    const isUnstored = error.code === NATIVE_BLOCK && readCrash(folder) === undefined;
    const row = isUnstored ? storeAsCrashed({ dir, root: store.root ?? 'results' }, error.message) : undefined;
    if (row !== undefined) onRow?.(row);
    throw error;
  }
}

function limitedOutput({ err }: CliContext): (line: string) => void {
  let length = 0;
  return (line) => {
    if (length > MAX_OUTPUT) return;
    length += line.length + 1;
    err(length > MAX_OUTPUT ? 'faultline: this run printed too much; the rest is left out\n' : `${line}\n`);
  };
}
