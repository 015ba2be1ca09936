import type { TransactionBuilder } from '../../../src/history/transactions/builder.js';
import { STEP_NAMES } from '../../../src/history/transactions/micro-ops.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import type { Steps } from '../../../src/history/transactions/steps.js';
import { UNKNOWN_READ } from '../../../src/history/transactions/transactions.js';
import { LIST, LIST_END } from '../ascii.js';
import { EventScanner, type Scan } from './event-scanner.js';

const NONE = -1;
/** On the tape, in place of the number of values that a read returned. */
const WRITE = -1;

/** Reads the common events of transactions directly into steps. */
export class TransactionScanner extends EventScanner {
  readonly #steps: Steps;
  readonly #null: number;
  /** The codes of the names of steps, reads first. */
  readonly #names: readonly number[];
  /** The codes of the last event's steps. Each has WRITE or the number of values read, then its key and values. */
  #tape = new Float64Array(1024);
  #length = 0;
  /** Set if a value that could not be rebuilt exactly is left to the full parser. */
  readonly #isExact: boolean;
  /** Whether the reads of the last event's steps were all null, as in an invocation, and whether any list was. */
  #areReadsNull = true;
  #hasNullList = false;
  #hasEmptyList = false;

  constructor(builder: TransactionBuilder, scan: Scan) {
    const { steps } = builder;
    const writes = steps.hasLists ? STEP_NAMES.ofLists : STEP_NAMES.ofRegisters;
    super(builder, steps, scan, true);
    this.#names = [...STEP_NAMES.reads, ...writes].map((name) => steps.codeOf(name));
    this.#steps = steps;
    this.#isExact = builder.isExact;
    this.#null = steps.codeOf(null);
  }

  override steps(): number {
    const tokens = this.tokens;
    const tape = this.#tape;
    let length = 0;
    let count = 0;
    this.#areReadsNull = true;
    this.#hasNullList = false;
    this.#hasEmptyList = false;
    if (!tokens.take(LIST)) return NaN;
    do {
      length = this.#readStep(length);
      if (length === NONE) return NaN;
      count++;
    } while (tokens.hasMore());
    this.#length = length;
    if (length > tape.length) {
      // What did not fit was dropped, so the full parser reads this event.
      this.#tape = doubled(tape);
      return NaN;
    }
    return tokens.take(LIST_END) ? count : NaN;
  }

  /** Reads `[name, key, value]` onto the tape from `place` on. Returns the place after it, or NONE. */
  #readStep(place: number): number {
    const tokens = this.tokens;
    const tape = this.#tape;
    if (!tokens.take(LIST)) return NONE;
    const name = tokens.scalar();
    const f = this.#names.indexOf(name);
    if (f === NONE || !tokens.hasMore()) return NONE;
    const key = tokens.scalar();
    if (Number.isNaN(key) || !tokens.hasMore()) return NONE;
    const isRead = f < STEP_NAMES.reads.length;
    if (this.#isExact && !this.#isUsualName(name, isRead)) return NONE;
    const first = place + 2;
    const next = isRead && this.#steps.hasLists ? this.#readList(first) : this.#readScalar(first);
    if (next === NONE || !tokens.take(LIST_END)) return NONE;
    if (isRead && !this.#steps.hasLists && tape[first] !== this.#null) this.#areReadsNull = false;
    tape[place] = isRead ? next - first : WRITE;
    tape[place + 1] = key;
    return next;
  }

  /** Reads what a read of a list returned. Null counts as the empty list. */
  #readList(place: number): number {
    const tokens = this.tokens;
    if (!tokens.take(LIST)) {
      this.#hasNullList = true;
      return tokens.scalar() === this.#null ? place : NONE;
    }
    const next = tokens.items(this.#tape, place);
    this.#areReadsNull = false;
    this.#hasEmptyList ||= next === place;
    return next;
  }

  #isUsualName(code: number, isRead: boolean): boolean {
    const { spelling } = this.#steps;
    return this.#steps.decode(code) === (isRead ? spelling.read : spelling.write);
  }

  #hasUsualEmptyLists(): boolean {
    const { isEmptyNull } = this.#steps.spelling;
    return (!this.#hasNullList || isEmptyNull === true) && (!this.#hasEmptyList || isEmptyNull === false);
  }

  #readScalar(place: number): number {
    const code = this.tokens.scalar();
    if (Number.isNaN(code)) return NONE;
    this.#tape[place] = code;
    return place + 1;
  }

  protected override ask(_count: number, group: number): boolean {
    if (this.#isExact && !this.#areReadsNull) return false;
    const steps = this.#steps;
    const tape = this.#tape;
    for (let at = 0; at < this.#length;) {
      const values = (tape[at] as number) | 0;
      const key = steps.keyOf(group, tape[at + 1] as number);
      steps.add(key, values === WRITE ? steps.versionOf(key, tape[at + 2] as number) : UNKNOWN_READ);
      at += 2 + Math.abs(values);
    }
    steps.endRow();
    return true;
  }

  protected override repeats(count: number, row: number): boolean {
    return (!this.#isExact || this.#areReadsNull) && this.#hasStepsOf(count, row);
  }

  /** Whether the last steps are those of a row, whatever they have read. */
  #hasStepsOf(count: number, row: number): boolean {
    const steps = this.#steps;
    const tape = this.#tape;
    let step = steps.firstStep[row] as number;
    if (step + count !== steps.firstStep[row + 1]) return false;
    for (let at = 0; at < this.#length; step++) {
      const values = tape[at] as number;
      const name = tape[at + 1] as number;
      const isSame = values === WRITE ? steps.writes(step, name, tape[at + 2] as number) : steps.reads(step, name);
      if (!isSame) return false;
      at += 2 + Math.abs(values);
    }
    return true;
  }

  protected override answer(count: number, row: number): boolean {
    if (this.#isExact && !(this.#hasUsualEmptyLists() && this.#hasStepsOf(count, row))) return false;
    const steps = this.#steps;
    const tape = this.#tape;
    let step = steps.firstStep[row] as number;
    if (step + count !== steps.firstStep[row + 1]) return false;
    for (let at = 0; at < this.#length; step++) {
      const values = (tape[at] as number) | 0;
      if (!steps.answer(step, values === WRITE, tape[at + 1] as number, tape, at + 2, Math.abs(values))) return false;
      at += 2 + Math.abs(values);
    }
    return true;
  }
}
