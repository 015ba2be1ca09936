import type { Codes } from '../../../src/history/transactions/codes.js';
import { MARKS, mayMatter } from '../fields.js';
import { ANY_DIGIT, LONGEST_SEGMENT, Segment, withSegment } from './segments.js';
import type { Tokens } from './tokens.js';

const [NEWLINE, CR, QUOTE, MINUS, ZERO, COLON] = [0x0a, 0x0d, 0x22, 0x2d, 0x30, 0x3a];
const [LIST, LIST_END, NULL, MAP, MAP_END] = [0x5b, 0x5d, 0x6e, 0x7b, 0x7d];
/** Events of further layouts are left to the full parser. */
const MAX_SEGMENTS = 8192;

/** The values that vary. A pair has `value` and `second`. The last two are read by methods of the scanner. */
export const FIELD = {
  index: 0,
  time: 1,
  process: 2,
  key: 3,
  node: 4,
  value: 5,
  second: 6,
  other: 7,
  steps: 8,
  error: 9,
} as const;
export const TYPE = { invoke: 0, ok: 1, fail: 2, info: 3 } as const;
/** In place of the ID of a value: the event has none, or it varies. */
export const [ABSENT, VARIES] = [-1, -2];

/** What may stand between two events. Jepsen tags its events as records. */
export const GAPS = { ndjson: undefined, json: /^[ \t\r\n,]*$/, edn: /^[ \t\r\n,]*(#[a-z][\w.]*)?$/ } as const;

/** What all events have in common that differ only in numbers and strings. */
export class Layout {
  type = -1;
  name: unknown = undefined;
  /** The ID of the name, once the scanner has met such an event of a client. */
  f = -1;
  /** The IDs of the value, or of both values of a pair. */
  first = ABSENT;
  second = ABSENT;
  hasIndex = false;
  hasTime = false;
  hasSteps = false;
  hasKey = false;
  hasNode = false;
  hasError = false;
  /** The names of the fields that no checker will see. */
  readonly ignored: string[] = [];
}

/** What a scanner takes from an event. */
export interface Reads {
  /** What may stand between two events, unless they are lines. */
  readonly gap: RegExp | undefined;
  /** Whether each value begins with its key. */
  readonly isKeyed: boolean;
  /** Whether it matters that a client picks its nodes. */
  readonly isRouted: boolean;
  /** Each passes over its field, and returns NaN if that needs the full parser. Without `steps`, values are flat. */
  readonly steps: (() => number) | undefined;
  readonly error: () => number;
}

/** Learns how the events of a file are laid out. Only this class knows the syntax of an event. */
export class Layouts {
  /** The segments with which an event can begin. */
  first: Segment<Layout> | undefined;
  readonly #tokens: Tokens;
  readonly #codes: Codes;
  readonly #reads: Reads;
  /** By the text of an event up to the end of the segment, without its values. */
  readonly #known = new Map<string, Segment<Layout>>();
  /** The field and the range of each value that varies in the current event. */
  #values: (readonly [field: number, from: number, to: number])[] = [];

  constructor(tokens: Tokens, codes: Codes, reads: Reads) {
    this.#tokens = tokens;
    this.#codes = codes;
    this.#reads = reads;
  }

  /** Learns the layout of the event at `from`. Returns false if it is known already or needs the full parser. */
  learn(from: number): boolean {
    const tokens = this.#tokens;
    const before = this.#known.size;
    const { gap } = this.#reads;
    const brace = gap === undefined ? 0 : tokens.bytes.subarray(from, from + LONGEST_SEGMENT).indexOf(MAP);
    if (brace < 0 || gap?.test(tokens.bytes.toString('latin1', from, from + brace)) === false) return false;
    tokens.at = from + brace;
    this.#values = [];
    const layout = before < MAX_SEGMENTS ? this.#event() : undefined;
    if (layout === undefined) return false;
    if (gap === undefined && !(tokens.take(CR) ? tokens.bytes[tokens.at++] === NEWLINE : tokens.take(NEWLINE)))
      return false;
    let [path, at] = ['', from];
    let last: Segment<Layout> | undefined;
    for (const [field, begin, end] of [...this.#values, [-1, tokens.at, tokens.at] as const]) {
      if (begin - at > LONGEST_SEGMENT) return false;
      const text = tokens.bytes.toString('latin1', at, begin);
      const byte = tokens.bytes[begin] as number;
      const head = field < 0 ? '' : isDigit(byte) ? ANY_DIGIT : String.fromCharCode(byte);
      let segment = this.#known.get((path += `${text}${head}\x01`));
      if (segment === undefined) {
        this.#known.set(path, (segment = new Segment(text, head, field)));
        if (last === undefined) this.first = withSegment(this.first, segment);
        else last.after = withSegment(last.after, segment);
      }
      if (field < 0) segment.end ??= layout;
      [last, at] = [segment, end];
    }
    return this.#known.size > before;
  }

  #event(): Layout | undefined {
    const tokens = this.#tokens;
    const layout = new Layout();
    const names = new Set<unknown>();
    if (!tokens.take(MAP)) return undefined;
    do {
      const name = this.#decoded(tokens.name());
      if (typeof name !== 'string' || names.has(name) || !this.#field(name, layout)) return undefined;
      names.add(name);
    } while (tokens.hasMore());
    if (layout.type < 0 || typeof layout.name !== 'string' || !names.has('process')) return undefined;
    if (this.#reads.isKeyed && (names.has('key') || !layout.hasKey)) return undefined;
    return tokens.take(MAP_END) && !(layout.hasError && layout.type < TYPE.fail) ? layout : undefined;
  }

  #field(name: string, layout: Layout): boolean {
    const tokens = this.#tokens;
    const { steps, error, isRouted } = this.#reads;
    const head = tokens.peek();
    switch (name) {
      case 'type':
        return (layout.type = Object.keys(TYPE).indexOf(this.#decoded(tokens.scalar()) as string)) >= 0;
      case 'f':
        return (layout.name = this.#decoded(tokens.scalar())) !== undefined;
      case 'index':
        return (layout.hasIndex = isDigit(head) && this.#value(FIELD.index));
      case 'time':
        return (layout.hasTime = isDigit(head) && this.#value(FIELD.time));
      case 'process':
        return (isDigit(head) || (isText(head) && !this.#reads.isKeyed)) && this.#value(FIELD.process);
      case 'key':
        return isDigit(head) || isText(head) ? (layout.hasKey = this.#value(FIELD.key)) : this.#isNull();
      case 'node':
        return isText(head) ? (layout.hasNode = this.#value(FIELD.node)) : this.#isNull();
      case 'error':
        return head === NULL ? this.#isNull() : (layout.hasError = this.#value(FIELD.error, error));
      case 'value':
        return steps === undefined ? this.#flatValue(layout) : (layout.hasSteps = this.#value(FIELD.steps, steps));
    }
    const isMark = MARKS.includes(name);
    if (isMark ? name === 'routed' && isRouted : mayMatter(name) || name.startsWith(':')) return false;
    const value = varies(head) ? this.#value(FIELD.other) || undefined : this.#decoded(tokens.scalar());
    if (value !== null && !isMark) layout.ignored.push(name);
    return value !== undefined;
  }

  /** Reads a scalar or a pair of them, within [key value] if the file is keyed. */
  #flatValue(layout: Layout): boolean {
    const tokens = this.#tokens;
    const { isKeyed } = this.#reads;
    if (isKeyed && !(tokens.take(LIST) && (isDigit(tokens.peek()) || isText(tokens.peek())))) return false;
    if (isKeyed && !((layout.hasKey = this.#value(FIELD.key)) && tokens.hasMore())) return false;
    const isPair = tokens.take(LIST);
    if ((layout.first = this.#scalar(FIELD.value)) === ABSENT) return false;
    if (isPair && !(tokens.hasMore() && (layout.second = this.#scalar(FIELD.second)) !== ABSENT)) return false;
    return (!isPair || tokens.take(LIST_END)) && (!isKeyed || tokens.take(LIST_END));
  }

  /** Returns the ID of null or a boolean, VARIES for another scalar, and otherwise ABSENT. */
  #scalar(field: number): number {
    if (varies(this.#tokens.peek())) return this.#value(field) ? VARIES : ABSENT;
    const code = this.#tokens.scalar();
    return Number.isNaN(code) ? ABSENT : this.#codes.idOf(code);
  }

  #value(field: number, read = () => this.#tokens.scalar()): boolean {
    const tokens = this.#tokens;
    const { at: from, hasWide } = tokens;
    const code = read();
    // Only steps go onto a tape, which a long time must not widen.
    if (field !== FIELD.steps) tokens.hasWide = hasWide;
    this.#values.push([field, from, tokens.at]);
    return !Number.isNaN(code);
  }

  #isNull(): boolean {
    return this.#decoded(this.#tokens.scalar()) === null;
  }

  #decoded(code: number): unknown {
    return Number.isNaN(code) ? undefined : this.#codes.decode(code);
  }
}

const isDigit = (byte: number): boolean => byte >= ZERO && byte < COLON;
const isText = (byte: number): boolean => byte === QUOTE || byte === COLON;
const varies = (byte: number): boolean => isDigit(byte) || isText(byte) || byte === MINUS;
