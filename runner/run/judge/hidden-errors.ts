/** Finds the violations that would be the client's if an operation that could not be checked hides its errors. */
import { isFaultEvent } from '../../../src/history/faults.js';
import type { History } from '../../../src/history/history.js';
import { exitNote, isRunnerNote, UNCHECKED_OPERATIONS } from '../../../src/history/notes.js';
import type { Operation } from '../../../src/history/op.js';
import { groupOfKey } from '../../../src/history/shaped-keys.js';
import type { Anomaly, Checker, UnknownReason } from '../../../src/plugin/checker.js';
import { GONE_NOTE } from '../record/gone-servers.js';

/** Returns for a finding the first call whose hidden error could explain it. Undefined if there are no such calls. */
export function hiddenErrorsIn(
  history: History,
): ((finding: Anomaly, of: Checker) => Operation | undefined) | undefined {
  const note = history.notes.find((op) => isRunnerNote(op, UNCHECKED_OPERATIONS));
  if (note === undefined) return undefined;
  const unchecked = [note.value].flat();
  const troubleBegins = firstTroubleIn(history);
  // A connection that has broken may stay so, and thus a call may meet a fault long after its end.
  const suspects = history.clients.filter(
    ({ invoke, completion }) =>
      unchecked.includes(invoke.f) &&
      completion !== undefined &&
      completion.type !== 'info' &&
      completion.index > troubleBegins,
  );
  return ({ ops, key }, { independentKeys }) => {
    const ends = ops.map((event) => endOf(event, history));
    const earlier = ends.length === 0 ? suspects : suspects.invokedBefore(ends.reduce((a, b) => Math.max(a, b)) + 1);
    const isOfOneKey = independentKeys === true && key !== undefined;
    const isAfterTrouble = ends.length === 0 || ends.some((end) => end > troubleBegins);
    const bearsOnIt = ({ invoke }: Operation): boolean => !isOfOneKey || groupOfKey(invoke.key) === groupOfKey(key);
    return isAfterTrouble ? earlier.find(bearsOnIt) : undefined;
  };
}

/** The index of the first fault, or of the first sign that a node has failed by itself. */
function firstTroubleIn({ notes, clients }: History): number {
  const note = notes.find((op) => isFaultEvent(op) || exitNote(op) !== undefined || isRunnerNote(op, GONE_NOTE));
  const unanswered = clients.find(({ completion }) => completion?.type === 'info');
  return Math.min(note?.index ?? Infinity, unanswered?.invoke.index ?? Infinity);
}

/** The index at which the operation of an event completes. */
function endOf(event: number, history: History): number {
  const row = history.rowOf(event);
  return row === undefined ? event : (history.table.operation(row).completion?.index ?? event);
}

export function mayHideErrors({ invoke: { f } }: Operation, { brief, message }: Anomaly): UnknownReason {
  return {
    kind: 'too-little-evidence',
    brief: `Results were wrong after a fault or a failure. Does the client's ${f} report all its errors?`,
    message:
      `${brief ?? message} An error that ${f} hides would look the same, and faultline could not check that, because ` +
      `${f} still reported results while its requests were cut. Its driver may have another way to the nodes.`,
    advice:
      `Make sure that ${f} throws if it gets no answer, also for a commit. To get a verdict on the server, then add ` +
      '"export const trustClient = true" to the client file, or "trustClient: true" to defineSystem.',
  };
}
