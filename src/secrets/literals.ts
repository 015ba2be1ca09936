import type { Span } from './span.js';

/** Literals are looked up by this many characters. A shorter one would be found by chance. */
const PREFIX_LENGTH = 6;
/** Each character shifts the hash by this many bits, so that it depends only on the last PREFIX_LENGTH. */
const SHIFT = 3;
const FILTER_SIZE = 1 << (SHIFT * PREFIX_LENGTH);
const MAX_EXAMPLES = 8;
/** Node.js closes the quotes of a string before it marks it as shortened. */
const ELLIPSIS = /^(…|["'`]?\.{3})/;

/** The literals that begin with the same characters. */
interface Bucket {
  readonly lengths: Set<number>;
  /** The first few, which are also found if they were cut short. */
  readonly examples: string[];
}

/** Finds any of many strings in a text, in a time that does not grow with their number. */
export class Literals {
  readonly #all = new Set<string>();
  readonly #buckets = new Map<string, Bucket>();
  /** Rules out most positions without making a substring. */
  readonly #filter = new Uint8Array(FILTER_SIZE);

  has(literal: string): boolean {
    return this.#all.has(literal);
  }

  add(literal: string): void {
    if (literal.length < PREFIX_LENGTH || this.#all.has(literal)) return;
    const prefix = literal.slice(0, PREFIX_LENGTH);
    const bucket = this.#buckets.get(prefix) ?? { lengths: new Set(), examples: [] };
    bucket.lengths.add(literal.length);
    if (bucket.examples.length < MAX_EXAMPLES) bucket.examples.push(literal);
    this.#buckets.set(prefix, bucket);
    this.#all.add(literal);
    let hash = 0;
    for (let i = 0; i < PREFIX_LENGTH; i++) hash = nextHash(hash, literal.charCodeAt(i));
    this.#filter[hash] = 1;
  }

  /** Also finds the start of a literal before an ellipsis. */
  findIn(text: string): Span[] {
    const spans: Span[] = [];
    if (this.#all.size === 0) return spans;
    let hash = 0;
    let done = 0;
    for (let i = 0; i < text.length; i++) {
      hash = nextHash(hash, text.charCodeAt(i));
      const start = i + 1 - PREFIX_LENGTH;
      if (this.#filter[hash] === 0 || start < done) continue;
      done = start + this.#longestAt(text, start);
      if (done > start) spans.push([start, done]);
    }
    return spans;
  }

  #longestAt(text: string, at: number): number {
    const bucket = this.#buckets.get(text.slice(at, at + PREFIX_LENGTH));
    if (bucket === undefined) return 0;
    const fitting = [...bucket.lengths].filter((length) => at + length <= text.length);
    const whole = fitting.filter((length) => this.#all.has(text.slice(at, at + length)));
    const cut = bucket.examples.map((literal) => cutLength(literal, text, at));
    return Math.max(...whole, ...cut);
  }
}

/** How much of a literal stands between this position and an ellipsis. */
function cutLength(literal: string, text: string, at: number): number {
  let length = 0;
  while (length < literal.length && literal[length] === text[at + length]) length++;
  return ELLIPSIS.test(text.slice(at + length)) ? length : 0;
}

function nextHash(hash: number, character: number): number {
  return ((hash << SHIFT) ^ character) & (FILTER_SIZE - 1);
}
