/** What the patterns ask about the statements of a trace. */
import type { Trace, Traced } from '../../../runner/index.js';

/** What a pattern has found. */
export interface Account {
  readonly story: string;
  readonly cure?: string;
  /** The statements that the story is about. */
  readonly core: readonly (Traced | undefined)[];
  /** The call that the other has overtaken, if nothing but the order of their statements points to this race. */
  readonly overtaken?: Traced['by'];
}

export type Pattern = (timeline: Timeline) => Account | undefined;

const NAMES = { first: 'A', second: 'B', background: 'a background job' };
const CHANGING = new Set<Traced['verb']>(['insert', 'upsert', 'update', 'delete']);

export class Timeline {
  readonly trace: Trace;
  /** The statements that were sent, in their order. Those of jobs count only if the hold was meant for them. */
  readonly sent: readonly Traced[];
  /** Those that changed something and were not rolled back. */
  readonly changes: readonly Traced[];
  /** The statement that was held, or whose reply was lost. */
  readonly marked: Traced | undefined;
  /** Whether a call has ended in an error of the server, so that the application has not dealt with one. */
  readonly hasErred: boolean;

  constructor(trace: Trace, hasErred: boolean) {
    this.trace = trace;
    this.hasErred = hasErred;
    const takesPart = ({ by }: Traced): boolean => by !== 'background' || isBesideJobs(trace);
    this.sent = trace.statements.filter((one) => one.mark !== 'unsent' && takesPart(one));
    this.marked = this.sent.find(({ mark }) => mark === 'held' || mark === 'cut');
    const writes = this.sent.filter((one) => isChange(one) && (!isEmpty(one) || this.#setsSameValues(one)));
    this.changes = writes.filter((write) => this.commitOf(write) !== undefined);
  }

  /** Whether these statements were sent in this order. */
  inOrder(...statements: readonly (Traced | undefined)[]): boolean {
    const positions = statements.map((one) => (one === undefined ? NaN : this.sent.indexOf(one)));
    return positions.every((position, i) => position > (positions[i - 1] ?? -1));
  }

  /** The statement that made a write visible, which is the write itself outside a transaction. */
  commitOf(write: Traced): Traced | undefined {
    if (write.isError || write.isUndone) return undefined;
    if (!write.inTransaction) return write;
    const end = this.#ofSameClient(write).find((one) => !this.inOrder(one, write) && endsTransaction(one));
    // A batch can contain its own COMMIT.
    if (end === undefined) return write;
    return end.verb === 'commit' && !end.isError ? end : undefined;
  }

  /** The statements of the same transaction that came before this one. */
  earlierInTransaction(statement: Traced): readonly Traced[] {
    if (!statement.inTransaction) return [];
    const earlier = this.#ofSameClient(statement).filter((one) => one.inTransaction && this.inOrder(one, statement));
    return earlier.slice(earlier.findLastIndex(endsTransaction) + 1);
  }

  /** Whether the key of a command serves as a lock. Releasing that is no change of data. */
  isOnLock(statement: Traced): boolean {
    return this.sent.some((one) => isRedis(one) && one.verb === 'lock' && sharedTable(one, statement) !== undefined);
  }

  /** MySQL may count no row for an update that writes what the other call has just written. That is a lost update. */
  #setsSameValues(update: Traced): boolean {
    const [assignments = '', condition = ''] = update.text.split(/ WHERE /i);
    const columns: readonly string[] = assignments.match(/\w+(?= ?=)/g) ?? [];
    const isGuarded = condition.split(/\W+/).some((word) => columns.includes(word));
    if (update.protocol !== 'mysql' || update.verb !== 'update' || isGuarded) return false;
    return this.sent.some((one) => one.by !== update.by && one.text === update.text && !isEmpty(one));
  }

  #ofSameClient({ by, database }: Traced): readonly Traced[] {
    return this.sent.filter((one) => one.by === by && one.database === database);
  }
}

function endsTransaction({ verb, mark, isAbort }: Traced): boolean {
  return verb === 'commit' || verb === 'rollback' || mark === 'cut' || isAbort === true;
}

/** Whether a single call was held, so that only jobs could come between its statements. */
export function isBesideJobs({ hold }: Trace): boolean {
  return hold.kind === 'hold' && hold.second === undefined;
}

export function isChange({ verb }: Traced): boolean {
  return CHANGING.has(verb);
}

export function isRedis({ protocol }: Traced): boolean {
  return protocol === 'redis';
}

/** Whether SQL has found or changed no row. */
export function isEmpty({ result }: Traced): boolean {
  return result === 'no rows';
}

/** Whether an update computes a column from its old value, as in `SET stock = stock - 1`. */
export function isRelative({ text }: Traced): boolean {
  return /\b(\w+) ?= ?\(?(coalesce\()?(\w+\.)?\1\b[^=]{0,8}?([+-]|\|\|)/i.test(text);
}

/** A table that `write` changes or locks and that `other` uses. */
export function sharedTable(write: Traced, other: Traced): string | undefined {
  return write.database === other.database ? write.writes.find((table) => other.tables.includes(table)) : undefined;
}

export function callOf({ by }: Traced): string {
  return NAMES[by];
}

export function otherCallOf({ by }: Traced): string {
  return by === 'first' ? 'B' : 'A';
}

export function tableOf({ writes, tables, database }: Traced): string {
  return writes[0] ?? tables[0] ?? database;
}

/** Such as `UPDATE of stock`, `DEL of price:*` or `COMMIT`. */
export function nameOf(statement: Traced): string {
  const keyword = /^\w*/.exec(statement.text)?.[0].toUpperCase() || 'statement';
  if (statement.tables.length === 0) return keyword;
  if (/^(EVAL|FCALL)/.test(keyword)) return `script on ${tableOf(statement)}`;
  if (keyword === 'INSERT') return `INSERT into ${tableOf(statement)}`;
  if (keyword === 'UPDATE') return `UPDATE of ${tableOf(statement)}`;
  const isFrom = keyword === 'SELECT' || keyword === 'DELETE';
  return `${keyword} ${isFrom ? 'from' : 'on'} ${tableOf(statement)}`;
}

/** All pairs of an item of the first list and one of the second. */
export function pairsOf<T, U>(firsts: readonly T[], seconds: readonly U[]): (readonly [T, U])[] {
  return firsts.flatMap((first) => seconds.map((second) => [first, second] as const));
}
