import { FaultlineError, messageOf } from '../../../src/errors.js';
import type { AssignedDraft } from '../../../src/generator/ask.js';
import type { OpError, OpType, ProcessId } from '../../../src/history/op.js';
import type { Clock } from '../../../src/time/clock.js';
import type { Outcome } from '../../../src/plugin/client.js';
import { isRecord } from '../../../src/history/is-record.js';

/** What a worker does: one operation at a time, for one thread. */
export interface Worker {
  /**
   * Begins an operation. Its invocation and completion are recorded through the host, which is told when the thread is
   * free again.
   */
  start(op: AssignedDraft, process: ProcessId): void;
  /** When by the host's clock its earliest deadline is, ns; Infinity: it has none. */
  readonly dueNs: number;
  /** Looks at its deadlines, `nowNs` on the host's clock. */
  tick(nowNs: number): void;
  /** Gives up what is open: recorded as `info` with the reason's code, at once. The worker is not used again. */
  stop(reason: FaultlineError): void;
  /** Closes what it holds. Never rejects. */
  close(): Promise<void>;
}

/** What the interpreter is to its workers: the one place where history, generator and threads change. */
export interface WorkerHost {
  readonly clock: Clock;
  /** Ends when the interpreter does: for pauses. */
  readonly ended: AbortSignal;
  invoked(op: AssignedDraft, process: ProcessId): void;
  completed(op: AssignedDraft, process: ProcessId, completion: Completion): void;
  /** The thread can take an operation again; `retired`: as a new process. */
  released(op: AssignedDraft, retired: boolean): void;
  /** A client is to be closed while the run goes on. */
  discard(client: AsyncDisposable): void;
  /** Ends the run with an error: there is no sense in going on. */
  fail(error: unknown): void;
}

/** How an operation is recorded to have ended: with a result, or with the argument again and an error. */
export interface Completion {
  readonly type: Exclude<OpType, 'invoke'>;
  readonly value: unknown;
  readonly error?: OpError;
  /** The node that answered, if it was another than the thread's. */
  readonly node?: string;
}

/** Resolves when something is closed, or `ms` later; never rejects, for what is closed is of no more use. */
export async function closeWithin(ms: number, closing: AsyncDisposable, clock: Clock): Promise<void> {
  const timer = new AbortController();
  const late = clock.sleep(ms, timer.signal).catch(() => undefined);
  const closed = (async () => closing[Symbol.asyncDispose]())().catch(() => undefined);
  await Promise.race([closed, late]);
  timer.abort('closed');
}

/**
 * The outcome that a client gave, if it is one; otherwise `info` with an error that names the client as the culprit.
 */
export function checkedOutcome(outcome: unknown, client: string): Outcome {
  if (isRecord(outcome)) {
    if (outcome.type === 'ok') return { type: 'ok', value: outcome.value ?? null, ...nodeOf(outcome) };
    if ((outcome.type === 'fail' || outcome.type === 'info') && isOpError(outcome.error))
      return { type: outcome.type, error: outcome.error, ...nodeOf(outcome) };
  }
  const message =
    `${client} returned ${shown(outcome)}, which is not a valid outcome; expected {type: "ok", value} or {type: ` +
    '"fail" | "info", error: {code}}';
  return { type: 'info', error: { code: 'bad-outcome', message } };
}

/**
 * What is recorded of something thrown. A FaultlineError keeps its code; at or after the deadline it is a timeout,
 * whatever was thrown.
 */
export function thrownError(error: unknown, signal: AbortSignal): OpError {
  const cause: unknown = signal.aborted ? signal.reason : error;
  return { code: cause instanceof FaultlineError ? cause.code : 'exception', message: messageOf(cause) };
}

function nodeOf({ node }: Record<string, unknown>): { readonly node?: string } {
  return typeof node === 'string' ? { node } : {};
}

function isOpError(error: unknown): error is OpError {
  return (
    isRecord(error) &&
    typeof error.code === 'string' &&
    (error.message === undefined || typeof error.message === 'string')
  );
}

function shown(value: unknown): string {
  try {
    return (JSON.stringify(value) ?? String(value)).slice(0, 200);
  } catch {
    return 'something that is not JSON';
  }
}
