/** Puts the events of several files on one clock. */
import { FaultlineError } from '../../../src/errors.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { Origin } from '../import/calls.js';
import type { Part } from './part.js';

/** A file with the times of its events, since the first event of all. */
export interface Span {
  readonly part: Part;
  readonly first: number;
  readonly last: number;
  /** The first and last start of an operation, and the first and last end. */
  readonly starts: readonly [number, number];
  readonly ends: readonly [number, number];
  /** Whether no line has an earlier time than the one before. */
  readonly isSorted: boolean;
  /** The first and last time as the file has them, which may be rounded. */
  readonly bounds: readonly [number, number];
  /** The time of the file's clock at which the common clock is 0. It may be rounded. */
  readonly zero: number;
}

/** The first and last time of a file since its origin, and whether all its times are integers. */
interface Extent {
  first: number;
  last: number;
  isWhole: boolean;
}

export const ONE_CLOCK = 'To be joined, all files need times from one clock, in one unit.';
/** Times with fractions are told apart to this many digits of the history's length. */
const DIGITS = 12;

/** Whether the files record when their operations ran. Throws a usage error if only some of them do. */
export function areTimed(parts: readonly Part[], isDemanded: boolean): boolean {
  const hasInvocations = parts.some((part) => part.hasInvocations);
  const untimed = parts.filter((part) => part.origin === undefined || !hasInvocations);
  const [first] = untimed;
  if (first === undefined) return true;
  if (untimed.length === parts.length && !isDemanded) return false;
  throw usageError(`${first.name} does not record the ${first.clock} of its invocations and completions`, ONE_CLOCK);
}

/**
 * Makes all times count from the first event. Nanoseconds since 1970 stay exact that way. Returns the files in the
 * order in which they begin. Throws a usage error if an event lacks its time, or a process goes back in time.
 */
export function commonTimes(parts: readonly Part[]): readonly Span[] {
  const [base] = parts;
  if (base === undefined) return [];
  const origin = base.origin as Origin;
  const offsets = parts.map((part) => origin.sinceExact((part.origin as Origin).exact));
  const extents = parts.map(extentOf);
  const earliest = extents.reduce((least, { first }, n) => Math.min(least, first + (offsets[n] as number)), Infinity);
  const latest = extents.reduce((most, { last }, n) => Math.max(most, last + (offsets[n] as number)), -Infinity);
  const isWhole = extents.every((extent) => extent.isWhole) && offsets.every(Number.isInteger);
  // Sums of fractions have rounding errors, which would put equal times of two files in an order.
  const scale = isWhole ? undefined : 10 ** (DIGITS - Math.ceil(Math.log10(latest - earliest || 1)));
  const zero = Number(origin.exact) + earliest;
  const spans = parts.map((part, n): Span => {
    const { first, last } = extents[n] as Extent;
    const own = Number(part.origin?.exact);
    return { ...shifted(part, (offsets[n] as number) - earliest, scale), bounds: [own + first, own + last], zero };
  });
  return spans.sort((a, b) => a.first - b.first || a.last - b.last);
}

function extentOf(part: Part): Extent {
  const extent = { first: Infinity, last: -Infinity, isWhole: true };
  completeTimes(part, extent);
  return extent;
}

/**
 * An event whose place cannot change the verdict may lack its time. It then stays with the one before. Nothing follows
 * the loop, because V8 would compile the function again for each file.
 */
function completeTimes(part: Part, extent: Extent): void {
  const { columns, from, to } = part;
  const { time, actor } = columns;
  const firstStint = part.stints[0]?.id ?? 0;
  const latestOf = new Float64Array(part.stints.length).fill(-Infinity);
  let previous = time.subarray(from, to).find((stamp) => !Number.isNaN(stamp)) as number;
  for (let event = from; event < to; event++) {
    const stamp = time[event] as number;
    const stint = (actor[event] as number) - firstStint;
    const earliest = stint < 0 ? -Infinity : (latestOf[stint] as number);
    if (!(stamp >= earliest) && columns.isDecisive(event)) throw misplaced(part, event, earliest);
    previous = Math.max(Number.isNaN(stamp) ? previous : stamp, earliest);
    time[event] = previous;
    if (stint >= 0) latestOf[stint] = previous;
    extent.first = Math.min(extent.first, previous);
    extent.last = Math.max(extent.last, previous);
    extent.isWhole &&= Number.isInteger(previous);
  }
}

function misplaced(part: Part, event: number, earliest: number): Error {
  const { columns, clock } = part;
  const position = part.positionOf(event);
  const time = columns.time[event] as number;
  if (Number.isNaN(time))
    return usageError(`${position}: the event has no ${clock}`, 'To be joined, each invoke and ok needs one.');
  const client = part.stints.find(({ id }) => id === columns.actor[event])?.client;
  const message = `${position}: the ${clock} of process ${client} goes back by ${earliest - time}`;
  const hint = 'If the file holds several runs, check each separately.';
  return new FaultlineError('history-unsortable', message, { kind: 'usage', hint });
}

function shifted(part: Part, offset: number, scale: number | undefined): Omit<Span, 'bounds' | 'zero'> {
  const starts: [number, number] = [Infinity, -Infinity];
  const ends: [number, number] = [Infinity, -Infinity];
  const isSorted = shift(part, offset, scale, starts, ends);
  return { part, first: Math.min(starts[0], ends[0]), last: Math.max(starts[1], ends[1]), starts, ends, isSorted };
}

/** Widens the ranges of starts and ends by the new times. Returns whether those are sorted. */
function shift(part: Part, offset: number, scale: number | undefined, starts: number[], ends: number[]): boolean {
  const { columns, from, to } = part;
  const { time } = columns;
  let isSorted = true;
  let previous = -Infinity;
  for (let event = from; event < to; event++) {
    const sum = (time[event] as number) + offset;
    const at = scale === undefined ? sum : Math.round(sum * scale) / scale;
    const range = columns.isInvoke(event) ? starts : ends;
    time[event] = at;
    range[0] = Math.min(range[0] as number, at);
    range[1] = Math.max(range[1] as number, at);
    isSorted &&= at >= previous;
    previous = at;
  }
  return isSorted;
}
