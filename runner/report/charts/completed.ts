import type { History } from '../../../src/history/history.js';

/** How an operation ended, in the order of the codes in a table's column. */
export const OUTCOMES = ['ok', 'fail', 'info'] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** Display names of the outcomes. */
export const OUTCOME_WORDS: Readonly<Record<Outcome, string>> = {
  ok: 'ok',
  fail: 'failed',
  info: 'unknown',
};

/** `outcome` is a position in OUTCOMES. Times are nanoseconds since the run began. */
type Visit = (outcome: number, invoked: number, ended: number) => void;

/** Visits the clients' operations in order of completion. Unfinished ones and long readers have no latency to show. */
export function forEachCompleted({ table }: History, visit: Visit): void {
  const { events, outcome, invoked, completed, times, isLongReader } = table;
  for (let position = 0; position < events.length; position++) {
    const event = events[position] as number;
    const row = event >> 1;
    if (event % 2 === 0 || isLongReader(row)) continue;
    visit(outcome[row] as number, times[invoked[row] as number] as number, times[completed[row] as number] as number);
  }
}
