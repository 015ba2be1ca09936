import type { Codes } from '../../../src/history/transactions/codes.js';
import { COLON, LIST, LIST_END, MAP, MAP_END, MINUS, NEWLINE, QUOTE, RETURN, ZERO } from '../ascii.js';
import { MARKS, mayMatter } from '../fields.js';
import { ANY_DIGIT, LONGEST_SEGMENT, Segment, withSegment } from './segments.js';
import type { Tokens } from './tokens.js';

/** The first byte of `null` and `nil`. */
const LETTER_N = 0x6e;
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
/** In place of the ID of a value, if the event has none. */
export const ABSENT = -1;
/** In place of the ID of a value that differs between the events of a layout. */
export const VARIES = -2;
/** In place of a field, after the last segment of an event. */
const END_OF_EVENT = -1;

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

/** Where a value that varies lies in the bytes. */
interface ValueRange {
  readonly field: number;
  readonly from: number;
  readonly to: number;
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
  /** The values that vary in the current event. */
  #values: ValueRange[] = [];

  constructor(tokens: Tokens, codes: Codes, reads: Reads) {
    this.#tokens = tokens;
    this.#codes = codes;
    this.#reads = reads;
  }

  /** Learns the layout of the event at `from`. Returns false if it is known already or needs the full parser. */
  learn(from: number): boolean {
    const segmentsBefore = this.#known.size;
    if (segmentsBefore >= MAX_SEGMENTS) return false;
    const brace = this.#afterGap(from);
    if (brace === undefined) return false;
    this.#tokens.at = brace;
    this.#values = [];
    const layout = this.#readEvent();
    if (layout === undefined) return false;
    const isLine = this.#reads.gap === undefined;
    if (isLine && !this.#readLineEnd()) return false;
    const isAdded = this.#addSegments(from, layout);
    return isAdded && this.#known.size > segmentsBefore;
  }

  /** The offset of the next event, or undefined if something else comes first. */
  #afterGap(from: number): number | undefined {
    const { gap } = this.#reads;
    if (gap === undefined) return from;
    const { bytes } = this.#tokens;
    const length = bytes.subarray(from, from + LONGEST_SEGMENT).indexOf(MAP);
    const isGap = length >= 0 && gap.test(bytes.toString('latin1', from, from + length));
    return isGap ? from + length : undefined;
  }

