import type { AppliedFaults, MessageFault, MessageHit } from './links.js';

/** Stands for any client in the `from` or `to` of a hit. */
export const CLIENTS = 'a client';

/** A fault for the messages that go one way between some nodes and their clients. */
export interface ClientLinkFault {
  readonly nodes: readonly string[];
  readonly side: 'requests' | 'replies';
  /** Its limits apply to each node. */
  readonly messages: MessageFault;
}

/**
 * Controls the connections that the nodes have accepted from anything but a node. It acts at the nodes' end, so a
 * client may be any process.
 */
export interface ClientLinks {
  /** Replaces the active fault. */
  apply(fault: ClientLinkFault): Promise<AppliedFaults>;
  /** Removes the active fault, and delivers what it holds. Idempotent. */
  clear(): Promise<void>;
  /** Returns the messages that were hit since the last call, oldest first. It has all that a client has noticed. */
  takeHits(): Promise<readonly MessageHit[]>;
}
