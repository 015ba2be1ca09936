/** Doubts what stands in for the result of a record that has none. */
import { OUTCOME, STAND_INS, type Operation, type OpTable } from '../../src/internal.js';
import { withUnknownResult } from '../own-model/missing-results.js';
import type { Doubt } from './doubts.js';

/** The built-in operations that return something, and take no argument. A record may have the answer as its value. */
const QUERIES: readonly string[] = ['read', 'get', 'dequeue', 'pop', 'extract-min', 'generate'];
/** The other built-in operations whose results are checked. */
const ANSWERED: readonly string[] = ['add', 'append', 'contains', 'propose'];
/** Those that may be refused. If other records say `true`, a missing result may stand for `false`. */
const REFUSABLE: readonly string[] = ['cas', 'acquire', 'remove'];

/** No doubt, or one about all the records whose missing results matter to the model. */
export function missingResultDoubts(table: OpTable, isOwnModel: boolean, blamed: number): readonly Doubt[] {
  const rows = guessedRows(table, isOwnModel);
  if (rows.length === 0) return [];
  const events = new Set(rows.map((row) => table.completed[row]));
  const weakened = isOwnModel ? withUnknownResult : withUnknownOutcome;
  const isGuessed = ({ completion }: Operation): boolean => events.has(completion?.index ?? -1);
  const nearest = rows.includes(blamed) ? blamed : rows.find((row) => table.key[row] === table.key[blamed]);
  const doubt: Doubt = {
    brief: 'The verdict depends on a result that is not recorded.',
    row: nearest ?? (rows[0] as number),
    cause: 'has no result in its record',
    question: 'Is its result unknown?',
    edit: 'give each record its result, or the type info',
    rewrite: (operations) => operations.map((operation) => (isGuessed(operation) ? weakened(operation) : operation)),
    changed: rows,
    denial: { option: 'asRecorded', condition: 'a missing result is the value of its record, or else null' },
  };
  return [doubt];
}

function guessedRows(table: OpTable, isOwnModel: boolean): readonly number[] {
  const { withoutResult } = table;
  if (withoutResult === undefined) return [];
  const { size, names, f, outcome, completed } = table;
  const matters = names.map((name) => isOwnModel || [QUERIES, ANSWERED, REFUSABLE].some((all) => all.includes(name)));
  const lacking: number[] = [];
  // Events always have their answer as the value, so they say nothing about the whole operations of another file.
  const ofEvents = new Set<string>();
  const ofRecords = new Set<string>();
  const answeredLike = (row: number) => (table.isOfWholeRecord?.(completed[row] as number) ? ofRecords : ofEvents);
  for (let row = 0; row < size; row++) {
    if (outcome[row] !== OUTCOME.ok || matters[f[row] as number] !== true) continue;
    const name = names[f[row] as number] as string;
    const answered = answeredLike(row);
    if (withoutResult[completed[row] as number]) lacking.push(row);
    else if (!answered.has(name) && isAnswer(name, table.operation(row))) answered.add(name);
  }
  return lacking.filter((row) => {
    const name = names[f[row] as number] as string;
    if (isOwnModel) return true;
    if (!QUERIES.includes(name)) return answeredLike(row).has(name);
    if (withoutResult[completed[row] as number] === STAND_INS.nothing) return true;
    // A value of null is the answer, unless other records have theirs as a result.
    return answeredLike(row).has(name) && table.operation(row).invoke.value === null;
  });
}

/** Whether a result shows that the records of this name keep their answers apart from their values. */
function isAnswer(name: string, { invoke, completion }: Operation): boolean {
  if (REFUSABLE.includes(name)) return completion?.value === true;
  return completion?.value !== null && completion?.value !== invoke.value;
}

function withUnknownOutcome({ invoke, completion }: Operation): Operation {
  return { invoke, ...(completion && { completion: { ...completion, type: 'info', value: invoke.value } }) };
}
