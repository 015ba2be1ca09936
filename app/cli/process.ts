import { EXIT, FaultlineError } from '../../src/errors.js';
import { NS_PER_S, realClock, type Clock } from '../../src/time/clock.js';
import { notice, requestedColumns, type CliContext } from '../shared/context.js';
import { reportFailure } from '../shared/failure.js';
import { diskError } from '../shared/full-disk.js';
import { handleStrayError } from '../shared/stray-errors.js';
import { isTerminal, isUnderNohup, outliveTerminal } from '../shared/terminal.js';
import { main } from './main.js';
import { StandardOutput } from './standard-output.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';

const DEFAULT_COLUMNS = 100;
/** A second signal within this time may be a duplicate of the first. */
const ECHO_NS = NS_PER_S;

/**
 * Runs the command line with this process's signals and streams, then exits.
 *
 * If the command uses `context.signal`, the first SIGINT, SIGTERM or SIGHUP stops it gracefully: faults are healed, the
 * history is closed and nothing is left running. A second signal ends the process and its nodes immediately. Other
 * commands have nothing to clean up, so the first signal kills them even during a long computation. An unhandled error
 * stops the command in the same way, with the exit code for a crash.
 *
 * `mayBlock` says that the command has nothing else to do while it waits for a slow reader of its output.
 */
export async function runProcess({ mayBlock = false } = {}): Promise<void> {
  const abort = new AbortController();
  let expectsSignal = false;
  const isRepeat = repeatedSignals(process.env);
  const onSignal = (signal: NodeJS.Signals): void => {
    if (isRepeat(signal)) {
      notice(context, 'faultline: stopped immediately; run faultline clean to remove any leftovers\n');
      process.exit(EXIT.interrupted);
    }
    if (abort.signal.aborted) return;
    const action = expectsSignal ? 'removing the nodes' : 'stopping gracefully';
    const haste = signal === 'SIGHUP' ? '' : '; repeat the signal to stop immediately';
    notice(context, `\nfaultline: ${signal}: ${action}${haste}\n`);
    abort.abort(new Error(`interrupted by ${signal}`));
  };
  let listening = false;
  let crashed = false;
  process.on('uncaughtException', (error) => {
    if (handleStrayError(error)) return;
    // Later errors are usually caused by the first.
    if (crashed) return;
    crashed = true;
    const full = diskError(error);
    // The command reports it once it has stopped.
    if (full !== undefined && listening && !abort.signal.aborted) return abort.abort(full);
    const unhandled = full ?? unhandledError(error);
    notice(
      context,
      `\nfaultline: ${unhandled.message}\n  ${unhandled.hint}\n` +
        `${process.env['FAULTLINE_DEBUG'] === '1' ? `${error.stack}\n` : ''}`,
    );
    if (!listening) process.exit(EXIT.crash);
    abort.abort(unhandled);
  });
  const ignoresHangup = isUnderNohup(process.env);
  if (ignoresHangup) process.on('SIGHUP', () => undefined);
  outliveTerminal();
  const listen = (): void => {
    if (listening) return;
    listening = true;
    process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
    if (!ignoresHangup) process.on('SIGHUP', onSignal);
  };
  // The command goes on without its output, so that a run keeps its verdict.
  let lost: Error | undefined;
  const onLost = (error: Error): void => void (lost ??= error);
  const out = new StandardOutput('stdout', mayBlock, onLost);
  const err = new StandardOutput('stderr', mayBlock, onLost);
  const context: CliContext = {
    out: (text) => out.write(text),
    drained: () => out.drained(),
    err: (text) => err.write(text),
    environment: withPrivateQueue(process.env),
    get signal() {
      listen();
      return abort.signal;
    },
    uptimeMs: () => 1000 * process.uptime(),
    expectSignal: () => void (expectsSignal = true),
    terminal: err.isTerminal,
    outTerminal: out.isTerminal,
    get inTerminal() {
      return isTerminal(0);
    },
    get columns() {
      return err.columns ?? out.columns ?? requestedColumns(process.env) ?? DEFAULT_COLUMNS;
    },
    get stdin() {
      return process.stdin;
    },
  };
  const code = await main(process.argv.slice(2), context);
  await Promise.all([out.flushed(), err.flushed()]);
  const failure = diskError(abort.signal.reason) ?? lost;
  if (failure !== undefined) reportFailure(failure, { ...context, signal: new AbortController().signal });
  await err.flushed();
  // Everything is closed by now. Exit explicitly, because Node 20 can spin forever in its own cleanup after the pipes
  // of child processes have been destroyed.
  if (crashed || failure !== undefined) process.exit(EXIT.crash);
  process.exit(abort.signal.aborted && !expectsSignal ? EXIT.interrupted : code);
}

/** Keeps the URL of the queue, with its password, from every program that the command or a plug-in starts. */
function withPrivateQueue(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const url = environment['FAULTLINE_QUEUE'];
  if (url === undefined) return environment;
  delete environment['FAULTLINE_QUEUE'];
  // Not a copy, because a plug-in may set variables when it is loaded.
  return new Proxy(environment, { get: (all, name: string) => (name === 'FAULTLINE_QUEUE' ? url : all[name]) });
}

/**
 * Returns a function that takes each signal, and tells whether it is a deliberate second request to stop. A closed
 * terminal sends SIGHUP several times, and a logout adds SIGTERM. Service managers and `timeout` signal both a process
 * and its group, and npm forwards what the terminal has already sent.
 */
export function repeatedSignals(environment: NodeJS.ProcessEnv, clock: Pick<Clock, 'now'> = realClock()) {
  const isForwarded = environment['npm_lifecycle_script']?.includes('faultline') === true;
  let first: number | undefined;
  return (signal: NodeJS.Signals): boolean => {
    if (signal === 'SIGHUP') return false;
    const isFirst = first === undefined;
    first ??= clock.now();
    return !isFirst && (clock.now() - first >= ECHO_NS || (signal === 'SIGINT' && !isForwarded));
  };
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
