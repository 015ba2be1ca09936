/** Interprets the operations that find a key missing or a queue empty. */
import { isRefusal, OUTCOME, type OpError, type OpTable } from '../../src/internal.js';
import { censusOf } from '../shared/census.js';
import { reviseDeletes } from './deletes.js';
import { saysNothingThere, type Certainty } from './replies.js';
import type { Meaning, Revision } from './revision.js';
import { DELETES, TAKES, type Terms } from './terms.js';

/** What clients return in place of a value. */
const ABSENCE_WORDS = ['empty', 'not-found', 'key-does-not-exist', 'key-not-found'];
const IF_UNSURE =
  'If that is what it means, record it as ok with the result null. If not, record another error, such as timeout.';
/** In a column of a table, the absence of a value. */
const NO_VALUE = -1;
const NOT_A_MEMBER: Meaning = { f: 'contains', type: 'ok', result: false };

/** What the operations of one name do. */
interface Role {
  readonly isRead: boolean;
  readonly isDelete: boolean;
  readonly isCas: boolean;
  /** A `contains` or `remove` of a set. */
  readonly testsMembership: boolean;
  /** Whether its error can mean that nothing is there. */
  readonly canFindNothing: boolean;
}

/**
 * Turns the answers that say "nothing is there" into reads that found nothing, and deletes into writes. `initial` is
 * the state of a key that was never written, or null. `isRun` says that faultline recorded the history itself. Its
 * clients report absence clearly, so an unclear error then stays a failure.
 */
export function reviseAbsence(revision: Revision, terms: Terms, initial: unknown, isRun: boolean): void {
  const { readName } = terms;
  if (readName === undefined) return;
  // An empty answer proves nothing if the queue may hold elements back.
  if (terms.mayWithhold) return;
  const { table } = revision;
  const roles = table.names.map((name) => roleOf(name, terms));
  const words = absenceWordsIn(table);
  if (words.length === 0 && !hasDeletesOrErrors(table, roles)) return;

  const { absences, deletes, readsNull, reportsMismatch } = new Survey(table, roles, words, isRun);
  const isTake = TAKES.includes(readName);
  // If the client reads null, a deleted key can be distinguished from one that has its initial value.
  const isAbsentNull = isTake || (deletes.length > 0 && readsNull);
  const foundNothing: Meaning = { f: readName, argument: null, type: 'ok', result: isAbsentNull ? null : initial };
  reviseDeletes(revision, deletes, terms, { initial, foundNothing, absences });

  const whether = `that means that ${isTake ? 'there was no element' : 'the key did not exist'}`;
  for (const [row, certainty] of absences) {
    const role = roles[table.f[row] as number] as Role;
    const meaning = role.testsMembership ? NOT_A_MEMBER : foundNothing;
    // An update that matches no row is "not found" too.
    const mayBeMismatch = role.isCas && !reportsMismatch && !mentionsKey(errorOf(table, row));
    if (certainty === 'surely' && !mayBeMismatch) {
      revision.likely.set(row, meaning);
    } else if (!isRun) {
      const asBefore = revision.likely.get(row) ?? {};
      revision.doubt({ row, whether, advice: IF_UNSURE }, { likely: meaning, least: asBefore });
    }
  }
}

function roleOf(name: string, { readName, writeName, checkedType }: Terms): Role {
  const canReplace = writeName !== undefined;
  const isRead = name === readName;
  const isDelete = canReplace && DELETES.includes(name);
  const isCas = name === 'cas';
  const testsMembership = checkedType === 'boolean' && (name === 'remove' || name === 'contains');
  const canFindNothing = isRead || isDelete || testsMembership || (isCas && canReplace);
  return { isRead, isDelete, isCas, testsMembership, canFindNothing };
}

/** The IDs of the words for absence that occur in a table. A word that is also an argument is an ordinary value. */
function absenceWordsIn({ values, argument, argument2 }: OpTable): readonly number[] {
  const isArgument = (id: number): boolean => argument.includes(id) || argument2.includes(id);
  return ABSENCE_WORDS.map((word) => values.find(word)).filter((id) => id >= 0 && !isArgument(id));
}

function hasDeletesOrErrors(table: OpTable, roles: readonly Role[]): boolean {
  return censusOf(table).some(({ errors }, name) => {
    const { isDelete, canFindNothing } = roles[name] as Role;
    return isDelete || (canFindNothing && errors > 0);
  });
}

/** What one pass over a table shows about absence. */
class Survey {
  /** The rows whose result or error says that nothing is there. */
  readonly absences = new Map<number, Certainty>();
  readonly deletes: number[] = [];
  /** Whether any read returned null. */
  readsNull = false;
  /** Whether the client reports a cas that met another value differently from one that met no key. */
  reportsMismatch = false;

  readonly #table: OpTable;
  readonly #isRun: boolean;
  /** A history has few distinct errors, and matching the words of one is slow. */
  readonly #certaintyByError = new Map<string, Certainty>();

  /** `roles` has an entry for each name of the table. `words` are the IDs of the results that mean absence. */
  constructor(table: OpTable, roles: readonly Role[], words: readonly number[], isRun: boolean) {
    this.#table = table;
    this.#isRun = isRun;
    const { size, f, outcome, values, result, result2 } = table;
    const nullId = values.find(null);
    for (let row = 0; row < size; row++) {
      const role = roles[f[row] as number] as Role;
      if (role.isDelete) this.deletes.push(row);
      if (outcome[row] === OUTCOME.fail) this.#noteFailure(row, role);
      else if (outcome[row] === OUTCOME.info && role.isRead && !isRun) this.#noteUnknownRead(row, role);
      const readOneValue = role.isRead && outcome[row] === OUTCOME.ok && result2[row] === NO_VALUE;
      if (!readOneValue) continue;
      if (result[row] === nullId) this.readsNull = true;
      else if (words.length > 0 && words.includes(result[row] as number)) this.absences.set(row, 'surely');
    }
  }

  /** A harness that takes every error for an unknown outcome does so with "no such key" too. */
  #noteUnknownRead(row: number, role: Role): void {
    const { names, f } = this.#table;
    // To say that such an operation took nothing would rule out what the history allows.
    if (TAKES.includes(names[f[row] as number] as string)) return;
    this.#noteFailure(row, role);
    if (this.absences.has(row)) this.absences.set(row, 'maybe');
  }

  #noteFailure(row: number, { isCas, canFindNothing }: Role): void {
    const { names, f, result, result2 } = this.#table;
    const hasError = result[row] !== NO_VALUE;
    if (isCas && !hasError) this.reportsMismatch = true;
    if (!hasError || !canFindNothing) return;

    const errorId = `${f[row]} ${result[row]} ${result2[row]}`;
    if (!this.#certaintyByError.has(errorId)) {
      const error = errorOf(this.#table, row);
      const certainty = saysNothingThere(names[f[row] as number] as string, error, this.#isRun);
      this.#certaintyByError.set(errorId, certainty);
      if (isCas && certainty === undefined && isRefusal('cas', error)) this.reportsMismatch = true;
    }
    const certainty = this.#certaintyByError.get(errorId);
    if (certainty !== undefined) this.absences.set(row, certainty);
  }
}

/** A row that failed has the code and the message of its error in place of a result. */
function errorOf({ values, result, result2 }: OpTable, row: number): OpError {
  const textOf = (id = -1): string => (id < 0 ? '' : (values.value(id) as string));
  return { code: textOf(result[row]), message: textOf(result2[row]) };
}

function mentionsKey(error: OpError): boolean {
  return /key/i.test(JSON.stringify(error));
}
