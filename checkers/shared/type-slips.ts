import { canonical, isNumber, OUTCOME, parseJson, valueOf, type OpTable } from '../../src/internal.js';
import { brief, type Finding } from './brief.js';
import { countBelow } from './sorted.js';
import { showValue } from './words.js';

/** The past participle for each operation that stores its argument. Their results are only acknowledgments. */
const DONE: Readonly<Record<string, string>> = {
  write: 'written',
  cas: 'written',
  put: 'written',
  append: 'appended',
  add: 'added',
  enqueue: 'enqueued',
  push: 'pushed',
  insert: 'inserted',
};

/** The operations that say whether a value is there. Their true is not a stored 1. */
const YES_OR_NO: readonly string[] = ['contains', 'remove'];

/** The operation `row` returned `seen`, which has no origin. It is `meant` in another type, which has: `how`. */
interface Slip {
  readonly row: number;
  readonly seen: unknown;
  readonly meant: unknown;
  readonly how: string;
}

/**
 * Returns a function that adds a hint to a finding if the client may have changed a value's type. A client that returns
 * numbers as text makes a correct result look like a value that was never written. `initial` is the state of a key that
 * was never written. The operations of a user's own model may answer with a flag or a count, which need no origin.
 */
export function typeSlips(table: OpTable, initial: unknown, isOwnModel = false): (anomaly: Finding) => Finding {
  let origins: Origins | undefined;
  return (anomaly) => {
    origins ??= new Origins(table, initial);
    const slip = firstSlip(anomaly.ops, table, origins, isOwnModel);
    if (slip === undefined) return anomaly;
    const { row, seen, meant, how } = slip;
    const message = withCause(anomaly.message, seen, meant, how);
    // Null and booleans are normal answers, so the finding itself remains the better headline.
    if (seen === null || typeof seen === 'boolean') return { ...anomaly, message };
    const template = `{node} returned {0} {for key}, not {1}: ${typeQuestion(seen, meant)}`;
    return { ...anomaly, message, ...brief(table.operation(row), template, seen, meant) };
  };
}

function firstSlip(events: readonly number[], table: OpTable, origins: Origins, isOwnModel: boolean): Slip | undefined {
  for (const row of rowsOf(events, table)) {
    const result = valueOf(table.values, table.result[row] as number, table.result2[row] as number);
    for (const seen of partsOf(result)) {
      if (seen !== null && origins.of(seen) !== undefined) continue;
      for (const meant of otherTypesOf(seen)) {
        if (isOwnModel && typeof seen !== 'string' && typeof meant !== 'string') continue;
        const how = origins.of(meant);
        if (how !== undefined) return { row, seen, meant, how };
      }
    }
  }
  return undefined;
}

/** `does the client return numbers as text?` */
export function typeQuestion(seen: unknown, meant: unknown): string {
  return `does the client return ${typeOf(meant).all} as ${typeOf(seen).all}?`;
}

/** Lists what a value may have been before a client converted it, such as a string's parsed form or a value's text. */
export function otherTypesOf(value: unknown): readonly unknown[] {
  if (typeof value !== 'string')
    return [
      canonical(value),
      ...(typeof value === 'boolean' ? [Number(value)] : []),
      ...(value === 0 || value === 1 ? [value === 1] : []),
    ];
  try {
    return [parseJson(/^(true|false|null)$/i.test(value) ? value.toLowerCase() : value)];
  } catch {
    return [];
  }
}

/** Inserts the hint after the "which was never ..." clause, or else appends it. */
function withCause(message: string, seen: unknown, meant: unknown, how: string): string {
  const named = (value: unknown): string => (value === null ? 'null' : `${showValue(value)}, ${typeOf(value).one}`);
  const cause =
    `; ${meant === null ? 'null is a different value' : `${named(meant)}, was ${how}`}: ` +
    `${typeQuestion(seen, meant)}`;
  const clause = `${showValue(seen)}, which was never `;
  const at = message.indexOf(clause);
  const end = message.indexOf('.', at + clause.length);
  if (at < 0 || end < 0) return `${message} The client returned ${named(seen)}${cause}`;
  return (
    `${message.slice(0, at)}${named(seen)}${message.slice(at + showValue(seen).length, end)}${cause}` +
    `${message.slice(end + 1)}`
  );
}

/** Knows how each value entered the system. */
class Origins {
  readonly #values: OpTable['values'];
  /** The past participle for each name of the table. */
  readonly #participles: readonly string[];
  /** For each value, 1 + the name index of the first operation that took it as an argument. */
  readonly #takenBy: Uint8Array;
  /** A history may have millions of values, so only compound ones and their parts get this more expensive entry. */
  readonly #byText = new Map<string, string>();

  constructor(table: OpTable, initial: unknown) {
    const { size, names, f, values, argument, argument2 } = table;
    this.#values = values;
    this.#participles = names.map((name) => DONE[name] ?? (name === 'propose' ? 'proposed' : 'written'));
    this.#takenBy = new Uint8Array(values.size);
    this.#addParts(initial, 'in the initial state');
    for (let row = 0; row < size; row++) {
      const name = f[row] as number;
      const second = argument2[row] as number;
      this.#addArgument(argument[row] as number, name);
      this.#addArgument(second, name);
      // A pair is one value, except in a cas, where it is two.
      if (second >= 0 && names[name] !== 'cas') this.#addParts(argumentOf(table, row), this.#participles[name] ?? '');
    }
  }

  /** Says how a value entered the system, such as "written". Returns undefined if it never did. */
  of(value: unknown): string | undefined {
    const name = (this.#takenBy[this.#values.find(value)] ?? 0) - 1;
    return this.#byText.get(canonical(value)) ?? this.#participles[name];
  }

  #addArgument(id: number, name: number): void {
    if (id < 0 || this.#takenBy[id] !== 0) return;
    this.#takenBy[id] = name + 1;
    const value = this.#values.value(id);
    if (typeof value === 'object') this.#addParts(value, this.#participles[name] ?? '');
  }

  #addParts(value: unknown, how: string): void {
    for (const text of partsOf(value).map((part) => canonical(part))) {
      if (!this.#byText.has(text)) this.#byText.set(text, how);
    }
  }
}

/** Finds the rows of these events whose results reveal the stored state. Rows are in order of invocation. */
function rowsOf(events: readonly number[], { invoked, outcome, names, f }: OpTable): readonly number[] {
  return events.flatMap((event) => {
    const row = countBelow(invoked, event);
    const isOk = invoked[row] === event && outcome[row] === OUTCOME.ok;
    const name = names[f[row] as number] ?? '';
    return isOk && !Object.hasOwn(DONE, name) && !YES_OR_NO.includes(name) ? [row] : [];
  });
}

function argumentOf({ values, argument, argument2 }: OpTable, row: number): unknown {
  return valueOf(values, argument[row] as number, argument2[row] as number);
}

/** Returns a value and all of its nested parts. */
function partsOf(value: unknown): readonly unknown[] {
  if (value === undefined) return [null];
  if (value === null || typeof value !== 'object' || isNumber(value)) return [value];
  return [value, ...Object.values(value).flatMap(partsOf)];
}

function typeOf(value: unknown): { readonly one: string; readonly all: string } {
  if (value === null) return { one: 'null', all: 'null' };
  if (typeof value === 'string') return { one: 'a string', all: 'text' };
  if (typeof value === 'boolean') return { one: 'a boolean', all: 'booleans' };
  if (Array.isArray(value)) return { one: 'a list', all: 'lists' };
  return isNumber(value) ? { one: 'a number', all: 'numbers' } : { one: 'an object', all: 'objects' };
}
