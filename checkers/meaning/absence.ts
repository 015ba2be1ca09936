/** The operations that find a key missing or a queue empty, and those that delete a key. */
import { isRefusal, OUTCOME, type OpError } from '../../src/index.js';
import type { AnyModel } from '../linearizable/model.js';
import { censusOf } from '../shared/census.js';
import type { Meaning, Revision } from './revision.js';
import { DELETES, saysNothingThere, TAKES, type Certainty, type Terms } from './terms.js';

/** A delete that found the key. Only `withDeletes` knows it. */
export const DELETE_FOUND = 'delete-found';
/** What clients return in place of a value. */
const WORDS = ['empty', 'not-found', 'key-does-not-exist', 'key-not-found'];
const IF_UNSURE =
  'If that is what it means, record it as ok with the result null. If not, record another error, such as timeout.';
const FOUND_OR_REMOVED = 'its result says that the key existed, or is the value that it removed';
const AS_NULL = 'Let a delete return null, or record one that found no key as fail with the error key-not-found.';

/** Turns the failures that say that nothing is there into the reads that they are, and deletes into writes. */
export function reviseAbsence(revision: Revision, terms: Terms, initial: unknown, isRun: boolean): void {
  const { finds, replaces } = terms;
  if (finds === undefined || terms.mayWithhold) return;
  const { size, names, f, outcome, values, argument, argument2, result, result2 } = revision.table;
  const isTake = TAKES.includes(finds);
  const isDelete = names.map((name) => replaces !== undefined && DELETES.includes(name));
  const isMember = names.map((name) => terms.checks === 'boolean' && (name === 'remove' || name === 'contains'));
  const asks = names.map((name, i) => name === finds || (name === 'cas' && !!replaces) || isDelete[i] || isMember[i]);
  const isUsed = (id: number): boolean => id >= 0 && (argument.includes(id) || argument2.includes(id));
  const words = WORDS.map((word) => values.find(word)).filter((id) => id >= 0 && !isUsed(id));
  const mayBeAbsent = censusOf(revision.table).some(({ errors }, i) => isDelete[i] || (asks[i] && errors > 0));
  if (words.length === 0 && !mayBeAbsent) return;
  const [find, none] = [names.indexOf(finds), values.find(null)];
  const said = new Map<string, Certainty>();
  const answers = new Map<number, Certainty>();
  const deletes: number[] = [];
  let [readsNull, tellsMismatch] = [false, false];
  for (let row = 0; row < size; row++) {
    const name = f[row] as number;
    if (isDelete[name]) deletes.push(row);
    if (outcome[row] === OUTCOME.ok && name === find && result2[row] === -1) {
      if (result[row] === none) readsNull = true;
      else if (words.length > 0 && words.includes(result[row] as number)) answers.set(row, 'surely');
    } else if (outcome[row] === OUTCOME.fail && result[row] === -1) tellsMismatch ||= names[name] === 'cas';
    else if (outcome[row] === OUTCOME.fail && asks[name]) {
      const same = `${name} ${result[row]} ${result2[row]}`;
      if (!said.has(same)) {
        const error = errorOf(revision, row);
        said.set(same, saysNothingThere(revision.name(row), error, isRun));
        tellsMismatch ||= names[name] === 'cas' && said.get(same) === undefined && isRefusal('cas', error);
      }
      if (said.get(same) !== undefined) answers.set(row, said.get(same));
    }
  }
  // A client that reads null tells a deleted key from one that has its first value.
  const absent = isTake || (deletes.length > 0 && readsNull) ? null : (initial ?? null);
  const foundNothing: Meaning = { f: finds, argument: null, type: 'ok', result: absent };
  reviseDeletes(revision, deletes, terms, foundNothing, answers, initial ?? null);
  for (const [row, certainty] of answers) {
    const meaning = isMember[f[row] as number] ? ({ f: 'contains', type: 'ok', result: false } as const) : foundNothing;
    // An update that matches no row is "not found" too.
    const mayDiffer =
      revision.name(row) === 'cas' && !tellsMismatch && !/key/i.test(JSON.stringify(errorOf(revision, row)));
    const whether = `that means that ${isTake ? 'there was no element' : 'the key did not exist'}`;
    if (certainty === 'surely' && !mayDiffer) revision.likely.set(row, meaning);
    else if (!isRun) revision.doubt({ row, whether, advice: IF_UNSURE }, meaning, revision.likely.get(row) ?? {});
  }
}

