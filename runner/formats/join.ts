/** Makes one history of several files, such as one for each client. */
import type { Op, ProcessId } from '../../src/history/op.js';
import { mayBeClient, type ReadOp } from '../../src/history/table/index.js';
import { usageError } from '../../src/options/option-spec.js';
import type { Order, Stamp } from './event-order.js';
import { Origin } from './import/calls.js';
import type { Period } from './period.js';
import type { ReadTimer } from './read-timer.js';
import { reordered } from './reorder.js';

/** A file that has been read to its end. */
export interface Part {
  readonly name: string;
  readonly events: readonly ReadOp[];
  /** The index and the time that each event has in the file. */
  readonly stamps: readonly Stamp[];
  readonly period: Period;
  /** False if its format or its lack of invocations leaves real time open. */
  readonly hasTime: boolean;
}

/** An event, with the number of its file and its index there. */
export interface JoinedOp extends ReadOp {
  readonly part: number;
  readonly indexInPart: number;
}

export interface Joined {
  readonly events: readonly JoinedOp[];
  /** False if the files only follow one another, because nothing tells the order of their events. */
  readonly hasTime: boolean;
  /** The clients that got another number or name, because an earlier file has theirs. */
  readonly renamed: readonly { readonly file: string; readonly old: ProcessId; readonly process: ProcessId }[];
}

/** Times with fractions are told apart to this many digits of the history's length. */
const DIGITS = 12;
const ONE_CLOCK = 'To be joined, all files need times from one clock, in one unit.';

/** Throws a usage error if the events have no common order. */
export async function joined(parts: readonly Part[], order: Order | undefined, timer?: ReadTimer): Promise<Joined> {
  if (order === 'lines')
    throw usageError('--order lines: several files have no common order of lines', 'Join them by time or by index.');
  const field = order ?? 'time';
  const { events, renamed } = withOwnProcesses(parts);
  const filled = parts.filter((part) => part.events.length > 0);
  const isStamped = ({ hasTime, stamps }: Part): boolean => hasTime && stamps.some((one) => one[field] !== undefined);
  const [stamped, unstamped] = [filled.find(isStamped), filled.find((part) => !isStamped(part))];
  if (stamped === undefined && order === undefined) {
    const inTurn = events.map((op, index) => ({ ...op, index, time: index }));
    return { events: inTurn, hasTime: filled.length === 0, renamed };
  }
  if (unstamped !== undefined)
    throw usageError(`${unstamped.name} does not record the ${field} of its invocations and completions`, ONE_CLOCK);
  const stamps = field === 'time' ? commonTimes(filled) : filled.flatMap((part) => stampsOf(part, field));
  const timed = field === 'time' ? events.map((op, n) => ({ ...op, time: stamps[n]?.time ?? 0 })) : events;
  const sorted: Op[][] = [];
  for await (const batch of reordered(once(timed), stamps, field, 'the joined history', timer)) sorted.push([...batch]);
  return { events: sorted.flat() as JoinedOp[], hasTime: true, renamed };
}

async function* once(events: readonly Op[]): AsyncGenerator<readonly Op[]> {
  yield events;
}

/** The times of all events, since the earliest. Nanoseconds since 1970 stay exact that way. */
function commonTimes(parts: readonly Part[]): Stamp[] {
  const stamps = parts.map((part) => stampsOf(part, 'time'));
  const anchors = parts.map(({ period }, n) => period.operations?.origin ?? stamps[n]?.[0]?.time ?? 0);
  assertSameUnit(parts, anchors);
  const origin = new Origin(anchors[0] ?? 0);
  const times = parts.flatMap(({ period: { operations } }, n) => {
    const offset = operations && origin.sinceExact(operations.origin) + operations.first;
    return (stamps[n] ?? []).map(({ time = 0 }) => (offset === undefined ? origin.sinceExact(time) : offset + time));
  });
  const earliest = times.reduce((least, time) => Math.min(least, time), Infinity);
  const length = times.reduce((most, time) => Math.max(most, time - earliest), 0);
  const isWhole = times.every(Number.isInteger);
  return times.map((time) => ({
    index: undefined,
    time: isWhole ? time - earliest : rounded(time - earliest, length),
  }));
}

/** Sums of fractions have rounding errors, which would put equal times of two files in an order. */
function rounded(time: number, length: number): number {
  const scale = 10 ** (DIGITS - Math.ceil(Math.log10(length || 1)));
  return Math.round(time * scale) / scale;
}

/** Dates are read as nanoseconds since 1970, so a file in another unit would come decades before them. */
function assertSameUnit(parts: readonly Part[], times: readonly number[]): void {
  const large = parts.find((_, n) => Number(times[n]) > Number.MAX_SAFE_INTEGER);
  const small = parts.find((_, n) => Number(times[n]) <= Number.MAX_SAFE_INTEGER);
  if (large === undefined || small === undefined) return;
  throw usageError(`${large.name} has dates or nanoseconds since 1970, but ${small.name} has other times`, ONE_CLOCK);
}

/** An event whose place cannot change the verdict may lack its stamp. It then stays with the one before. */
function stampsOf({ name, events, stamps }: Part, field: keyof Stamp): Stamp[] {
  let previous = stamps.find((stamp) => stamp[field] !== undefined) as Stamp;
  return events.map(({ process, type, index }, n) => {
    const stamp = stamps[n];
    if (stamp?.[field] !== undefined) previous = stamp;
    else if (mayBeClient(process) && (type === 'invoke' || type === 'ok'))
      throw usageError(`${name}: event ${index} has no ${field}`, `To be joined, each ${type} needs one.`);
    return previous;
  });
}

/** A process belongs to one file, because each client of a harness may call itself 0. */
function withOwnProcesses(parts: readonly Part[]): Pick<Joined, 'events' | 'renamed'> {
  const processes = parts.map(({ events }) => new Set(events.map(({ process }) => process)));
  const named = parts.map((part) => new Set(clientsOf(part)));
  const owners = new Map<ProcessId, number>();
  // The processes that a reader has made up give way to those that the files name.
  for (const [n, ofPart] of [...named.entries(), ...processes.entries()])
    for (const process of ofPart) if (!owners.has(process)) owners.set(process, n);

  let free = 0;
  const unused = (): number => {
    while (owners.has(free)) free++;
    return free++;
  };
  const renamed: Joined['renamed'][number][] = [];
  const events = parts.flatMap(({ name, events: own }, part) => {
    const others = new Map<ProcessId, ProcessId>();
    for (const old of processes[part] ?? []) {
      if (owners.get(old) === part) continue;
      const process = typeof old === 'number' ? unused() : `${old} of ${name}`;
      others.set(old, process);
      if (named[part]?.has(old) === true) renamed.push({ file: name, old, process });
    }
    return own.map((op) => ({ ...op, process: others.get(op.process) ?? op.process, part, indexInPart: op.index }));
  });
  return { events, renamed };
}

function clientsOf({ events, period }: Part): readonly ProcessId[] {
  if (period.operations !== undefined) return period.operations.clients;
  const isNamed = ({ type, isStray, process }: ReadOp): boolean =>
    type === 'invoke' && !isStray && mayBeClient(process);
  return events.filter(isNamed).map(({ process }) => process);
}
