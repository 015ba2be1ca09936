/** Reads texts that have a line for each step of a transaction. The usual line is read without making a string. */
import { exactNumber } from '../../../src/history/exact-number.js';
import { NEWLINE, RETURN, ZERO } from '../ascii.js';
import { longLineError, MAX_EVENT_BYTES } from '../lines.js';
import type { ImportOptions } from './assemble.js';

/** How a line with a step is written. It begins with r or w. */
export interface StepSyntax {
  /** Its groups are the integers. */
  readonly pattern: RegExp;
  /** The usual line without its first letter and its digits, which is read without the pattern. */
  readonly punctuation: string;
  readonly integers: number;
}

export interface StepVisitor {
  /** `integers` is valid only during the call. */
  step(isWrite: boolean, integers: readonly number[], line: number): void;
  /** A line that is neither a step nor blank, without blanks at its ends. */
  other(text: string, line: number): void;
}

/** Integers of up to this many digits are exact as doubles. */
const EXACT_DIGITS = 15;
const R = 'r'.charCodeAt(0);
const W = 'w'.charCodeAt(0);
const UNUSUAL = -1;

/** Throws FaultlineError `history-line-length` (usage). */
export async function readSteps(
  chunks: AsyncIterable<Uint8Array>,
  { source, lines }: ImportOptions,
  syntax: StepSyntax,
  visitor: StepVisitor,
): Promise<void> {
  const reader = new StepReader(syntax, visitor);
  lines?.follow(() => reader.line);
  /** The line that the earlier chunks left unfinished. */
  let tail: Buffer[] = [];
  let tailBytes = 0;
  for await (const chunk of chunks) {
    const firstEnd = chunk.indexOf(NEWLINE);
    if (tailBytes + (firstEnd < 0 ? chunk.length : firstEnd) >= MAX_EVENT_BYTES)
      throw longLineError(source, reader.line);
    const whole = chunk.lastIndexOf(NEWLINE) + 1;
    if (whole > 0) {
      reader.read(Buffer.concat([...tail, chunk.subarray(0, whole)]));
      tail = [];
      tailBytes = 0;
    }
    tail.push(Buffer.from(chunk.subarray(whole)));
    tailBytes += chunk.length - whole;
  }
  reader.read(Buffer.concat([...tail, Buffer.of(NEWLINE)]));
}

class StepReader {
  /** The number of the next line. */
  line = 1;
  readonly #integers: number[];
  readonly #punctuation: Buffer;

  constructor(
    private readonly syntax: StepSyntax,
    private readonly visitor: StepVisitor,
  ) {
    this.#integers = new Array<number>(syntax.integers).fill(0);
    this.#punctuation = Buffer.from(syntax.punctuation);
  }

  /** Reads lines that all end in a newline. */
  read(bytes: Buffer): void {
    for (let from = 0; from < bytes.length; this.line++) {
      let end = this.#usualEnd(bytes, from);
      if (end === UNUSUAL) {
        end = bytes[from] === NEWLINE ? from : bytes.indexOf(NEWLINE, from);
        if (end > from) this.#readText(bytes.toString('utf8', from, end).trim());
      } else {
        this.visitor.step(bytes[from] === W, this.#integers, this.line);
      }
      from = end + 1;
    }
  }

  /** Reads a step that has only short natural numbers, and no extra blanks. Returns the position of its newline. */
  #usualEnd(bytes: Buffer, from: number): number {
    if (bytes[from] !== R && bytes[from] !== W) return UNUSUAL;
    const punctuation = this.#punctuation;
    const { integers } = this.syntax;
    let at = from + 1;
    for (let n = 0; n < integers; n++) {
      if (bytes[at++] !== punctuation[n]) return UNUSUAL;
      const first = at;
      let number = 0;
      for (let digit = (bytes[at] as number) - ZERO; digit >>> 0 <= 9; digit = (bytes[++at] as number) - ZERO)
        number = 10 * number + digit;
      if (at === first || at - first > EXACT_DIGITS) return UNUSUAL;
      this.#integers[n] = number;
    }
    const isClosed = punctuation.length > integers;
    if (isClosed && bytes[at++] !== punctuation[integers]) return UNUSUAL;
    if (bytes[at] === RETURN) at++;
    return bytes[at] === NEWLINE ? at : UNUSUAL;
  }

  #readText(text: string): void {
    if (text === '') return;
    const integers = this.syntax.pattern.exec(text)?.slice(1).map(exactNumber);
    if (integers === undefined) this.visitor.other(text, this.line);
    else this.visitor.step(text.startsWith('w'), integers, this.line);
  }
}
