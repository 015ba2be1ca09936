/** Finds the grants of a lock that overlap even if each expired as early as its lease allows. */
import { canonical, NS_PER_MS, type Op, type Operation } from '../../src/internal.js';

/** A server's clock may run slightly fast, and may count in whole milliseconds. */
const DRIFT = { share: 0.01, ms: 2 };

/** A renewal promises its owner the same as a new grant would. */
const GRANTING: readonly string[] = ['acquire', 'renew'];

/** A successful acquire or renewal. */
export interface Grant extends Operation {
  readonly completion: Op;
  /** The first release by its owner that may have ended it. */
  readonly release?: Operation | undefined;
}

/** Two grants of which neither can have ended before the other began. `first` was acknowledged first. */
export interface Overlap {
  readonly first: Grant;
  readonly second: Grant;
}

/** The grants among the calls on one lock, in the order in which they were acknowledged. */
export function grantsOf(calls: readonly Operation[]): readonly Grant[] {
  const releases = new Map<string, Operation[]>();
  for (const call of calls) {
    if (call.invoke.f !== 'release' || call.completion?.type === 'fail') continue;
    const owner = canonical(call.invoke.value);
    const ofOwner = releases.get(owner) ?? [];
    ofOwner.push(call);
    releases.set(owner, ofOwner);
  }
  const grants = calls.flatMap(({ invoke, completion }) => {
    if (!GRANTING.includes(invoke.f) || completion?.type !== 'ok') return [];
    const mayFollow = ({ completion: end }: Operation): boolean => end?.type !== 'ok' || end.index > invoke.index;
    return { invoke, completion, release: releases.get(canonical(invoke.value))?.find(mayFollow) };
  });
  return grants.sort((a, b) => a.completion.index - b.completion.index);
}

/**
 * Whether a grant cannot have ended before the other was acknowledged. Its lease may have begun as soon as it was
 * requested, however late the answer came.
 */
function outlasts({ invoke, release }: Grant, { completion }: Grant, leaseMs: number): boolean {
  const expiryNs = invoke.time + (leaseMs * (1 - DRIFT.share) - DRIFT.ms) * NS_PER_MS;
  return expiryNs > completion.time && (release?.invoke.index ?? Infinity) > completion.index;
}

export function isRenewal({ invoke }: Grant): boolean {
  return invoke.f === 'renew';
}

function isSameHold(a: Grant, b: Grant): boolean {
  return [a, b].some(isRenewal) && canonical(a.invoke.value) === canonical(b.invoke.value);
}

/** Pairs each grant with the latest earlier one that it overlaps, if any. A lease of Infinity never expires. */
export function* overlapsIn(grants: readonly Grant[], leaseMs: number): Generator<Overlap, undefined> {
  let held: Grant[] = [];
  for (const second of grants) {
    held = held.filter((grant) => outlasts(grant, second, leaseMs));
    const first = held.findLast((grant) => !isSameHold(grant, second) && outlasts(second, grant, leaseMs));
    if (first !== undefined) yield { first, second };
    held.push(second);
  }
}

/** The greatest age that the first grant's lease can have had at the second grant. */
export function ageMsOf({ first, second }: Overlap): number {
  return (second.completion.time - first.invoke.time) / NS_PER_MS;
}
