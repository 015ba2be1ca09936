import { canonical, plural, type Operation } from '../../src/internal.js';
import { brief, type Finding } from '../shared/brief.js';
import { eventsOf, listOf, showOperation, showRefusal, showSpan, showValue } from '../shared/words.js';
import { endOf, isDone, readerOf, who, whoElse, type Done } from './final-reads.js';
import { lagOf, type Absence, type Lag, type LostWrite, type Outcome, type Subject } from './subject.js';

/** A member of a set. In a list, the first, second or later occurrence of a value, so that values may repeat. */
class Element {
  acknowledged: Done | undefined;
  /** The read that was the first to end with it. */
  seen: Done | undefined;
  /** The next occurrence of its value. The first occurrence also has a `cursor`, which is valid for one `stamp`. */
  next: Element | undefined;
  cursor: Element | undefined;
  stamp = 0;
  /** After a tally: how many of the reads have it, and the positions of the last unbroken series of them. */
  count = 0;
  from = 0;
  until = 0;

  /** `write` is the first write that can explain it. Undefined if it was there initially. */
  constructor(
    readonly value: unknown,
    readonly write: Operation | undefined,
  ) {}
}

/**
 * What became of an element in the end:
 * - `fine`: every final read has it, or none has to.
 * - `partial`: some nodes have it, and others lack it although they must have it.
 * - `late`: some reads have it, but its write is in doubt and may have taken effect after the others.
 * - `vanished`: no node has it, although its write in doubt took effect, because a read showed it.
 * - `lost`, `lost-initial`: no node has it, although it was acknowledged or in the initial state.
 */
type Fate = 'fine' | 'partial' | 'late' | 'vanished' | 'lost' | 'lost-initial';

/** A grow-only set or list. Takes time linear in the number of writes and the size of the reads. */
export class Elements implements Subject {
  readonly impossible: Finding[] = [];
  readonly lags: Lag[] = [];
  readonly #isList: boolean;
  readonly #isDirty: boolean;
  readonly #reads: readonly Done[];
  readonly #elements: Element[] = [];
  /** The first occurrence of each value. Most values are small integers, which an array finds many times faster. */
  readonly #byNumber: (Element | undefined)[];
  readonly #byName = new Map<unknown, Element>();
  readonly #failed = new Map<string, Operation>();
  readonly #contents = new Map<Done, readonly Element[]>();
  #stamp = 0;

  /** If reads are dirty, they do not prove that a write in doubt has taken effect for good. */
  constructor(
    isList: boolean,
    writes: readonly Operation[],
    reads: readonly Done[],
    initial: unknown,
    isDirty: boolean,
  ) {
    this.#isDirty = isDirty;
    this.#isList = isList;
    this.#reads = reads;
    this.#byNumber = new Array<undefined>(4 * writes.length).fill(undefined);
    for (const value of itemsOf(initial)) this.#add(value, undefined);
    for (const write of writes) this.#add(write.invoke.value, write);
    this.#matchAcknowledgments(writes, initial);
    for (const read of reads) this.#contents.set(read, this.#resolve(read));
    this.#measureLags(reads);
  }

