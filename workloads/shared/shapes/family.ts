/**
 * What the load knows about a family of keys. It writes and deletes them in one fixed order, so a few positions in that
 * order tell which keys exist, however many there are.
 */
import {
  BATCH,
  DELETE_KEY,
  keyFamily,
  keyIn,
  SCAN,
  type KeyFamily,
  type KeyRun,
  type Op,
  type OpDraft,
  type Random,
  type RecordedScan,
} from '../../../src/internal.js';
import type { Scale } from './scale.js';

export interface Family extends KeyFamily {
  /** The distance between the numbers of two keys that follow each other in its order. */
  readonly stride: number;
  /** The keys before these positions have been deleted, acknowledged and written. Positions wrap around. */
  readonly deleted: number;
  readonly acknowledged: number;
  readonly written: number;
  readonly openWrites: number;
  /** The changes that have failed, and are made again before any others. */
  readonly failed: readonly KeyRun[];
  /** Set after a write with an unknown outcome. Its keys are never changed again, which could hide what it has done. */
  readonly isSealed: boolean;
}

/** The most rows and bytes in the result of a scan. */
const PAGE = { rows: 1000, bytes: 1_000_000 };
/** Steps of this share of a family spread its keys evenly, so that few neighbors are written together. */
const GOLDEN_RATIO = 0.618;

export function newFamily(number: number, scale: Scale, random: Random): Family {
  const family = keyFamily(number, {
    digits: random.pick(scale.digits),
    valueBytes: random.pick(scale.valueBytes),
    padding: random.pick(scale.paddings),
  });
  const stride = random.pick([1, family.count - 1, scatteringStride(family.count)]);
  return { ...family, stride, deleted: 0, acknowledged: 0, written: 0, openWrites: 0, failed: [], isSealed: false };
}

/** It has no divisor in common with the count, so it reaches every key. */
function scatteringStride(count: number): number {
  const divisor = (a: number, b: number): number => (b === 0 ? a : divisor(b, a % b));
  let stride = Math.round(GOLDEN_RATIO * count);
  while (divisor(stride, count) !== 1) stride++;
  return stride;
}

/** The number of keys that surely exist. Only those are deleted, because some stores refuse to delete a missing key. */
export function livingIn({ acknowledged, deleted }: Family): number {
  return acknowledged - deleted;
}

/** The number of keys that can be added. */
export function roomIn({ count, written, deleted, isSealed }: Family, { overwrites }: Scale): number {
  if (isSealed) return 0;
  const reusable = overwrites ? deleted : 0;
  return count - written + reusable;
}

export function numberAtPosition({ stride, count }: Family, position: number): number {
  return (position * stride) % count;
}

export function runAt(family: Family, position: number, count: number, value: number | null): KeyRun {
  return { first: numberAtPosition(family, position), count, stride: family.stride, value };
}

/** The operation that makes these changes, which is a batch unless it has just one key. */
export function changeOf(family: Family, runs: readonly KeyRun[], { write }: Scale): OpDraft {
  const [run] = runs;
  if (run === undefined || runs.length > 1 || run.count > 1) return { f: BATCH, key: family.name, value: runs };
  return { f: run.value === null ? DELETE_KEY : write, key: keyIn(family, run.first), value: run.value };
}

/** What a family becomes when a change of these keys ends. */
export function afterChange(family: Family, runs: readonly KeyRun[], type: Op['type']): Family {
  const writes = runs.some(({ value }) => value !== null);
  const openWrites = family.openWrites - Number(writes);
  const isSealed = family.isSealed || (writes && type === 'info');
  const failed = type === 'fail' ? [...family.failed, ...runs] : family.failed;
  const isWhole = openWrites === 0 && !isSealed && failed.every(({ value }) => value === null);
  return { ...family, openWrites, isSealed, failed, acknowledged: isWhole ? family.written : family.acknowledged };
}

export function scanOf({ name }: KeyFamily, scan: RecordedScan): OpDraft {
  return { f: SCAN, key: name, value: scan };
}

export function mostRowsOf({ name, valueBytes }: KeyFamily): number {
  return Math.min(PAGE.rows, Math.ceil(PAGE.bytes / (name.length + valueBytes)));
}
