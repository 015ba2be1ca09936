/** Controls the links between the nodes. */
export interface Net {
  /**
   * Replaces all active faults of `owner`, on all links at once, and returns the mechanism used. Faults of different
   * owners combine: a link is cut if any owner cuts it, and delays add up.
   */
  apply(owner: string, faults: readonly LinkFault[]): Promise<AppliedFaults>;
  /** Removes all faults of `owner`. */
  clear(owner: string): Promise<void>;
  /** Removes the faults of all owners. Idempotent. */
  heal(): Promise<void>;
  /** Returns the counters of every directed link. They show whether a fault took effect and was healed. */
  stats(): Promise<readonly LinkStats[]>;
  /**
   * Sends probe messages over the given links (all by default) under the active faults, and reports what happened to
   * them. Takes less than a second. A cluster may omit links that it cannot probe, such as those of a stopped node.
   */
  probe(links?: readonly LinkName[]): Promise<readonly LinkProbe[]>;
  /** Returns whether any link has an active fault. */
  faulty(): boolean;
  /**
   * Returns the messages that `messages` faults have hit since the last call, oldest first. A cluster that reports
   * `Support.hitsMessages` must define it.
   */
  takeHits?(): Promise<readonly MessageHit[]>;
}

/** Identifies a directed link. */
export interface LinkName {
  readonly from: string;
  readonly to: string;
}

/** A fault that affects the bytes that `from` sends to `to`. */
export interface LinkFault {
  readonly from: string;
  readonly to: string;
  /**
   * How the link is cut. `stall` holds bytes back, as when TCP retransmits lost packets. `reset` breaks connections
   * that `from` opened and refuses new ones. On connections that `to` opened it only stalls this direction, so the
   * other direction stays as intact as TCP allows.
   */
  readonly drop?: 'stall' | 'reset';
  /**
   * With `stall`, asks the link to keep what is sent and to deliver it as soon as the fault ends, instead of leaving
   * that to TCP's retransmissions. Connections can still be opened. See `Support.holds`.
   */
  readonly hold?: true;
  /** The delay added to every chunk, in milliseconds. */
  readonly delayMs?: number;
  /** An extra delay, uniform in [0, jitterMs]. Order within a connection is preserved. */
  readonly jitterMs?: number;
  readonly bytesPerSecond?: number;
  /** The fraction of packets that are lost, from 0 to 1. Several faults combine as independent probabilities. */
  readonly lossRate?: number;
  /** The fraction of packets that arrive twice, from 0 to 1. */
  readonly duplicateRate?: number;
  /** The fraction of packets that are overtaken by later ones, from 0 to 1. */
  readonly reorderRate?: number;
  /** Hits single messages, and leaves the link's other connections alone. */
  readonly messages?: MessageFault;
}

/**
 * A fault for some of the messages on a link. A message is a request or a reply: it begins with the first data after
 * data in the other direction. On a connection that carries many at once or only one way, any data may begin one.
 */
export interface MessageFault {
  /**
   * `cut` discards the message and resets both ends of its connection. `hold` delays it, together with whatever follows
   * it on the connection. Held messages are delivered early if the fault ends.
   */
  readonly action: 'cut' | 'hold';
  /** The fraction of the messages that are hit, from 0 to 1. */
  readonly share: number;
  /** The link is left alone after this many hits. The count starts again whenever the fault changes. */
  readonly most: number;
  /**
   * The link is left alone for this many milliseconds after a message is cut or begins to be held. Otherwise a busy
   * connection would never recover between two hits.
   */
  readonly restMs?: number;
  /** The bounds of a hold in milliseconds. Each length is drawn so that its logarithm is uniform. */
  readonly holdMs?: readonly [least: number, most: number];
}

/** A message that a fault has hit. */
export interface MessageHit extends LinkName {
  /** When it was cut or began to be held, in nanoseconds on the run's clock. */
  readonly timeNs: number;
  /** The planned length of a hold. Absent for a cut. */
  readonly holdMs?: number;
  /** Whether `to` had opened the connection, if that is known. */
  readonly isReply?: boolean;
  /** The port at which the connection was accepted, if that is known. */
  readonly port?: number;
  /** At most 200 of its first bytes, as Latin-1. They may contain secrets, so never record them unfiltered. */
  readonly head: string;
  /** For a reply, the `head` of its request, if that is known. */
  readonly requestHead?: string;
  /** The sort of message, such as `prepare`, on a cluster that knows it. It is recorded, so it must contain no data. */
  readonly sort?: string;
}

/** How and when link faults were injected. */
export interface AppliedFaults {
  /** The mechanism, such as `relay`, `nftables`, `nftables + nfqueue` or `netem`. It is recorded in the history. */
  readonly by: string;
  /** The interval in which the links changed, in nanoseconds on the run's clock. */
  readonly interval: readonly [number, number];
}

/** The result of probing a directed link. */
export interface LinkProbe extends LinkName {
  readonly sent: number;
  /** The number of distinct probes that arrived. */
  readonly received: number;
  /** The number of extra copies that arrived. */
  readonly duplicates: number;
  /** The number of probes that were overtaken by a later one. */
  readonly reordered: number;
  /** The mean transit time in milliseconds, or null if no probe arrived. */
  readonly meanMs: number | null;
  readonly maxMs: number | null;
}

/** A connection between two nodes that bypasses the links, so that no fault affects it. */
export interface Detour extends LinkName {
  /** The address that `from` connected to, such as `127.0.0.1:7001`. */
  readonly address: string;
  /** Set if both nodes listen for UDP, and `to` does so at that address. */
  readonly isUdp?: boolean | undefined;
  /** Advice on changing the adapter so that the connection uses the links. */
  readonly remedy: string;
}

/** Describes a detour in one sentence, without a final period. */
export function detourWords({ from, to, address, isUdp }: Omit<Detour, 'remedy'>): string {
  if (isUdp === true)
    return `${from} and ${to} listen for UDP, as at ${address}, which bypasses the links and their faults`;
  return `${from} is connected to ${to} at ${address}, which bypasses the links and their faults`;
}

/**
 * The counters of a directed link since the run began. A chunk is a packet or one socket read, depending on the
 * cluster.
 */
export interface LinkStats {
  readonly from: string;
  readonly to: string;
  /** Whether the link is currently cut. */
  readonly cut: boolean;
  readonly deliveredBytes: number;
  readonly deliveredChunks: number;
  /** The bytes currently held back by a cut. Always 0 on clusters where the sender buffers lost data. */
  readonly heldBytes: number;
  /** The number of chunks that a cut held back. */
  readonly stalledChunks: number;
  /** The number of connections that a cut broke or refused. */
  readonly resets: number;
  /** The number of chunks that a slow link delayed. */
  readonly delayedChunks: number;
  /** The number of chunks that were deliberately lost, duplicated or reordered. */
  readonly disturbedChunks: number;
}
