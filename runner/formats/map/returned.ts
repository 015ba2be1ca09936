/** Turns what a map returns into the data that a file could have held. */
import { notData, withoutBigints } from '../../../src/history/data.js';
import { isRecord } from '../../../src/history/is-record.js';
import { show } from '../../../src/plugin/show.js';
import type { Fields } from '../fields.js';

const DIGITS = /^-?\d+$/;
const NO_OUTPUTS: readonly Fields[] = [];

/** The operations or events in what a map has returned. Throws if it is something else. */
export function outputsIn(returned: unknown): readonly Fields[] {
  if (returned === undefined || returned === null || returned === false) return NO_OUTPUTS;
  if (typeof returned === 'object' && Symbol.iterator in returned)
    return Array.from(returned as Iterable<unknown>).flatMap(outputsIn);
  if (returned instanceof Promise) {
    // The mistake that is reported here comes before any that the promise may reject with.
    returned.catch(() => undefined);
    throw new TypeError('it returned a promise, but is not declared async');
  }
  if (isRecord(returned)) return [returned];
  throw new TypeError(`it returned ${show(returned)} in place of an operation or an event`);
}

/** The fields that are not undefined, as data. Throws if one cannot be stored. */
export function fieldsIn(output: Fields): Fields {
  if (isPlain(output)) return output;
  const fields: Record<string, unknown> = {};
  for (const name in output) {
    const value = output[name];
    if (value !== undefined) fields[name] = name === 'process' ? processIn(value) : dataIn(value, name);
  }
  return fields;
}

function isPlain(output: Fields): boolean {
  for (const name in output) if (!isPlainValue(output[name])) return false;
  return processIn(output.process) === output.process;
}

const isPlainValue = (value: unknown): boolean => typeof value === 'string' || value === null || Number.isFinite(value);

/** The value of the field `name` as data. Throws if it cannot be stored. */
export function dataIn(value: unknown, name: string): unknown {
  if (isPlainValue(value)) return value;
  if (value instanceof Date) return value.toISOString();
  const problem = notData(value);
  if (problem !== undefined) throw new TypeError(`in the field ${name}, ${problem}`);
  return withoutBigints(value);
}

/** Text has the number of a client as digits. An ID that is negative or too large for a process becomes a name. */
export function processIn(value: unknown): unknown {
  if (Number.isSafeInteger(value) && (value as number) >= 0) return value;
  if (typeof value === 'object' || !DIGITS.test(`${value as string}`)) return value;
  const number = Number(value);
  return Number.isSafeInteger(number) && number >= 0 ? number : `client ${value as string}`;
}
