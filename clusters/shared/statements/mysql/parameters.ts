/** Reads the parameters in the commands of a client. */
import type { StatementValue } from '../../../../src/internal.js';
import { MAX_VALUES } from '../clip.js';
import type { Fields } from './fields.js';
import type { Prepared } from './prepared.js';
import { binaryValue, firstValues, stringValue, UNSEEN } from './values.js';

const BULK_HAS_TYPES = 0x80;
/** What the indicators from 1 on stand for in a bulk. After 0, a value follows. */
const INDICATED = [null, 'DEFAULT', 'IGNORE'] as const;

/** The types of parameters must be read at once, but their values only if someone watches. */
export type Values = () => readonly StatementValue[];
export const NO_VALUES: Values = () => [];

/** Moves past the attributes that precede the text of a query. */
export function skipAttributes(fields: Fields): void {
  const count = fields.count();
  // The number of sets of attributes, which is always 1.
  fields.count();
  if (count === 0) return;
  const nulls = fields.bitmap(count);
  // Whether types follow, which they always do.
  fields.skip(1);
  for (const [i, type] of readTypes(fields, count, true).entries()) if (!nulls.has(i)) binaryValue(fields, type);
}

/** `fields` is after the flags of a COM_STMT_EXECUTE. Attributes come after the parameters, and are left out. */
export function readExecution(fields: Fields, prepared: Prepared, hasAttributes: boolean): Values {
  const { parameterCount } = prepared;
  if (parameterCount === 0) return NO_VALUES;
  // The number of iterations, which is always 1.
  fields.skip(4);
  const count = hasAttributes ? fields.count() : parameterCount;
  const nulls = fields.bitmap(count);
  if (fields.integer(1) === 1) prepared.parameterTypes = readTypes(fields, count, hasAttributes);
  const { parameterTypes } = prepared;
  const sentAhead = prepared.takeSentAhead();
  const valueAt = (i: number) => sentAhead?.get(i) ?? (nulls.has(i) ? null : binaryValue(fields, parameterTypes[i]));
  return () => firstValues(parameterCount, valueAt);
}

/** `fields` is after the id of a COM_STMT_BULK_EXECUTE. The values are those of its first row. */
export function readBulk(fields: Fields, prepared: Prepared): Values {
  const { parameterCount } = prepared;
  if (fields.integer(2) & BULK_HAS_TYPES) prepared.parameterTypes = readTypes(fields, parameterCount, false);
  return () =>
    firstValues(parameterCount, (i) => {
      const indicator = fields.integer(1);
      return indicator === 0 ? binaryValue(fields, prepared.parameterTypes[i]) : (INDICATED[indicator - 1] ?? null);
    });
}

/** `fields` is after the id of a COM_STMT_SEND_LONG_DATA. */
export function readLongData(fields: Fields, prepared: Prepared): void {
  const index = fields.integer(2);
  if (index >= MAX_VALUES) return;
  const sentAhead = (prepared.sentAhead ??= new Map<number, string>());
  const beginning = sentAhead.get(index);
  if (beginning === undefined) sentAhead.set(index, stringValue(fields.rest()));
  else if (!beginning.endsWith(UNSEEN)) sentAhead.set(index, beginning + UNSEEN);
}

/** Stops early if the list goes on beyond the kept part of its payload. */
function readTypes(fields: Fields, count: number, hasNames: boolean): readonly number[] {
  const types: number[] = [];
  while (types.length < count && fields.has(hasNames ? 3 : 2)) {
    types.push(fields.integer(2));
    if (hasNames) fields.string();
  }
  if (types.length < count) fields.rest();
  return types;
}
