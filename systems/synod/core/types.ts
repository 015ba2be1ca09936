import type { Ballot, Json, NodeId } from '../../paxos/core/index.js';

/** The messages for one key's decree, all plain JSON. The transport may drop, delay, duplicate and reorder them. */
export type SynodMessage =
  /** Phase 1a. */
  | { readonly type: 'prepare'; readonly key: string; readonly ballot: Ballot }
  /** Phase 1b: sent when the promise is durable. Includes the last accepted value, if any. */
  | { readonly type: 'promise'; readonly key: string; readonly ballot: Ballot; readonly accepted?: Vote }
  /** Phase 2a. */
  | { readonly type: 'accept'; readonly key: string; readonly ballot: Ballot; readonly value: Json }
  /** Phase 2b: sent when the accepted value is durable. */
  | { readonly type: 'accepted'; readonly key: string; readonly ballot: Ballot }
  /** Rejects a prepare or accept because a higher ballot has been promised. */
  | { readonly type: 'nack'; readonly key: string; readonly ballot: Ballot; readonly promised: Ballot }
  /** The value is chosen. */
  | { readonly type: 'decided'; readonly key: string; readonly value: Json };

/** A value and the ballot that it was accepted in. */
export interface Vote {
  readonly ballot: Ballot;
  readonly value: Json;
}

/** An acceptor's disk record. */
export type SynodRecord =
  | { readonly type: 'promised'; readonly key: string; readonly ballot: Ballot }
  | { readonly type: 'accepted'; readonly key: string; readonly ballot: Ballot; readonly value: Json };

export interface SynodConfig {
  readonly self: NodeId;
  /** All acceptors, self included. */
  readonly nodes: readonly NodeId[];
  /** The retransmission interval, in milliseconds. It is also the base of the backoff after a preemption. */
  readonly retryMs: number;
  /** A proposal with no result after this many milliseconds is answered with `unknown`. */
  readonly requestTimeoutMs: number;
  readonly seed: number;
  /** Names from bugs.ts. */
  readonly bugs: ReadonlySet<string>;
}

/** `now` is a monotonic clock, in milliseconds. */
export type SynodEvent =
  | { readonly kind: 'tick'; readonly now: number }
  | { readonly kind: 'message'; readonly now: number; readonly from: NodeId; readonly message: SynodMessage }
  /** A client proposes a value for a key; the reply is the value that is chosen. */
  | {
      readonly kind: 'propose';
      readonly now: number;
      readonly requestId: number;
      readonly key: string;
      readonly value: Json;
    }
  /** All persist effects up to this lsn are durable. */
  | { readonly kind: 'persisted'; readonly now: number; readonly upTo: number };

export type SynodReply = { readonly ok: true; readonly value: Json } | { readonly ok: false; readonly message: string };

export type SynodEffect =
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: SynodMessage }
  | { readonly kind: 'persist'; readonly lsn: number; readonly records: readonly SynodRecord[] }
  | { readonly kind: 'reply'; readonly requestId: number; readonly reply: SynodReply };
