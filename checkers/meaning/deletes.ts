/** Interprets deletes. The models have none, so a delete becomes a write of the state of a missing key. */
import { OUTCOME } from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';
import type { Meaning, Revision } from './revision.js';
import type { Terms } from './terms.js';

/** The name for a delete that found the key. A model understands it only through `withDeletes`. */
export const DELETE_FOUND = 'delete-found';

const HAS_ARGUMENT = {
  whether: 'its argument is a key or a condition',
  advice: 'A delete takes no argument. Put the key in `key`, and record a conditional delete as a cas to null.',
};
const FOUND_OR_REMOVED = {
  whether: 'its result says that the key existed, or is the value that it removed',
  advice: 'Let a delete return null, or record one that found no key as fail with the error key-not-found.',
};

/** How a missing key shows in a history. */
export interface MissingKey {
  /** The state of a key that was never written, or null. */
  readonly initial: unknown;
  /** A read of a missing key. */
  readonly foundNothing: Meaning;
  /** The rows whose error says that the key was missing. */
  readonly absences: ReadonlyMap<number, unknown>;
}

/** What the result of a delete says about the key. `other` is a result of unknown meaning, such as a version. */
type Report = 'existed' | 'missing' | 'silent' | 'other';

/** How the deletes of a history are to be understood. */
interface Convention {
  /** A delete that says nothing about the key. */
  readonly write: Meaning;
  /** Whether deletes return how many keys they removed. */
  readonly countsKeys: boolean;
  /** Whether a true or a 1 shows that the key existed. */
  readonly provesExistence: boolean;
  /** Whether a flag or count may instead be the value that was removed, which some stores return. */
  readonly mayBeRemovedValue: boolean;
}

/**
 * Gives each delete in `rows` one of three meanings: a read if it found no key, `DELETE_FOUND` if it surely found one,
 * and otherwise a plain write. A write keeps the outcome of its delete.
 */
export function reviseDeletes(revision: Revision, rows: readonly number[], terms: Terms, missingKey: MissingKey): void {
  if (rows.length === 0) return;
  const { write, countsKeys, provesExistence, mayBeRemovedValue } = conventionOf(revision, rows, terms, missingKey);
  for (const row of rows) {
    const hasFailed = revision.table.outcome[row] === OUTCOME.fail;
    if (!hasFailed && hasArgument(revision, row)) revision.obstacle ??= { row, ...HAS_ARGUMENT };

    const report = reportOf(resultOf(revision, row), countsKeys);
    let meaning = write;
    if (report === 'missing') meaning = missingKey.foundNothing;
    if (report === 'existed' && provesExistence) meaning = { ...write, f: DELETE_FOUND };
    if (report === 'other') revision.withOtherResults.add(revision.name(row));

    const isFlag = report === 'existed' || report === 'missing';
    if (isFlag && mayBeRemovedValue) revision.doubt({ row, ...FOUND_OR_REMOVED }, { likely: meaning, least: write });
    else revision.likely.set(row, meaning);
  }
}

function conventionOf(
  revision: Revision,
  rows: readonly number[],
  { writeName = '' }: Terms,
  { initial, foundNothing, absences }: MissingKey,
): Convention {
  // The model with `put` holds strings, and a missing string is empty.
  const deletedState = foundNothing.result ?? (writeName === 'put' ? '' : null);
  const results = rows.map((row) => resultOf(revision, row));
  const countsKeys = areCounts(results);
  // Unless some delete says that it found nothing, true only acknowledges.
  const reportsMissing =
    results.some((result) => reportOf(result, countsKeys) === 'missing') || rows.some((row) => absences.has(row));
  const startsMissing = initial === null || initial === '';
  const flags = countsKeys ? [0, 1] : [false];
  return {
    write: { f: writeName, argument: deletedState, result: null },
    countsKeys,
    provesExistence: reportsMissing && startsMissing && !isStored(revision, writeName, deletedState),
    mayBeRemovedValue: flags.every((flag) => flag === initial || isStored(revision, writeName, flag)),
  };
}

/** Undefined if the delete did not succeed. */
function resultOf(revision: Revision, row: number): unknown {
  return revision.table.outcome[row] === OUTCOME.ok ? revision.result(row) : undefined;
}

/** Whether deletes return how many keys they removed, as in Redis. */
function areCounts(results: readonly unknown[]): boolean {
  return results.includes(1) && results.every((result) => result === undefined || result === 0 || result === 1);
}

function reportOf(result: unknown, isCount: boolean): Report {
  if (result === undefined || result === null || result === '') return 'silent';
  if (isCount) return result === 1 ? 'existed' : 'missing';
  if (typeof result === 'boolean') return result ? 'existed' : 'missing';
  return 'other';
}

/** Whether any operation tries to store `state`. `write` is the model's name for a write. */
function isStored(revision: Revision, write: string, state: unknown): boolean {
  for (let row = 0; row < revision.table.size; row++) {
    const name = revision.name(row);
    if (name === 'cas') {
      const pair = revision.argument(row);
      if (Array.isArray(pair) && pair[1] === state) return true;
    } else if (name === write || name === 'append') {
      if (revision.argument(row) === state) return true;
    }
  }
  return false;
}

/** An argument that only repeats the key does not count. */
function hasArgument(revision: Revision, row: number): boolean {
  const { keys, key } = revision.table;
  const argument = revision.argument(row) ?? '';
  return argument !== '' && argument !== keys[key[row] as number];
}

/**
 * Adds the delete that found the key, whose argument is the state that it leaves. The model's shortcuts are left out,
 * because they assume that every write is possible in every state.
 */
export function withDeletes(model: AnyModel): AnyModel {
  return {
    name: model.name,
    description: model.description,
    operations: { ...model.operations, [DELETE_FOUND]: '' },
    init: (initial) => model.init(initial),
    key: (state) => model.key(state),
    complaint: (op) => model.complaint?.(op),
    step: (state, op) => {
      if (op.f !== DELETE_FOUND) return model.step(state, op);
      const isMissing = state === op.argument;
      return isMissing ? undefined : op.argument;
    },
    observes: (op) => model.observes?.(op) === true,
    overwrites: (op) => model.overwrites?.(op) === true,
    silent: [...(model.silent ?? []), DELETE_FOUND],
  };
}
