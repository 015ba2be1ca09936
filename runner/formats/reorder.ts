import { FaultlineError } from '../../src/errors.js';
import type { Op, ProcessId } from '../../src/history/op.js';
import { mayBeClient, type ReadOp } from '../../src/history/table/index.js';
import { Ties, type Tied } from '../../src/history/ties.js';
import type { Order, Stamp } from './event-order.js';
import { MAX_COUNTED } from './import/calls.js';
import { step, type ReadTimer } from './read-timer.js';

type Batches = AsyncIterable<readonly Op[]>;

interface Placed extends Tied {
  readonly op: Op;
  /** The index or time by which the event is sorted. */
  readonly at: number;
  /** The invocation that the event completes. */
  readonly invocation: Placed | undefined;
}

/**
 * Puts the events of a history in an order, with indices and times that agree with it. `stamps` receives the index and
 * time that each event has in the file while `batches` is read. Any order but that of the lines holds all events in
 * memory, and throws FaultlineError `history-unsortable` (usage) if they have no such order. Without `ties`, every
 * event keeps its process.
 */
export async function* reordered(
  batches: Batches,
  stamps: Stamp[],
  order: Order,
  name: string,
  timer?: ReadTimer,
  ties = new Ties({ isStrict: true }),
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
  yield step(timer, ops.length, 'events', () => {
    const events = untied(sorted(ops, stamps, order, name), ties);
    return (ties.loosened === 0 ? events.map(({ op }) => op) : withStrays(events)).map(renumbered);
  });
}

function sorted(ops: readonly Op[], stamps: readonly Stamp[], field: keyof Stamp, name: string): readonly Placed[] {
  const numbers = stamps.flatMap((stamp) => stamp[field] ?? []);
  if (numbers.length === 0) throw unsortable(name, field, `its events have no ${field}`);
  if (field === 'index' && new Set(numbers).size < numbers.length)
    throw unsortable(name, field, 'two events have the same index');
  return placed(ops, stamps, field, name).sort((a, b) => a.at - b.at);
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
    const event = placedAfter(before, op, at, before?.client ?? lastOfProcess.size);
    ofPreviousLine = at;
    latest = Math.max(latest, at);
    lastOfProcess.set(op.process, event);
    return event;
  });
}

/** `before` is the previous event of the process. The events of a nemesis count as ends, so they keep their order. */
function placedAfter(before: Placed | undefined, op: Op, at: number, client: number): Placed {
  const isInvoke = op.type === 'invoke' && mayBeClient(op.process);
  const stage = before?.at === at ? before.stage + Number(isInvoke && !before.isInvoke) : 0;
  const invocation = !isInvoke && before?.isInvoke === true ? before : undefined;
  return { op, at, client, isInvoke, stage, invocation };
}

/** Whether the place of an event can change a verdict. */
function isDecisive({ process, type }: Op): boolean {
  return typeof process === 'number' && (type === 'invoke' || type === 'ok');
}

/** Orders the events that have the same place. */
function untied(events: readonly Placed[], ties: Ties): Placed[] {
  const order: Placed[] = [];
  for (let from = 0, to = 1; from < events.length; from = to++) {
    const first = events[from] as Placed;
    while (events[to]?.at === first.at) to++;
    if (to === from + 1) order.push(first);
    else for (const event of ties.ordered(events.slice(from, to))) order.push(event);
  }
  return order;
}

/** Gives a new process to each operation that has been moved before the end of its client's previous one. */
function withStrays(events: readonly Placed[]): Op[] {
  const open = new Set<ProcessId>();
  const strays = new Map<Placed | undefined, ProcessId>();
  let highest = events.reduce((most, { op }) => (isCountable(op.process) ? Math.max(most, op.process) : most), 0);
  return events.map((event): ReadOp => {
    const { op, isInvoke, stage, invocation } = event;
    if (isInvoke && stage > 0 && open.has(op.process)) {
      const process = typeof op.process === 'number' ? ++highest : `${op.process}/${strays.size + 1}`;
      strays.set(event, process);
      return { ...op, process, isStray: true };
    }
    const process = strays.get(invocation);
    if (process !== undefined) return { ...op, process };
    if (isInvoke) open.add(op.process);
    else open.delete(op.process);
    return op;
  });
}

const isCountable = (process: ProcessId): process is number => typeof process === 'number' && process < MAX_COUNTED;

function unsortable(name: string, field: keyof Stamp, why: string): FaultlineError {
  return new FaultlineError('history-unsortable', `${name} cannot be sorted by ${field}: ${why}`, {
    kind: 'usage',
    hint: 'If the file holds several runs, check each separately. If its lines are in order, use --order lines.',
  });
}
