import { EXIT, FaultlineError } from '../../src/errors.js';
import { notice, requestedColumns, type CliContext } from '../shared/context.js';
import { handleStrayError } from '../shared/stray-errors.js';
import { main } from './main.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';

const DEFAULT_COLUMNS = 100;

/**
 * Runs the command line with this process's signals and streams, then exits.
 *
 * If the command uses `context.signal`, the first SIGINT, SIGTERM or SIGHUP stops it gracefully: faults are healed, the
 * history is closed and nothing is left running. A second signal ends the process and its nodes immediately. Other
 * commands have nothing to clean up, so the first signal kills them even during a long computation. An unhandled error
 * stops the command in the same way, with the exit code for a crash.
 */
export async function runProcess(): Promise<void> {
  const abort = new AbortController();
  let expectsSignal = false;
  const onSignal = (signal: NodeJS.Signals): void => {
    if (abort.signal.aborted) {
      notice(context, 'faultline: stopped immediately; run faultline clean to remove any leftovers\n');
      process.exit(EXIT.interrupted);
    }
    const action = expectsSignal ? 'removing the nodes' : 'stopping gracefully';
    notice(context, `\nfaultline: ${signal}: ${action}; repeat the signal to stop immediately\n`);
    abort.abort(new Error(`interrupted by ${signal}`));
  };
  let listening = false;
  let crashed = false;
  process.on('uncaughtException', (error) => {
    if (handleStrayError(error)) return;
    // Later errors are usually caused by the first.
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
  // A closed pipe, as with `| head`, does not fail the run.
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
    expectSignal: () => void (expectsSignal = true),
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
  // Everything is closed by now. Exit explicitly, because Node 20 can spin forever in its own cleanup after the pipes
  // of child processes have been destroyed.
  process.exit(crashed ? EXIT.crash : abort.signal.aborted && !expectsSignal ? EXIT.interrupted : code);
}

/** Resolves when pending output has been written or the reader has gone. */
function flushed(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => {
    if (stream.destroyed) resolve();
    else stream.write('', () => resolve());
  });
}

/** Explains an unhandled error. The usual cause is an `error` event of a client library that has no listener. */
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
