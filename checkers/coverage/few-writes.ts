import {
  changesData,
  isAbandoned,
  isAcknowledged,
  isAnswered,
  limitsIn,
  NS_PER_S,
  phaseStart,
  plural,
  wasDeclined,
  type Anomaly,
  type History,
  type Operation,
  type OperationList,
  type RecordedFault,
} from '../../src/internal.js';
import { reasonOf } from '../shared/figures.js';

/** The writes that must be acknowledged before the last fault ends. A shorter run needs one for each second. */
export const ENOUGH_WRITES = 20;

/**
 * Reports a run whose faults met so few acknowledged writes that a loss could easily have been missed. `faults` are
 * those that count. A workload that never writes needs none.
 */
export function fewWrites(history: History, faults: readonly RecordedFault[]): Anomaly | undefined {
  if (faults.length === 0) return undefined;
  const startNs = phaseStart(history.notes, 'load')?.time ?? 0;
  const endNs = faults.reduce((latest, { undoing }) => Math.max(latest, undoing), -Infinity);
  const seconds = Math.max(1, Math.floor((endNs - startNs) / NS_PER_S));
  const needed = Math.min(ENOUGH_WRITES, seconds);
  const isWrite = writeTest(history);
  const isInTime = ({ completion }: Operation): boolean => completion !== undefined && completion.time <= endNs;
  const counts = (call: Operation): boolean => isWrite(call) && isInTime(call) && isAcknowledged(call);
  if (hasAtLeast(needed, history.clients, counts)) return undefined;

  const writes = history.clients.filter(isWrite);
  if (writes.length === 0) return undefined;
  const completed = writes.filter((write) => isInTime(write) && !isAbandoned(write.completion));
  const acknowledged = completed.filter(isAcknowledged).length;
  const unanswered = completed.filter((write) => !isAnswered(write));
  const refused = completed.length - acknowledged - unanswered.length;
  // A lock that is held or a show that is sold out takes no more writes, and each refusal tests an earlier one.
  const isSaturated = acknowledged > 0 && refused >= needed;
  if (isSaturated) return undefined;
  if (refused >= needed) return allRefused(refused, ' before the last fault ended');

  const haveMostFailed = 2 * unanswered.length > completed.length;
  const tried = writes.filter(({ invoke }) => invoke.time <= endNs).length;
  const shortfall = `the run needed ${needed}, and the clients tried ${tried}`;
  return {
    kind: haveMostFailed ? 'writes-failed' : 'few-writes',
    brief: `${showAcknowledged(acknowledged)} before the last fault ended, so the run tested too little.`,
    message: `too few writes were acknowledged: ${shortfall}${haveMostFailed ? showErrors(unanswered) : ''}`,
    ops: [],
  };
}

/** Reports a run in which writes returned false and none was acknowledged. Even without faults, it tested nothing. */
export function neverAcknowledged(history: History): readonly Anomaly[] {
  const isWrite = writeTest(history);
  if (history.clients.some((call) => isWrite(call) && isAcknowledged(call))) return [];
  const refused = history.clients.filter((call) => isWrite(call) && call.completion?.type === 'ok').length;
  return refused < ENOUGH_WRITES ? [] : [allRefused(refused)];
}

/** An application's refusals are no writes. They counted before runs noted their limits, and such runs keep that. */
function writeTest({ notes }: History): (call: Operation) => boolean {
  const countsRefusals = limitsIn(notes) === undefined;
  return (call) => changesData(call.invoke) && (countsRefusals || !wasDeclined(call));
}

/** Stops as soon as it has found enough. */
function hasAtLeast(count: number, calls: OperationList, test: (call: Operation) => boolean): boolean {
  let found = 0;
  for (const call of calls) {
    if (test(call)) found++;
    if (found === count) return true;
  }
  return false;
}

/** More load would not help such a run. */
function allRefused(refused: number, when = ''): Anomaly {
  return {
    kind: 'writes-refused',
    brief: `No write was acknowledged${when}, so the run tested too little.`,
    message: `the system refused ${plural(refused, 'write')} and accepted none`,
    ops: [],
  };
}

function showAcknowledged(count: number): string {
  return count === 0 ? 'No write was acknowledged' : `Only ${plural(count, 'write was', 'writes were')} acknowledged`;
}

function showErrors(unanswered: OperationList): string {
  const ending = reasonOf(unanswered, 'ended with ');
  return ending === undefined ? '' : `. The ${plural(unanswered.length, 'unanswered write')} ${ending}`;
}
