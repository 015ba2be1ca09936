/** Interprets the results of writes and other changes: refusals, stored values and mere acknowledgments. */
import { OUTCOME } from '../../src/index.js';
import { Pairs } from '../../src/internal.js';
import { censusOf, type Census } from '../shared/census.js';
import type { Revision } from './revision.js';
import { replyOf, type Terms } from './terms.js';

const CONDITIONAL = ['cas', 'acquire', 'release'];
const AS_FAILURE = 'Record it as fail if it had no effect, as info if that is unknown, or else as ok with true.';
const AS_WRITTEN = 'Record the value that was stored in the invocation too, or let the completion return null.';

const CONTRADICTS = 'the invocation or the completion is right: they contradict each other';

/** Turns refusals into failures, and takes the value of a change from its completion if that is what was stored. */
export function reviseResults(revision: Revision, terms: Terms, initial: unknown): void {
  const { size, names, f, outcome, values, argument, argument2, result, result2 } = revision.table;
  const { stores = [], changes = [], checks } = terms;
  const isChange = names.map((name) => stores.includes(name) || changes.includes(name));
  const saysMore = ({ ok, echoes, nulls, booleans }: Census, name: number): boolean =>
    isChange[name] === true && ok > echoes + nulls + (checks === 'boolean' ? booleans : 0);
  if (!censusOf(revision.table).some(saysMore)) return;
  const none = values.find(null);
  const others: number[] = [];
  for (let row = 0; row < size; row++) {
    if (outcome[row] !== OUTCOME.ok || !isChange[f[row] as number]) continue;
    if (result[row] === argument[row] ? result2[row] === argument2[row] : result[row] === none && result2[row] === -1)
      continue;
    const [name, returned] = [revision.name(row), revision.result(row)];
    const isOpen = stores.includes(name) && revision.argument(row) === null && typeof returned === 'number';
    if (typeof returned === checks && !isOpen) continue;
    const isFlagged = name === 'cas' && Array.isArray(returned) && !isSimilar(revision.argument(row), returned);
    const reply = replyOf(
      name,
      isFlagged ? (returned.find((part) => typeof part === 'boolean') ?? returned) : returned,
    );
    const doubt = { row, whether: 'it took effect', advice: AS_FAILURE };
    // Some stores answer a write with whether the key was new.
    if (reply === 'refused' && name === terms.replaces) revision.doubt(doubt, { type: 'fail' }, { type: 'info' });
    else if (reply === 'refused') revision.likely.set(row, { type: 'fail' });
    else if (reply === 'error') revision.doubt(doubt, {}, { type: 'info' });
    else if (reply === 'other' && !reviseExpected(revision, row)) others.push(row);
  }
  const counted = reviseCounts(revision, others);
  // A string that was appended to is no longer what any operation stored.
  const mayLearn = terms.replaces === undefined || !names.includes('append');
  const learned = others.filter((row) => mayLearn && stores.includes(revision.name(row)) && !counted.has(row));
  if (learned.length > 0 && areStored(revision, terms, learned, initial))
    for (const row of learned) {
      const stored = storedBy(revision, row, true);
      const [from, returned] = [(revision.argument(row) as unknown[] | null)?.[0], revision.result(row)];
      const value = revision.name(row) !== 'cas' ? stored : isPair(returned) ? returned : [from, stored];
      revision.likely.set(row, { argument: value, result: value });
    }
  else if (terms.replaces !== undefined && contradict(revision, learned))
    revision.obstacle ??= { row: learned[0] as number, whether: CONTRADICTS, advice: AS_WRITTEN };
  for (const row of others) if (!revision.likely.has(row)) revision.acknowledged.add(revision.name(row));
}

/** Handles a cas whose completion repeats the new value, but has another old one. Returns whether the row is one. */
function reviseExpected(revision: Revision, row: number): boolean {
  const { argument2, result2 } = revision.table;
  if (revision.name(row) !== 'cas' || result2[row] === -1 || result2[row] !== argument2[row]) return false;
  if ((revision.argument(row) as unknown[])[0] === null) revision.likely.set(row, { argument: revision.result(row) });
  else revision.obstacle ??= { row, whether: CONTRADICTS, advice: AS_WRITTEN };
  return true;
}

/** Whether these rows are exceptions among writes that repeat their argument. Revisions may do that by chance. */
function contradict({ table }: Revision, rows: readonly number[]): boolean {
  const { f, key, outcome, values, argument, argument2, result, result2 } = table;
  if (rows.length === 0) return false;
  const name = f[rows[0] as number];
  const returned = new Pairs();
  let [echoes, numbers] = [0, 0];
  for (let row = 0; row < f.length; row++) {
    if (f[row] !== name || outcome[row] !== OUTCOME.ok) continue;
    if (result[row] === argument[row] && result2[row] === argument2[row]) echoes++;
    if (result2[row] !== -1 || typeof values.value(result[row] as number) !== 'number') continue;
    returned.id(key[row] as number, result[row] as number);
    numbers++;
  }
  const isCount = rows.every((row) => values.value(result[row] as number) === 1 && result2[row] === -1);
  const status = result[rows[0] as number];
  const isStatus = f.every((other, row) => other !== name || outcome[row] !== OUTCOME.ok || result[row] === status);
  return echoes > rows.length && !isCount && !isStatus && (numbers < echoes || returned.size < numbers);
}

