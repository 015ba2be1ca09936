import {
  faultsOf,
  History,
  showMs,
  type CheckContext,
  type Figure,
  type Op,
  type OpTable,
  type RecordedFault,
} from '../../src/internal.js';
import { quantiles } from '../shared/quantiles.js';

/** Readers count up by one where a file has no times. Real events are further apart than this on average. */
const MIN_STEP_NS = 100;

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
  // A delivery can overtake the confirmation.
  const show = (delay: number): string => showMs(Math.max(0, delay) / 1e6);
  const [median, p99, worst] = quantiles(new Float64Array(ns), [0.5, 0.99, 1]).map(show);
  return [{ label, value: `median ${median}, 99 % ${p99}, worst ${worst}` }];
}
