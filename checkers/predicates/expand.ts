/**
 * Turns each query into reads of single rows, so that the checker of isolation can judge it. A row is a register, and
 * has at most three states: not yet inserted, inserted, and changed. Its absence from a result is a read too.
 */
import { doubled, INITIAL, OUTCOME, type OpTable } from '../../src/internal.js';
import { MARK, NONE, type Mark, type Queries, type QueriedTransactions } from '../isolation/steps.js';
import { Rows, type Row, type Write } from './rows.js';
import { isQuery, matches, type Change, type FoundRow, type Predicate, type Query } from './statements.js';
import { INIT } from './transactions.js';

/** The id of a row that a delete by a predicate has counted, although no such row was written. */
export const UNNAMED_ROW = '?';

export interface Expansion extends QueriedTransactions {
  readonly queries: Queries;
  readonly rows: Rows;
  /** The first transaction with a query that does not show which state of a row it saw. That read is left out. */
  readonly unclear: number | undefined;
}

/** Throws a usage error if the history does not have the form that `Rows` needs. */
export function expand(table: OpTable): Expansion {
  return new Expander(table).expand();
}

/** Whether a row meets a predicate after a write that did not fail. */
function canMatch(predicate: Predicate, { id, insert, change }: Row): boolean {
  return matches(predicate, id, insert?.bucket ?? null) || matches(predicate, id, change?.bucket ?? null);
}

class Expander {
  readonly #table: OpTable;
  readonly #rows: Rows;
  readonly #firstStep: Int32Array;
  #steps = 0;
  #isWrite: Uint8Array;
  #mark: Uint8Array;
  #key: Int32Array;
  #value: Int32Array;
  #place: Int32Array;
  /** The buckets that were returned but never written. Their versions follow those of the writes. */
  readonly #unwritten: number[] = [];
  #unclear: number | undefined;

  /** The transaction and the statement at hand, and the number of the query. */
  #txn = 0;
  #statement = 0;
  #query = 0;
  /** For each row, the last query that returned it. */
  readonly #returnedIn: number[];
  /** For each transaction, the last query that returned a row that it inserted, and the last that lacked one. */
  readonly #shownIn: Int32Array;
  readonly #lackedIn: Int32Array;
  /** The same for a lack that not even a failed transaction explains. */
  readonly #missedIn: Int32Array;

  constructor(table: OpTable) {
    this.#table = table;
    this.#rows = new Rows(table);
    this.#firstStep = new Int32Array(table.size + 1);
    // Only foreign and duplicate rows need more. Memory that is never touched costs nothing.
    const steps = this.#rows.pairs + this.#rows.writes.length + 1;
    this.#isWrite = new Uint8Array(steps);
    this.#mark = new Uint8Array(steps);
    this.#key = new Int32Array(steps);
    this.#value = new Int32Array(steps);
    this.#place = new Int32Array(steps);
    this.#returnedIn = new Array<number>(this.#rows.all.length).fill(0);
    this.#shownIn = new Int32Array(table.size);
    this.#lackedIn = new Int32Array(table.size);
    this.#missedIn = new Int32Array(table.size);
  }

  expand(): Expansion {
    for (let txn = 0; txn < this.#table.size; txn++) {
      this.#addTransaction(txn);
      this.#firstStep[txn + 1] = this.#steps;
    }
    return this.#result();
  }

