/** The transactions of a format that records only their order within each session. */
import { TRANSACTION } from '../../../src/history/changes.js';
import type { Op } from '../../../src/history/op.js';
import { OUTCOME, type OpTable } from '../../../src/history/table/index.js';
import { TransactionBuilder } from '../../../src/history/transactions/builder.js';
import { Codes } from '../../../src/history/transactions/codes.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import type { Steps } from '../../../src/history/transactions/steps.js';
import { UNKNOWN_READ } from '../../../src/history/transactions/transactions.js';
import { step, type ReadTimer } from '../read-timer.js';
import { interleaved } from './interleaved.js';

const BATCH = 8192;
const NONE = -1;

/** Transactions and steps are numbers that index columns, because an object for each would take most of the time. */
export class SessionList {
  readonly #sessions = new Map<number, number[]>();
  // By transaction:
  readonly #process: number[] = [];
  readonly #isCommitted: boolean[] = [];
  readonly #firstStep: number[] = [];
  readonly #lastStep: number[] = [];
  // By step. Keys and values are kept as their codes.
  #isWrite: Uint8Array;
  #key: Float64Array;
  #value: Float64Array;
  #nextStep: Int32Array;
  #steps = 0;
  #writes = 0;
  readonly #codes = new Codes();

  constructor(expectedSteps = 0) {
    const length = Math.max(BATCH, expectedSteps);
    this.#isWrite = new Uint8Array(length);
    this.#key = new Float64Array(length);
    this.#value = new Float64Array(length);
    this.#nextStep = new Int32Array(length);
  }

  /** Appends an empty transaction to a session, and returns its number. */
  begin(process: number, isCommitted: boolean): number {
    const transaction = this.#process.push(process) - 1;
    this.#isCommitted.push(isCommitted);
    this.#firstStep.push(NONE);
    this.#lastStep.push(NONE);
    const session = this.#sessions.get(process);
    if (session === undefined) this.#sessions.set(process, [transaction]);
    else session.push(transaction);
    return transaction;
  }

  add(transaction: number, isWrite: boolean, key: number, value: number | null): void {
    const added = this.#steps++;
    if (added === this.#key.length) this.#grow();
    if (isWrite) this.#writes++;
    this.#isWrite[added] = isWrite ? 1 : 0;
    this.#key[added] = this.#codes.codeOf(key);
    this.#value[added] = this.#codes.codeOf(value);
    this.#nextStep[added] = NONE;
    const last = this.#lastStep[transaction] as number;
    if (last === NONE) this.#firstStep[transaction] = added;
    else this.#nextStep[last] = added;
    this.#lastStep[transaction] = added;
  }

  #grow(): void {
    this.#isWrite = doubled(this.#isWrite);
    this.#key = doubled(this.#key);
    this.#value = doubled(this.#value);
    this.#nextStep = doubled(this.#nextStep);
  }

  #keyAt(at: number): unknown {
    return this.#codes.decode(this.#key[at] as number);
  }

  #valueAt(at: number): unknown {
    return this.#codes.decode(this.#value[at] as number);
  }

  *events(timer: ReadTimer | undefined): Generator<readonly Op[]> {
    const all = step(timer, Infinity, 'events', () => interleaved([...this.#sessions.values()]));
    for (let from = 0; from < all.length; from += BATCH) {
      const batch = [...all.subarray(from, from + BATCH)];
      yield batch.flatMap((transaction, i) => this.#eventsOf(transaction, 2 * (from + i)));
    }
  }

  /** The table that `events` would give for registers with this initial state, built several times faster. */
  table(initial: unknown): OpTable {
    const builder = new TransactionBuilder({ hasLists: false, initial }, this.#process.length);
    const { steps, noValue } = builder;
    const f = builder.nameId(TRANSACTION);
    const group = builder.keyId(undefined);
    const order = interleaved([...this.#sessions.values()]);
    steps.expect(this.#steps, this.#writes);
    for (let row = 0; row < order.length; row++) {
      const transaction = order[row] as number;
      const process = this.#process[transaction] as number;
      builder.invoke(2 * row, process, f, group, noValue, NONE);
      this.#addSteps(transaction, steps, group);
      if (this.#isCommitted[transaction] === true) builder.complete(2 * row + 1, process, OUTCOME.ok, noValue, NONE);
      else builder.complete(2 * row + 1, process, OUTCOME.fail, NONE, NONE);
    }
    return Object.assign(builder.build(), { hasTime: false });
  }

  #addSteps(transaction: number, steps: Steps, group: number): void {
    const isCommitted = this.#isCommitted[transaction] === true;
    for (let at = this.#firstStep[transaction] as number; at !== NONE; at = this.#nextStep[at] as number) {
      const isWrite = this.#isWrite[at] === 1;
      const key = steps.keyOf(group, this.#codeIn(steps, this.#key[at] as number));
      const hasValue = isWrite || isCommitted;
      const version = hasValue ? steps.versionOf(key, this.#codeIn(steps, this.#value[at] as number)) : UNKNOWN_READ;
      steps.add(key, isWrite ? version : UNKNOWN_READ);
      // A read has its result at once.
      steps.value[steps.size - 1] = version;
    }
    steps.endRow();
  }

  /** The code that the steps have for one of this list. A natural number is its own code in both. */
  #codeIn(steps: Steps, code: number): number {
    return code >= 0 ? code : steps.codeOf(this.#codes.decode(code));
  }

  /** The invocation, with this index, and the completion of a transaction. */
  #eventsOf(transaction: number, index: number): readonly Op[] {
    const steps: (readonly unknown[])[] = [];
    for (let at = this.#firstStep[transaction] as number; at !== NONE; at = this.#nextStep[at] as number)
      steps.push([this.#isWrite[at] === 1 ? 'w' : 'r', this.#keyAt(at), this.#valueAt(at)]);
    const asked = steps.map((access) => (access[0] === 'r' ? ['r', access[1], null] : access));
    const process = this.#process[transaction] as number;
    const type = this.#isCommitted[transaction] === true ? 'ok' : 'fail';
    return [
      { index, time: index, process, type: 'invoke', f: TRANSACTION, value: asked },
      { index: index + 1, time: index + 1, process, type, f: TRANSACTION, value: type === 'ok' ? steps : asked },
    ];
  }
}