  judge(final: readonly Done[], others: readonly Done[], cutoff: number): Outcome {
    const last = final.at(-1);
    if (last === undefined) return { findings: [] };
    const elsewhere = new Set(others.flatMap((read) => this.#contentOf(read)));
    this.#tally(final);
    const byFate: Record<Exclude<Fate, 'fine'>, Element[]> = {
      partial: [],
      late: [],
      vanished: [],
      lost: [],
      'lost-initial': [],
    };
    for (const element of this.#elements) {
      const fate = fateOf(element, final, elsewhere, cutoff);
      if (fate !== 'fine') byFate[fate].push(element);
    }
    const findings = [
      ...this.#disagreement(byFate.partial, final, others),
      ...vanished(byFate.vanished, last),
      ...byFate['lost-initial'].slice(0, 1).map((element) => lostInitial(element, last)),
      ...this.#disorder(final, cutoff),
    ];
    const lost = byFate.lost.map(({ acknowledged, seen }): LostWrite => ({
      add: acknowledged as Done,
      read: last,
      wasRead: seen !== undefined,
    }));
    const partial = byFate.partial.filter(({ acknowledged }) => acknowledged !== undefined).length;
    return { findings, lost, partial, doubt: doubtAbout(byFate.late) };
  }

  absentFrom(reads: readonly Done[]): readonly Absence[] {
    const contents = reads.map((read) => this.#contentOf(read));
    const present = new Set(contents.flat());
    const newestWrite = contents.reduce((oldest, content) => Math.min(oldest, newestWriteIn(content)), Infinity);
    this.#tally(this.#reads);
    return this.#elements.flatMap((element) => {
      const { value, write, acknowledged, seen, from, until } = element;
      if (write === undefined || present.has(element) || (acknowledged ?? seen) === undefined) return [];
      return { value, write: acknowledged ?? write, acknowledged, shown: this.#reads.slice(from, until), newestWrite };
    });
  }

  /** Of the occurrences of a value, the first are the initial ones, and the next belong to the acknowledged writes. */
  #matchAcknowledgments(writes: readonly Operation[], initial: unknown): void {
    this.#stamp++;
    for (const value of itemsOf(initial)) this.#take(value);
    for (const write of writes.filter(isDone).sort((a, b) => a.completion.index - b.completion.index)) {
      const element = this.#take(write.invoke.value);
      if (element !== undefined) element.acknowledged = write;
    }
  }

  #measureLags(reads: readonly Done[]): void {
    this.#tally(reads);
    for (const { acknowledged, from, until } of this.#elements) {
      const isInLastRead = until > 0 && until === reads.length;
      if (acknowledged !== undefined && isInLastRead) this.lags.push(lagOf(acknowledged, reads[from - 1]));
    }
  }

  #tally(reads: readonly Done[]): void {
    for (const element of this.#elements) element.count = element.from = element.until = 0;
    for (const [i, read] of reads.entries()) {
      for (const element of this.#contentOf(read)) {
        element.count++;
        if (element.until < i) element.from = i;
        element.until = i + 1;
      }
    }
  }

  #disagreement(partial: readonly Element[], final: readonly Done[], others: readonly Done[]): readonly Finding[] {
    const [example] = partial;
    if (example === undefined) return [];
    const having = new Set([...final, ...others].filter((read) => this.#contentOf(read).includes(example)));
    const lacking = final.filter((read) => !having.has(read));
    const [witness] = having;
    const culprit = lacking.at(-1);
    if (witness === undefined || culprit === undefined) return [];
    const write = example.acknowledged ?? example.write;
    const proof = example.acknowledged === undefined && example.seen !== undefined ? [example.seen] : [];
    const more = partial.length === 1 ? '' : ` They differ in ${plural(partial.length - 1, 'more element')}.`;
    const origin = write === undefined ? 'the initial state' : showOperation(write);
    return [
      {
        kind: 'replicas-disagree',
        message:
          `The nodes do not agree in the end. ${showValue(example.value)}, from ${origin}, is in the last read of ` +
          `${listOf([...having].map(readerOf))} (${showSpan(witness)}), but not in that of ` +
          `${listOf(lacking.map(readerOf))} (${showSpan(culprit)}).${more}`,
        ...brief(
          culprit,
          `${who(culprit)} still lacks {0} {for key} in its final read, but ${whoElse(witness)} has it.`,
          example.value,
        ),
        ops: eventsOf([...(write === undefined ? [] : [write]), ...proof, witness, culprit]),
      },
    ];
  }

  /** Compares the order of the elements that all final reads have, once no write can be on its way. */
  #disorder(final: readonly Done[], cutoff: number): readonly Finding[] {
    if (!this.#isList || !this.#elements.every((element) => isDue(element, cutoff))) return [];
    const commonIn = (read: Done): readonly Element[] =>
      this.#contentOf(read).filter(({ count }) => count === final.length);
    const first = final[0] as Done;
    const expected = commonIn(first);
    for (const read of final.slice(1)) {
      const actual = commonIn(read);
      const at = expected.findIndex((element, place) => actual[place] !== element);
      if (at >= 0) return [ordersDisagree(first, expected[at]?.value, read, actual[at]?.value)];
    }
    return [];
  }

  #add(value: unknown, write: Operation | undefined): void {
    if (write?.completion?.type === 'fail') {
      this.#failed.set(canonical(value), write);
      return;
    }
    const first = this.#first(value);
    if (first !== undefined && !this.#isList) return;
    const element = new Element(value, write);
    this.#elements.push(element);
    if (first !== undefined) {
      // While elements are added, the cursor is the last occurrence.
      const previous = first.cursor ?? first;
      previous.next = element;
      first.cursor = element;
    } else if (this.#isSmall(value)) this.#byNumber[value] = element;
    else this.#byName.set(nameOf(value), element);
  }

  #isSmall(value: unknown): value is number {
    return typeof value === 'number' && value >>> 0 === value && value < this.#byNumber.length;
  }

  #first(value: unknown): Element | undefined {
    return this.#isSmall(value) ? this.#byNumber[value] : this.#byName.get(nameOf(value));
  }

