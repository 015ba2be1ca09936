/** What the clients' writes did while a fault was in force. */
import type { RecordedFault } from '../../../src/history/faults.js';
import type { OperationList } from '../../../src/history/operation-list.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { andList, plural } from '../../shared/text.js';

/** The faults that split the cluster into their targets and the rest. */
const SPLITS = /^partition\/(one-node|halves|leader|node|.*-minority|split:.*)$/;

export function splitsCluster({ nemesis, kind }: RecordedFault): boolean {
  return SPLITS.test(`${nemesis}/${kind}`);
}

/** Counts the writes that began during a fault, and those of them that were acknowledged before it healed. */
export function writesText(fault: RecordedFault, history: AnalyzedHistory): readonly string[] {
  const during = writesDuring(fault, history);
  const acknowledged = countAcknowledged(during, fault, history);
  if (during.length === 0) return [];
  if (acknowledged === 0) return [`none of ${plural(during.length, 'write')} was acknowledged`];
  return [`${acknowledged} of ${during.length} writes were acknowledged`];
}

/** Like `writesText`, for each side of a partition. */
export function sidesText(fault: RecordedFault, history: AnalyzedHistory): readonly string[] {
  const { targets } = fault;
  const { answeredBy } = history.recorded.table;
  const during = writesDuring(fault, history);
  const acknowledged = (side: OperationList): number => countAcknowledged(side, fault, history);
  if (acknowledged(during) === 0) return writesText(fault, history);
  const isInside = (row: number): boolean => targets.includes(answeredBy(row) ?? '');
  const inside = during.where(isInside);
  const outside = during.where((row) => !isInside(row));
  const share = (side: OperationList): string => `${acknowledged(side)} of ${side.length}`;
  const there = `at ${andList(targets.toSorted())}`;
  // A driver that routes leaves open where its other writes went.
  if (during.rows.some((row) => answeredBy(row) === undefined)) {
    const known = acknowledged(inside);
    return [`${share(during)} writes were acknowledged${known === 0 ? '' : `, at least ${known} of them ${there}`}`];
  }
  const sides = [
    ...(inside.length === 0 ? [] : [`${share(inside)} ${there}`]),
    ...(outside.length === 0 ? [] : [`${share(outside)} elsewhere`]),
  ];
  return [`writes acknowledged: ${sides.join(', ')}`];
}

/** Counts the writes that were acknowledged while a fault kept its targets away. */
export function writesMissedIn(fault: RecordedFault, history: AnalyzedHistory): number {
  const { nemesis, kind, harm } = fault;
  const isCutOff = splitsCluster(fault) || (nemesis === 'partition' && kind === 'one-way');
  const isAway = isCutOff || harm.state === 'killed' || nemesis === 'pause';
  return isAway ? countAcknowledged(writesDuring(fault, history), fault, history) : 0;
}

function writesDuring({ from, undoing }: RecordedFault, { writes, recorded }: AnalyzedHistory): OperationList {
  const isWithin = (row: number): boolean => recorded.invokedAt(row) > from && recorded.invokedAt(row) < undoing;
  return writes.all.invokedBetween(from, undoing).where(isWithin);
}

function countAcknowledged(writes: OperationList, { undoing }: RecordedFault, { recorded }: AnalyzedHistory): number {
  const { outcome } = recorded.table;
  return writes.where((row) => outcome[row] === OUTCOME.ok && recorded.completedAt(row) < undoing).length;
}
