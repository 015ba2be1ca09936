import { FaultlineError } from '../../src/errors.js';
import type { Op, ProcessId } from '../../src/history/op.js';
import type { Order, Stamp } from './event-order.js';
import { step, type ReadTimer } from './read-timer.js';

type Batches = AsyncIterable<readonly Op[]>;

interface Placed {
  readonly op: Op;
  readonly at: number;
  /** Orders the events of one moment. */
  rank: number;
}

/** Operations that touch count as concurrent, unless a process has to end one before it begins the next. */
const [BEGINS, ENDS_AND_BEGINS, ENDS] = [0, 1, 2];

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
  let [index, latest] = [0, 0];
  const placed = (op: Op): Op => ({ ...op, index: index++, time: (latest = op.time > latest ? op.time : latest) });
  const ops: Op[] = [];
  for await (const batch of batches) {
    if (order !== 'lines') for (const op of batch) ops.push(op);
    else yield step(timer, batch.length, 'events', () => batch.map(placed));
    if (order === 'lines') stamps.length = 0;
  }
  if (order !== 'lines') yield step(timer, ops.length, 'events', () => sorted(ops, stamps, order, name).map(placed));
}

function sorted(ops: readonly Op[], stamps: readonly Stamp[], field: keyof Stamp, name: string): readonly Op[] {
  const refusal = (why: string): FaultlineError =>
    new FaultlineError('history-unsortable', `${name} cannot be sorted by ${field}: ${why}`, {
      kind: 'usage',
      hint: 'If the file holds several runs, check each separately. If its lines are in order, use --order lines.',
    });
  const numbers = stamps.flatMap((stamp) => stamp[field] ?? []);
  if (numbers.length === 0) throw refusal(`its events have no ${field}`);
  if (field === 'index' && new Set(numbers).size < numbers.length) throw refusal('two events have the same index');
  const last = new Map<ProcessId, Placed>();
  let [previous, latest] = [-1, -1];
  const events = ops.map((op, i) => {
    const before = last.get(op.process);
    const stamp = stamps[i]?.[field];
    const earliest = before?.at ?? -1;
    const isDecisive = typeof op.process === 'number' && (op.type === 'invoke' || op.type === 'ok');
    if (stamp !== undefined && stamp < earliest && isDecisive)
      throw refusal(`process ${op.process} goes back from ${earliest} to ${stamp}`);
    // An event without a stamp stays near its line, and its operation does not get shorter.
    const at = (previous = Math.max(stamp ?? (op.type === 'invoke' ? previous : latest), earliest));
    latest = Math.max(latest, at);
    const event = { op, at, rank: op.type === 'invoke' ? BEGINS : ENDS };
    if (before?.at === at && before.rank !== BEGINS) {
      before.rank = ENDS_AND_BEGINS;
      event.rank = Math.max(event.rank, ENDS_AND_BEGINS);
    }
    last.set(op.process, event);
    return event;
  });
  return events.sort((a, b) => a.at - b.at || a.rank - b.rank).map(({ op }) => op);
}