  #addTransaction(txn: number): void {
    const statements = this.#rows.statements[txn]!;
    this.#txn = txn;
    for (let place = 0; place < statements.length; place++) {
      const statement = statements[place]!;
      const write = this.#rows.writeAt(txn, place);
      this.#statement = place;
      if (isQuery(statement) && statement.result !== undefined) this.#addQuery(statement);
      if (!isQuery(statement) && write === undefined) this.#addChangeOfFailedRow(statement);
      if (write === undefined) continue;
      const isDoubtful = isQuery(statement) && statement.result === undefined;
      this.#isWrite[this.#steps] = 1;
      this.#add(write.row, write.version, isDoubtful ? MARK.doubtful : MARK.plain);
    }
  }

  /** A statement that succeeds in changing a row has read it. */
  #addChangeOfFailedRow({ id }: Change): void {
    const row = this.#rows.named(id, this.#txn);
    const [failed] = row.failed;
    if (failed !== undefined && this.#table.outcome[this.#txn] === OUTCOME.ok)
      this.#add(row, failed.version, MARK.plain);
  }

  #addQuery(query: Query): void {
    const { predicate } = query;
    const number = ++this.#query;
    const firstStep = this.#steps;
    for (const found of this.#rowsFoundBy(query))
      this.#addReturned(predicate, this.#rows.named(found[0], this.#txn), found[1], firstStep);
    const rows = this.#rows.around(this.#txn);
    const absent = rows.filter((row) => this.#returnedIn[row.key] !== number && canMatch(predicate, row));
    for (const row of absent) this.#noteLack(predicate, row);
    for (const row of absent) this.#addAbsent(predicate, row);
  }

  #rowsFoundBy(query: Query): readonly FoundRow[] {
    const { result = [], predicate } = query;
    if (typeof result !== 'number') return result;
    if (result === 0) return [];
    const target = this.#rows.targetOf(query, this.#txn);
    const unnamed: FoundRow = [UNNAMED_ROW, predicate.from];
    if (target === undefined || result !== 1) return [unnamed];
    return [[target.id, (target.insert ?? target.failed[0])?.bucket ?? predicate.from]];
  }

  #addReturned(predicate: Predicate, row: Row, bucket: number, firstStep: number): void {
    const write = this.#writeOf(row, bucket);
    const isAgain = this.#returnedIn[row.key] === this.#query;
    this.#returnedIn[row.key] = this.#query;
    if (write === undefined) {
      const version = this.#rows.writes.length + this.#unwritten.push(bucket) - 1;
      this.#add(row, version, MARK.foreign);
    } else if (!matches(predicate, row.id, bucket)) {
      this.#add(row, write.version, MARK.foreign);
    } else if (isAgain && this.#value.subarray(firstStep, this.#steps).includes(write.version)) {
      this.#add(row, write.version, MARK.repeated);
    } else {
      if (write === row.insert) this.#shownIn[write.txn] = this.#query;
      this.#add(row, write.version, MARK.plain);
    }
  }

  /** The write that put a row into a bucket, preferably one that did not fail. */
  #writeOf({ insert, change, failed }: Row, bucket: number): Write | undefined {
    if (insert?.bucket === bucket && this.#wasSent(insert)) return insert;
    if (change?.bucket === bucket && this.#wasSent(change)) return change;
    return failed.find((write) => write.bucket === bucket && this.#wasSent(write));
  }

  /** Notes if a row can be absent only because the query did not see its insert. */
  #noteLack(predicate: Predicate, row: Row): void {
    const { insert } = row;
    if (insert === undefined || !matches(predicate, row.id, insert.bucket)) return;
    if (this.#removes(row.change, predicate)) return;
    this.#lackedIn[insert.txn] = this.#query;
    if (this.#failedRemoval(row, predicate) === undefined) this.#missedIn[insert.txn] = this.#query;
  }

  #addAbsent(predicate: Predicate, row: Row): void {
    const { id, insert, change } = row;
    if (insert === undefined) return;
    const startsInside = matches(predicate, id, insert.bucket);
    const endsInside = change === undefined ? startsInside : matches(predicate, id, change.bucket);
    // The absence of a single row concerns no predicate.
    const absent = predicate.id === undefined ? MARK.absent : MARK.plain;
    if (insert.txn === this.#txn) {
      if (startsInside && insert.place < this.#statement) this.#add(row, INITIAL, absent);
    } else if (change?.txn === this.#txn && change.place < this.#statement) {
      if (endsInside) this.#add(row, INITIAL, absent);
    } else if (this.#hasSeen(insert)) {
      this.#addAbsentAfter(insert, predicate, absent);
    } else if (this.#lackedIn[insert.txn] === this.#query) {
      // If a later write explains the absence too, the query may have seen that one without the insert.
      if (!startsInside || !this.#removes(change, predicate)) this.#add(row, INITIAL, absent);
    } else {
      this.#unclear ??= this.#txn;
    }
  }

  /** Adds the read of an absent row whose insert the query has seen. */
  #addAbsentAfter(insert: Write, predicate: Predicate, absent: Mark): void {
    const { row } = insert;
    const { change } = row;
    let seen: Write | undefined = insert;
    if (matches(predicate, row.id, insert.bucket))
      seen = this.#removes(change, predicate) ? change : this.#failedRemoval(row, predicate);
    if (seen === undefined) {
      const latest = change !== undefined && this.#mayHaveSeen(change) ? change : insert;
      this.#add(row, latest.version, MARK.missed);
    } else if (this.#missedIn[insert.txn] !== this.#query) {
      // A scan that has missed one row of a transaction may have missed this one too.
      this.#add(row, seen.version, absent);
    }
  }

  /** A query that returned one row that a transaction inserted is taken to have seen all its inserts. */
  #hasSeen(insert: Write): boolean {
    const { txn } = insert;
    const { names, f, outcome } = this.#table;
    if (this.#shownIn[txn] === this.#query) return true;
    return names[f[txn]!] === INIT && outcome[txn] === OUTCOME.ok && this.#wasSent(insert);
  }

  /** Whether a write can be the reason why the query did not return its row. */
  #removes(write: Write | undefined, predicate: Predicate): boolean {
    return write !== undefined && !matches(predicate, write.row.id, write.bucket) && this.#mayHaveSeen(write);
  }

  #failedRemoval({ failed, insert }: Row, predicate: Predicate): Write | undefined {
    if (failed.length === 0) return undefined;
    const isChange = ({ txn, place }: Write): boolean => this.#rows.statements[txn]![place]!.f !== 'insert';
    return failed.find((write) => write.txn !== insert?.txn && isChange(write) && this.#removes(write, predicate));
  }

  #mayHaveSeen(write: Write): boolean {
    return write.txn === this.#txn ? write.place < this.#statement : this.#wasSent(write);
  }

  /** At any level, a transaction can see only writes that were sent before it ended. */
  #wasSent({ txn }: Write): boolean {
    const { invoked, completed, hasTime = true } = this.#table;
    return !hasTime || invoked[txn]! < completed[this.#txn]!;
  }

  #add(row: Row, version: number, mark: Mark): void {
    const step = this.#steps++;
    this.#key[step] = row.key;
    this.#value[step] = version;
    this.#mark[step] = mark;
    this.#place[step] = this.#statement;
    if (this.#steps < this.#key.length) return;
    this.#isWrite = doubled(this.#isWrite);
    this.#mark = doubled(this.#mark);
    this.#key = doubled(this.#key);
    this.#value = doubled(this.#value);
    this.#place = doubled(this.#place);
  }

  #result(): Expansion {
    const table = this.#table;
    const rows = this.#rows;
    const steps = this.#steps;
    const unwritten = this.#unwritten;
    const { size, process, outcome, invoked, completed, events } = table;
    const insertOf = (write: Write): number => (write === write.row.change ? write.row.insert!.version : NONE);
    return {
      size,
      process,
      outcome,
      invoked,
      completed,
      events,
      operation: (txn) => table.operation(txn),
      hasLists: false,
      hasTime: table.hasTime ?? true,
      firstStep: this.#firstStep,
      isWrite: this.#isWrite.subarray(0, steps),
      key: this.#key.subarray(0, steps),
      value: this.#value.subarray(0, steps),
      keys: rows.all.length,
      versions: rows.writes.length + unwritten.length,
      listParent: new Int32Array(0),
      listLast: new Int32Array(0),
      keyName: (key) => ({ group: table.keys[rows.all[key]!.group], name: rows.all[key]!.id }),
      versionValue: (version) => rows.writes[version]?.bucket ?? unwritten[version - rows.writes.length] ?? null,
      queries: {
        mark: this.#mark.subarray(0, steps),
        place: this.#place.subarray(0, steps),
        insertOf: new Int32Array(rows.writes.map(insertOf)),
      },
      rows,
      unclear: this.#unclear,
    };
  }
}
