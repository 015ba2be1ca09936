import { EXIT, FaultlineError } from '../../src/errors.js';
import { hide } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { NS_PER_S, realClock, type Clock } from '../../src/time/clock.js';
import { notice, requestedColumns, type CliContext } from '../../runner/shared/context.js';
import { reportFailure } from '../../runner/shared/failure.js';
import { diskError } from '../../runner/shared/full-disk.js';
import { hideInOutput } from '../../runner/shared/hidden-output.js';
import { allowListenersForAllNodes } from '../../runner/shared/listeners.js';
import { handleStrayError } from '../../runner/shared/stray-errors.js';
import { isTerminal, isUnderNohup, outliveTerminal } from '../../runner/shared/terminal.js';
import { COMMANDS } from './commands.js';
import { main } from './main.js';
import { StandardOutput } from './standard-output.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';
import { takeLegacy } from '../../runner/shared/stalls/succession.js';
import { noticeStalls } from '../../runner/shared/stalls/thread-watch.js';

const DEFAULT_COLUMNS = 100;
/** A second signal within this time may be a duplicate of the first. */
const ECHO_NS = NS_PER_S;
const STACK_FRAME = /^\s+at .*:\d+:\d+\)?$/;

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
  outliveTerminal();
  allowListenersForAllNodes();
  const legacy = takeLegacy();
  noticeStalls('command');
  // The command goes on without its output, so that a run keeps its verdict.
  let outputError: Error | undefined;
  const onLost = (error: Error): void => {
    outputError ??= error;
  };
  const out = new StandardOutput('stdout', mayBlock, onLost);
  const err = new StandardOutput('stderr', mayBlock, onLost);
  const called = COMMANDS.find((row) => row.name === process.argv[2]);
  const context: CliContext = {
    out: (text) => out.write(called?.isVerbatim ? text : hideInOutput(text)),
    drained: () => out.drained(),
    err: (text) => err.write(hide(text)),
    environment: withPrivateQueue(process.env),
    get signal() {
      return stop.listen();
    },
    legacy,
    uptimeMs: () => 1000 * process.uptime(),
    expectSignal: () => stop.expectSignal(),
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
  // Stop reports errors through the context, so it is created after it.
  const stop: Stop = new Stop((text) => notice(context, text));
  const code = await main(process.argv.slice(2), context);
  await Promise.all([out.flushed(), err.flushed()]);
  const failure = stop.diskError ?? outputError;
  if (failure !== undefined) reportFailure(failure, { ...context, signal: new AbortController().signal });
  await err.flushed();
  // Everything of ours is closed by now, but a user's code may have left a timer or a connection behind.
  process.exit(failure === undefined ? stop.exitCode(code) : EXIT.crash);
}

/** Turns signals and unhandled errors into a request to stop the command. */
class Stop {
  readonly #abort = new AbortController();
  readonly #isRepeat = repeatedSignals(process.env);
  readonly #ignoresHangup = isUnderNohup(process.env);
  /** Whether the command has asked for the signal, and so has something to clean up. */
  #isListening = false;
  /** Whether a signal is the command's usual end, as with --keep-running. */
  #expectsSignal = false;
  #hasCrashed = false;

  constructor(private readonly say: (text: string) => void) {
    process.on('uncaughtException', (error) => this.#onUnhandled(error));
    if (this.#ignoresHangup) process.on('SIGHUP', () => undefined);
  }

  /** Takes over the signals, which until now would have killed the process. */
  listen(): AbortSignal {
    if (!this.#isListening) {
      this.#isListening = true;
      const onSignal = (signal: NodeJS.Signals): void => this.#onSignal(signal);
      process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
      if (!this.#ignoresHangup) process.on('SIGHUP', onSignal);
    }
    return this.#abort.signal;
  }

  expectSignal(): void {
    this.#expectsSignal = true;
  }

  /** The error of a disk that stopped the command, if one did. */
  get diskError(): Error | undefined {
    return diskError(this.#abort.signal.reason);
  }

  exitCode(commandCode: number): number {
    if (this.#hasCrashed) return EXIT.crash;
    const wasInterrupted = this.#abort.signal.aborted && !this.#expectsSignal;
    return wasInterrupted ? EXIT.interrupted : commandCode;
  }

  #onSignal(signal: NodeJS.Signals): void {
    if (this.#isRepeat(signal)) {
      const where = process.argv.some((word) => word.startsWith('--kube')) ? ' with the same --kube' : '';
      this.say(`faultline: stopped immediately; run faultline clean${where} to remove any leftovers\n`);
      process.exit(EXIT.interrupted);
    }
    if (this.#abort.signal.aborted) return;
    const action = this.#expectsSignal ? 'removing the nodes' : 'stopping gracefully';
    const haste = signal === 'SIGHUP' ? '' : '; repeat the signal to stop immediately';
    this.say(`\nfaultline: ${signal}: ${action}${haste}\n`);
    this.#abort.abort(new Error(`interrupted by ${signal}`));
  }

  #onUnhandled(error: Error): void {
    if (handleStrayError(error)) return;
    // Later errors are usually caused by the first.
    if (this.#hasCrashed) return;
    this.#hasCrashed = true;
    const ofDisk = diskError(error);
    const canStopGracefully = this.#isListening && !this.#abort.signal.aborted;
    // The command reports it once it has stopped.
    if (ofDisk !== undefined && canStopGracefully) return this.#abort.abort(ofDisk);
    const unhandled = ofDisk ?? unhandledError(error);
    const stack = process.env['FAULTLINE_DEBUG'] === '1' ? `${error.stack}\n` : '';
    this.say(`\nfaultline: ${unhandled.message}\n  ${unhandled.hint}\n${stack}`);
    if (!this.#isListening) process.exit(EXIT.crash);
    this.#abort.abort(unhandled);
  }
}

/** Keeps the URL of the queue, with its password, from every program that the command or a plug-in starts. */
function withPrivateQueue(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const url = environment['FAULTLINE_QUEUE'];
  if (url === undefined) return environment;
  knownSecrets().addEnvironment();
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
    if (first === undefined) {
      first = clock.now();
      return false;
    }
    const isTypedAgain = signal === 'SIGINT' && !isForwarded;
    return isTypedAgain || clock.now() - first >= ECHO_NS;
  };
}

/** Explains an unhandled error. The usual cause is an `error` event of a client library that has no listener. */
function unhandledError(error: unknown): FaultlineError {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const frames = stack.split('\n').filter((line) => STACK_FRAME.test(line) && !line.includes('node:'));
  const isOurs = (frame: string): boolean => /[/\\]dist[/\\]/.test(frame) && !frame.includes('node_modules');
  const ours = frames.length > 0 && frames.every(isOurs);
  return new FaultlineError('unhandled', `unhandled error: ${messageWithPlace(error)}`, {
    cause: error,
    hint: ours
      ? 'This looks like a bug in faultline. Set FAULTLINE_DEBUG=1 to see the stack trace.'
      : "A client that emits errors needs a listener: client.on('error', () => {}). Set FAULTLINE_DEBUG=1 to see " +
        'the stack trace.',
  });
}
