/** How much the report of a long run may hold. */
import type { History } from '../../../src/history/history.js';
import type { StoredResults } from '../../store/schema.js';

/** No report is larger than this. It leaves some space below 5 MB for the results browser's navigation. */
const MOST_BYTES = 4_900_000;

/** A run with more than this is never shown whole. */
export const WHOLE = { operations: 100_000, faults: 2000, findings: 2000 };

/** How many of each thing an abridged page holds. */
export interface Room {
  readonly operations: number;
  readonly findings: number;
  /** The faults, leaders and the like in each row of the timeline. */
  readonly spans: number;
  /** The readings of each clock in the stretches. */
  readonly readings: number;
  readonly logLines: number;
  /** The rows of each table and the items of each list. */
  readonly rows: number;
}

export const FULL_ROOM: Room = {
  operations: 40_000,
  findings: 100,
  spans: 2000,
  readings: 20_000,
  logLines: 20_000,
  rows: 200,
};

/** Whether a run has too much for one page, however short its values and logs are. */
export function isLong(history: History, results: StoredResults): boolean {
  if (history.table.size > WHOLE.operations) return true;
  return results.faults.length > WHOLE.faults || findingCount(results) > WHOLE.findings;
}

/** It includes the checkers' remarks. */
export function findingCount({ checkers }: StoredResults): number {
  return checkers.reduce((sum, { anomalies }) => sum + anomalies.length, 0);
}

export function fits(page: string): boolean {
  return Buffer.byteLength(page) <= MOST_BYTES;
}

/** The room to try first. It is no larger than the run, so that halving it has an effect. */
export function roomFor({ table }: History): Room {
  return { ...FULL_ROOM, operations: Math.min(FULL_ROOM.operations, table.size) };
}

/** Draws a page with half as much each time, until it fits or has only one finding. */
export function fitted(room: Room, draw: (room: Room) => string): string {
  const page = draw(room);
  return fits(page) || room.findings === 1 ? page : fitted(halved(room), draw);
}

function halved({ operations, findings, spans, readings, logLines, rows }: Room): Room {
  const half = (count: number): number => Math.ceil(count / 2);
  return {
    operations: half(operations),
    findings: half(findings),
    spans: half(spans),
    readings: half(readings),
    logLines: half(logLines),
    rows: half(rows),
  };
}