  /** Returns the next occurrence of a value that was not taken under the current stamp. */
  #take(value: unknown): Element | undefined {
    const first = this.#first(value);
    if (first === undefined) return undefined;
    const element = first.stamp === this.#stamp ? first.cursor : first;
    first.stamp = this.#stamp;
    first.cursor = element?.next;
    return element;
  }

  #contentOf(read: Done): readonly Element[] {
    return this.#contents.get(read) ?? [];
  }

  /** Returns the elements of a read in order, and reports whatever else is in it. */
  #resolve(read: Done): readonly Element[] {
    this.#stamp++;
    const { value: values, index } = read.completion;
    const content: Element[] = [];
    for (const value of itemsOf(values)) {
      const element = this.#take(value);
      const isFirstSighting = index < (element?.seen?.completion.index ?? Infinity);
      const precedesWrite = isFirstSighting && index < (element?.write?.invoke.index ?? -1);
      if (element === undefined || precedesWrite) {
        this.#report(read, value, element === this.#first(value) ? 'unexpected-element' : 'duplicate');
        continue;
      }
      if (isFirstSighting && (!this.#isDirty || element.acknowledged !== undefined)) element.seen = read;
      content.push(element);
    }
    return content;
  }

  #report(read: Done, value: unknown, kind: 'unexpected-element' | 'duplicate'): void {
    // The reads come in order of invocation, so the first of each kind is reported.
    if (this.impossible.some((finding) => finding.kind === kind)) return;
    const write = this.#first(value)?.write ?? this.#failed.get(canonical(value));
    const why = kind === 'duplicate' ? this.#whyDuplicate() : whyUnexpected(write);
    this.impossible.push({
      kind,
      message: `A read (${showSpan(read)}) returned ${showValue(value)}${why}.${pointerTo(write)}`,
      ...brief(read, `{node} returned {0} {for key}${why}.`, value),
      ops: eventsOf(write === undefined ? [read] : [write, read]),
      ...(kind === 'duplicate' && write !== undefined && { repeat: { write: write.invoke.index } }),
    });
  }

  #whyDuplicate(): string {
    return this.#isList ? ' more often than it was appended' : ' twice in one set';
  }
}

const nameOf = (value: unknown): unknown => (typeof value === 'number' ? value : canonical(value));

function itemsOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** Needs a tally of the `final` reads. `elsewhere` has the elements of the other last reads. */
function fateOf(element: Element, final: readonly Done[], elsewhere: ReadonlySet<Element>, cutoff: number): Fate {
  const { acknowledged, write, seen, count } = element;
  if (count === final.length || !isDue(element, cutoff)) return 'fine';
  const isInDoubt = acknowledged === undefined && write !== undefined;
  if (isInDoubt && seen === undefined) return 'fine';
  if (isInDoubt && !isMissedAfterSighting(element, final, cutoff)) return 'late';
  if (count > 0 || elsewhere.has(element)) return 'partial';
  if (isInDoubt) return 'vanished';
  return acknowledged === undefined ? 'lost-initial' : 'lost';
}

/** Whether the element has had the time to reach every node. */
function isDue({ acknowledged, write }: Element, cutoff: number): boolean {
  const origin = acknowledged ?? write;
  return origin === undefined || endOf(origin) < cutoff;
}

/** A write in doubt may take effect at any time. Only a read that began after it was seen must have it. */
function isMissedAfterSighting({ seen, from, until }: Element, final: readonly Done[], cutoff: number): boolean {
  if (seen === undefined || endOf(seen) >= cutoff) return false;
  const lastLacking = until < final.length ? final.at(-1) : final[from - 1];
  return lastLacking !== undefined && seen.completion.index < lastLacking.invoke.index;
}

/** The index of the event at which the latest of the elements' writes began. */
function newestWriteIn(elements: readonly Element[]): number {
  return elements.reduce((newest, { write }) => Math.max(newest, write?.invoke.index ?? -1), -1);
}

function vanished(elements: readonly Element[], read: Done): readonly Finding[] {
  const [{ value, write, seen } = {}] = elements;
  if (write === undefined || seen === undefined) return [];
  const more = elements.length === 1 ? '' : ` The same goes for ${plural(elements.length - 1, 'more element')}.`;
  return [
    {
      kind: 'vanished',
      message:
        `${showValue(value)}, from ${showOperation(write)}, was never acknowledged, but it took effect: ` +
        `${readerOf(seen)} read it (${showSpan(seen)}). No final read has it, such as ${showSpan(read)}.${more}`,
      ...brief(seen, '{node} showed {0} {for key}, but it is missing from the final reads.', value),
      culprit: read.invoke.index,
      ops: eventsOf([write, seen, read]),
      tally: plural(elements.length, 'element'),
    },
  ];
}

function lostInitial({ value }: Element, read: Done): Finding {
  return {
    kind: 'lost-initial',
    message: `${showValue(value)} is in the initial state, but in no final read, such as ${showSpan(read)}.`,
    ...brief(read, '{node} lacks {0} {for key} in the end, although it was there initially.', value),
    ops: eventsOf([read]),
  };
}

function doubtAbout(late: readonly Element[]): string | undefined {
  if (late.length === 0) return undefined;
  return (
    `only some reads have ${listOf(late.map(({ value }) => showValue(value)))}, ` +
    'whose write got no answer and may have taken effect after the others'
  );
}

/** The read `first` has `a` at the place where `read` has `b`. */
function ordersDisagree(first: Done, a: unknown, read: Done, b: unknown): Finding {
  const message =
    `The nodes do not agree on the order in the end. The final read of ${readerOf(first)} (${showSpan(first)}) has ` +
    `${showValue(a)} before ${showValue(b)}, and that of ${readerOf(read)} (${showSpan(read)}) the other way round.`;
  const template = `${who(read)} has {0} before {1} {for key} in its final read, but ${whoElse(first)} has it after.`;
  return { kind: 'orders-disagree', message, ...brief(read, template, b, a), ops: eventsOf([first, read]) };
}

function whyUnexpected(write: Operation | undefined): string {
  if (write === undefined) return ', which was never written';
  return write.completion?.type === 'fail' ? ', although its write had failed' : ' before it was written';
}

/** A further sentence about the write of a value that a read must not have. */
function pointerTo(write: Operation | undefined): string {
  if (write === undefined) return '';
  return write.completion?.type === 'fail' ? ` The write ${showRefusal(write)}.` : ` See ${showOperation(write)}.`;
}
