/**
 * The writes of the final phase are probes: they come after all others, so a node that shows one has caught up. Until
 * then, it may lack any write without having lost it.
 */
import { canonical, isReadStep, NS_PER_MS, onlySelects, stepsOf, type Operation } from '../../src/internal.js';
import type { FinalPhase } from '../shared/final-phase.js';
import { valuesIn, type Item } from './items.js';

/** Other keys may lag more than the probed ones. A node gets this many times its longest lag for them. */
const LAG_FACTOR = 3;
/** A shorter lag is the usual delay of replication, which the writes of the load are well past. */
const USUAL_LAG_NS = 500 * NS_PER_MS;

/** What a node showed of the probes. Times are in nanoseconds. */
interface Sightings {
  /** When the first read with a probe began. */
  first: number;
  /** The longest time from the acknowledgment of a probe to a read that had none. */
  lag: number;
}

export function isProbed({ writes }: Item, final: FinalPhase): boolean {
  return writes.some(({ operation }) => final.includes(operation) && operation.completion?.type === 'ok');
}

/** Returns a test of whether a read came after its node had caught up. Without probes, every read passes. */
export function caughtUp(items: Iterable<{ readonly item: Item }>, final: FinalPhase): (read: Operation) => boolean {
  const byNode = new Map<string | undefined, Sightings>();
  let hasProbes = false;
  for (const { item } of items) {
    if (!isProbed(item, final)) continue;
    hasProbes = true;
    noteSightings(item, final, byNode);
  }
  if (!hasProbes) return () => true;
  return ({ invoke: { node, time } }) => {
    const { first = Infinity, lag = 0 } = byNode.get(node) ?? {};
    return time >= first + (lag > USUAL_LAG_NS ? LAG_FACTOR * lag : 0);
  };
}

function noteSightings(item: Item, final: FinalPhase, byNode: Map<string | undefined, Sightings>): void {
  const probes = item.writes.filter(({ operation }) => final.includes(operation));
  const values = probes.map(({ value }) => canonical(value));
  const acknowledged = probes.reduce((time, { operation }) => Math.min(time, acknowledgedAt(operation)), Infinity);
  for (const read of item.reads) {
    // A transaction that writes may run at another node than those that only read.
    if (!final.includes(read.operation) || !onlyReads(read.operation)) continue;
    const { node, time } = read.operation.invoke;
    const sightings = byNode.get(node) ?? { first: Infinity, lag: 0 };
    byNode.set(node, sightings);
    const shown = valuesIn([read], item);
    if (values.some((value) => shown.has(value))) sightings.first = Math.min(sightings.first, time);
    else sightings.lag = Math.max(sightings.lag, time - acknowledged);
  }
}

function acknowledgedAt({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.time : Infinity;
}

export function onlyReads({ invoke }: Operation): boolean {
  return stepsOf(invoke)?.every(isReadStep) ?? onlySelects(invoke);
}
