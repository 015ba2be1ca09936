/** The transactions of a format that records only their order within each session. */
import { TRANSACTION } from '../../../src/history/changes.js';
import type { Op } from '../../../src/history/op.js';
import { OUTCOME, type OpTable } from '../../../src/history/table/index.js';
import { TransactionBuilder } from '../../../src/history/transactions/builder.js';
import { Codes } from '../../../src/history/transactions/codes.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import { UNKNOWN_READ } from '../../../src/history/transactions/transactions.js';
import { step, type ReadTimer } from '../read-timer.js';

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
  #isWrite = new Uint8Array(BATCH);
  #key = new Float64Array(BATCH);
  #value = new Float64Array(BATCH);
  #nextStep = new Int32Array(BATCH);
  #steps = 0;
  readonly #codes = new Codes();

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
    this.#isWrite[added] = Number(isWrite);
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
    const all = step(timer, Infinity, 'events', () => this.#interleaved());
    for (let from = 0; from < all.length; from += BATCH)
      yield all.slice(from, from + BATCH).flatMap((transaction, i) => this.#eventsOf(transaction, 2 * (from + i)));
  }

  /** The table that `events` would give for registers with this initial state, built several times faster. */
  table(initial: unknown): OpTable {
    const builder = new TransactionBuilder({ hasLists: false, initial }, this.#process.length);
    const { steps, noValue } = builder;
    const f = builder.nameId(TRANSACTION);
    const group = builder.keyId(undefined);
    let index = 0;
    for (const transaction of this.#interleaved()) {
      const process = this.#process[transaction] as number;
      const isCommitted = this.#isCommitted[transaction] === true;
      builder.invoke(index++, process, f, group, noValue, NONE);
      for (let at = this.#firstStep[transaction] as number; at !== NONE; at = this.#nextStep[at] as number) {
        const isWrite = this.#isWrite[at] === 1;
        const key = steps.keyOf(group, steps.codeOf(this.#keyAt(at)));
        const version = isWrite || isCommitted ? steps.versionOf(key, steps.codeOf(this.#valueAt(at))) : UNKNOWN_READ;
        steps.add(key, isWrite ? version : UNKNOWN_READ);
        // A read has its result at once.
        steps.value[steps.size - 1] = version;
      }
      steps.endRow();
      if (isCommitted) builder.complete(index++, process, OUTCOME.ok, noValue, NONE);
      else builder.complete(index++, process, OUTCOME.fail, NONE, NONE);
    }
    return Object.assign(builder.build(), { hasTime: false });
  }

  /**
   * Lists the transactions as if all sessions had run for the same time. No verdict depends on this order, but the
   * checker's guesses about the order of writes start from it.
   */
  #interleaved(): readonly number[] {
    const sessions = [...this.#sessions.values()];
    const at = new Float64Array(this.#process.length);
    for (const session of sessions) session.forEach((transaction, i) => (at[transaction] = i / session.length));
    const all: number[] = [];
    for (const session of sessions) for (const transaction of session) all.push(transaction);
    return all.sort((a, b) => (at[a] as number) - (at[b] as number));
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
