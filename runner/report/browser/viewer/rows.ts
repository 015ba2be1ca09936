import type { Range } from './axis.js';
import { textOf, type Run } from './load.js';

/** The ways to group operations into rows. */
export const GROUPINGS = ['client', 'key', 'node'] as const;
export type Grouping = (typeof GROUPINGS)[number];

/** Operations that follow each other without overlap, in order of time. */
export interface Row {
  readonly label: string;
  /** Whether this is the first row of its group. Only that row shows the label. */
  readonly first: boolean;
  readonly operations: Int32Array;
}

/** More rows would be unreadable, and the size of a canvas is limited. */
const MAX_ROWS = 600;

export interface Arrangement {
  readonly rows: readonly Row[];
  /** Rows that were left out. */
  readonly more: number;
  readonly grouping: Grouping;
}

/**
 * Arranges operations in rows by group, omitting groups without a match. Each operation takes the first free row of its
 * group, so concurrent operations stack up.
 */
export function arrange(run: Run, grouping: Grouping, matches: Uint8Array): Arrangement {
  const groups = new Map<string, number[]>();
  const matchingGroups = new Set<string>();
  for (let i = 0; i < run.total; i++) {
    const name = groupOf(run, grouping, i);
    if (matches[i] === 1) matchingGroups.add(name);
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [i]);
    else group.push(i);
  }
  const rows = [...groups]
    .filter(([name]) => matchingGroups.has(name))
    .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
    .flatMap(([name, operations]) =>
      packed(run, operations).map((row, n): Row => ({ label: name, first: n === 0, operations: Int32Array.from(row) })),
    );
  return { rows: rows.slice(0, MAX_ROWS), more: Math.max(0, rows.length - MAX_ROWS), grouping };
}

function groupOf(run: Run, grouping: Grouping, i: number): string {
  switch (grouping) {
    case 'client':
      return String(run.client[i]);
    case 'key':
      return run.key[i] === -1 ? 'no key' : textOf(run, run.key[i]);
    case 'node':
      return run.node[i] === -1 ? 'no node' : textOf(run, run.node[i]);
  }
}

/** Operations come in order of invocation. */
function packed(run: Run, operations: readonly number[]): readonly (readonly number[])[] {
  const rows: number[][] = [];
  const busyUntil: number[] = [];
  for (const i of operations) {
    const start = run.start[i] ?? 0;
    let row = 0;
    while (row < rows.length && (busyUntil[row] ?? 0) > start) row++;
    (rows[row] ??= []).push(i);
    busyUntil[row] = run.stop[i] ?? start;
  }
  return rows;
}

/** Position in a row of the first operation that ends at or after a time. */
export function firstAt(run: Run, { operations }: Row, time: number): number {
  let low = 0;
  let high = operations.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((run.stop[operations[middle] ?? 0] ?? 0) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Names the processes that use a row during a time range: `3`, or `3+` if others follow it. */
export function processesOf(run: Run, row: Row, { from, to }: Range): string {
  const { operations } = row;
  const first = Math.min(firstAt(run, row, from), operations.length - 1);
  const atEnd = firstAt(run, row, to);
  const last = (run.start[operations[atEnd] ?? -1] ?? Infinity) <= to ? atEnd : Math.max(first, atEnd - 1);
  const process = (n: number): string => textOf(run, run.process[operations[n] ?? -1]);
  return process(first) === process(last) ? process(first) : `${process(first)}+`;
}
