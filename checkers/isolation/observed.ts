import type { Dependency, Order } from './decision.js';
import { entryOf, NONE, type Steps } from './steps.js';

/** How many updates of a register an explanation follows back. */
const MAX_UPDATES = 1000;

/**
 * What the reads show. A *state* is a committed transaction's last write to a key, numbered as that step, or the
 * initial state of key k, numbered `steps + k`.
 */
export interface Observed extends Steps {
  /** For each row: 1 if it completed as `ok`, or if one of its writes was read and it did not fail. */
  readonly committed: Uint8Array;
  /** For each read, the state that it found. NONE for a write, and for a read that is unknown or wrong by itself. */
  readonly source: Int32Array;
  /** For each state of a list or a row, the state that is known to follow it directly, or NONE. */
  readonly next: Int32Array;
  /** For each write, a read that shows it, or NONE. For a list, that is the shortest such read. */
  readonly shownBy: Int32Array;
  /** For each key that holds a list, its longest read, or NONE. */
  readonly longest: Int32Array;
  /** For each key: 1 if its reads show no consistent order. Nothing is concluded from such a key. */
  readonly isBroken: Uint8Array;
}

/** Whether a step is a state, of a key that is not broken. */
export function isState({ lastWrite, committed, rowOf, isBroken, key }: Observed, step: number): boolean {
  return lastWrite[step] === step && committed[rowOf[step]!] === 1 && isBroken[key[step]!] === 0;
}

/** The dependency of a read on the write that it saw. */
export function readFrom({ rowOf, source }: Observed, read: number): Dependency {
  const write = source[read]!;
  return { from: rowOf[write]!, to: rowOf[read]!, why: 'wr', fromStep: write, toStep: read };
}

/**
 * The dependency of the state `later` on a step: on a write that it follows, or on a read that missed it. `inferred`
 * applies if no read shows the order.
 */
export function overwritten(history: Observed, step: number, later: number, inferred?: Order): Dependency {
  const { rowOf, isWrite, source } = history;
  const why = isWrite[step] === 1 ? 'ww' : 'rw';
  const toStep = entryOf(history, later);
  const order = orderOf(history, why === 'ww' ? step : source[step]!, toStep) ?? inferred ?? { by: 'inference' };
  let fromStep = step;
  while (why === 'ww' && order.by === 'unread' && history.shownBy[fromStep] === NONE)
    fromStep = history.previousWrite[fromStep]!;
  return { from: rowOf[step]!, to: rowOf[later]!, why, fromStep, toStep, order };
}

function orderOf(history: Observed, earlier: number, later: number): Order | undefined {
  const { steps, hasLists, shownBy, longest, key, firstStep, rowOf, source } = history;
  if (earlier >= steps || history.queries !== undefined) return { by: 'initial' };
  if (hasLists) {
    if (shownBy[later] !== NONE) return { by: 'list', step: shownBy[later]! };
    const isShown = shownBy[entryOf(history, earlier)] !== NONE;
    return isShown ? { by: 'unread', step: longest[key[later]!]! } : undefined;
  }
  const readBefore = (write: number): number => {
    for (let step = firstStep[rowOf[write]!]!; step < write; step++)
      if (key[step] === key[write] && source[step] !== NONE) return step;
    return NONE;
  };
  let read = readBefore(later);
  for (let updates = 0; read !== NONE && updates < MAX_UPDATES; updates++) {
    if (source[read] === earlier) return { by: 'overwrite', step: readBefore(later) };
    if (source[read]! >= steps) break;
    read = readBefore(source[read]!);
  }
  return undefined;
}
