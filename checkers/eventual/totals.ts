import { isNumber, plural, wholeNumber, type Operation } from '../../src/internal.js';
import { brief, type Finding } from '../shared/brief.js';
import { countBelow } from '../shared/sorted.js';
import { eventsOf, listOf, showSpan } from '../shared/words.js';
import { endOf, isDone, readerOf, who, whoElse, type Done } from './final-reads.js';
import { lagOf, type Lag, type Outcome, type Subject } from './subject.js';
import { sumsOf, type Sums } from './sums.js';

/** If any amount is a fraction, all are counted in these parts of one. */
export const PARTS = 1e9;
const NOTHING = sumsOf([]);

/** The totals that a final read may return: `owed`, plus any of the `sums` of the `open` additions. */
interface Expectation {
  /** The acknowledged additions that have had the time to reach every node, and the total that they make. */
  readonly due: readonly Operation[];
  readonly owed: bigint;
  readonly open: readonly Operation[];
  readonly sums: Sums;
}

/** Two last reads that differ, and why they must not. `read` is at fault. */
interface Conflict {
  readonly read: Done;
  readonly other: Done;
  readonly why: string;
}

/** A counter. Integers are exact. Fractions are compared with a range, which has room for their rounding. */
export class Totals implements Subject {
  readonly impossible: readonly Finding[];
  readonly lags: readonly Lag[] | undefined;
  /** The additions that did not fail. */
  readonly #adds: readonly Operation[];
  readonly #reads: readonly Done[];
  readonly #isWhole: boolean;
  readonly #isDirty: boolean;
  readonly #slack: bigint;
  readonly #initial: bigint;

