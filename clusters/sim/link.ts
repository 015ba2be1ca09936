import type { LinkFault, LinkName, LinkProbe, LinkStats } from '../../src/internal.js';
import { WHOLE, type LinkState } from '../shared/links/link-state.js';
import type { Due } from './clock.js';
import { InOrder } from './in-order.js';

export interface Flight {
  readonly message: unknown;
  readonly sort: string;
  readonly sentNs: number;
  readonly life: number | undefined;
  /**
   * Set if a cut caught the message in flight, so its duplication is already decided. Otherwise copies would be copied
   * again and multiply with every cut.
   */
  readonly again?: true;
}

/**
 * A message in flight, with its scheduled arrival and the inputs to that: its number on the link, its salt, and whether
 * it is queued on a throttled link.
 */
export interface Way {
  readonly flight: Flight;
  readonly n: number;
  readonly salt: number;
  readonly narrow: boolean;
  readonly arrival: Due;
}

export interface Link extends LinkName {
  readonly key: number;
  /** Whether the setting's delays, loss and duplication apply to this link. */
  readonly troubled: boolean;
  readonly byOwner: Map<string, readonly LinkFault[]>;
  /** The combined active faults. */
  trouble: LinkState;
  /** The number of messages so far. With the key, it decides the fate of the next one. */
  count: number;
  /** The messages in flight, in sending order. Tracked only on ordered or throttled links. */
  readonly ways: InOrder<Way>;
  lastArrivalNs: number;
  /** When a throttled link is free again. */
  busyUntilNs: number;
  held: Flight[];
  deliveredChunks: number;
  deliveredBytes: number;
  stalledChunks: number;
  resets: number;
  delayedChunks: number;
  disturbedChunks: number;
}

/** The assumed size of a message when the exact size does not matter. */
export const NOMINAL_BYTES = 200;

/** A probe message, which is never delivered to a program. */
export class Probe {
  readonly arrivals: number[] = [];
  constructor(readonly sentNs: number) {}
}

/** A link that has carried nothing yet. */
export function idleLink({ from, to }: LinkName, key: number, troubled: boolean): Link {
  return {
    from,
    to,
    key,
    troubled,
    byOwner: new Map(),
    trouble: WHOLE,
    count: 0,
    ways: new InOrder(),
    lastArrivalNs: 0,
    busyUntilNs: 0,
    held: [],
    deliveredChunks: 0,
    deliveredBytes: 0,
    stalledChunks: 0,
    resets: 0,
    delayedChunks: 0,
    disturbedChunks: 0,
  };
}

/** The counters of a link, as Net.stats reports them. */
export function statsOf(link: Link): LinkStats {
  const { from, to, deliveredBytes, deliveredChunks, stalledChunks, resets, delayedChunks, disturbedChunks } = link;
  return {
    from,
    to,
    cut: link.trouble.drop !== undefined,
    deliveredBytes,
    deliveredChunks,
    heldBytes: link.held.length * NOMINAL_BYTES,
    stalledChunks,
    resets,
    delayedChunks,
    disturbedChunks,
  };
}

type Troubles = 'stalledChunks' | 'resets' | 'delayedChunks' | 'disturbedChunks';

/** Increments a counter unless the message is a probe. */
export function count(link: Link, { message }: Flight, counter: Troubles): void {
  if (!(message instanceof Probe)) link[counter]++;
}

/** Summarizes the probes on a link. */
export function probed({ from, to }: LinkName, probes: readonly Probe[]): LinkProbe {
  const arrived = probes.filter(({ arrivals }) => arrivals.length > 0);
  const ways = arrived.map(({ sentNs, arrivals }) => ((arrivals[0] ?? sentNs) - sentNs) / 1e6);
  const firsts = arrived.map(({ arrivals }) => arrivals[0] ?? 0);
  const round = (ms: number): number => Math.round(ms * 100) / 100;
  return {
    from,
    to,
    sent: probes.length,
    received: arrived.length,
    duplicates: probes.reduce((sum, { arrivals }) => sum + Math.max(0, arrivals.length - 1), 0),
    reordered: firsts.filter((at, i) => firsts.slice(i + 1).some((later) => later < at)).length,
    meanMs: ways.length === 0 ? null : round(ways.reduce((a, b) => a + b, 0) / ways.length),
    maxMs: ways.length === 0 ? null : round(Math.max(...ways)),
  };
}
