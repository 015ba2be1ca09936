import { FaultlineError, listsOf, OUTCOME, type ListBuilder, type OpTable } from '../../src/internal.js';
import { showOperation } from '../shared/words.js';
import { BadStep, initialRowsIn, isQuery, statementOf, type Statement } from './statements.js';

/** Elle's name for the operation that inserts the first rows, which every transaction is trusted to see. */
export const INIT = 'init';

/**
 * The statements of each operation, with their results if it succeeded. Throws a usage error for an operation that is
 * not such a transaction, unless it failed.
 */
export function transactionsIn(table: OpTable): (readonly Statement[])[] {
  const lists = listsOf(table);
  const asked = readerOf(lists, false);
  const answered = readerOf(lists, true);
  const init = table.names.indexOf(INIT);
  const statementsOf = (txn: number): readonly Statement[] => {
    if (table.f[txn] === init) return initialRowsIn(lists.valueAt(2 * txn));
    if (table.outcome[txn] !== OUTCOME.ok) return asked(2 * txn);
    const statements = answered(2 * txn + 1);
    if (repeats(statements, asked(2 * txn))) return statements;
    throw new BadStep('it must return the steps that it was given, with the results filled in');
  };
  const transactions: (readonly Statement[])[] = [];
  for (let txn = 0; txn < table.size; txn++) {
    try {
      transactions.push(statementsOf(txn));
    } catch (error) {
      if (!(error instanceof BadStep)) throw error;
      if (table.outcome[txn] !== OUTCOME.fail) throw refusal(table, txn, error);
      transactions.push([]);
    }
  }
  if (transactions.some(({ length }) => length > 0) && transactions.every((each) => each.every(isOfRegister)))
    throw new FaultlineError('model-operation', 'the history has no query by a predicate, and inserts no row', {
      kind: 'usage',
    });
  return transactions;
}

/** Whether a statement is Elle's read or write of a single row, which the model multi-register has too. */
function isOfRegister(statement: Statement): boolean {
  return isQuery(statement) ? statement.predicate.id !== undefined : statement.mayCreate === true;
}

/** Returns a function that reads the statements of an event. Equal steps share one statement. */
function readerOf(lists: ListBuilder, hasResults: boolean): (event: number) => readonly Statement[] {
  const byId = new Array<Statement | undefined>(lists.values.size).fill(undefined);
  const read = (id: number): Statement => (byId[id] ??= statementOf(lists.values.value(id), hasResults));
  return (event) => {
    const statements = lists.mapItems(event, read);
    if (statements === undefined) throw new BadStep('its value is not a list of steps');
    return statements;
  };
}

function repeats(answered: readonly Statement[], asked: readonly Statement[]): boolean {
  return answered.length === asked.length && answered.every((statement, i) => isSame(statement, asked[i]!));
}

function isSame(a: Statement, b: Statement): boolean {
  if (a.f !== b.f) return false;
  if (isQuery(a) && isQuery(b)) return a.predicate.from === b.predicate.from && a.predicate.to === b.predicate.to;
  return !isQuery(a) && !isQuery(b) && a.id === b.id && a.bucket === b.bucket;
}

function refusal(table: OpTable, txn: number, { message }: BadStep): FaultlineError {
  const operation = showOperation(table.operation(txn));
  return new FaultlineError('model-operation', `${operation} is not an operation of the model predicates: ${message}`, {
    kind: 'usage',
    hint:
      'Its steps are ["insert", id, bucket], ["update", id, bucket], ["delete", id, null] and ' +
      '["select", [from, to], rows], where each row is [id, bucket].',
  });
}
