/** Interprets the results of writes and other changes: refusals, stored values and mere acknowledgments. */
import { OUTCOME, Pairs, type OpTable } from '../../src/internal.js';
import { censusOf } from '../shared/census.js';
import { replyOf, type Reply } from './replies.js';
import { isPair, type Doubt, type Meaning, type Revision } from './revision.js';
import { AS_WRITTEN, adoptStoredResults } from './stored-results.js';
import { CONDITIONAL_CHANGES, type Terms } from './terms.js';

const TOOK_EFFECT: Omit<Doubt, 'row'> = {
  whether: 'it took effect',
  advice: 'Record it as fail if it had no effect, as info if that is unknown, or else as ok with true.',
};
const CONTRADICTION: Omit<Doubt, 'row'> = {
  whether: 'the invocation or the completion is right: they contradict each other',
  advice: AS_WRITTEN,
};

/** Turns refusals into failures, and takes the value of a change from its completion if that is what was stored. */
export function reviseResults(revision: Revision, terms: Terms, initial: unknown): void {
  const { names } = revision.table;
  const { stores = [], changes = [] } = terms;
  const isChange = names.map((name) => stores.includes(name) || changes.includes(name));
  if (!hasResultsToInterpret(revision.table, isChange, terms)) return;

  const unexplained = reviseReplies(revision, terms, isChange);
  const counts = reviseCounts(revision, unexplained);
  // A string that was appended to is no longer what any operation stored.
  const isAppendedString = terms.writeName !== undefined && names.includes('append');
  if (!isAppendedString) {
    const writes = unexplained.filter((row) => stores.includes(revision.name(row)) && !counts.has(row));
    reviseWrites(revision, terms, writes, initial);
  }
  for (const row of unexplained) {
    if (!revision.likely.has(row)) revision.withOtherResults.add(revision.name(row));
  }
}

/** Whether any change returned something other than its argument, null, or a boolean that the model checks. */
function hasResultsToInterpret(table: OpTable, isChange: readonly boolean[], { checkedType }: Terms): boolean {
  return censusOf(table).some(({ ok, echoes, nulls, booleans }, name) => {
    const plain = echoes + nulls + (checkedType === 'boolean' ? booleans : 0);
    return isChange[name] === true && ok > plain;
  });
}

/** Revises the changes whose results report a refusal or an error. Returns those whose results are not understood. */
function reviseReplies(revision: Revision, terms: Terms, isChange: readonly boolean[]): readonly number[] {
  const { size, f, outcome, values, argument, argument2, result, result2 } = revision.table;
  const nullId = values.find(null);
  const unexplained: number[] = [];
  for (let row = 0; row < size; row++) {
    if (outcome[row] !== OUTCOME.ok || !isChange[f[row] as number]) continue;
    const isEchoOrNull =
      result[row] === argument[row] ? result2[row] === argument2[row] : result[row] === nullId && result2[row] === -1;
    if (isEchoOrNull || isCheckedByModel(revision, terms, row)) continue;

    const reply = replyTo(revision, row);
    if (reply === 'refused') reviseRefusal(revision, terms, row);
    else if (reply === 'error') revision.doubt({ row, ...TOOK_EFFECT }, { likely: {}, least: { type: 'info' } });
    else if (reply === 'done') continue;
    else if (differsInOldValue(revision, row)) reviseOldValue(revision, row);
    else unexplained.push(row);
  }
  return unexplained;
}

function isCheckedByModel(revision: Revision, { checkedType, stores }: Terms, row: number): boolean {
  const result = revision.result(row);
  if (typeof result !== checkedType) return false;
  const mayBeStoredValue =
    typeof result === 'number' && stores?.includes(revision.name(row)) === true && revision.argument(row) === null;
  return !mayBeStoredValue;
}

/** A cas may return a list of a flag and a value, such as [false, 7]. The flag is then its reply. */
function replyTo(revision: Revision, row: number): Reply {
  const name = revision.name(row);
  const result = revision.result(row);
  if (name !== 'cas' || !Array.isArray(result)) return replyOf(name, result);
  const argument = revision.argument(row);
  const mayBeFromAndTo = isPair(result) && isPair(argument) && argument.some(isBoolean);
  return replyOf(name, mayBeFromAndTo ? result : (result.find(isBoolean) ?? result));
}

