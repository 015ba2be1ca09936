import type { History } from '../../src/history/history.js';
import { isMonitorNote } from '../../src/history/notes.js';
import { isClientOp, type Op } from '../../src/history/op.js';
import { withEqualStandIns } from '../../src/secrets/stand-ins.js';

/** An event as two versions of faultline would both record it. */
export interface Step {
  /** The index of the event in its history. */
  readonly index: number;
  readonly text: string;
}

/**
 * What happened in a run: the clients' operations and the faults, with their times. It leaves out what a new version
 * may change without changing the run: the monitor's notes, event numbers, and the wording of errors and evidence.
 */
export function* courseOf(events: Iterable<Op>): Generator<Step, undefined> {
  for (const op of events) {
    if (isMonitorNote(op)) continue;
    const { index, time, process, type, f, key, node, error } = op;
    const value = isClientOp(op) || type === 'invoke' ? op.value : (op.value as { targets?: unknown } | null)?.targets;
    yield { index, text: withEqualStandIns(JSON.stringify([time, process, type, f, key, node, value, error?.code])) };
  }
}

/** The index of the first event at which two runs took a different course, if they did. */
export function firstDifference(first: History, second: History): number | undefined {
  const after = courseOf(second.events());
  for (const { index, text } of courseOf(first.events())) if (text !== after.next().value?.text) return index;
  return after.next().value?.index;
}
