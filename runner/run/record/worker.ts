import { FaultlineError, messageOf } from '../../../src/errors.js';
import type { AssignedDraft } from '../../../src/generator/ask.js';
import type { Op, OpError, OpType, ProcessId } from '../../../src/history/op.js';
import { areRequests } from '../../../src/history/requests.js';
import type { Clock } from '../../../src/time/clock.js';
import type { Outcome } from '../../../src/plugin/client.js';
import { isRecord } from '../../../src/history/is-record.js';

/** The workers' view of the interpreter. All changes to the history, generator and threads go through it. */
export interface WorkerHost {
  readonly clock: Clock;
  /** Aborted when the interpreter stops. Use it to cancel pauses. */
  readonly ended: AbortSignal;
  invoked(op: AssignedDraft, process: ProcessId): void;
  completed(op: AssignedDraft, process: ProcessId, completion: Completion): void;
  /** Frees the thread for another operation. If `retired` is true, it continues as a new process. */
  released(op: AssignedDraft, retired: boolean): void;
  /** Closes a client in the background. */
  discard(client: AsyncDisposable): void;
  /** Ends the run with a fatal error. */
  fail(error: unknown): void;
}

/** The recorded end of an operation: either its result, or its argument and an error. */
export interface Completion extends Pick<Op, 'requests'> {
  readonly type: Exclude<OpType, 'invoke'>;
  readonly value: unknown;
  readonly error?: OpError;
  /** The node that responded, if it differs from the thread's node. */
  readonly node?: string;
}

/** Closes a resource, waiting at most `ms`. Errors are ignored because the resource is no longer needed. */
export async function closeWithin(ms: number, closing: AsyncDisposable, clock: Clock): Promise<void> {
  const timer = new AbortController();
  const late = clock.sleep(ms, timer.signal).catch(() => undefined);
  const closed = (async () => closing[Symbol.asyncDispose]())().catch(() => undefined);
  await Promise.race([closed, late]);
  timer.abort('closed');
}

/** Validates a client's outcome. An invalid one becomes `info` with an error that names the client. */
export function checkedOutcome(outcome: unknown, client: string): Outcome {
  if (isRecord(outcome)) {
    if (outcome.type === 'ok') return { type: 'ok', value: outcome.value ?? null, ...detailsOf(outcome) };
    if ((outcome.type === 'fail' || outcome.type === 'info') && isOpError(outcome.error))
      return { type: outcome.type, error: outcome.error, ...partialOf(outcome), ...detailsOf(outcome) };
  }
  const message =
    `${client} returned ${shown(outcome)}, which is not a valid outcome; expected {type: "ok", value} or {type: ` +
    '"fail" | "info", error: {code}}';
  return { type: 'info', error: { code: 'bad-outcome', message } };
}

/**
 * Converts an exception to a recorded error. A FaultlineError keeps its code. After the deadline, any exception counts
 * as a timeout.
 */
export function thrownError(error: unknown, signal: AbortSignal): OpError {
  const cause: unknown = signal.aborted ? signal.reason : error;
  return { code: cause instanceof FaultlineError ? cause.code : 'exception', message: messageOf(cause) };
}

function partialOf({ partial }: Record<string, unknown>): { readonly partial?: unknown } {
  return partial === undefined ? {} : { partial };
}

function detailsOf({ node, requests }: Record<string, unknown>): Pick<Outcome, 'node' | 'requests'> {
  return { ...(typeof node === 'string' && { node }), ...(areRequests(requests) && { requests }) };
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
