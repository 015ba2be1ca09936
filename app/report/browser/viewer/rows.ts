import { textOf, type Run } from './load.js';

/** By what the operations of a run stand in rows. */
export const GROUPINGS = ['client', 'key', 'node'] as const;
export type Grouping = (typeof GROUPINGS)[number];

/** Operations that follow each other without overlap, in order of time. */
export interface Row {
  readonly label: string;
  /** Whether it is the first of its group: only that one shows the label. */
  readonly first: boolean;
  readonly operations: Int32Array;
}

/** Rows at most: more could not be told apart, and a canvas has its limits. */
const MOST_ROWS = 600;

export interface Arrangement {
  readonly rows: readonly Row[];
  /** Rows that were left out. */
  readonly more: number;
}

/**
 * Puts operations in rows, those of a group together; only groups with an operation that `matches`. Within a group an
 * operation takes the first row that is free: overlap is seen as height.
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
  return { rows: rows.slice(0, MOST_ROWS), more: Math.max(0, rows.length - MOST_ROWS) };
}

function groupOf(run: Run, grouping: Grouping, i: number): string {
  switch (grouping) {
    case 'client':
      return `client ${(run.client[i] ?? 0) + 1}`;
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
