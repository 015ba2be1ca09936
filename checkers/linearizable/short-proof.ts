/** Finds a short proof that a register with unique values is not linearizable, and its stale reads. */
import { UNWRITTEN, type Accesses } from './accesses.js';
import { failedOperations, PENDING, type ObjectHistory } from './object-history.js';
import { NONE } from './quick/shared.js';
import type { BlockEnds, UniqueFault } from './unique-blocks.js';

/**
 * Compares each successful operation with a fixed number of others, which takes linear time. It finds values that were
 * never written, seen too early, replaced twice or seen after being overwritten, but does not follow cas chains.
 */
export class ShortProofs {
  /** The earliest of the smallest violations. */
  best: UniqueFault | undefined;
  /** Its number of operations. */
  size = Infinity;
  /**
   * The plainly stale reads: another value was written after the one they returned, and that write ended before they
   * began. Reads that are stale only in light of other reads are not listed, nor are those of unwritten values.
   */
  readonly stale: number[] = [];
  readonly #history: ObjectHistory;
  readonly #accesses: Accesses;
  // For each source, the first operation that saw its value and the first cas that replaced it.
  readonly #observer: Int32Array;
  readonly #consumer: Int32Array;
  // Among the mutators that began at or after each position, the first to end and the first to be confirmed. They are
  // filled in from the end, down to `#filled`.
  readonly #firstEnded: Int32Array;
  readonly #firstConfirmed: Int32Array;
  #filled: number;
  #failedValues: ReadonlySet<number> | undefined;

  /** `accesses` has loaded the history, which is linearizable before the position `first`. */
  constructor(history: ObjectHistory, accesses: Accesses, first: number) {
    const { size, events, positions } = history;
    this.#history = history;
    this.#accesses = accesses;
    this.#observer = new Int32Array(size + 1).fill(NONE);
    this.#consumer = new Int32Array(size + 1).fill(NONE);
    this.#firstEnded = new Int32Array(positions + 1).fill(NONE, positions);
    this.#firstConfirmed = new Int32Array(positions + 1).fill(NONE, positions);
    this.#filled = positions;
    this.#findObservers();
    for (let position = first; position < positions; position++)
      if (((events[position] as number) & 1) === 1) this.#against((events[position] as number) >> 1);
  }

  #findObservers(): void {
    const { size, ret } = this.#history;
    const { source, makes } = this.#accesses;
    for (let op = 0; op < size; op++) {
      const from = source[op] as number;
      const end = ret[op] as number;
      if (from < 0) continue;
      if (end < this.#end(this.#observer[from] as number)) this.#observer[from] = op;
      if (makes[op] !== NONE && end < this.#end(this.#consumer[from] as number)) this.#consumer[from] = op;
    }
  }

  /** Looks for proofs that a successful read or cas cannot have found its value. */
  #against(op: number): void {
    const { source, makes } = this.#accesses;
    const from = source[op] as number;
    if (from === NONE) return;
    if (from === UNWRITTEN) {
      const value = this.#needs(op);
      return this.#offer(this.#hasFailedWrite(value) ? 2 : 1, { kind: 'never-written', seen: op, value });
    }
    const writer = from === this.#history.size ? NONE : from;
    if (writer === op) return this.#offer(1, { kind: 'cas-cycle', cas: [op] });
    if (this.#precedes(op, writer)) return this.#offer(2, { kind: 'too-early', earlier: writer, later: op, chain: [] });
    this.#againstFirstCas(op, from, writer);
    const isPlainlyStale = this.#overwritten(op, writer, writer);
    if (isPlainlyStale && makes[op] === NONE) this.stale.push(op);
    const mayBeShorter = writer !== NONE && this.size > 3;
    if (mayBeShorter) this.#overwritten(op, writer, this.#confirmation(writer));
  }

  /** Looks for a proof based on the first cas that replaced the value of the source `from`. */
  #againstFirstCas(op: number, from: number, writer: number): void {
    const cas = this.#consumer[from] as number;
    const isAnotherCas = this.#accesses.makes[op] !== NONE && cas !== op;
    if (isAnotherCas) {
      const first = Math.min(cas, op);
      const second = Math.max(cas, op);
      this.#offer(writer === NONE ? 2 : 3, { kind: 'consumed-twice', first, second, value: this.#needs(op), writer });
    } else if (this.#precedes(cas, op)) {
      this.#offer(2, { kind: 'too-early', earlier: op, later: cas, chain: [cas] });
    }
  }

  /**
   * Looks for a proof based on a write between `evidence` and `op`. `evidence` shows that `writer` had taken effect.
   * Returns whether such a write had ended before `op` began.
   */
  #overwritten(op: number, writer: number, evidence: number): boolean {
    const since = evidence === NONE ? 0 : this.#end(evidence);
    if (since === PENDING) return false;
    if (since < this.#filled) this.#fill(since);
    const ended = this.#firstEnded[since] as number;
    const isPlain = this.#precedes(ended, op);
    const newer = isPlain ? ended : (this.#firstConfirmed[since] as number);
    const confirmation = this.#precedes(newer, op) ? newer : this.#confirmation(newer);
    if (!this.#precedes(confirmation, op) || newer === writer || newer === op) return isPlain;
    const named = [writer, evidence, newer, confirmation, op];
    const size = named.filter((other, i) => other !== NONE && named.indexOf(other) === i).length;
    const a = blockOf(this.#needs(op), writer, evidence, op);
    const b = blockOf(this.#accesses.makes[newer] as number, newer, confirmation, newer);
    this.#offer(size, { kind: 'crossed', a, b });
    return isPlain;
  }

  #offer(size: number, fault: UniqueFault): void {
    if (size >= this.size) return;
    this.size = size;
    this.best = fault;
  }

  #fill(downTo: number): void {
    let ended = this.#firstEnded[this.#filled] as number;
    let confirmed = this.#firstConfirmed[this.#filled] as number;
    for (let position = this.#filled - 1; position >= downTo; position--) {
      const event = this.#history.events[position] as number;
      const op = event >> 1;
      if ((event & 1) === 0 && this.#accesses.makes[op] !== NONE) {
        if (this.#end(op) < this.#end(ended)) ended = op;
        if (this.#end(this.#confirmation(op)) < this.#end(this.#confirmation(confirmed))) confirmed = op;
      }
      this.#firstEnded[position] = ended;
      this.#firstConfirmed[position] = confirmed;
    }
    this.#filled = downTo;
  }

  /** The operation whose end first shows that a write took effect: the write itself, or one that saw its value. */
  #confirmation(write: number): number {
    const observer = write === NONE ? NONE : (this.#observer[write] as number);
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

  #needs(op: number): number {
    return this.#accesses.needs(this.#history, op);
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
