import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import {
  answeredBy,
  canonical,
  messageOf,
  parseJson,
  tableFrom,
  unlessLate,
  until,
  ValueTable,
  type Key,
  type OpTable,
} from '../../src/internal.js';
import { withDeadline } from '../shared/budget.js';
import type { CheckOptions, Judged } from './judge.js';

/** The input of a worker thread. */
export interface SearchTask {
  readonly table: SharedTable;
  readonly model: string;
  readonly options: CheckOptions;
  /** The indexes of the keys to search, smallest first. All threads share the cursor `next`. */
  readonly objects: readonly number[];
  readonly next: Int32Array;
}

/** A message from a worker thread: the result for an object, an error, or notice that no work is left. */
export type SearchAnswer =
  | { readonly object: number; readonly judged: Judged }
  | { readonly failed: string }
  | { readonly done: true };

/**
 * Searches keys of a table, given by index, in worker threads. Returns the results that came in time, in the same
 * order, or undefined if there is only one core or no compiled worker.
 */
export async function inThreads(
  table: OpTable,
  model: string,
  options: CheckOptions,
  objects: readonly number[],
): Promise<readonly Judged[] | undefined> {
  const threads = Math.min(availableParallelism(), objects.length);
  const script = workerScript();
  if (threads < 2 || script === undefined) return undefined;
  const { deadline } = withDeadline(options);
  // The workers give up first, then the wait for them, and time is left to sum up.
  const after = (share: number) => ({ ...deadline, graceMs: share * deadline.graceMs });
  const shared = until(after(0.1), () => sharedTable(table));
  if (shared === undefined) return [];
  const task: SearchTask = {
    table: shared,
    model,
    options: { ...options, deadline: after(0.4), memoryLimitBytes: options.memoryLimitBytes / threads },
    objects,
    next: new Int32Array(new SharedArrayBuffer(4)),
  };
  const found = new Map<number, Judged>();
  const workers: Worker[] = [];
  try {
    await unlessLate(
      after(0.6),
      Promise.all(
        Array.from({ length: threads }, () => {
          const worker = new Worker(script, { workerData: task });
          workers.push(worker);
          return new Promise<void>((resolve, reject) => {
            worker.on('message', (answer: SearchAnswer) => {
              if ('done' in answer) resolve();
              else if ('failed' in answer) reject(new Error(answer.failed));
              else found.set(answer.object, answer.judged);
            });
            worker.on('error', (error) =>
              reject(new Error(`a search thread failed: ${messageOf(error)}`, { cause: error })),
            );
            worker.on('exit', (code) => reject(new Error(`a search thread exited with code ${code}`)));
          });
        }),
      ),
    );
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
  return objects.flatMap((object) => found.get(object) ?? []);
}

/** Finds the compiled worker script, either next to this file or, when running from source, in dist. */
function workerScript(): string | undefined {
  const here = new URL('./search-worker.js', import.meta.url);
  const compiled = new URL('../../dist/checkers/linearizable/search-worker.js', import.meta.url);
  return [here, compiled].map((url) => fileURLToPath(url)).find((path) => existsSync(path));
}

/** A table whose columns are shared between threads, and whose values are copied to each. */
export interface SharedTable {
  readonly columns: Readonly<Record<Column, SharedArrayBuffer>>;
  readonly names: readonly string[];
  readonly keys: readonly (Key | undefined)[];
  /** The node that answered each row. Empty if the history names no nodes. */
  readonly nodes: readonly (string | undefined)[];
  /**
   * Arrays, objects and numbers that do not fit in a double are sent as text wrapped in a one-element array, because
   * structured cloning would lose the type of such numbers.
   */
  readonly values: readonly (readonly [string] | string | number | boolean | null)[];
}

const BYTES = ['f', 'outcome'] as const;
const WORDS = [
  'key',
  'process',
  'argument',
  'argument2',
  'result',
  'result2',
  'invoked',
  'completed',
  'events',
] as const;
type Column = (typeof BYTES)[number] | (typeof WORDS)[number];

/** Copies a table into shared memory. */
function sharedTable(table: OpTable): SharedTable {
  const columns = Object.fromEntries(
    [...BYTES, ...WORDS].map((name) => {
      const column = table[name];
      const buffer = new SharedArrayBuffer(column.byteLength);
      new Uint8Array(buffer).set(new Uint8Array(column.buffer, column.byteOffset, column.byteLength));
      return [name, buffer];
    }),
  );
  const values = Array.from({ length: table.values.size }, (_, id): SharedTable['values'][number] => {
    const value = table.values.value(id);
    return typeof value === 'object' && value !== null
      ? [canonical(value)]
      : (value as string | number | boolean | null);
  });
  const keys = table.keys.map((key) => (typeof key === 'object' ? String(key) : key));
  const hasNodes = [0, table.size - 1].some((row) => table.operation(row).invoke.node !== undefined);
  const nodes = Array.from({ length: hasNodes ? table.size : 0 }, (_, row) => answeredBy(table.operation(row)));
  return { columns: columns as SharedTable['columns'], names: table.names, keys, nodes, values };
}

/** Rebuilds the table in a worker thread. */
export function tableOfShared({ columns, names, keys, nodes, values }: SharedTable): OpTable {
  const table = new ValueTable();
  for (const value of values) table.id(Array.isArray(value) ? parseJson(value[0] as string) : value);
  const bytes = Object.fromEntries(BYTES.map((name) => [name, new Uint8Array(columns[name])])) as Record<
    (typeof BYTES)[number],
    Uint8Array
  >;
  const words = Object.fromEntries(WORDS.map((name) => [name, new Int32Array(columns[name])])) as Record<
    (typeof WORDS)[number],
    Int32Array
  >;
  const rows = tableFrom({ size: bytes.f.length, names, keys, values: table, ...bytes, ...words });
  return {
    ...rows,
    operation: (row) => {
      const operation = rows.operation(row);
      const node = nodes[row];
      return node === undefined ? operation : { ...operation, invoke: { ...operation.invoke, node } };
    },
  };
}
