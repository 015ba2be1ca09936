/** An interruption of a call at one of its statements, in the form in which a replay can repeat it. */
import { isRecord } from './is-record.js';
import { isRunnerNote } from './notes.js';
import type { Op } from './op.js';

/** The runner's note that follows each round that was to be interrupted. */
export const HELD = 'held';

/**
 * `hold` makes another call while the first one waits, and `lease` also waits until a lock of the first has expired.
 * `cut` loses a reply.
 */
export const HOLD_KINDS = ['hold', 'lease', 'cut'] as const;

export interface HeldCall {
  readonly f: string;
  /** The `n` of an action. */
  readonly value: number | null;
}

export interface Hold {
  readonly test: string;
  readonly kind: (typeof HOLD_KINDS)[number];
  /** The calls that come first, one at a time. */
  readonly prefix: readonly HeldCall[];
  /** The call that is interrupted, and the one that is made meanwhile. A cut has only the first. */
  readonly first: HeldCall;
  readonly second?: HeldCall;
  /** A hash of the statement without its values, and how many such statements the call has sent before. */
  readonly shape: string;
  readonly occurrence: number;
  /** Set if the statement itself is held. Otherwise its reply is. */
  readonly isBefore?: true;
}

/** What a plan says about stepping. */
export interface SteppingPlan {
  /** The limit of the time for it, which comes before the time of the load. */
  readonly timeMs: number;
  /** If set, the holds that seldom show anything end after this time already. */
  readonly usualMs?: number;
  /** Whether replies may be lost and leases may expire. */
  readonly hasFaults: boolean;
  /** In a replay, the holds to play first. */
  readonly holds?: readonly Hold[];
  /** Set if the replay plays nothing else: no other scenario, no random round and no fault. */
  readonly isAll?: true;
}

/** The times of a round in which a connection was cut or a lease has expired, if this event is its note. */
export function disturbanceIn(op: Op): { readonly fromNs: number; readonly toNs: number } | undefined {
  if (!isRunnerNote(op, HELD) || !isRecord(op.value) || op.value['kind'] === 'hold') return undefined;
  return { fromNs: Number(op.value['fromNs']), toNs: Number(op.value['toNs']) };
}
