import type { StatementValue } from '../../../../src/internal.js';
import { MAX_UNANSWERED } from '../clip.js';
import { Queue } from '../queue.js';
import type { Batch } from './batch.js';

/** A prepared statement. The database may describe its types later. */
export interface Prepared {
  readonly text: string;
  parameterTypes: readonly number[];
  columnTypes?: readonly number[];
}

/** A prepared statement with its parameters. */
export interface Portal {
  readonly prepared: Prepared;
  readonly values: readonly StatementValue[];
  readonly columnFormats: readonly number[];
}

/** A message of the client that the database has yet to work off. */
export interface Task {
  /** A `setup` is a Parse, a Bind, a Describe or a Close. A `query` is a Query, a FunctionCall or the login. */
  readonly kind: 'setup' | 'execute' | 'query' | 'sync' | 'flush' | 'copy-end';
  readonly batch: Batch | undefined;
  /** What it describes or executes. */
  readonly prepared?: Prepared | undefined;
  readonly columnFormats?: readonly number[];
}

const endsBatch = ({ kind }: Task): boolean => kind === 'sync' || kind === 'flush';

/** The tasks of one connection, without those that the database ignores. */
export class Agenda {
  #tasks = new Queue<Task>();
  /** After an error in the extended protocol, the database skips to the next Sync. During COPY FROM, it skips those. */
  #state: 'working' | 'skipping' | 'copying' = 'working';

  get current(): Task | undefined {
    return this.#tasks.first;
  }

  add(task: Task): void {
    if (this.#tasks.length >= MAX_UNANSWERED) throw new RangeError('too many messages have no reply');
    if (this.#state === 'skipping' && task.kind !== 'sync') return;
    if (this.#state === 'copying' && endsBatch(task)) return;
    this.#state = 'working';
    // These get no reply of their own, and only mark a place among the others.
    const isMark = task.kind === 'flush' || task.kind === 'copy-end';
    if (!isMark || this.#tasks.length > 0) this.#tasks.push(task);
  }

  finishCurrent(): void {
    this.#tasks.shift();
  }

  /** Follows an error, and returns the tasks that it has ended. */
  fail(): readonly Task[] {
    this.#state = 'working';
    if (this.current === undefined || this.current.kind === 'query') return [];
    const skipped: Task[] = [];
    while (this.#tasks.first !== undefined && this.#tasks.first.kind !== 'sync') {
      skipped.push(this.#tasks.first);
      this.#tasks.shift();
    }
    if (this.#tasks.length === 0) this.#state = 'skipping';
    return skipped;
  }

  /** Follows a CopyInResponse. */
  beginCopy(): void {
    const tasks = this.#tasks.toArray();
    const end = tasks.findIndex(({ kind }) => kind === 'copy-end');
    const duringCopy = end === -1 ? tasks : tasks.slice(0, end);
    const afterCopy = end === -1 ? [] : tasks.slice(end + 1);
    this.#tasks = new Queue();
    for (const task of [...duringCopy.filter((task) => !endsBatch(task)), ...afterCopy]) this.#tasks.push(task);
    if (end === -1) this.#state = 'copying';
  }
}
