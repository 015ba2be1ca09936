import type { LinkFault, LinkName, LinkProbe, LinkStats } from '../../src/index.js';
import { WHOLE, type LinkState } from '../shared/links/link-state.js';
import type { Due } from './clock.js';
import { InOrder } from './in-order.js';

export interface Flight {
  readonly message: unknown;
  readonly sort: string;
  readonly sentNs: number;
  readonly life: number | undefined;
  /**
   * It has been on its way before, and was held by a cut: whether it comes twice is decided. Otherwise copies would
   * have copies, and links that are cut again and again ever more of them.
   */
  readonly again?: true;
}

/**
 * A message that is on its way, its arrival, and how that was planned: the n-th message of the link, the draw it began
 * with, and whether it waits its turn on a narrow link.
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
  /** Whether messages fare on it as the world has it. */
  readonly troubled: boolean;
  readonly byOwner: Map<string, readonly LinkFault[]>;
  /** The sum of the faults in force. */
  trouble: LinkState;
  /** Messages so far: with the key it decides what becomes of the next one. */
  count: number;
  /** What is on its way, in the order in which it was sent; only where order is kept. */
  readonly ways: InOrder<Way>;
  lastArrivalNs: number;
  /** When a narrow link is free again. */
  busyUntilNs: number;
  held: Flight[];
  deliveredChunks: number;
  deliveredBytes: number;
  stalledChunks: number;
  resets: number;
  delayedChunks: number;
  disturbedChunks: number;
}

/** What a message weighs where its size does not matter. */
export const NOMINAL_BYTES = 200;

/** A probe of ours, which no program gets. */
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

/** Counts what happened to a message of the nodes; ours are in nobody's counters. */
export function count(link: Link, { message }: Flight, counter: Troubles): void {
  if (!(message instanceof Probe)) link[counter]++;
}

/** What became of the probes on a link. */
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
