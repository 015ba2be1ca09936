import type { RecordedRequest } from './requests.js';

/**
 * The process that performed an operation. Clients are integers. Other processes have names, such as
 * `nemesis/partition`, `monitor` or `runner`.
 */
export type ProcessId = number | string;

/**
 * `invoke` starts an operation. `ok` means that it took effect, `fail` that it definitely did not, and `info` that its
 * outcome is unknown.
 */
export type OpType = 'invoke' | 'ok' | 'fail' | 'info';

/** The part of the system an operation works on; operations on different keys are independent. */
export type Key = string | number;

/** The reason why an operation ended in `fail` or `info`. */
export interface OpError {
  /** A short, stable, kebab-case code, such as `timeout`, `connection-refused` or `cas-mismatch`. */
  readonly code: string;
  /** A human-readable description. */
  readonly message?: string;
}

/**
 * One event of a history: an invocation or a completion. Events are ordered by `index`, which is also real-time order;
 * a completion belongs to the open invocation of the same process.
 */
export interface Op {
  /** The position in the history, counted from 0 without gaps. */
  readonly index: number;
  /** Nanoseconds since the start of the run, on the controller's monotonic clock. */
  readonly time: number;
  /** A number for a client. Otherwise a name, such as `nemesis/partition`, `monitor` or `runner`. */
  readonly process: ProcessId;
  /** `invoke` starts an operation. `ok`, `fail` or `info` (an unknown outcome) completes it. */
  readonly type: OpType;
  /** The operation's name, such as `read`, `write`, `cas`, `append` or `add`. Nemeses use `start` and `stop`. */
  readonly f: string;
  /** The result for `ok`, and the argument for all other types. The argument of a read is null. */
  readonly value: unknown;
  /** The key that the operation applies to, if any. */
  readonly key?: Key;
  /** The node that the process was given. For a completion, it is the node that responded. See `answeredBy`. */
  readonly node?: string;
  /** Set if the client picks its nodes by itself. A completion then has a `node` only if it is known who responded. */
  readonly routed?: true;
  /** Whether the operation changes nothing, if its workload departs from the usual rule. See `changesData`. */
  readonly readOnly?: boolean;
  /** Marks a read that was made after the system had time to settle. Maelstrom writes it as `:final? true`. */
  readonly final?: true;
  /**
   * Marks a long reader: how long its client was to wait after the first step, in milliseconds. With `--app`, it is the
   * lease that a held call outlasts. Latency figures leave such calls out.
   */
  readonly pauseMs?: number;
  /** In `fail` and `info` events, an object with a `code` and an optional `message`. */
  readonly error?: OpError;
  /** On a completion, the HTTP requests that the operation made, if its client records them. */
  readonly requests?: readonly RecordedRequest[];
}

/** Whether an event belongs to a long reader, whose duration says nothing about the system. */
export function isLongReader({ pauseMs }: Pick<Op, 'pauseMs'>): boolean {
  return pauseMs !== undefined;
}

/** Returns whether an event belongs to a client. Events of nemeses, the monitor and the runner are not checked. */
export function isClientOp(op: Pick<Op, 'process'>): boolean {
  return typeof op.process === 'number';
}

/** An invocation and its completion. If there is no completion, the outcome is unknown. */
export interface Operation {
  readonly invoke: Op;
  readonly completion?: Op;
  /** The original events, if a checker has rewritten them, for example a delete as a write. */
  readonly recorded?: Operation;
}

/** Whether two objects stand for the same operation. A history builds new ones each time that it is asked. */
export function isSameOperation(one: Operation | undefined, other: Operation | undefined): boolean {
  return one?.invoke.index === other?.invoke.index;
}

/** Returns the node that an operation is known to have gone to. A client that routes may have used any node. */
export function answeredBy({ invoke, completion }: Operation): string | undefined {
  return completion?.node ?? ((completion ?? invoke).routed === true ? undefined : invoke.node);
}

/**
 * The result of a check. `true` and `false` are proven for the recorded history; `unknown` means that a limit was hit.
 */
export type Verdict = true | false | 'unknown';

/** Combines verdicts. False takes precedence over unknown, and unknown over true. An empty list yields true. */
export function mergeVerdicts(verdicts: Iterable<Verdict>): Verdict {
  let merged: Verdict = true;
  for (const verdict of verdicts) {
    if (verdict === false) return false;
    if (verdict === 'unknown') merged = 'unknown';
  }
  return merged;
}
