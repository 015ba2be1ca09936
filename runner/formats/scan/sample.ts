import { isNumber } from '../../../src/history/exact-number.js';
import { isRecord } from '../../../src/history/is-record.js';
import { isDigit, COLON, HASH, LIST, LIST_END, MAP, MAP_END, MINUS, QUOTE } from '../ascii.js';
import { ARGUMENT_NAMES, bareName, isResultName, NAMES, RESULT_NAMES, TIME_NAMES, type Fields } from '../fields.js';
import { isFlagName } from '../outcome.js';
import type { Tokens } from './tokens.js';

/**
 * The slots in which the scanner puts the values that vary. The order matters: `EventOrder` reads the first two, and in
 * the slots up to `other` a natural number is stored as it is.
 */
export const FIELD = {
  index: 0,
  time: 1,
  start: 2,
  end: 3,
  process: 4,
  key: 5,
  node: 6,
  value: 7,
  result: 8,
  other: 9,
  /** Used instead of `value` and `result` if the model splits values into steps. */
  steps: 10,
  resultSteps: 11,
  error: 12,
} as const;
/** The offset from a slot to its second part: the second item of a pair, or the rounding error of a start or an end. */
export const SECOND_PART = FIELD.error + 1;

const TIMES: readonly string[] = [...NAMES.time, ...TIME_NAMES.start, ...TIME_NAMES.end];
/** The first bytes of the values that can vary. Null and booleans cannot. */
const HEADS: readonly number[] = [QUOTE, COLON, MINUS, LIST, MAP, HASH];

/** A value that differs between the records of one layout. */
export interface Variable {
  /** What stands for it in the sample. No two are the same. */
  readonly marker: unknown;
  /** The value in the sampled record. */
  readonly value: unknown;
  /** Its first byte, and where it lies. */
  readonly head: number;
  readonly from: number;
  readonly to: number;
  field: number;
}

/** How the records of a file are sampled. */
export interface Sampling {
  /** The names that the field with the name of the operation may have. */
  readonly namesOfF: readonly string[];
  /** Whether each value begins with its key. */
  readonly isKeyed: boolean;
  readonly hasSteps: boolean;
  /** Whether the input and the output are maps that hold the parts of an operation, as in Porcupine. */
  readonly isNested: boolean;
}

/**
 * A record whose variable values are replaced by markers. The scanner knows no rules for the names and meanings of
 * fields: it lets the full reader interpret the sample, and looks where the markers end up.
 */
export class Sample {
  readonly variables: Variable[] = [];
  fields: Fields = {};
  readonly #tokens: Tokens;
  readonly #sampling: Sampling;

  private constructor(tokens: Tokens, sampling: Sampling) {
    this.#tokens = tokens;
    this.#sampling = sampling;
  }

  /** Reads the map at the position of `tokens`. Returns undefined if it needs the full parser. */
  static read(tokens: Tokens, sampling: Sampling): Sample | undefined {
    const sample = new Sample(tokens, sampling);
    const fields = sample.#readMap((name) => sample.#readField(name));
    if (fields === undefined) return undefined;
    sample.fields = fields;
    return sample;
  }

