import type { Violation } from './decision.js';
import { isState, overwritten, readFrom, type Observed } from './observed.js';
import { NONE, nones } from './steps.js';
import type { Tally } from './tally.js';

/**
 * The states of each key, in chains of states that are known to follow each other directly. Chain k begins with the
 * initial state of key k, and so comes first. The order of a key's other chains is open.
 */
export interface Chains {
  /** For each state, the next one of its chain, or NONE. */
  readonly next: Int32Array;
  /** For each state, its chain. */
  readonly chainOf: Int32Array;
  /** For each chain, its first and last state, and the number of its states. */
  readonly first: Int32Array;
  readonly last: Int32Array;
  readonly length: Int32Array;
  /** The other chains of key k are numbered from `firstOpen[k]` to `firstOpen[k + 1] - 1`. */
  readonly firstOpen: Int32Array;
}

export function chainsOf(history: Observed, next: Int32Array): Chains {
  const heads = headsOf(history, hasPredecessor(next));
  const firstOpen = firstOpenChains(history, heads);
  const first = firstStates(history, heads, firstOpen);
  const length = new Int32Array(first.length).fill(1);
  const chains = { next, chainOf: nones(next.length), first, last: first.slice(), length, firstOpen };
  follow(chains, history);
  return chains;
}

/** For each state: 1 if it follows another. */
function hasPredecessor(next: Int32Array): Uint8Array {
  const follows = new Uint8Array(next.length);
  for (let state = 0; state < next.length; state++) if (next[state] !== NONE) follows[next[state]!] = 1;
  return follows;
}

/** The states with which the open chains begin. */
function headsOf(history: Observed, follows: Uint8Array): Int32Array {
  const { steps } = history;
  const heads = new Int32Array(steps);
  let count = 0;
  for (let step = 0; step < steps; step++) if (follows[step] === 0 && isState(history, step)) heads[count++] = step;
  return heads.subarray(0, count);
}

function firstOpenChains({ keys, key }: Observed, heads: Int32Array): Int32Array {
  const firstOpen = new Int32Array(keys + 1);
  for (let i = 0; i < heads.length; i++) firstOpen[key[heads[i]!]! + 1]!++;
  firstOpen[0] = keys;
  for (let k = 0; k < keys; k++) firstOpen[k + 1]! += firstOpen[k]!;
  return firstOpen;
}

function firstStates({ steps, keys, key }: Observed, heads: Int32Array, firstOpen: Int32Array): Int32Array {
  const first = new Int32Array(keys + heads.length);
  const free = firstOpen.slice();
  for (let k = 0; k < keys; k++) first[k] = steps + k;
  for (let i = 0; i < heads.length; i++) first[free[key[heads[i]!]!]!++] = heads[i]!;
  return first;
}

/** Fills in `chainOf`, `last` and `length`. */
function follow({ next, chainOf, first, last, length }: Chains, { keys, isBroken }: Observed): void {
  for (let chain = 0; chain < first.length; chain++) {
    if (chain < keys && isBroken[chain] === 1) continue;
    let states = 0;
    for (let state = first[chain]!; state !== NONE; state = next[state]!) {
      chainOf[state] = chain;
      last[chain] = state;
      states++;
    }
    length[chain] = states;
  }
}

/** For each state, its position in its chain. */
export function positionsIn({ next, first, length }: Chains): Int32Array {
  const position = new Int32Array(next.length);
  for (let chain = 0; chain < first.length; chain++) {
    let state = first[chain]!;
    for (let at = 1; at < length[chain]!; at++) {
      state = next[state]!;
      position[state] = at;
    }
  }
  return position;
}

/**
 * Reports lost updates. If a level forbids them, a transaction's write directly follows the state that it read.
 * Returns `next` with those links added, or the same array if there are none.
 */
export function linkUpdates(history: Observed, tally: Tally): Int32Array {
  const { steps, source, lastWrite } = history;
  let next = history.next;
  /** For each write, the first read of its key by its transaction. */
  const readBefore = nones(steps);
  const isLost = new Uint8Array(steps);
  for (let read = 0; read < steps; read++) {
    const state = source[read]!;
    const write = lastWrite[read]!;
    if (state === NONE || write === NONE || isLost[write] === 1) continue;
    const rival = next[state]!;
    const earlier = readBefore[write]!;
    if (earlier === NONE) readBefore[write] = read;
    if (rival === write) continue;
    if (rival === NONE && earlier === NONE) {
      if (next === history.next) next = next.slice();
      next[state] = write;
      continue;
    }
    isLost[write] = 1;
    if (rival === NONE) {
      const [older, newer] = state >= steps ? [read, earlier] : [earlier, read];
      const involved = [older, write, source[newer]!];
      tally.add('cursor-stability', 'lost-update', involved, () => afterTwoReads(history, older, newer));
    } else {
      // Unless a list shows the rival's write, the two are symmetric.
      const back = history.next[state] === rival ? rival : readBefore[rival]!;
      tally.add('cursor-stability', 'lost-update', [read, write, rival], () => ({
        code: 'G-single',
        cycle: [overwritten(history, read, rival), overwritten(history, back, write)],
      }));
    }
  }
  return next;
}

/** A transaction read two values of a register and then wrote it. Only one of them can directly precede that write. */
function afterTwoReads(history: Observed, older: number, newer: number): Partial<Violation> {
  const { source, steps } = history;
  const otherwise =
    source[older]! >= steps
      ? []
      : [overwritten(history, newer, source[older]!, { by: 'assumption' }), readFrom(history, older)];
  const missed = overwritten(history, older, source[newer]!, { by: 'inference', otherwise });
  return { code: 'G-single', cycle: [missed, readFrom(history, newer)] };
}
