/**
 * Administrative calls in a history. A call is one `start` of the nemesis `admin`, which lasts as long as the call
 * does. It has no `stop`, and it is no fault.
 */
import { isRecord } from './is-record.js';
import type { Op } from './op.js';

export const ADMIN = 'admin';

/** The value of both events of a call. */
export interface AdminValue {
  /** The name of the call. */
  readonly kind: string;
  /** Tells it from a fault of a plug-in's nemesis that is also called `admin`. */
  readonly isAdminCall: true;
  /** The seed of the call's random choices. */
  readonly seed: number;
  /** What the call did, once it has succeeded. */
  readonly description?: string;
}

/** A call in a history. */
export interface RecordedCall {
  readonly name: string;
  readonly invoke: Op;
  /** Undefined if the history ends first. */
  readonly completion: Op | undefined;
  readonly hasSucceeded: boolean;
}

export function isAdminValue(value: unknown): value is AdminValue {
  return isRecord(value) && value['isAdminCall'] === true;
}

/** Whether an event begins or ends an administrative call. */
export function isAdminEvent(op: Op): op is Op & { readonly value: AdminValue } {
  return op.process === `nemesis/${ADMIN}` && isAdminValue(op.value);
}

/** Returns the calls of a history in their order. */
export function recordedCalls(ops: readonly Op[]): readonly RecordedCall[] {
  const events = ops.filter(isAdminEvent);
  return events.flatMap((invoke, i) => {
    if (invoke.type !== 'invoke') return [];
    const completion = events[i + 1];
    const hasSucceeded = completion !== undefined && completion.error === undefined;
    return { name: invoke.value.kind, invoke, completion, hasSucceeded };
  });
}

/** Describes a call by its latest event: `admin reshard: moved 3 slots`, or `admin reshard failed: timeout`. */
export function adminWords({ value, error }: Op): string {
  const { kind, description } = value as AdminValue;
  if (error !== undefined) return `${ADMIN} ${kind} failed: ${error.message ?? error.code}`;
  return description === undefined ? `${ADMIN} ${kind}` : `${ADMIN} ${kind}: ${description}`;
}
