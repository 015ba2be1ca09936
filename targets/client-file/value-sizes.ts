/**
 * How long the values of a file with `valueBytes` are. A size follows from the seed and the call alone, so that `cas`
 * compares equal texts and a replay writes the same bytes.
 */
import { isReadStep, stepsOf, TRANSACTION } from '../../src/history/changes.js';
import { familyOf } from '../../src/history/shaped-keys.js';
import type { Call } from '../../src/plugin/client.js';
import type { TrialStep } from '../../src/plugin/workload.js';
import { mix32, Random } from '../../src/random/random.js';
import { LONGEST_TEXT, textFor } from './value-text.js';

/** The workloads whose values become text. */
export const SIZED_WORKLOADS: readonly string[] = ['register', 'list-append'];

/** The numbers that get the largest size. No load comes near them. */
const LARGEST: readonly number[] = [2 ** 31 - 1, 2 ** 31 - 2];
/** What a small text has besides its number. */
const SMALL_EXTRA = 8;
/** Stretches of this many operations have large values or none, in turn, because a page of small ones has bugs too. */
const STRETCH = 250;
const SMALLEST_POWER = 64;
/** Each power of two gets this share of a stretch's values, unless that would add more than `bytes` to their mean. */
const EACH_POWER = { share: 0.08, bytes: 1000 };
/** After this many operations, large values become rare so quickly that they add up to about 100 MB. */
const FADES_AFTER = 20_000;
/** They never stop altogether. */
const LEAST_FREQUENCY = 1 / 64;
/** A system adds the key and a header to a value, so one that just fills a buffer is up to this much shorter. */
const OVERHEAD = 128;
/** A list may get this many elements. Most get fewer than `usual`. */
const LIST_LENGTH = { most: 128, usual: 16 };
/** The transactions on one group of lists write about as many bytes as this many operations on registers. */
const OPERATIONS_PER_GROUP = 30;
/** What a list of one element may add to it, such as brackets and quotes. */
const LIST_OVERHEAD = 16;

export class ValueSizes {
  /** The length of the trial's values. */
  readonly largest: number;
  readonly #limit: number;
  readonly #random: Random;
  readonly #hasLists: boolean;

  constructor(valueBytes: number, workload: string, seed: number) {
    this.#limit = Math.min(valueBytes, LONGEST_TEXT);
    this.#random = Random.fromSeed(seed).fork('value sizes');
    this.#hasLists = workload === 'list-append';
    this.largest = this.#hasLists ? this.#limit - LIST_OVERHEAD : this.#limit;
  }

  /** Calls on a fresh key that store and read values of the largest size. The last one is a read. */
  get trial(): readonly TrialStep[] {
    const [first, second] = LARGEST;
    if (this.#hasLists) {
      return [
        { f: TRANSACTION, value: [['append', 'a', first]] },
        { f: TRANSACTION, value: [['r', 'a', null]], expected: [[['r', 'a', [first]]]] },
      ];
    }
    return [
      { f: 'write', value: first },
      { f: 'read', value: null, expected: [first] },
      { f: 'cas', value: [first, second], expected: [true], needs: ['cas'] },
      { f: 'read', value: null, expected: [second], needs: ['cas'] },
    ];
  }

  /** Replaces the numbers that a call stores or compares with their texts. */
  withTexts(call: Call): Call {
    const family = familyOf(call.key);
    if (family !== undefined) return { ...call, value: this.#shapedText(call.value, family.valueBytes) };
    const steps = stepsOf(call);
    if (steps === undefined) return { ...call, value: this.#registerTexts(call.value) };
    const value = steps.map((step) => {
      if (isReadStep(step)) return step;
      const [f, list, element] = step;
      return [f, list, this.#text(element as number, this.#elementBytes(String(call.key), String(list)))];
    });
    return { ...call, value };
  }

  /** The load numbers its writes in order, so a value also says how far the run has come. */
  #registerTexts(value: unknown): unknown {
    if (Array.isArray(value)) return value.map((each) => this.#registerTexts(each));
    if (typeof value !== 'number') return value;
    return this.#text(value, this.#draw(value, value));
  }

  /** Most values of a family are far shorter than its longest, with a mean of a quarter of that. */
  #shapedText(value: unknown, mostBytes: number): unknown {
    if (typeof value !== 'number') return value;
    return this.#text(value, Math.floor(Math.min(mostBytes, this.#limit) * (mix32(value) / 2 ** 32) ** 3));
  }

  /** The elements of a list are equally long, so it grows through many sizes. Groups are named k0, k1 and so on. */
  #elementBytes(group: string, list: string): number {
    const number = Number(/^k(\d+)$/.exec(group)?.[1] ?? 0);
    const listBytes = this.#draw(number * OPERATIONS_PER_GROUP, `${group} ${list}`);
    const mostBytes = this.#limit / LIST_LENGTH.most - LIST_OVERHEAD;
    return Math.floor(Math.min(listBytes / LIST_LENGTH.usual, mostBytes));
  }

  #text(number: number, bytes: number): string {
    if (LARGEST.includes(number)) return textFor(number, this.largest);
    return textFor(number, Math.max(bytes, String(number).length + SMALL_EXTRA));
  }

  /** Returns 0 for a small value. `position` is the number of operations before it. */
  #draw(position: number, label: number | string): number {
    if (position < 0 || Math.floor(position / STRETCH) % 2 === 0) return 0;
    const random = this.#random.fork(label);
    const frequency = Math.max(LEAST_FREQUENCY, Math.min(1, (FADES_AFTER / position) ** 2));
    let rest = random.float() / frequency;
    for (let power = SMALLEST_POWER; power / 2 < this.#limit; power *= 2) {
      rest -= Math.min(EACH_POWER.share, EACH_POWER.bytes / power);
      if (rest < 0) return Math.min(this.#limit, sizeAt(power, random));
    }
    return 0;
  }
}

/** Half of the sizes lie anywhere between this power of two and the one before. The others are at its edge. */
function sizeAt(power: number, random: Random): number {
  const kind = random.float();
  if (kind < 0.5) return power - random.int(power / 2);
  if (kind < 0.85) return power - random.int(Math.min(OVERHEAD, power / 2));
  return power + random.pick([-1, 0, 1]);
}