function isBoolean(value: unknown): value is boolean {
  return typeof value === 'boolean';
}

function reviseRefusal(revision: Revision, { writeName }: Terms, row: number): void {
  // Some stores answer a write with whether the key was new.
  if (revision.name(row) === writeName)
    revision.doubt({ row, ...TOOK_EFFECT }, { likely: { type: 'fail' }, least: { type: 'info' } });
  else revision.likely.set(row, { type: 'fail' });
}

/** Whether this is a cas whose completion repeats the new value, but has another old one. */
function differsInOldValue(revision: Revision, row: number): boolean {
  const { argument2, result2 } = revision.table;
  return revision.name(row) === 'cas' && result2[row] !== -1 && result2[row] === argument2[row];
}

/** The completion of a cas may supply an old value that the invocation left open. */
function reviseOldValue(revision: Revision, row: number): void {
  const [from] = revision.argument(row) as readonly unknown[];
  if (from === null) revision.likely.set(row, { argument: revision.result(row) });
  else revision.obstacle ??= { row, ...CONTRADICTION };
}

/** A conditional change that only ever returns 0 or 1 may count the rows that it changed. Returns those changes. */
function reviseCounts(revision: Revision, unexplained: readonly number[]): ReadonlySet<number> {
  const counts = new Set<number>();
  for (const name of CONDITIONAL_CHANGES) {
    const rows = unexplained.filter((row) => revision.name(row) === name);
    const zeros = rows.filter((row) => revision.result(row) === 0);
    const ones = rows.filter((row) => revision.result(row) === 1);
    if (zeros.length + ones.length < rows.length) continue;
    // Without a 1, the 0 may as well be a status.
    const likely: Meaning = ones.length > 0 ? { type: 'fail' } : {};
    for (const row of zeros) revision.doubt({ row, ...TOOK_EFFECT }, { likely, least: { type: 'info' } });
    for (const row of rows) counts.add(row);
  }
  return counts;
}

/** The results of these writes are the values that were stored, contradict their arguments, or only acknowledge. */
function reviseWrites(revision: Revision, terms: Terms, rows: readonly number[], initial: unknown): void {
  const [first] = rows;
  if (first === undefined) return;
  const wereStored = adoptStoredResults(revision, terms, rows, initial);
  if (wereStored || terms.writeName === undefined) return;
  if (contradictArguments(revision.table, rows)) revision.obstacle ??= { row: first, ...CONTRADICTION };
}

/** Whether these rows, at least one, are exceptions among writes that repeat their argument. */
function contradictArguments(table: OpTable, rows: readonly number[]): boolean {
  const { f, outcome, values, result, result2 } = table;
  const first = rows[0] as number;
  const name = f[first] as number;
  const { echoes, numbers, distinctNumbers } = tallyResults(table, name);
  if (echoes <= rows.length) return false;
  const areCounts = rows.every((row) => values.value(result[row] as number) === 1 && result2[row] === -1);
  const isOneStatus = f.every(
    (other, row) => other !== name || outcome[row] !== OUTCOME.ok || result[row] === result[first],
  );
  // Revisions never repeat within a key, and may equal the arguments by chance.
  const mayBeRevisions = numbers >= echoes && distinctNumbers === numbers;
  return !areCounts && !isOneStatus && !mayBeRevisions;
}

/** Counts the results of the operations of one name. Equal numbers of different keys are distinct. */
function tallyResults(table: OpTable, name: number): Record<'echoes' | 'numbers' | 'distinctNumbers', number> {
  const { size, f, key, outcome, values, argument, argument2, result, result2 } = table;
  const distinct = new Pairs();
  let echoes = 0;
  let numbers = 0;
  for (let row = 0; row < size; row++) {
    if (f[row] !== name || outcome[row] !== OUTCOME.ok) continue;
    if (result[row] === argument[row] && result2[row] === argument2[row]) echoes++;
    if (result2[row] !== -1 || typeof values.value(result[row] as number) !== 'number') continue;
    distinct.id(key[row] as number, result[row] as number);
    numbers++;
  }
  return { echoes, numbers, distinctNumbers: distinct.size };
}
