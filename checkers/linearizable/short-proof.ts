/** Finds a short proof that a register with unique values is not linearizable. */
import { failedOperations, PENDING, type ObjectHistory } from './object-history.js';
import { NONE } from './quick/shared.js';
import type { BlockEnds, UniqueFault } from './unique-blocks.js';

/** The IDs of the values that each register operation must find and writes, or NONE. */
export interface Accesses {
  readonly initial: number;
  readonly needs: Int32Array;
  readonly makes: Int32Array;
}

type Proof = readonly [operations: number, fault: UniqueFault];

/**
 * Returns the earliest of the smallest violations, if it has fewer than `limit` operations. This takes linear time,
 * because each successful operation is compared with a fixed number of others. It finds values that were never written,
 * seen too early, replaced twice or seen after being overwritten, but does not follow cas chains.
 */
export function shortProof(history: ObjectHistory, accesses: Accesses, limit: number): UniqueFault | undefined {
  const proofs = new Proofs(history, accesses);
  let [fewest, best]: readonly [number, UniqueFault?] = [limit];
  for (const event of history.events) {
    if ((event & 1) === 0 || accesses.needs[event >> 1] === NONE) continue;
    for (const proof of proofs.against(event >> 1)) if (proof[0] < fewest) [fewest, best] = proof;
  }
  return best;
}

class Proofs {
  readonly #history: ObjectHistory;
  readonly #accesses: Accesses;
  // Each value's writer, the first operation that saw it, and the first cas that replaced it.
  readonly #writer = new Map<number, number>();
  readonly #observer = new Map<number, number>();
  readonly #consumer = new Map<number, number>();
  // Among the mutators that began at or after each position, the first to end and the first to be confirmed.
  readonly #firstEnded: Int32Array;
  readonly #firstConfirmed: Int32Array;
  #failedValues: ReadonlySet<number> | undefined;

  constructor(history: ObjectHistory, accesses: Accesses) {
    this.#history = history;
    this.#accesses = accesses;
    for (const event of history.events) {
      const op = event >> 1;
      const [needs, makes] = [accesses.needs[op] as number, accesses.makes[op] as number];
      if (makes !== NONE) this.#writer.set(makes, op);
      if ((event & 1) === 0 || needs === NONE) continue;
      if (!this.#observer.has(needs)) this.#observer.set(needs, op);
      if (makes !== NONE && !this.#consumer.has(needs)) this.#consumer.set(needs, op);
    }
    this.#firstEnded = this.#firstWriters((op) => this.#end(op));
    this.#firstConfirmed = this.#firstWriters((op) => this.#end(this.#confirmation(op)));
  }

  /** Proofs that a successful read or cas cannot have found its value. */
  against(op: number): readonly Proof[] {
    const { initial, needs, makes } = this.#accesses;
    const value = needs[op] as number;
    const writer = this.#writer.get(value) ?? NONE;
    if (writer === NONE && value !== initial)
      return [[this.#hasFailedWrite(value) ? 2 : 1, { kind: 'never-written', seen: op, value }]];
    if (writer === op) return [[1, { kind: 'cas-cycle', cas: [op] }]];
    if (this.#precedes(op, writer)) return [[2, { kind: 'too-early', earlier: writer, later: op, chain: [] }]];
    const proofs: Proof[] = [];
    const cas = this.#consumer.get(value) ?? NONE;
    if (makes[op] !== NONE && cas !== op) {
      const [first, second] = [Math.min(cas, op), Math.max(cas, op)];
      proofs.push([writer === NONE ? 2 : 3, { kind: 'consumed-twice', first, second, value, writer }]);
    } else if (this.#precedes(cas, op)) proofs.push([2, { kind: 'too-early', earlier: op, later: cas, chain: [cas] }]);
    this.#addOverwritten(proofs, op, writer, writer);
    if (writer !== NONE) this.#addOverwritten(proofs, op, writer, this.#confirmation(writer));
    return proofs;
  }

  /** Adds a proof based on a write between `evidence` and `op`. `evidence` shows that `writer` had taken effect. */
  #addOverwritten(proofs: Proof[], op: number, writer: number, evidence: number): void {
    const since = evidence === NONE ? 0 : this.#end(evidence);
    if (since === PENDING) return;
    const ended = this.#firstEnded[since] as number;
    const newer = this.#precedes(ended, op) ? ended : (this.#firstConfirmed[since] as number);
    const confirmation = this.#precedes(newer, op) ? newer : this.#confirmation(newer);
    if (!this.#precedes(confirmation, op) || newer === writer || newer === op) return;
    const { needs, makes } = this.#accesses;
    const a = blockOf(needs[op] as number, writer, evidence, op);
    const b = blockOf(makes[newer] as number, newer, confirmation, newer);
    const operations = new Set([writer, evidence, newer, confirmation, op].filter((other) => other !== NONE));
    proofs.push([operations.size, { kind: 'crossed', a, b }]);
  }

  #firstWriters(timeOf: (op: number) => number): Int32Array {
    const { events, positions } = this.#history;
    const first = new Int32Array(positions);
    let [best, earliest] = [NONE, PENDING];
    for (let position = positions - 1; position >= 0; position--) {
      const event = events[position] as number;
      const time = (event & 1) === 0 && this.#accesses.makes[event >> 1] !== NONE ? timeOf(event >> 1) : PENDING;
      if (time < earliest) [best, earliest] = [event >> 1, time];
      first[position] = best;
    }
    return first;
  }

  /** The operation whose end first shows that a write took effect: the write itself, or one that saw its value. */
  #confirmation(write: number): number {
    const observer = this.#observer.get(this.#accesses.makes[write] ?? NONE) ?? NONE;
    return this.#end(observer) < this.#end(write) ? observer : write;
  }

  #hasFailedWrite(value: number): boolean {
    this.#failedValues ??= new Set(
      failedOperations(this.#history).map(({ invoke: { f, value: argument } }) =>
        this.#history.values.find(f === 'cas' && Array.isArray(argument) ? argument[1] : argument),
      ),
    );
    return this.#failedValues.has(value);
  }

  #end(op: number): number {
    return op === NONE ? PENDING : (this.#history.ret[op] as number);
  }

  #precedes(a: number, b: number): boolean {
    return b !== NONE && this.#end(a) < (this.#history.inv[b] as number);
  }
}

function blockOf(value: number, writer: number, firstEnd: number, lastBegin: number): BlockEnds {
  return { firstEnd, lastBegin, firstValue: value, lastValue: value, chain: writer === NONE ? [] : [writer] };
}
