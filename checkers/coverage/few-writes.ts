import {
  changesData,
  isAnswered,
  NS_PER_S,
  type Anomaly,
  type History,
  type Operation,
  type RecordedFault,
} from '../../src/index.js';
import { isAbandoned, isAcknowledged, limitsIn, phaseStart, plural, wasDeclined } from '../../src/internal.js';
import { reasonOf } from '../shared/figures.js';

/** The writes that must be acknowledged before the last fault ends. A shorter run needs one for each second. */
const ENOUGH_WRITES = 20;

/**
 * Reports a run whose faults met so few acknowledged writes that a loss could easily have been missed. `faults` are
 * those that count. A workload that never writes needs none.
 */
export function fewWrites(history: History, faults: readonly RecordedFault[]): Anomaly | undefined {
  const writes = writesIn(history);
  if (faults.length === 0 || writes.length === 0) return undefined;
  const startNs = phaseStart(history.ops, 'load')?.time ?? 0;
  const endNs = Math.max(...faults.map(({ undoing }) => undoing));
  const seconds = Math.max(1, Math.floor((endNs - startNs) / NS_PER_S));
  const needed = Math.min(ENOUGH_WRITES, seconds);

  const awaited = writes.filter(({ completion }) => !isAbandoned(completion));
  const completed = awaited.filter(({ completion }) => completion !== undefined && completion.time <= endNs);
  const acknowledged = completed.filter(isAcknowledged).length;
  const unanswered = completed.filter((write) => !isAnswered(write));
  const refused = completed.length - acknowledged - unanswered.length;
  // A lock that is held or a show that is sold out takes no more writes, and each refusal tests an earlier one.
  const isSaturated = acknowledged > 0 && refused >= needed;
  if (acknowledged >= needed || isSaturated) return undefined;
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
  const writes = writesIn(history);
  const refused = writes.filter(({ completion }) => completion?.type === 'ok').length;
  return refused < ENOUGH_WRITES || writes.some(isAcknowledged) ? [] : [allRefused(refused)];
}

/** An application's refusals are no writes. They counted before runs noted their limits, and such runs keep that. */
function writesIn(history: History): readonly Operation[] {
  const writes = history.clientOperations().filter(({ invoke }) => changesData(invoke));
  return limitsIn(history.ops) === undefined ? writes : writes.filter((write) => !wasDeclined(write));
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

function showErrors(unanswered: readonly Operation[]): string {
  const ending = reasonOf(unanswered, 'ended with ');
  return ending === undefined ? '' : `. The ${plural(unanswered.length, 'unanswered write')} ${ending}`;
}
