import {
  faultsOf,
  History,
  isClientOp,
  tableOf,
  type CheckContext,
  type Figure,
  type Op,
  type OpTable,
  type RecordedFault,
} from '../../src/index.js';
import { showMs } from '../../src/internal.js';

/** Readers count up by one where a file has no times. Real events are further apart than this on average. */
const MIN_STEP_NS = 100;

/** The table of a run, with what the table of a file has if it was read `inFull`. */
export function fullTable(history: History, build = tableOf): OpTable {
  const times = new Float64Array((history.ops.at(-1)?.index ?? 0) + 1);
  for (const { index, time } of history.ops) times[index] = time;
  const notes = history.ops.filter((op) => !isClientOp(op));
  return { ...build(history.operations), times, notes };
}

/** What happened around the clients, as `lossesOf` needs it. */
export function sceneOf(
  { notes = [] }: OpTable,
  traits?: CheckContext['nemesisTraits'],
): { readonly history: History; readonly faults: readonly RecordedFault[] } {
  // Nothing has checked that these processes alternate, and an action that never ended must not stop the check.
  const open = new Map<Op['process'], Op>();
  const abandoned = new Set<Op | undefined>();
  for (const op of notes) {
    if (op.type !== 'invoke') open.delete(op.process);
    else {
      abandoned.add(open.get(op.process));
      open.set(op.process, op);
    }
  }
  const history = History.from(notes.filter((op) => !abandoned.has(op)));
  return { history, faults: faultsOf(history, traits).faults };
}

/** The time of each event by its index, in nanoseconds, if a clock gave them. */
export function clockOf({ times, invoked, size }: OpTable): Float64Array | undefined {
  const first = invoked[0] ?? 0;
  const last = invoked[size - 1] ?? 0;
  const duration = (times?.[last] ?? 0) - (times?.[first] ?? 0);
  return duration > MIN_STEP_NS * (last - first) ? times : undefined;
}

/** The median, the 99th percentile and the longest of the times from a confirmation to the first delivery. */
export function delayFigures(ns: ArrayLike<number>, label = 'time to first delivery'): readonly Figure[] {
  if (ns.length === 0) return [];
  const delays = new Float64Array(ns);
  // Each selection leaves the longer delays after its rank.
  let shorter = 0;
  const at = (share: number): string => {
    const rank = Math.ceil(share * ns.length) - 1;
    const delay = select(delays.subarray(shorter), rank - shorter);
    shorter = rank;
    // A delivery can overtake the confirmation.
    return showMs(Math.max(0, delay) / 1e6);
  };
  return [{ label, value: `median ${at(0.5)}, 99 % ${at(0.99)}, worst ${at(1)}` }];
}

/** The number that would be at `rank` if they were sorted, in linear time. Changes their order. */
function select(numbers: Float64Array, rank: number): number {
  for (let low = 0, high = numbers.length - 1; low < high;) {
    const pivot = numbers[(low + high) >> 1] as number;
    let left = low;
    let right = high;
    while (left <= right) {
      while ((numbers[left] as number) < pivot) left++;
      while ((numbers[right] as number) > pivot) right--;
      if (left > right) break;
      const larger = numbers[left] as number;
      numbers[left++] = numbers[right] as number;
      numbers[right--] = larger;
    }
    if (rank <= right) high = right;
    else low = rank < left ? high : left;
  }
  return numbers[rank] as number;
}