/** Whether a list that a cas returned may be its pair [from, to], rather than a flag and a value. */
function isSimilar(asked: unknown, returned: readonly unknown[]): boolean {
  return isPair(asked) && asked.some((part) => typeof part === 'boolean') && isPair(returned);
}

function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

/** A conditional change that only ever returns 0 or 1 may count the rows that it changed. Returns those changes. */
function reviseCounts(revision: Revision, others: readonly number[]): ReadonlySet<number> {
  const counted = CONDITIONAL.flatMap((name) => {
    const rows = others.filter((row) => revision.name(row) === name);
    const zeros = rows.filter((row) => revision.result(row) === 0);
    if (zeros.length + rows.filter((row) => revision.result(row) === 1).length < rows.length) return [];
    // Without a 1, it may as well be a status.
    const likely = zeros.length < rows.length ? ({ type: 'fail' } as const) : {};
    for (const row of zeros)
      revision.doubt({ row, whether: 'it took effect', advice: AS_FAILURE }, likely, { type: 'info' });
    return rows;
  });
  return new Set(counted);
}

function storedBy(revision: Revision, row: number, byResult: boolean): unknown {
  const value = byResult ? revision.result(row) : revision.argument(row);
  return revision.name(row) === 'cas' && isPair(value) ? value[1] : value;
}

/**
 * Decides whether the results of these rows are the values that were stored, or only acknowledge them as a revision or
 * an offset does. What is read later tells: a value that only an argument explains, or one that only a result does.
 */
function areStored(revision: Revision, terms: Terms, rows: readonly number[], initial: unknown): boolean {
  const { events, key, outcome, values } = revision.table;
  const hasNoValues = rows.every((row) => storedBy(revision, row, false) === null);
  if (!hasNoValues && !mayBeSeen(revision, terms, rows)) return false;
  const [ARGUMENT, RESULT] = [1, 2];
  const differs = new Set(rows);
  const versions = new Pairs();
  /** For each value of a key, what has explained it so far, and the last of `rows` that did. */
  const [sources, writers]: [number[], number[]] = [[], []];
  const versionOf = (row: number, value: unknown): number => versions.id(key[row] as number, values.id(value));
  const first = new Set([null, '', initial, ...(Array.isArray(initial) ? (initial as unknown[]) : [])]);
  /** By key, a change whose outcome is unknown, and with it the value that it may have stored. */
  const open = new Map<number, number>();
  const unfinished: number[] = [];
  let [byArgument, byResult, byNeither] = [-1, -1, -1];
  const offer = (row: number, value: unknown, source: number): void => {
    const version = versionOf(row, value);
    sources[version] = (sources[version] ?? 0) | source;
    writers[version] = row;
  };
  for (const event of events) {
    const row = event >> 1;
    const name = revision.name(row);
    if (event % 2 === 0 && terms.stores?.includes(name)) {
      offer(row, storedBy(revision, row, false), differs.has(row) ? ARGUMENT : ARGUMENT | RESULT);
      if (differs.has(row)) offer(row, storedBy(revision, row, true), RESULT);
      if (outcome[row] === OUTCOME.info) open.set(key[row] as number, (unfinished[unfinished.length] = row));
    } else if (event % 2 === 1 && outcome[row] === OUTCOME.ok && !revision.likely.has(row))
      for (const seen of seenBy(revision, terms, row)) {
        if (first.has(seen)) continue;
        const version = versionOf(row, seen);
        if (sources[version] === ARGUMENT && byArgument < 0) byArgument = writers[version] as number;
        else if (sources[version] === RESULT && byResult < 0) byResult = writers[version] as number;
        else if (sources[version] === undefined && byNeither < 0) byNeither = open.get(key[row] as number) ?? -1;
      }
  }
  if (byResult < 0 && !hasNoValues) return false;
  if (byArgument >= 0)
    revision.obstacle ??= {
      row: byResult,
      whether: 'it stored its argument or its result: both arguments and results are read',
      advice: AS_WRITTEN,
    };
  else if (byNeither >= 0)
    revision.obstacle ??= {
      row: byNeither,
      whether: 'it stored a value that was read later: only completions say what is stored',
      advice: AS_WRITTEN,
    };
  // Their values are unknown, and nothing saw them.
  for (const row of unfinished) if (storedBy(revision, row, false) === null) revision.likely.set(row, { type: 'fail' });
  return true;
}

/** A quick test that rules out most revisions: no other operation has any of these results. */
function mayBeSeen({ table }: Revision, { isList }: Terms, rows: readonly number[]): boolean {
  const { values, names, argument, result, result2 } = table;
  if (isList || names.includes('drain') || rows.some((row) => result2[row] !== -1)) return true;
  const [isResult, differs] = [new Uint8Array(values.size), new Uint8Array(table.size)];
  for (const row of rows) isResult[result[row] as number] = differs[row] = 1;
  return result.some(
    (id, row) => isResult[argument[row] as number] === 1 || (differs[row] === 0 && isResult[id] === 1),
  );
}

/** The stored values that a successful operation has seen. */
function seenBy(revision: Revision, { finds, isList }: Terms, row: number): readonly unknown[] {
  const name = revision.name(row);
  if (name === 'cas') return [revision.argument(row)].filter(isPair).map(([from]) => from);
  if (name === 'contains' || name === 'remove') return revision.result(row) === true ? [revision.argument(row)] : [];
  if (name !== finds && name !== 'drain') return [];
  const result = revision.result(row);
  return (isList || name === 'drain') && Array.isArray(result) ? result : [result];
}
