import { FaultlineError } from '../../src/errors.js';
import type { Op, ProcessId } from '../../src/history/op.js';
import type { Order, Stamp } from './event-order.js';
import { step, type ReadTimer } from './read-timer.js';

type Batches = AsyncIterable<readonly Op[]>;

interface Placed {
  readonly op: Op;
  /** The index or time by which the event is sorted. */
  readonly at: number;
  /** Orders the events of one moment. */
  rank: number;
}

// The ranks. Operations that touch count as concurrent, unless a process has to end one before it begins the next.
const BEGINS = 0;
const ENDS_AND_BEGINS = 1;
const ENDS = 2;

/**
 * Puts the events of a history in an order, with indices and times that agree with it. `stamps` receives the index and
 * time that each event has in the file while `batches` is read. Any order but that of the lines holds all events in
 * memory, and throws FaultlineError `history-unsortable` (usage) if they have no such order.
 */
export async function* reordered(
  batches: Batches,
  stamps: Stamp[],
  order: Order,
  name: string,
  timer?: ReadTimer,
): Batches {
  let index = 0;
  let latestTime = 0;
  const renumbered = (op: Op): Op => {
    if (op.time > latestTime) latestTime = op.time;
    return { ...op, index: index++, time: latestTime };
  };
  if (order === 'lines') {
    for await (const batch of batches) {
      yield step(timer, batch.length, 'events', () => batch.map(renumbered));
      stamps.length = 0;
    }
    return;
  }
  const ops: Op[] = [];
  for await (const batch of batches) for (const op of batch) ops.push(op);
  yield step(timer, ops.length, 'events', () => sorted(ops, stamps, order, name).map(renumbered));
}

function sorted(ops: readonly Op[], stamps: readonly Stamp[], field: keyof Stamp, name: string): readonly Op[] {
  const numbers = stamps.flatMap((stamp) => stamp[field] ?? []);
  if (numbers.length === 0) throw unsortable(name, field, `its events have no ${field}`);
  if (field === 'index' && new Set(numbers).size < numbers.length)
    throw unsortable(name, field, 'two events have the same index');
  const events = placed(ops, stamps, field, name);
  return events.sort((a, b) => a.at - b.at || a.rank - b.rank).map(({ op }) => op);
}

/** Gives each event its place, so that the events of a process keep their order. */
function placed(ops: readonly Op[], stamps: readonly Stamp[], field: keyof Stamp, name: string): Placed[] {
  const lastOfProcess = new Map<ProcessId, Placed>();
  let ofPreviousLine = -1;
  let latest = -1;
  return ops.map((op, i) => {
    const before = lastOfProcess.get(op.process);
    const earliest = before?.at ?? -1;
    const isInvoke = op.type === 'invoke';
    const stamp = stamps[i]?.[field];
    if (stamp !== undefined && stamp < earliest && isDecisive(op))
      throw unsortable(name, field, `process ${op.process} goes back from ${earliest} to ${stamp}`);
    // An event without a stamp stays near its line, and its operation does not get shorter.
    const estimate = isInvoke ? ofPreviousLine : latest;
    const at = Math.max(stamp ?? estimate, earliest);
    const event = { op, at, rank: isInvoke ? BEGINS : ENDS };
    if (before?.at === at) keepInOrder(before, event);
    ofPreviousLine = at;
    latest = Math.max(latest, at);
    lastOfProcess.set(op.process, event);
    return event;
  });
}

/** Whether the place of an event can change a verdict. */
function isDecisive({ process, type }: Op): boolean {
  return typeof process === 'number' && (type === 'invoke' || type === 'ok');
}

/** Ranks two events of one process at the same moment so that sorting does not swap them. */
function keepInOrder(first: Placed, second: Placed): void {
  if (first.rank === BEGINS) return;
  first.rank = ENDS_AND_BEGINS;
  second.rank = Math.max(second.rank, ENDS_AND_BEGINS);
}

function unsortable(name: string, field: keyof Stamp, why: string): FaultlineError {
  return new FaultlineError('history-unsortable', `${name} cannot be sorted by ${field}: ${why}`, {
    kind: 'usage',
    hint: 'If the file holds several runs, check each separately. If its lines are in order, use --order lines.',
  });
}
