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
export function courseOf(ops: readonly Op[]): readonly Step[] {
  return ops
    .filter((op) => !isMonitorNote(op))
    .map((op) => {
      const { index, time, process, type, f, key, node, error } = op;
      const value =
        isClientOp(op) || type === 'invoke' ? op.value : (op.value as { targets?: unknown } | null)?.targets;
      return {
        index,
        text: withEqualStandIns(JSON.stringify([time, process, type, f, key, node, value, error?.code])),
      };
    });
}