function errorOf({ table: { values, result, result2 } }: Revision, row: number): OpError {
  const textOf = (id = -1): string => (id < 0 ? '' : (values.value(id) as string));
  return { code: textOf(result[row]), message: textOf(result2[row]) };
}

function reviseDeletes(
  revision: Revision,
  rows: readonly number[],
  { replaces = '' }: Terms,
  foundNothing: Meaning,
  answers: ReadonlyMap<number, Certainty>,
  initial: unknown,
): void {
  if (rows.length === 0) return;
  const { f, outcome, names, keys, key } = revision.table;
  const absent = foundNothing.result ?? (replaces === 'put' ? '' : null);
  const write: Meaning = { f: replaces, argument: absent, result: null };
  const results = rows.map((row) => (outcome[row] === OUTCOME.ok ? revision.result(row) : undefined));
  const counts = results.includes(1) && results.every((result) => result === undefined || result === 0 || result === 1);
  const isStored = (state: unknown): boolean =>
    f.some((name, row) => {
      const value = revision.argument(row);
      if (names[name] === 'cas') return Array.isArray(value) && value[1] === state;
      return (names[name] === replaces || names[name] === 'append') && value === state;
    });
  // Unless some delete says that it found nothing, true only acknowledges.
  const tellsFound =
    (results.includes(false) || (counts && results.includes(0)) || rows.some((row) => answers.has(row))) &&
    (initial ?? '') === '' &&
    !isStored(absent);
  // Some stores answer a delete with the value that it removed.
  const mayBeRemoved = (counts ? [0, 1] : [false]).every((value) => value === initial || isStored(value));
  for (const [i, row] of rows.entries()) {
    const result = results[i];
    if (
      outcome[row] !== OUTCOME.fail &&
      !['', keys[key[row] as number]].includes((revision.argument(row) ?? '') as string)
    )
      revision.obstacle ??= {
        row,
        whether: 'its argument is a key or a condition',
        advice: 'A delete takes no argument. Put the key in `key`, and record a conditional delete as a cas to null.',
      };
    if (result === false || (counts && result === 0)) revision.likely.set(row, foundNothing);
    else if (tellsFound && (result === true || (counts && result === 1)))
      revision.likely.set(row, { ...write, f: DELETE_FOUND });
    else revision.likely.set(row, write);
    if (mayBeRemoved && (counts || typeof result === 'boolean') && result !== undefined)
      revision.doubt({ row, whether: FOUND_OR_REMOVED, advice: AS_NULL }, revision.likely.get(row) ?? write, write);
    if (result !== undefined && result !== null && result !== '' && typeof result !== 'boolean' && !counts)
      revision.acknowledged.add(revision.name(row));
  }
}

/**
 * Adds the delete that found the key, whose argument is the state that it leaves. The model's shortcuts are left out,
 * because they take every write for possible in every state.
 */
export function withDeletes(model: AnyModel): AnyModel {
  const { name, description, operations } = model;
  return {
    ...{ name, description, operations: { ...operations, [DELETE_FOUND]: '' } },
    init: (initial) => model.init(initial),
    key: (state) => model.key(state),
    complaint: (op) => model.complaint?.(op),
    step: (state, op) =>
      op.f !== DELETE_FOUND ? model.step(state, op) : state === op.argument ? undefined : op.argument,
    observes: (op) => model.observes?.(op) === true,
    overwrites: (op) => model.overwrites?.(op) === true,
    silent: [...(model.silent ?? []), DELETE_FOUND],
  };
}
