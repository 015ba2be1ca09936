/** Tells the times of a run that a fault may have disturbed from the calm ones. All times are in nanoseconds. */
import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';

/** Nodes get this long to recover from a fault before the time counts as free of faults. */
const RECOVERY_NS = 2 * NS_PER_S;

/** Whether no fault was active during a span, or shortly before it. */
export function isCalm(history: AnalyzedHistory, from: number, to: number): boolean {
  return history.faultsDuring(from - RECOVERY_NS, to).length === 0;
}
