/** Turns parameters and columns into text. */
import type { StatementValue } from '../../../../src/internal.js';
import { clipValue, hexValue, MAX_VALUES } from '../clip.js';
import { Fields } from './fields.js';

export const TYPE = {
  tiny: 1,
  short: 2,
  long: 3,
  float: 4,
  double: 5,
  null: 6,
  timestamp: 7,
  longLong: 8,
  int24: 9,
  date: 10,
  time: 11,
  dateTime: 12,
  year: 13,
  string: 254,
} as const;

/** A type is a number as in the list of a statement's parameters: one of `TYPE`, perhaps with this bit. */
export const UNSIGNED = 0x80_00;
const UNSIGNED_COLUMN = 0x20;
/** Stands for a value that was too long to keep, or that came after one. */
export const UNSEEN = '…';
/** The digits that a `FLOAT` has for certain. */
const FLOAT_DIGITS = 6;

/** The fields after the names have fixed lengths, so they are counted from the end of the definition. */
export function typeOfColumn(definition: Buffer): number {
  const type = definition.readUInt8(definition.length - 6);
  const flags = definition.readUInt16LE(definition.length - 5);
  return flags & UNSIGNED_COLUMN ? type | UNSIGNED : type;
}

export function textRow(payload: Buffer, columns: number): readonly StatementValue[] {
  const fields = new Fields(payload);
  return firstValues(columns, () => {
    const bytes = fields.stringOrNull();
    return bytes === null ? null : stringValue(bytes);
  });
}

export function binaryRow(payload: Buffer, types: readonly number[]): readonly StatementValue[] {
  const fields = new Fields(payload, 1);
  // The first two bits of a row's bitmap are unused.
  const nulls = fields.bitmap(types.length + 2);
  return firstValues(types.length, (i) => (nulls.has(i + 2) ? null : binaryValue(fields, types[i])));
}

/** Reads as many values as are reported. Those beyond the kept part of their payload are `UNSEEN`. */
export function firstValues(count: number, read: (index: number) => StatementValue): readonly StatementValue[] {
  return Array.from({ length: Math.min(count, MAX_VALUES) }, (_, index) => {
    try {
      return read(index);
    } catch (error) {
      if (error instanceof RangeError) return UNSEEN;
      throw error;
    }
  });
}

export function binaryValue(fields: Fields, type: number | undefined): StatementValue {
  if (type === undefined) return UNSEEN;
  const isUnsigned = (type & UNSIGNED) !== 0;
  switch (type & 0xff) {
    case TYPE.null:
      return null;
    case TYPE.tiny:
      return integer(fields.bytes(1), isUnsigned);
    case TYPE.short:
    case TYPE.year:
      return integer(fields.bytes(2), isUnsigned);
    case TYPE.long:
    case TYPE.int24:
      return integer(fields.bytes(4), isUnsigned);
    case TYPE.longLong:
      return String(isUnsigned ? fields.bytes(8).readBigUInt64LE() : fields.bytes(8).readBigInt64LE());
    case TYPE.float:
      return String(Number(fields.bytes(4).readFloatLE().toPrecision(FLOAT_DIGITS)));
    case TYPE.double:
      return String(fields.bytes(8).readDoubleLE());
    case TYPE.date:
      return date(padded(fields.string()));
    case TYPE.dateTime:
    case TYPE.timestamp:
      return dateTime(padded(fields.string()));
    case TYPE.time:
      return duration(padded(fields.string()));
    default:
      return stringValue(fields.string());
  }
}

/** Drivers send text and bytes with the same types, so only the content tells them apart. */
export function stringValue(bytes: Buffer): string {
  const text = clipValue(bytes);
  return /\uFFFD|[^\P{Cc}\t\n\r]/u.test(text) ? hexValue(bytes) : text;
}

function integer(bytes: Buffer, isUnsigned: boolean): string {
  return String(isUnsigned ? bytes.readUIntLE(0, bytes.length) : bytes.readIntLE(0, bytes.length));
}

/** Dates and times leave out their last fields if those are zero. */
function padded(bytes: Buffer): Fields {
  return new Fields(Buffer.concat([bytes], 12));
}

function date(fields: Fields): string {
  return [digits(fields.integer(2), 4), digits(fields.integer(1), 2), digits(fields.integer(1), 2)].join('-');
}

function dateTime(fields: Fields): string {
  return `${date(fields)} ${time(fields, 0)}`;
}

function duration(fields: Fields): string {
  const sign = fields.integer(1) === 0 ? '' : '-';
  const days = fields.integer(4);
  return sign + time(fields, days);
}

function time(fields: Fields, days: number): string {
  const hours = days * 24 + fields.integer(1);
  const clock = [hours, fields.integer(1), fields.integer(1)].map((part) => digits(part, 2)).join(':');
  const microseconds = fields.integer(4);
  return microseconds === 0 ? clock : `${clock}.${digits(microseconds, 6)}`;
}

function digits(value: number, length: number): string {
  return String(value).padStart(length, '0');
}
