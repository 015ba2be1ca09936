import { EXIT } from '../../../src/errors.js';
import { jsonOf, parseJson } from '../../../src/history/json.js';
import { knownSecrets } from '../../../src/secrets/known.js';
import { stretched } from '../../../src/time/timeout-factor.js';
import { usePlugins } from '../../registry/registered.js';
import { filterWrites } from '../../shared/hidden-output.js';
import { allowListenersForAllNodes } from '../../shared/listeners.js';
import { keepSpares } from '../../shared/spares.js';
import { unlessStalled } from '../../shared/stalls/stalls.js';
import { noticeStalls } from '../../shared/stalls/thread-watch.js';
import { handleStrayError } from '../../shared/stray-errors.js';
import { outliveTerminal } from '../../shared/terminal.js';
import { learnSecretsOfPlan } from '../../store/plan-secrets.js';
import type { StoredPlan } from '../../store/schema.js';
import type { Target } from '../target.js';
import { packError, unpackError, type ControllerTask, type FromController, type ToController } from './protocol.js';

/** The longest time that a message is buffered. Waking the command for every event would slow the clients down. */
const BATCH_MS = 10;

/** Runs the task that the command outside asks for, sends back its messages and its result, and exits. */
export function serveTasks(tasks: readonly ControllerTask[], openTarget: (plan: StoredPlan) => Promise<Target>): void {
  allowListenersForAllNodes();
  noticeStalls('controller');
  for (const stream of [process.stdout, process.stderr]) filterWrites(stream);
  const abort = new AbortController();
  const batch: string[] = [];
  let cleanUpMs: number | undefined;
  const flush = (sent = (): void => undefined): void => void process.send?.(batch.splice(0), sent);
  const send = (message: FromController): void => {
    if (batch.push(jsonOf(message)) === 1) setTimeout(flush, BATCH_MS);
  };
  const perform = async ({ task: name, input, plugins }: Exclude<ToController, { abort: unknown }>) => {
    learnSecretsOfPlan(input.plan);
    // The command filters the history and the logs.
    using _telling = knownSecrets().onPasswords((value) => send({ type: 'passwords', value }));
    await using _spares = keepSpares();
    await usePlugins(plugins);
    const target = await openTarget(input.plan);
    const task = tasks.find((each) => each.name === name);
    if (task === undefined) throw new Error(`the controller has no task "${name}"`);
    cleanUpMs = task.cleanUpMs;
    return await task.run(target, input, (value) => send({ type: 'message', value }), abort.signal);
  };
  const obey = async (order: ToController): Promise<void> => {
    if ('abort' in order) return abort.abort(unpackError(order.abort));
    try {
      send({ type: 'result', value: await unlessStalled(() => perform(order)) });
    } catch (error) {
      send({ type: 'error', value: packError(error) });
    }
    flush(() => process.exit(0));
  };
  process.on('message', (text: string) => void obey(parseJson(text) as ToController));
  process.on('disconnect', () => {
    if (cleanUpMs === undefined) process.exit(EXIT.interrupted);
    abort.abort(new Error('interrupted, because the command has ended'));
    setTimeout(() => process.exit(EXIT.interrupted), stretched(cleanUpMs));
  });
  // The command may have been killed while this program was loading.
  if (!process.connected) process.exit(EXIT.interrupted);
  process.on('uncaughtException', (error) => {
    if (!handleStrayError(error)) send({ type: 'unhandled', value: packError(error) });
  });
  // A service manager signals every process of a job, not only the command.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => abort.abort(new Error(`interrupted by ${signal}`)));
  // An adapter's output to a closed pipe, as with `| head`, does not fail the run.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  outliveTerminal();
}
