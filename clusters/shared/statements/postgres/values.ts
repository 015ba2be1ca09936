import type { StatementValue } from '../../../../src/internal.js';
import { clipValue, hexValue } from '../clip.js';
import type { Fields } from './fields.js';

/** The types and formats of parameters or columns. One format stands for all, and none means text. */
export interface Shape {
  readonly types: readonly number[];
  readonly formats: readonly number[];
}

const BINARY = 1;
const NUMERIC = { negative: 0x4000, special: 0xc000, maxGroups: 50 };

/** By the OID of the type, as in the catalog pg_type. They throw if a value is too short. */
const DECODERS: Readonly<Record<number, (bytes: Buffer) => string>> = {
  16: (bytes) => (bytes.readUInt8() === 0 ? 'f' : 't'), // bool
  19: clipValue, // name
  20: (bytes) => String(bytes.readBigInt64BE()), // int8
  21: (bytes) => String(bytes.readInt16BE()), // int2
  23: (bytes) => String(bytes.readInt32BE()), // int4
  25: clipValue, // text
  26: (bytes) => String(bytes.readUInt32BE()), // oid
  114: clipValue, // json
  700: (bytes) => String(Number(bytes.readFloatBE().toPrecision(7))), // float4
  701: (bytes) => String(bytes.readDoubleBE()), // float8
  1042: clipValue, // char(n)
  1043: clipValue, // varchar
  1700: numeric,
  2950: (bytes) => bytes.toString('hex', 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'), // uuid
  3802: (bytes) => clipValue(bytes, 1), // jsonb, after its version
};

/** Reads the parameters of a Bind or the columns of a DataRow. */
export function readValues(fields: Fields, { types, formats }: Shape): readonly StatementValue[] {
  return fields.list((index) => {
    const format = formats[formats.length === 1 ? 0 : index];
    if (format !== BINARY) return fields.value(clipValue);
    return fields.value((bytes, start, end) => decode(bytes.subarray(start, end), types[index] ?? 0));
  });
}

/** Reads a RowDescription. */
export function readColumns(fields: Fields): Shape {
  const columns = fields.list(() => {
    fields.skipString();
    fields.skip(6); // the table and the column's number in it
    const type = fields.int32();
    fields.skip(6); // the size and the modifier of the type
    return { type, format: fields.uint16() };
  });
  return { types: columns.map(({ type }) => type), formats: columns.map(({ format }) => format) };
}

function decode(bytes: Buffer, type: number): string {
  try {
    return (DECODERS[type] ?? hexValue)(bytes);
  } catch {
    return hexValue(bytes);
  }
}

/** A numeric consists of groups of four digits. Its weight is the power of 10,000 of the first group. */
function numeric(bytes: Buffer): string {
  const count = bytes.readUInt16BE(0);
  const weight = bytes.readInt16BE(2);
  const sign = bytes.readUInt16BE(4);
  const scale = bytes.readUInt16BE(6);
  const wholeGroups = Math.max(weight + 1, 1);
  const fractionGroups = Math.ceil(scale / 4);
  if (sign >= NUMERIC.special || wholeGroups + fractionGroups > NUMERIC.maxGroups) return hexValue(bytes);
  const group = (index: number): number => (index >= 0 && index < count ? bytes.readUInt16BE(8 + 2 * index) : 0);
  const digits = (first: number, length: number): string =>
    Array.from({ length }, (_, i) => String(group(first + i)).padStart(4, '0')).join('');
  const whole = digits(weight + 1 - wholeGroups, wholeGroups).replace(/^0+(?=\d)/, '');
  const fraction = scale === 0 ? '' : `.${digits(weight + 1, fractionGroups).slice(0, scale)}`;
  return `${sign === NUMERIC.negative ? '-' : ''}${whole}${fraction}`;
}