  #readLineEnd(): boolean {
    const tokens = this.#tokens;
    if (tokens.take(RETURN)) return tokens.bytes[tokens.at++] === NEWLINE;
    return tokens.take(NEWLINE);
  }

  /** Cuts the event that was just read at its values, and adds the pieces. Returns false if one is too long. */
  #addSegments(eventStart: number, layout: Layout): boolean {
    const { bytes, at: eventEnd } = this.#tokens;
    const ending = { field: END_OF_EVENT, from: eventEnd, to: eventEnd };
    let path = '';
    let at = eventStart;
    let previous: Segment<Layout> | undefined;
    for (const { field, from, to } of [...this.#values, ending]) {
      if (from - at > LONGEST_SEGMENT) return false;
      const text = bytes.toString('latin1', at, from);
      const head = field === END_OF_EVENT ? '' : headOf(bytes[from] as number);
      path += `${text}${head}\x01`;
      let segment = this.#known.get(path);
      if (segment === undefined) {
        segment = new Segment(text, head, field);
        this.#known.set(path, segment);
        if (previous === undefined) this.first = withSegment(this.first, segment);
        else previous.after = withSegment(previous.after, segment);
      }
      if (field === END_OF_EVENT) segment.end ??= layout;
      previous = segment;
      at = to;
    }
    return true;
  }

  /** Returns undefined if the event needs the full parser. */
  #readEvent(): Layout | undefined {
    const tokens = this.#tokens;
    const layout = new Layout();
    const names = new Set<string>();
    if (!tokens.take(MAP)) return undefined;
    do {
      const name = this.#decoded(tokens.name());
      if (typeof name !== 'string' || names.has(name)) return undefined;
      if (!this.#readField(name, layout)) return undefined;
      names.add(name);
    } while (tokens.hasMore());
    if (!tokens.take(MAP_END)) return undefined;
    return this.#isOrdinary(layout, names) ? layout : undefined;
  }

  #isOrdinary(layout: Layout, names: ReadonlySet<string>): boolean {
    const hasRequiredFields = layout.type >= 0 && typeof layout.name === 'string' && names.has('process');
    if (!hasRequiredFields) return false;
    const hasKeyInValue = layout.hasKey && !names.has('key');
    if (this.#reads.isKeyed && !hasKeyInValue) return false;
    const mayHaveError = layout.type === TYPE.fail || layout.type === TYPE.info;
    return mayHaveError || !layout.hasError;
  }

  // The methods below read a part of an event. Those that return a boolean return false if that needs the full parser.

  #readField(name: string, layout: Layout): boolean {
    const head = this.#tokens.peek();
    switch (name) {
      case 'type':
        layout.type = Object.keys(TYPE).indexOf(this.#readConstant() as string);
        return layout.type >= 0;
      case 'f':
        layout.name = this.#readConstant();
        return layout.name !== undefined;
      case 'index':
        layout.hasIndex = true;
        return isDigit(head) && this.#readVarying(FIELD.index);
      case 'time':
        layout.hasTime = true;
        return isDigit(head) && this.#readVarying(FIELD.time);
      case 'process':
        return this.#readProcess(head);
      case 'key':
        if (!isKey(head)) return this.#readNull();
        layout.hasKey = true;
        return this.#readVarying(FIELD.key);
      case 'node':
        if (!isText(head)) return this.#readNull();
        layout.hasNode = true;
        return this.#readVarying(FIELD.node);
      case 'error':
        if (head === LETTER_N) return this.#readNull();
        layout.hasError = true;
        return this.#readVarying(FIELD.error, this.#reads.error);
      case 'value':
        return this.#readValue(layout);
      default:
        return this.#readOtherField(name, head, layout);
    }
  }

  #readProcess(head: number): boolean {
    const isUsual = isDigit(head) || (isText(head) && !this.#reads.isKeyed);
    return isUsual && this.#readVarying(FIELD.process);
  }

  #readValue(layout: Layout): boolean {
    const { steps, isKeyed } = this.#reads;
    if (steps !== undefined) {
      layout.hasSteps = true;
      return this.#readVarying(FIELD.steps, steps);
    }
    return isKeyed ? this.#readKeyedValue(layout) : this.#readFlatValue(layout);
  }

  /** Reads `[key value]`. */
  #readKeyedValue(layout: Layout): boolean {
    const tokens = this.#tokens;
    if (!tokens.take(LIST) || !isKey(tokens.peek())) return false;
    layout.hasKey = true;
    if (!this.#readVarying(FIELD.key) || !tokens.hasMore()) return false;
    return this.#readFlatValue(layout) && tokens.take(LIST_END);
  }

  /** Reads a scalar or a pair of them. */
  #readFlatValue(layout: Layout): boolean {
    const tokens = this.#tokens;
    const isPair = tokens.take(LIST);
    layout.first = this.#readScalar(FIELD.value);
    if (layout.first === ABSENT) return false;
    if (!isPair) return true;
    if (!tokens.hasMore()) return false;
    layout.second = this.#readScalar(FIELD.second);
    return layout.second !== ABSENT && tokens.take(LIST_END);
  }

  /** Passes over a field that the table has no column for. */
  #readOtherField(name: string, head: number, layout: Layout): boolean {
    const isMark = MARKS.includes(name);
    if (name === 'routed' && this.#reads.isRouted) return false;
    const mayChangeEvent = !isMark && (mayMatter(name) || name.startsWith(':'));
    if (mayChangeEvent) return false;
    if (varies(head)) {
      if (!this.#readVarying(FIELD.other)) return false;
    } else {
      const constant = this.#readConstant();
      if (constant === undefined) return false;
      if (constant === null) return true;
    }
    if (!isMark) layout.ignored.push(name);
    return true;
  }

  /** Passes over a value that varies, and notes where it lies. */
  #readVarying(field: number, read = () => this.#tokens.scalar()): boolean {
    const tokens = this.#tokens;
    const { at: from, hasWide } = tokens;
    const code = read();
    // Only steps go onto a tape, which a long time must not widen.
    if (field !== FIELD.steps) tokens.hasWide = hasWide;
    this.#values.push({ field, from, to: tokens.at });
    return !Number.isNaN(code);
  }

  #readNull(): boolean {
    return this.#readConstant() === null;
  }

  /** Returns the ID of null or a boolean, VARIES for another scalar, and otherwise ABSENT. */
  #readScalar(field: number): number {
    if (varies(this.#tokens.peek())) return this.#readVarying(field) ? VARIES : ABSENT;
    const code = this.#tokens.scalar();
    return Number.isNaN(code) ? ABSENT : this.#codes.idOf(code);
  }

  /** Returns a scalar that becomes part of the layout's text, or undefined if it needs the full parser. */
  #readConstant(): unknown {
    return this.#decoded(this.#tokens.scalar());
  }

  #decoded(code: number): unknown {
    return Number.isNaN(code) ? undefined : this.#codes.decode(code);
  }
}

// What the first byte of a value says about it.
const isDigit = (byte: number): boolean => byte >= ZERO && byte < COLON;
const isText = (byte: number): boolean => byte === QUOTE || byte === COLON;
const varies = (byte: number): boolean => isDigit(byte) || isText(byte) || byte === MINUS;
const isKey = (byte: number): boolean => isDigit(byte) || isText(byte);
const headOf = (byte: number): string => (isDigit(byte) ? ANY_DIGIT : String.fromCharCode(byte));
