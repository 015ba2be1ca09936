/** A store in memory must survive a node's loss only if it has recovered from the one before. */
import { faultsOf } from '../../../src/history/faults.js';
import type { History } from '../../../src/history/history.js';
import { isRunnerNote } from '../../../src/history/notes.js';
import type { Checker, UnknownReason } from '../../../src/plugin/checker.js';
import { stopsNode } from '../../store/rounds.js';
import { COPIES_UNSEEN } from '../../store/wait-notes.js';

const SUMMARY = 'data went missing after a loss that may have come too soon';

/** Keeps checkers from blaming the system if only the client's `ready` said that it could bear the next loss. */
export function unlessCopiesUnseen(checkers: readonly Checker[], history: History): readonly Checker[] {
  if (!history.notes.some((op) => isRunnerNote(op, COPIES_UNSEEN))) return checkers;
  const losses = faultsOf(history).faults.filter(({ nemesis }) => stopsNode(nemesis));
  const [first] = losses.flatMap(({ targets }) => targets);
  // To lose the same node again takes no copy that the first loss had left.
  const second = losses.find(({ targets }) => targets.some((node) => node !== first));
  if (second === undefined) return checkers;
  const reason = reasonFor(`${first} and later ${second.targets.join(', ')}`);
  return checkers.map((checker) => ({
    ...checker,
    async check(checked, context) {
      const result = await checker.check(checked, context);
      if (checker.judges !== 'safety' || result.valid !== false) return result;
      const proven = result.anomalies.filter(({ ops }) => ops.length > 0 && ops.every((op) => op < second.startIndex));
      if (proven.length > 0) return { ...result, anomalies: proven };
      return { valid: 'unknown', summary: SUMMARY, anomalies: [], reason };
    },
  }));
}

function reasonFor(nodes: string): UnknownReason {
  return {
    kind: 'too-little-evidence',
    brief: 'Some answers were wrong, but a second node may have been stopped before the first had its data back.',
    message: `The run stopped ${nodes}. Only ready said that the data had been copied in between`,
    advice: 'Export readReplica, so that the run can see the copies before it stops the next node.',
  };
}
