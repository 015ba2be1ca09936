import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Launch } from '../../../src/control/namespaces.js';
import { FaultlineError } from '../../../src/errors.js';
import { jsonOf, parseJson } from '../../../src/history/json.js';
import { knownSecrets } from '../../../src/secrets/known.js';
import { pluginsInUse } from '../../registry/registered.js';
import { cachedProgram } from '../../shared/package-folder.js';
import { LAST_WORDS_FD, nativeBlockError } from '../../shared/stalls/succession.js';
import type { Target } from '../target.js';
import { EXIT_MS, startController, startNextController } from './processes.js';
import {
  packError,
  unpackError,
  type ControllerTask,
  type FromController,
  type TaskInput,
  type ToController,
} from './protocol.js';

/**
 * Runs a task where it can reach the plan's nodes: in a controller inside new namespaces, or else in this process.
 * Settles once the controller and all its nodes are gone. An exception in `receive` ends the task and is rethrown.
 */
export async function runTask<Input extends TaskInput, Message, Result>(
  target: Target,
  task: ControllerTask<Input, Message, Result>,
  input: Input,
  receive: (message: Message) => void,
  signal: AbortSignal,
): Promise<Result> {
  const launch = launchOf(target, input);
  if (launch === undefined) return task.run(target, input, receive, signal);
  return runInController(launch, task, input, receive, signal);
}

/** Gets the controller for another task with this input ready, if that would need one. */
export function expectTask(target: Target, input: TaskInput): void {
  const launch = launchOf(target, input);
  if (launch !== undefined) startNextController(launch);
}

/** Like `runTask`, always in a controller. If `onOutput` is set, it gets each line that the controller prints. */
export async function runInController<Input extends TaskInput, Message, Result>(
  launch: Launch & { readonly onOutput?: (line: string) => void },
  task: ControllerTask<Input, Message, Result>,
  input: Input,
  receive: (message: Message) => void,
  signal: AbortSignal,
): Promise<Result> {
  signal.throwIfAborted();
  const child = startController(launch, launch.onOutput === undefined ? 'inherit' : 'pipe');
  if (launch.onOutput !== undefined) readOutput(child, launch.onOutput);
  let lastWords = '';
  child.stdio[LAST_WORDS_FD]
    ?.on('data', (bytes: Buffer) => (lastWords += bytes.toString()))
    .on('error', () => undefined);
  // Sending fails only if the controller has ended, which is reported below.
  const send = (message: ToController): void => void child.send(jsonOf(message), () => undefined);
  const abort = (): void => send({ abort: packError(signal.reason) });
  let end: { readonly result: Result } | { readonly error: unknown } | undefined;
  const handle = (message: FromController): void => {
    if (message.type === 'message') receive(message.value as Message);
    if (message.type === 'passwords') knownSecrets().addPasswords(message.value);
    if (message.type === 'result') end = { result: message.value as Result };
    if (message.type === 'error') end = { error: unpackError(message.value) };
    if (end !== undefined) setTimeout(() => child.kill('SIGKILL'), EXIT_MS).unref();
    if (message.type === 'unhandled') {
      const error = unpackError(message.value);
      if (!process.emit('uncaughtException', error)) throw error;
    }
  };
  child.on('message', (batch: readonly string[]) => {
    try {
      for (const text of batch) if (end === undefined) handle(parseJson(text) as FromController);
    } catch (error) {
      end = { error };
      send({ abort: packError(error) });
    }
  });
  send({ task: task.name, input, plugins: pluginsInUse() });
  signal.addEventListener('abort', abort);
  await once(child, 'close').finally(() => signal.removeEventListener('abort', abort));
  if (end === undefined && lastWords !== '') throw nativeBlockError(lastWords);
  if (end === undefined)
    throw new FaultlineError(
      'controller-lost',
      `the process that runs the clients ended unexpectedly (${child.signalCode ?? `exit code ${child.exitCode}`})`,
      { hint: 'It was killed or ran out of memory, or the adapter called process.exit. All nodes ended with it.' },
    );
  if ('error' in end) throw end.error;
  return end.result;
}

function readOutput(child: ChildProcess, onLine: (line: string) => void): void {
  for (const input of [child.stdout, child.stderr]) {
    if (input === null) continue;
    createInterface({ input, crlfDelay: Infinity }).on('line', onLine);
    // A program that an adapter has left running may hold the pipe open.
    child.once('exit', () => setTimeout(() => input.destroy(), EXIT_MS).unref());
  }
}

export function controllerCommand(): Launch['argv'] {
  return [process.execPath, ...process.execArgv, ...cachedProgram('controller.js')];
}

function launchOf({ provider }: Target, { plan }: TaskInput): Launch | undefined {
  const { namespaces } = provider;
  if (plan.links !== 'packets' || namespaces === undefined) return undefined;
  return namespaces.enclose(controllerCommand());
}
