/**
 * A broker may store when a message becomes visible. If its clock was ahead at that moment, the message stays hidden
 * for that much longer, and may outlast the final phase.
 */
import { NS_PER_MS, phaseStart, type OpTable, type RecordedFault } from '../../src/internal.js';
import { sceneOf } from '../delivery/scene.js';

interface ClockSetting {
  readonly offsets?: Readonly<Record<string, number>>;
  readonly betweenMs?: readonly number[];
  readonly rate?: number;
}

/** Returns whether an operation ran while a clock showed a time that had not come when the final phase began. */
export function underEarlyClock(table: OpTable): (row: number) => boolean {
  const { notes = [], times, invoked, completed } = table;
  const final = phaseStart(notes, 'final')?.time ?? Infinity;
  const isEarly = (fault: RecordedFault): boolean => fault.nemesis === 'clock' && fault.to + lead(fault) > final;
  // Most histories never ask.
  let early: readonly RecordedFault[] | undefined;
  return (row) => {
    early ??= sceneOf(table).faults.filter(isEarly);
    return early.some(
      ({ startIndex, to }) =>
        (completed[row] ?? -1) > startIndex && (times?.[invoked[row] as number] ?? Infinity) <= to,
    );
  };
}

/** How far ahead a fault has set a clock at most, in nanoseconds. */
function lead({ details, from, to }: RecordedFault): number {
  const { offsets = {}, betweenMs = [], rate = 1 } = details as ClockSetting;
  return Math.max((rate - 1) * (to - from), NS_PER_MS * Math.max(0, ...Object.values(offsets), ...betweenMs));
}
