/** Collects the versions of each row from the statements of all transactions. */
import { FaultlineError, OUTCOME, showCount, type OpTable } from '../../src/internal.js';
import { showOperation, showValue } from '../shared/words.js';
import { isQuery, matches, type Change, type Query, type RowId, type Statement } from './statements.js';
import { transactionsIn } from './transactions.js';

/** Each query is compared with each row of its group. Beyond this many pairs, the check would need gigabytes. */
export const MAX_PAIRS = 50_000_000;

const NO_WRITES: readonly Write[] = [];

const ONE_CHANGE =
  'Insert each row once, and update or delete it at most once, in a later transaction and to another bucket. ' +
  'Only then does a query show which version it saw.';

const FIRST_ROWS = 'Begin the history with an operation init whose value lists the first rows, each as [id, bucket].';

/** A version of a row, with the statement that wrote it. */
export interface Write {
  readonly version: number;
  readonly row: Row;
  /** The transaction, as a row of the table of operations, and the position of the statement in it. */
  readonly txn: number;
  readonly place: number;
  /** Null if the row was deleted. */
  readonly bucket: number | null;
}

export interface Row {
  readonly id: RowId;
  /** The number of the register that stands for it. */
  readonly key: number;
  readonly group: number;
  /** The writes of transactions that did not fail. */
  insert: Write | undefined;
  change: Write | undefined;
  failed: readonly Write[];
}

/** The rows of a history. A group is the key of an operation, and has rows of its own. */
export class Rows {
  /** The statements of each transaction, with their results if it succeeded. */
  readonly statements: (readonly Statement[])[];
  /** By key and by version. */
  readonly all: Row[] = [];
  readonly writes: Write[] = [];
  /** The number of pairs of a query and a row of its group. */
  readonly pairs: number;
  /** For each transaction, the number of its first statement, and for each statement, its version plus one. */
  readonly #firstStatement: Int32Array;
  readonly #versionOf: Int32Array;
  readonly #table: OpTable;
  readonly #groups: readonly Row[][];
  readonly #byId: readonly Map<RowId, Row>[];

  /** Throws a usage error for an operation that is not such a transaction, and for a row that changes twice. */
  constructor(table: OpTable) {
    this.#table = table;
    this.#groups = table.keys.map(() => []);
    this.#byId = table.keys.map(() => new Map());
    this.statements = transactionsIn(table);
    this.#firstStatement = new Int32Array(table.size + 1);
    for (let txn = 0; txn < table.size; txn++)
      this.#firstStatement[txn + 1] = this.#firstStatement[txn]! + this.statements[txn]!.length;
    this.#versionOf = new Int32Array(this.#firstStatement[table.size]!);
    // A change needs the insert of its row, which a later transaction may have sent.
    const changes = this.#addInserts();
    this.#addChanges('update', changes);
    this.#addChanges('delete', changes);
    this.pairs = this.#countPairs();
    // A delete whose count is known rules out the attempts whose count is not.
    this.#addChanges('delete-where', changes, (txn) => table.outcome[txn] === OUTCOME.ok);
    this.#addChanges('delete-where', changes, (txn) => table.outcome[txn] !== OUTCOME.ok);
  }

  /** The rows that the queries of a transaction could return. */
  around(txn: number): readonly Row[] {
    return this.#groups[this.#table.key[txn]!]!;
  }

  /** What a statement wrote or may have written, if anything. */
  writeAt(txn: number, place: number): Write | undefined {
    const next = this.#versionOf[this.#firstStatement[txn]! + place]!;
    return next === 0 ? undefined : this.writes[next - 1];
  }

  /** Returns the row with this id in the group of a transaction. If none is known, it is a row without versions. */
  named(id: RowId, txn: number): Row {
    const group = this.#table.key[txn]!;
    const byId = this.#byId[group]!;
    let row = byId.get(id);
    if (row === undefined) {
      row = { id, key: this.all.length, group, insert: undefined, change: undefined, failed: NO_WRITES };
      this.all.push(row);
      byId.set(id, row);
    }
    return row;
  }

  /** The only row that a delete by this predicate can find, if there is one. */
  targetOf({ predicate }: Query, txn: number): Row | undefined {
    const canMatch = ({ id, insert, change, failed }: Row): boolean =>
      [insert, change, ...failed].some((write) => write !== undefined && matches(predicate, id, write.bucket));
    const [target, other] = this.around(txn).filter(canMatch);
    if (other === undefined) return target;
    throw usageError(
      `${this.#name(txn)} deletes by a predicate that several rows can match, and its count does not say which did`,
      'Delete from a range that only one row ever enters.',
    );
  }

