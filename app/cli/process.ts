import { EXIT, FaultlineError } from '../../src/errors.js';
import { notice, requestedColumns, type CliContext } from '../shared/context.js';
import { main } from './main.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';

const DEFAULT_COLUMNS = 100;

/**
 * The command as a process: signals, streams, exit code. Of a command that asks for `signal` the first SIGINT or
 * SIGTERM ends the run in order (faults healed, history closed, nothing left running), the second the process at once,
 * its nodes with it. Any other command has nothing to put in order: it dies of the first, also in the middle of a long
 * computation. An error that nobody handled ends it in the same way, with the exit code of a crash.
 */
export async function runProcess(): Promise<void> {
  const abort = new AbortController();
  const onSignal = (signal: NodeJS.Signals): void => {
    if (abort.signal.aborted) {
      notice(context, 'faultline: stopped immediately; run faultline clean to remove any leftovers\n');
      process.exit(EXIT.interrupted);
    }
    notice(context, `\nfaultline: ${signal}: stopping gracefully; repeat the signal to stop immediately\n`);
    abort.abort(new Error(`interrupted by ${signal}`));
  };
  let listening = false;
  let crashed = false;
  process.on('uncaughtException', (error) => {
    // What comes after the first is mostly its consequence.
    if (crashed) return;
    crashed = true;
    const unhandled = unhandledError(error);
    notice(
      context,
      `\nfaultline: ${unhandled.message}\n  ${unhandled.hint}\n` +
        `${process.env['FAULTLINE_DEBUG'] === '1' ? `${error.stack}\n` : ''}`,
    );
    if (!listening) process.exit(EXIT.crash);
    abort.abort(unhandled);
  });
  const listen = (): void => {
    if (listening) return;
    listening = true;
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, onSignal);
  };
  // A reader that goes away (| head) is not a failure of the run.
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
    });
  }
  const context: CliContext = {
    out: (text) => void process.stdout.write(text),
    drained: () =>
      process.stdout.writableNeedDrain && !process.stdout.destroyed
        ? new Promise((resolve) => void process.stdout.once('drain', resolve).once('close', resolve))
        : Promise.resolve(),
    err: (text) => void process.stderr.write(text),
    environment: process.env,
    get signal() {
      listen();
      return abort.signal;
    },
    terminal: process.stderr.isTTY === true,
    outTerminal: process.stdout.isTTY,
    inTerminal: process.stdin.isTTY,
    get columns() {
      const terminal = [process.stderr, process.stdout].find((stream) => stream.isTTY && stream.columns > 0);
      return terminal?.columns ?? requestedColumns(process.env) ?? DEFAULT_COLUMNS;
    },
    stdin: process.stdin,
  };
  const code = await main(process.argv.slice(2), context);
  await Promise.all([process.stdout, process.stderr].map(flushed));
  // Everything is closed by now. An explicit exit, because on Node 20 the orderly one was seen to spin for ever in the
  // environment's clean-up after child processes whose pipes had been destroyed.
  process.exit(crashed ? EXIT.crash : abort.signal.aborted ? EXIT.interrupted : code);
}

/** Resolves when what was written has left the process, or its reader has gone. */
function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.destroyed) resolve();
    else stream.write('', () => resolve());
  });
}

/** An error that reached nobody, in words: most often a client library emits one, and the adapter does not listen. */
function unhandledError(error: unknown): FaultlineError {
  const frames =
    error instanceof Error
      ? (error.stack ?? '').split('\n').filter((line) => /^\s+at .*:\d+:\d+\)?$/.test(line) && !line.includes('node:'))
      : [];
  const ours =
    frames.length > 0 && frames.every((line) => /[/\\]dist[/\\]/.test(line) && !line.includes('node_modules'));
  return new FaultlineError('unhandled', `unhandled error: ${messageWithPlace(error)}`, {
    cause: error,
    hint: ours
      ? 'This looks like a bug in faultline. Set FAULTLINE_DEBUG=1 to see the stack trace.'
      : "A client that emits errors needs a listener: client.on('error', () => {}). Set FAULTLINE_DEBUG=1 to see " +
        'the stack trace.',
  });
}
