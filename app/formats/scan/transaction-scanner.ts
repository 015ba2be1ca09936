import type { TransactionBuilder } from '../../../src/history/transactions/builder.js';
import { STEP_NAMES } from '../../../src/history/transactions/micro-ops.js';
import { doubled } from '../../../src/history/transactions/pairs.js';
import type { Steps } from '../../../src/history/transactions/steps.js';
import { UNKNOWN_READ } from '../../../src/history/transactions/transactions.js';
import { EventScanner, type Scan } from './event-scanner.js';

const [LIST, LIST_END] = [0x5b, 0x5d];
const NONE = -1;
/** On the tape, in place of the number of values that a read returned. */
const WRITE = -1;

/** Reads the common events of transactions directly into steps. */
export class TransactionScanner extends EventScanner {
  readonly #steps: Steps;
  readonly #null: number;
  /** The codes of the names of steps, reads first. */
  readonly #names: readonly number[];
  /** The codes of the last event's steps. Each has WRITE or the number of values read, then its name and values. */
  #tape = new Float64Array(1024);
  #length = 0;

  constructor(builder: TransactionBuilder, scan: Scan) {
    const { steps } = builder;
    const writes = steps.hasLists ? STEP_NAMES.ofLists : STEP_NAMES.ofRegisters;
    super(builder, steps, scan);
    this.#names = [...STEP_NAMES.reads, ...writes].map((name) => steps.codeOf(name));
    this.#steps = steps;
    this.#null = steps.codeOf(null);
  }

  protected override steps(): number {
    const tokens = this.tokens;
    const tape = this.#tape;
    const { hasLists } = this.#steps;
    let length = 0;
    let count = 0;
    if (!tokens.take(LIST)) return NaN;
    do {
      const f = tokens.take(LIST) ? this.#names.indexOf(tokens.scalar()) : NONE;
      const reads = f < STEP_NAMES.reads.length;
      if (f === NONE || !tokens.hasMore()) return NaN;
      const name = tokens.scalar();
      if (Number.isNaN(name) || !tokens.hasMore()) return NaN;
      const first = length + 2;
      let next = first;
      if (reads && hasLists && tokens.take(LIST)) next = tokens.items(tape, first);
      else {
        const code = tokens.scalar();
        if (reads && hasLists ? code !== this.#null : Number.isNaN(code)) return NaN;
        if (!reads || !hasLists) tape[next++] = code;
      }
      if (next === NONE || !tokens.take(LIST_END)) return NaN;
      tape[length] = reads ? next - first : WRITE;
      tape[length + 1] = name;
      length = next;
      count++;
    } while (tokens.hasMore());
    // What did not fit was dropped.
    if (length > tape.length) this.#tape = doubled(tape);
    this.#length = length;
    return length <= tape.length && tokens.take(LIST_END) ? count : NaN;
  }

  protected override ask(count: number, group: number): boolean {
    if (!(count > 0)) return false;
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
    const steps = this.#steps;
    const tape = this.#tape;
    let step = steps.firstStep[row] as number;
    if (step + count !== steps.firstStep[row + 1]) return false;
    for (let at = 0; at < this.#length; at += 2 + Math.abs(tape[at] as number), step++)
      if (tape[at] === WRITE && !steps.writes(step, tape[at + 1] as number, tape[at + 2] as number)) return false;
    return true;
  }

  protected override answer(count: number, row: number): boolean {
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