  /** The fields, with other values in place of some markers. */
  fieldsWith(byMarker: ReadonlyMap<unknown, unknown>, fields = this.fields): Fields {
    const replaced = (value: unknown): unknown => {
      if (this.variableOf(value) !== undefined) return byMarker.has(value) ? byMarker.get(value) : value;
      return isRecord(value) && !isNumber(value) ? this.fieldsWith(byMarker, value) : value;
    };
    return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, replaced(value)]));
  }

  variableOf(marker: unknown): Variable | undefined {
    return this.variables.find((variable) => variable.marker === marker);
  }

  /** Has the scanner put the value with this marker into a field. Returns false if it cannot. */
  assign(marker: unknown, field: number, fits: (head: number) => boolean): boolean {
    const variable = this.variableOf(marker);
    if (variable === undefined || !fits(variable.head)) return false;
    if (variable.field === FIELD.other) variable.field = field;
    return variable.field === field;
  }

  // The methods that read return a constant, a marker or a collection of those, or undefined for the full parser.

  #readMap(readField: (name: string) => unknown): Fields | undefined {
    const tokens = this.#tokens;
    const fields = new Map<string, unknown>();
    if (!tokens.take(MAP)) return undefined;
    if (tokens.take(MAP_END)) return {};
    do {
      const name = tokens.name();
      if (name === undefined || fields.has(name)) return undefined;
      const value = readField(name);
      if (value === undefined) return undefined;
      fields.set(name, value);
    } while (tokens.hasMore());
    return tokens.take(MAP_END) ? Object.fromEntries(fields) : undefined;
  }

  #readField(name: string): unknown {
    const { isKeyed, isNested } = this.#sampling;
    if (this.#isConstant(name)) return this.#tokens.data();
    const bare = bareName(name);
    const field = this.#fieldFor(bare);
    const head = this.#tokens.peek();
    const isValue = field !== FIELD.other && field !== FIELD.error;
    // An end of -1 says that the call never returned.
    if (head === MINUS && TIME_NAMES.end.includes(bare)) return this.#tokens.data();
    if (isValue && isKeyed && head === LIST) return this.#readKeyed(field);
    if (isValue && isNested && head === MAP) return this.#readMap((inner) => this.#readInnerField(inner, field));
    return this.#readVariable(field, bare);
  }

  /** Reads `[key value]`. */
  #readKeyed(field: number): unknown {
    const tokens = this.#tokens;
    tokens.take(LIST);
    const key = this.#readVariable(FIELD.other);
    const value = key !== undefined && tokens.hasMore() ? this.#readVariable(field) : undefined;
    return value !== undefined && tokens.take(LIST_END) ? [key, value] : undefined;
  }

  /** Reads a field of the input or the output. Only its key, its value and its error vary. */
  #readInnerField(name: string, valueField: number): unknown {
    const bare = bareName(name);
    if (isAmong(NAMES.key, bare)) return this.#readVariable(FIELD.other);
    if (isAmong(NAMES.error, bare)) return this.#readVariable(FIELD.error);
    const isValue = isAmong(ARGUMENT_NAMES, bare) || isAmong(RESULT_NAMES, bare);
    return isValue ? this.#readVariable(valueField) : this.#tokens.data();
  }

  /** Only the first value that asks for a field gets it. */
  #readVariable(askedField: number, bare = ''): unknown {
    const tokens = this.#tokens;
    const head = tokens.peek();
    const { at: from } = tokens;
    const value = tokens.data();
    if (value === undefined) return undefined;
    const varies = isDigit(head) || HEADS.includes(head);
    if (!varies) return value === null || typeof value === 'boolean' ? value : undefined;
    const isTaken = this.variables.some((variable) => variable.field === askedField);
    const field = isTaken ? FIELD.other : askedField;
    const marker = markerFor(bare, head, this.variables.length);
    this.variables.push({ marker, value, head, from, to: tokens.at, field });
    return marker;
  }

  /**
   * A value that decides what a record means is part of its shape. A result may decide it too, but has too many
   * different values; see `mayHaveFlag`.
   */
  #isConstant(name: string): boolean {
    const bare = bareName(name);
    if (isAmong(NAMES.type, bare) || this.#sampling.namesOfF.includes(bare)) return true;
    return isFlagName(name) && !isResultName(name);
  }

  /**
   * Values and errors get their slots by name. Shapes that begin alike share their first segments, although a later
   * field may decide whether such a value is used.
   */
  #fieldFor(bare: string): number {
    const { hasSteps } = this.#sampling;
    if (isAmong(ARGUMENT_NAMES, bare)) return hasSteps ? FIELD.steps : FIELD.value;
    if (isAmong(RESULT_NAMES, bare)) return hasSteps ? FIELD.resultSteps : FIELD.result;
    return isAmong(NAMES.error, bare) ? FIELD.error : FIELD.other;
  }
}

const isAmong = (names: readonly string[], name: string): boolean => names.includes(name);

/** A unique value of the same type as the real one. Times become numbers, with any end after any start. */
function markerFor(bare: string, head: number, count: number): unknown {
  const number = (TIME_NAMES.end.includes(bare) ? 2e6 : 1e6) + count;
  if (isDigit(head) || head === MINUS || TIMES.includes(bare)) return number;
  if (head === LIST) return [number];
  return head === MAP ? { marker: number } : `marker ${number}`;
}
