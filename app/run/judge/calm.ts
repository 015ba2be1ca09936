/** Tells the times of a run that a fault may have disturbed from the calm ones. All times are in nanoseconds. */
import type { RecordedFault } from '../../../src/history/faults.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';

type Faulted = Pick<AnalyzedHistory, 'ops' | 'faults'>;

/** Nodes get this long to recover from a fault before the time counts as free of faults. */
const RECOVERY_NS = 2 * NS_PER_S;

/** The faults that were active at some time of a span. A fault may have its effect before its start is complete. */
export function faultsDuring({ ops, faults }: Faulted, from: number, to: number): readonly RecordedFault[] {
  return faults.filter((fault) => (ops[fault.startIndex]?.time ?? 0) <= to && from <= fault.to);
}

/** Whether no fault was active during a span, or shortly before it. */
export function isCalm(history: Faulted, from: number, to: number): boolean {
  return faultsDuring(history, from - RECOVERY_NS, to).length === 0;
}