  /** Returns the transaction and the position of each other statement that may write, one after the other. */
  #addInserts(): readonly number[] {
    const changes: number[] = [];
    for (let txn = 0; txn < this.statements.length; txn++) {
      const statements = this.statements[txn]!;
      for (let place = 0; place < statements.length; place++) {
        const statement = statements[place]!;
        if (statement.f === 'insert')
          this.#write(this.named(statement.id, txn), 'insert', txn, place, statement.bucket);
        else if (!isQuery(statement) || statement.f === 'delete-where') changes.push(txn, place);
      }
    }
    return changes;
  }

  #addChanges(f: Statement['f'], changes: readonly number[], isDue?: (txn: number) => boolean): void {
    for (let i = 0; i < changes.length; i += 2) {
      const txn = changes[i]!;
      const place = changes[i + 1]!;
      const statement = this.statements[txn]![place]!;
      if (statement.f !== f || isDue?.(txn) === false) continue;
      if (isQuery(statement)) this.#addDeleteWhere(statement, txn, place);
      else this.#addChange(statement, txn, place);
    }
  }

  #addDeleteWhere(query: Query, txn: number, place: number): void {
    const { outcome } = this.#table;
    const row = this.targetOf(query, txn);
    if (row?.insert === undefined || query.result === 0) return;
    // Without a count, the delete may have found its row, unless another one has.
    const isTaken = row.change !== undefined && outcome[row.change.txn] === OUTCOME.ok;
    if (outcome[txn] !== OUTCOME.info || !isTaken) this.#write(row, 'change', txn, place, null);
  }

  #addChange(change: Change, txn: number, place: number): void {
    const row = this.named(change.id, txn);
    if (row.insert !== undefined) return this.#write(row, 'change', txn, place, change.bucket);
    if (change.mayCreate === true) {
      this.statements[txn] = this.statements[txn]!.with(place, { ...change, f: 'insert' });
      return this.#write(row, 'insert', txn, place, change.bucket);
    }
    // If the only inserts have failed, a change that succeeds is a violation.
    if (this.#table.outcome[txn] === OUTCOME.ok && row.failed.length === 0)
      throw usageError(`${this.#name(txn)} changes row ${showValue(row.id)}, which was never inserted`, FIRST_ROWS);
  }

  #write(row: Row, role: 'insert' | 'change', txn: number, place: number, bucket: number | null): void {
    const write = { version: this.writes.length, row, txn, place, bucket };
    if (row.insert === undefined && row.failed.length === 0) this.#groups[row.group]!.push(row);
    this.#versionOf[this.#firstStatement[txn]! + place] = this.writes.push(write);
    if (this.#table.outcome[txn] === OUTCOME.fail) {
      // Attempts that differ only in their transaction explain the same results, and the first explains the most.
      const isRepeated = row.failed.some((other) => other.bucket === bucket && other.txn < txn);
      if (!isRepeated) row.failed = [...row.failed, write];
      return;
    }
    const { insert } = row;
    const isAmbiguous = role === 'change' && (insert?.txn === txn || insert?.bucket === bucket);
    const rival = row[role] ?? (isAmbiguous ? insert : undefined);
    if (rival !== undefined) throw this.#changedTwice(rival, write);
    row[role] = write;
  }

  #changedTwice(first: Write, second: Write): FaultlineError {
    const row = `row ${showValue(first.row.id)}`;
    const one = this.#name(first.txn);
    const other = this.#name(second.txn);
    const problem = first.txn === second.txn ? `${one} writes ${row} twice` : `both ${one} and ${other} write ${row}`;
    return usageError(problem, ONE_CHANGE);
  }

  #countPairs(): number {
    let pairs = 0;
    for (let txn = 0; txn < this.statements.length; txn++) {
      for (const statement of this.statements[txn]!) if (isQuery(statement)) pairs += this.around(txn).length;
    }
    if (pairs <= MAX_PAIRS) return pairs;
    throw usageError(
      `the history has ${showCount(pairs)} pairs of a query and a row of its group, and at most ` +
        `${showCount(MAX_PAIRS)} can be checked`,
      'In a run, lower --time or --rate. In a file, give the operations a new key after every few dozen rows.',
    );
  }

  #name(txn: number): string {
    return showOperation(this.#table.operation(txn));
  }
}

function usageError(message: string, hint: string): FaultlineError {
  return new FaultlineError('model-operation', message, { kind: 'usage', hint });
}
