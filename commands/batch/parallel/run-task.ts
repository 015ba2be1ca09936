import { Readable } from 'node:stream';
import { FaultlineError, hintOf, isUsageError, messageOf } from '../../../src/errors.js';
import { hide } from '../../../src/secrets/hide.js';
import { NS_PER_MS, realClock } from '../../../src/time/clock.js';
import type { ControllerTask, TaskInput } from '../../../runner/run/controller/protocol.js';
import { isStarved, overloadAdvice, overloadText } from '../../../runner/run/judge/starvation.js';
import { OverloadWatch } from '../../../runner/run/record/overload-watch.js';
import type { FinishedRun } from '../../../runner/run/report.js';
import type { StoreOptions } from '../../../runner/run/run.js';
import type { CliContext } from '../../../runner/shared/context.js';
import { lacksDisk } from '../../../runner/shared/failure.js';
import { diskError } from '../../../runner/shared/full-disk.js';
import { setInvocation } from '../../../runner/shared/invocation.js';
import type { RunRow } from '../../../runner/store/run-row.js';

export interface RunInput extends TaskInput {
  readonly store: Omit<StoreOptions, 'onFolder' | 'onRow' | 'keepIf' | 'firstCopy'>;
  /** What decides how the command lays out its text. */
  readonly layout: Pick<CliContext, 'environment' | 'terminal' | 'columns'>;
  readonly invocation: string;
}

export type RunMessage =
  | { readonly text: string }
  | { readonly progress: string }
  | { readonly dir: string }
  | { readonly row: RunRow };

export interface RunResult extends Omit<FinishedRun, 'folder'> {
  readonly dir: string;
  readonly lacksDisk: boolean;
}

/** Every start keeps the processors busy for a while, which explains no error. */
const LEAST_OVERLOAD_MS = 10_000;

/** A whole run, from its start to its report, in the process that `runInProcess` starts for it. */
export const storedRunTask: ControllerTask<RunInput, RunMessage, RunResult> = {
  name: 'run',
  // Nothing else would remove the containers of the Docker cluster, or the nodes of a plug-in's.
  cleanUpMs: 120_000,
  async run(target, { plan, store, layout, invocation }, send, signal) {
    // Loaded on demand, so that the controller's other tasks do not wait for it.
    const { runLives } = await import('../../../runner/run/lives/run-lives.js');
    setInvocation(invocation);
    const print = (text: string): void => send({ text: hide(text) });
    const context: CliContext = {
      ...layout,
      out: print,
      err: print,
      progress: (progress) => send({ progress: hide(progress) }),
      signal,
      stdin: Readable.from([]),
      uptimeMs: () => 1000 * process.uptime(),
    };
    const options: StoreOptions = { ...store, onFolder: (dir) => send({ dir }), onRow: (row) => send({ row }) };
    const run = await blamingOverload(plan.parallel ?? 1, signal, () => runLives(target, plan, options, context));
    return { dir: run.folder.dir, plan: run.plan, results: run.results, lacksDisk: lacksDisk(context) };
  },
};

/** A run that fails, as when its nodes do not start in time, has no verdict that could mention the overload. */
async function blamingOverload<Result>(parallel: number, signal: AbortSignal, run: () => Promise<Result>) {
  const clock = realClock();
  let overloadedMs = 0;
  using _watch = new OverloadWatch(clock, (ms) => (overloadedMs += ms));
  try {
    return await run();
  } catch (error) {
    const load = { overloadedMs, totalMs: clock.now() / NS_PER_MS };
    const hasOtherCause = signal.aborted || diskError(error) !== undefined;
    if (hasOtherCause || overloadedMs < LEAST_OVERLOAD_MS || !isStarved(load)) throw error;
    const hint = hintOf(error) === undefined ? '' : `\n  If it also fails alone: ${hintOf(error)}`;
    throw new FaultlineError('overloaded', `${overloadText(load, 'the run')}, which then failed: ${messageOf(error)}`, {
      kind: isUsageError(error) ? 'usage' : 'crash',
      hint: overloadAdvice(parallel) + hint,
      cause: error,
    });
  }
}