  /** If reads are dirty, they do not prove that an addition in doubt has taken effect for good. */
  constructor(writes: readonly Operation[], reads: readonly Done[], initial: unknown, isDirty: boolean) {
    this.#isDirty = isDirty;
    const adds = writes.filter(({ completion }) => completion?.type !== 'fail');
    this.#adds = adds;
    this.#reads = reads;
    const start = isNumber(initial) ? initial : 0;
    const amounts = [start, ...adds.map(({ invoke }) => invoke.value as number)];
    this.#isWhole = amounts.every((amount) => wholeNumber(amount) !== undefined);
    const size = amounts.reduce((sum, amount) => sum + Math.abs(amount), 0);
    this.#slack = this.#isWhole ? 0n : BigInt(Math.ceil(amounts.length * (1 + size * PARTS * Number.EPSILON)));
    this.#initial = this.#units(start);
    this.impossible = this.#firstImpossible(reads);
    this.lags = adds.some((add) => this.#amount(add) < 0n) ? undefined : this.#lagsOf(reads);
  }

  judge(final: readonly Done[], others: readonly Done[], cutoff: number): Outcome {
    if (final.length === 0) return { findings: [] };
    const expected = this.#expectationAt(cutoff);
    const wrong = final.findLast((read) => this.#meets(read, expected) === false);
    if (wrong !== undefined) return { findings: [this.#explain(wrong, expected, final, others)] };

    const undone = this.#undone(final, others, expected, cutoff);
    if (undone !== undefined) return { findings: [undone] };

    const isQuiet = this.#adds.every((add) => endOf(add) < cutoff);
    if (isQuiet) {
      const conflict = this.#takenBack(final, expected) ?? this.#neverSpread(final, cutoff);
      if (conflict !== undefined) return { findings: [this.#disagreement(conflict, [...final, ...others])] };
    }
    return { findings: [], doubt: this.#doubtAbout(final, expected) };
  }

  #expectationAt(cutoff: number): Expectation {
    const isDue = (add: Operation): boolean => isDone(add) && endOf(add) < cutoff;
    const due = this.#adds.filter(isDue);
    const open = this.#adds.filter((add) => !isDue(add));
    const owed = due.reduce((sum, add) => sum + this.#amount(add), this.#initial);
    return { due, owed, open, sums: sumsOf(open.map((add) => this.#amount(add))) };
  }

  /** Undefined if there are too many sums to tell. */
  #meets(read: Done, { owed, sums }: Expectation): boolean | undefined {
    return this.#fits(this.#total(read) - owed, sums);
  }

  /** A wrong total is a disagreement if another node has another total. Otherwise all nodes are wrong alike. */
  #explain(wrong: Done, expected: Expectation, final: readonly Done[], others: readonly Done[]): Finding {
    const { due, owed, sums } = expected;
    const total = this.#total(wrong);
    const why = this.#showExpectation(expected, total);
    const other = final.find((read) => this.#differ(read, wrong)) ?? others.find((read) => this.#meets(read, expected));
    if (other !== undefined) return this.#disagreement({ read: wrong, other, why }, [...final, ...others]);
    // With amounts of both signs, a wrong total may as well come from an addition that was applied twice.
    const isLoss = total < owed + sums.least && this.lags !== undefined;
    const template = '{node} returned {result} {for key} in the end, but the acknowledged additions make {0}.';
    return {
      kind: isLoss ? 'lost-acknowledged' : 'wrong-total',
      message: `Every final read returned ${this.#show(total)}, such as ${showSpan(wrong)}. ${why}`,
      ...brief(wrong, template, this.#isWhole ? owed : Number(owed) / PARTS),
      ops: eventsOf([...due.slice(-1), wrong]),
    };
  }

  #showExpectation({ owed, open, sums }: Expectation, wrongTotal: bigint): string {
    const certain = `The acknowledged additions make ${this.#show(owed)}`;
    if (open.length === 0) return `${certain}.`;
    const least = owed + sums.least;
    const most = owed + sums.most;
    const range = `${this.#show(least)} to ${this.#show(most)}`;
    const gap = least < wrongTotal && wrongTotal < most ? `, but not ${this.#show(wrongTotal)}` : '';
    return `${certain}, and ${plural(open.length, 'addition')} in doubt can make that ${range}${gap}.`;
  }

  /** An addition in doubt that a read has shown did take effect, so the last final read must still have it. */
  #undone(final: readonly Done[], others: readonly Done[], expected: Expectation, cutoff: number): Finding | undefined {
    if (this.#isDirty || this.impossible.length > 0) return undefined;
    const last = final.at(-1) as Done;
    const earlier = this.#reads.filter((read) => endOf(read) < cutoff && read.completion.index < last.invoke.index);
    const sighting = this.#beyond(earlier, last, expected, 1n) ?? this.#beyond(earlier, last, expected, -1n);
    if (sighting === undefined) return undefined;
    const why =
      `An earlier read (${showSpan(sighting)}) returned ${this.#show(this.#total(sighting))}, ` +
      'which needs an addition in doubt. That addition took effect, and must not be undone.';
    const lastReads = [...final, ...others];
    const other = lastReads.find((read) => this.#differ(read, last));
    if (other !== undefined) return this.#disagreement({ read: last, other, why }, lastReads);
    const template = '{node} ended with {result} {for key}, without an addition that an earlier read of {0} had shown.';
    return {
      kind: 'vanished',
      message: `Every final read returned ${this.#show(this.#total(last))}, such as ${showSpan(last)}. ${why}`,
      ...brief(last, template, sighting.completion.value),
      ops: eventsOf([sighting, last]),
    };
  }

  /** The first of the `reads` that needs more of the open additions with this sign than the read `last` can have. */
  #beyond(reads: readonly Done[], last: Done, { due, owed, sums }: Expectation, sign: bigint): Done | undefined {
    const opposite = sign > 0n ? sums.least : sums.most;
    const kept = sign * (this.#total(last) - owed - opposite);
    const begins = due.map(({ invoke }) => invoke.index);
    const utmost = this.#running(due, (amount) => sign * amount > 0n);
    return reads.find((read) => {
      const withoutOpen = utmost[countBelow(begins, read.completion.index)] ?? 0n;
      return sign * (this.#total(read) - withoutOpen) > kept + 2n * this.#slack;
    });
  }

  /** An addition in doubt may take effect between two reads, but cannot be taken back. */
  #takenBack(final: readonly Done[], { sums }: Expectation): Conflict | undefined {
    const mayDecrease = sums.least < 0n;
    if (mayDecrease) return undefined;
    let highest = final[0] as Done;
    for (const read of final) {
      const isAfter = read.invoke.index > highest.completion.index;
      if (this.#total(read) > this.#total(highest)) highest = read;
      else if (isAfter && this.#differ(read, highest))
        return { read, other: highest, why: 'No addition in doubt explains that the later read is lower.' };
    }
    return undefined;
  }

  /** Nor can it be on its way for ever: two nodes must not keep different totals from before the cutoff. */
  #neverSpread(final: readonly Done[], cutoff: number): Conflict | undefined {
    const first = final[0] as Done;
    const differing = final.find((read) => this.#differ(read, first));
    if (differing === undefined || cutoff === Infinity) return undefined;
    const isUnchanged = (read: Done): boolean =>
      this.#reads.some((old) => endOf(old) < cutoff && readerOf(old) === readerOf(read) && !this.#differ(old, read));
    if (!isUnchanged(first) || !isUnchanged(differing)) return undefined;
    return { read: differing, other: first, why: 'An addition in doubt has reached only some of them.' };
  }

  #disagreement({ read, other, why }: Conflict, lastReads: readonly Done[]): Finding {
    const template = `${who(read)} ended with {result} {for key}, but ${whoElse(other)} with {0}.`;
    return {
      kind: 'replicas-disagree',
      message: `The nodes do not agree in the end: ${this.#showTotals(lastReads)}. ${why} See ${showSpan(read)}.`,
      ...brief(read, template, other.completion.value),
      ops: eventsOf([other, read]),
    };
  }

  #doubtAbout(final: readonly Done[], expected: Expectation): string | undefined {
    const first = final[0] as Done;
    if (final.some((read) => this.#differ(read, first))) {
      const totals = this.#showTotals(final);
      return `the final reads differ (${totals}), but additions that got no answer may have taken effect between them`;
    }
    if (this.#meets(first, expected) !== undefined) return undefined;
    const additions = plural(expected.open.length, 'addition');
    return `the ${additions} in doubt have too many sums to tell whether one is the total`;
  }

  #showTotals(reads: readonly Done[]): string {
    return listOf(reads.map((read) => `${this.#show(this.#total(read))} at ${readerOf(read)}`));
  }

  #differ(a: Done, b: Done): boolean {
    return !this.#fits(this.#total(a) - this.#total(b), NOTHING);
  }

  #fits(sum: bigint, sums: Sums): boolean | undefined {
    return this.#isWhole ? sums.has(sum) : sums.least - this.#slack <= sum && sum <= sums.most + this.#slack;
  }

  /** A read that lags has some of the additions that began before it ended. */
  #firstImpossible(reads: readonly Done[]): readonly Finding[] {
    const begins = this.#adds.map(({ invoke }) => invoke.index);
    const least = this.#running(this.#adds, (amount) => amount < 0n);
    const most = this.#running(this.#adds, (amount) => amount > 0n);
    for (const read of reads) {
      const count = countBelow(begins, read.completion.index);
      const from = least[count] ?? 0n;
      const to = most[count] ?? 0n;
      const total = this.#total(read);
      const isInRange = from - this.#slack <= total && total <= to + this.#slack;
      const isFraction = this.#isWhole && wholeNumber((read.completion.value ?? 0) as number) === undefined;
      if (isInRange && !isFraction) continue;
      const message =
        `A read (${showSpan(read)}) returned ${String(read.completion.value)}, but the additions that had begun and ` +
        `did not fail can only make ${this.#isWhole ? 'whole ' : ''}totals ` +
        `from ${this.#show(from)} to ${this.#show(to)}.`;
      const sentence = brief(read, '{node} returned {result} {for key}, which the additions so far cannot make.');
      return [{ kind: 'wrong-total', message, ...sentence, ops: eventsOf([read]) }];
    }
    return [];
  }

  /** A read below the sum of the first n acknowledged additions lacks one of them, which counts against the last. */
  #lagsOf(reads: readonly Done[]): readonly Lag[] {
    const writes = this.#adds.filter(isDone).sort((a, b) => a.completion.index - b.completion.index);
    const sums = this.#running(writes, () => true);
    const lags: Lag[] = [];
    let at = reads.length - 1;
    for (let count = writes.length; count > 0; count--) {
      const sum = (sums[count] as bigint) - this.#slack;
      while (at >= 0 && this.#total(reads[at] as Done) >= sum) at--;
      const isInLastRead = at < reads.length - 1;
      if (isInLastRead) lags.push(lagOf(writes[count - 1] as Done, reads[at]));
    }
    return lags;
  }

  /** The total after each number of additions, of which only some count. */
  #running(adds: readonly Operation[], counts: (amount: bigint) => boolean): readonly bigint[] {
    let sum = this.#initial;
    const totals = [sum];
    for (const add of adds) {
      const amount = this.#amount(add);
      if (counts(amount)) sum += amount;
      totals.push(sum);
    }
    return totals;
  }

  #amount({ invoke }: Operation): bigint {
    return this.#units(invoke.value as number);
  }

  #total({ completion }: Done): bigint {
    return this.#units((completion.value ?? 0) as number);
  }

  #units(number: number): bigint {
    const whole = wholeNumber(number);
    if (whole === undefined) return BigInt(Math.round(this.#isWhole ? number : number * PARTS));
    return this.#isWhole ? BigInt(whole) : BigInt(whole) * BigInt(PARTS);
  }

  #show(units: bigint): string {
    return String(this.#isWhole ? units : Number(units) / PARTS);
  }
}
