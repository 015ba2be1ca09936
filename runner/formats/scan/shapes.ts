import { isDigit, MAP, NEWLINE, RETURN } from '../ascii.js';
import { Sample, type Sampling } from './sample.js';
import { ANY_DIGIT, LONGEST_SEGMENT, Segment, withSegment } from './segments.js';
import { Shape, type Interpret } from './shape.js';
import type { Syntax, Tokens } from './tokens.js';

/** Records of further shapes are left to the full parser. */
const MAX_SEGMENTS = 8192;
/** In place of a field, after the last segment of a record. */
const END_OF_RECORD = -1;
const ASCII = /^[ -~\t\r\n]*$/;

/** What may stand between two records, unless they are lines. Jepsen tags its events. */
const GAPS = { ndjson: undefined, json: /^[ \t\r\n,]*$/, edn: /^[ \t\r\n,]*(#[a-z][\w.]*)?$/ } as const;

/** Learns the shapes of a file's records, as a tree of the text between their variable values. */
export class Shapes<Meaning> {
  /** The segments with which a record can begin. */
  first: Segment<Shape<Meaning>> | undefined;
  readonly #tokens: Tokens;
  readonly #gap: RegExp | undefined;
  readonly #sampling: Sampling;
  readonly #interpret: Interpret<Meaning>;
  /** By the text of a record up to the end of the segment, without its values. */
  readonly #known = new Map<string, Segment<Shape<Meaning>>>();

  constructor(tokens: Tokens, syntax: Syntax, sampling: Sampling, interpret: Interpret<Meaning>) {
    this.#tokens = tokens;
    this.#gap = GAPS[syntax];
    this.#sampling = sampling;
    this.#interpret = interpret;
  }

  /** Learns the shape of the record at `from`. Returns false if it is known already or needs the full parser. */
  learn(from: number): boolean {
    const segmentsBefore = this.#known.size;
    if (segmentsBefore >= MAX_SEGMENTS) return false;
    const brace = this.#afterGap(from);
    if (brace === undefined) return false;
    this.#tokens.at = brace;
    const sample = Sample.read(this.#tokens, this.#sampling);
    if (sample === undefined) return false;
    const isLine = this.#gap === undefined;
    if (isLine && !this.#readLineEnd()) return false;
    const shape = new Shape(sample, this.#sampling.isNested, this.#interpret);
    const isAdded = shape.isUsual && this.#addSegments(from, sample, shape);
    return isAdded && this.#known.size > segmentsBefore;
  }

  /** The offset of the next record, or undefined if something else comes first. */
  #afterGap(from: number): number | undefined {
    if (this.#gap === undefined) return from;
    const { bytes } = this.#tokens;
    const length = bytes.subarray(from, from + LONGEST_SEGMENT).indexOf(MAP);
    const isGap = length >= 0 && this.#gap.test(bytes.toString('latin1', from, from + length));
    return isGap ? from + length : undefined;
  }

  #readLineEnd(): boolean {
    const tokens = this.#tokens;
    if (tokens.take(RETURN)) return tokens.bytes[tokens.at++] === NEWLINE;
    return tokens.take(NEWLINE);
  }

  /** Cuts the record that was just read at its variable values, and adds the pieces. Returns false if it cannot. */
  #addSegments(recordStart: number, { variables }: Sample, shape: Shape<Meaning>): boolean {
    const { bytes, at: recordEnd } = this.#tokens;
    const ending = { field: END_OF_RECORD, from: recordEnd, to: recordEnd };
    let path = '';
    let at = recordStart;
    let previous: Segment<Shape<Meaning>> | undefined;
    for (const { field, from, to } of [...variables, ending]) {
      if (from - at > LONGEST_SEGMENT) return false;
      const text = bytes.toString('latin1', at, from);
      if (!ASCII.test(text)) return false;
      const head = field === END_OF_RECORD ? '' : headOf(bytes[from] as number);
      path += `${text}${head}\x01`;
      let segment = this.#known.get(path);
      if (segment === undefined) {
        segment = new Segment(text, head, field);
        this.#known.set(path, segment);
        if (previous === undefined) this.first = withSegment(this.first, segment);
        else previous.after = withSegment(previous.after, segment);
      }
      // A field such as `client` means something else if `process` follows it.
      if (segment.field !== field) return false;
      if (field === END_OF_RECORD) segment.end ??= shape;
      previous = segment;
      at = to;
    }
    return true;
  }
}

const headOf = (byte: number): string => (isDigit(byte) ? ANY_DIGIT : String.fromCharCode(byte));
