/**
 * Beside its usual keys, a workload may use shaped ones, which are also deleted, scanned and changed in batches. They
 * have a checker of their own, so the models of registers, sets and lists need not know those operations.
 *
 * Shaped keys come in families, and a key's name describes its family. In `f12v200xxxk0017`, family 12 has values of up
 * to 200 bytes and three characters of padding, and this is number 17 of its 9,999 keys. The event of a scan or a batch
 * has the key `f12v200xxxkNNNN`, and names the keys by their numbers, so that it stays short.
 */
import { BATCH, DELETE_KEY } from './key-value.js';
import type { Key, Op } from './op.js';

/** The kinds of finding for a key that exists again after its delete, and for one that only took a while to go. */
export const KEY_CAME_BACK = 'resurrected-key';
export const LATE_DELETE = 'late-delete';

/** The values of shaped keys begin here, so that they differ from those of the usual keys. */
export const FIRST_SHAPED_VALUE = 1_000_000_000;

export interface KeyFamily {
  /** The key of its scans and batches. */
  readonly name: string;
  readonly prefix: string;
  /** Its keys have the numbers below this one. They are equally long, so their order is that of the numbers. */
  readonly count: number;
  /** The length of its longest values, or 0 if they are small. */
  readonly valueBytes: number;
}

/** A part of a batch: `count` keys that lie `stride` apart, wrapping around. */
export interface KeyRun {
  readonly first: number;
  readonly count: number;
  readonly stride: number;
  /** The value of the first key, or null if they are deleted. Each further key gets the next number. */
  readonly value: number | null;
}

/** The value of a scan's events. Its completion adds the rows, with the name of any key outside of the family. */
export interface RecordedScan {
  readonly from: number;
  readonly to: number;
  readonly limit: number;
  readonly backward: boolean;
  readonly rows?: readonly (readonly [key: number | string, value: unknown])[];
}

const SHAPED = /^(f\d+(?:v(\d+))?x*k)(\d{1,5}|N{1,5})$/;
/** Stored runs also have keys such as `del7`, each of which is a family by itself. */
const LONE = /^del\d+$/;

/** The fields of a plan or a run that name its operations on shaped keys. */
export interface ShapedOperations {
  readonly deletes?: boolean | undefined;
  readonly rangeOperations?: readonly string[] | undefined;
}

export function hasShapedKeys({ deletes, rangeOperations }: ShapedOperations): boolean {
  return deletes === true || rangeOperations !== undefined;
}

export function keyFamily(number: number, shape: { digits: number; valueBytes: number; padding: number }): KeyFamily {
  const { digits, valueBytes, padding } = shape;
  const prefix = `f${number}${valueBytes === 0 ? '' : `v${valueBytes}`}${'x'.repeat(padding)}k`;
  return { name: prefix + 'N'.repeat(digits), prefix, count: 10 ** digits - 1, valueBytes };
}

export function isShaped(key: Key | undefined): boolean {
  return typeof key === 'string' && (SHAPED.test(key) || LONE.test(key));
}

/** Undefined unless the key is shaped, or is the name of a family. */
export function familyOf(key: Key | undefined): KeyFamily | undefined {
  if (typeof key !== 'string') return undefined;
  const [, prefix, valueBytes = 0, number] = SHAPED.exec(key) ?? [];
  if (prefix === undefined || number === undefined)
    return LONE.test(key) ? { name: key, prefix: key, count: 1, valueBytes: 0 } : undefined;
  const { length } = number;
  return { name: prefix + 'N'.repeat(length), prefix, count: 10 ** length - 1, valueBytes: Number(valueBytes) };
}

/** The operations on keys of the same group can bear on each other. Only shaped keys share their groups. */
export function groupOfKey(key: Key | undefined): Key | undefined {
  return familyOf(key)?.name ?? key;
}

export function keyIn({ name, prefix }: KeyFamily, number: number): string {
  return name === prefix ? name : prefix + String(number).padStart(name.length - prefix.length, '0');
}

/** The number of a key, or undefined if it is not in the family. */
export function numberIn(family: KeyFamily, key: string): number | undefined {
  const number = Number(key.slice(family.prefix.length));
  return Number.isInteger(number) && number >= 0 && keyIn(family, number) === key ? number : undefined;
}

/** The number of the key at this place in a run. */
export function numberAt({ first, stride }: KeyRun, place: number, family: KeyFamily): number {
  return (first + place * stride) % family.count;
}

/** The range that a scan has read, which ends at its last row if it has reached its limit. */
export function passedBy({ from, to, limit, backward, rows = [] }: RecordedScan): { from: number; to: number } {
  if (rows.length < limit) return { from, to };
  const last = Number(rows.at(-1)?.[0]);
  return backward ? { from: last, to } : { from, to: last + 1 };
}

/** Whether a read of a register, a set or a list found no key. */
export function isNoKey(result: unknown): boolean {
  return Array.isArray(result) ? result.length === 0 : (result ?? null) === null;
}

/** The parts of a batch. A single write or delete has one. */
export function runsOf({ f, key, value }: Pick<Op, 'f' | 'key' | 'value'>, family: KeyFamily): readonly KeyRun[] {
  if (f === BATCH) return value as readonly KeyRun[];
  const first = numberIn(family, String(key)) ?? 0;
  return [{ first, count: 1, stride: 1, value: f === DELETE_KEY ? null : (value as number) }];
}

export function keysIn(runs: readonly KeyRun[]): number {
  return runs.reduce((sum, { count }) => sum + count, 0);
}

/** The first and the last key of each part of a change. */
export function changedKeysOf(change: Pick<Op, 'f' | 'key' | 'value'>, family: KeyFamily): readonly string[] {
  const numbers = runsOf(change, family).flatMap((run) => [run.first, numberAt(run, run.count - 1, family)]);
  return [...new Set(numbers)].map((number) => keyIn(family, number));
}
