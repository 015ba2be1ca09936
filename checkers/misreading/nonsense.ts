/** Tells a broken system from a history that is about another kind of object. */
import { canonical, isNumber, type Operation } from '../../src/internal.js';
import { EVENTUAL_WRITES } from '../eventual/promise.js';
import { TERMS } from '../meaning/terms.js';
import { renamed, type Rewrite } from './rewrites.js';

/** A model that fits a history once its operations have other names. */
export interface Renaming {
  readonly model: string;
  /** Completes "This history looks like ...". */
  readonly description: string;
  readonly edit: string;
  readonly rewrite: Rewrite;
}

/** A model whose reads return all that was inserted, or its sum. */
interface Accumulator {
  readonly noun: string;
  readonly insertion: string;
  readonly isResult: (value: unknown) => boolean;
}

const SET: Accumulator = { noun: 'set', insertion: 'add', isResult: Array.isArray };
const COUNTER: Accumulator = { noun: 'counter', insertion: 'add', isResult: isNumber };
/** Unless the user chose one of these, only a set is suggested. */
const ACCUMULATORS: Readonly<Record<string, Accumulator>> = {
  'append-list': { noun: 'list', insertion: 'append', isResult: Array.isArray },
  counter: COUNTER,
  'grow-only-counter': COUNTER,
};

/** Whether reads returned values, but under this model none that was written or is the initial state. */
export function readsOnlyUnwritten(operations: readonly Operation[], model: string, initial: unknown = null): boolean {
  const { readName, stores, changes = [], isList = false } = TERMS[model] ?? {};
  // A string that was appended to is no longer what any operation stored.
  const hasAppends = changes.includes('append') && operations.some(({ invoke }) => invoke.f === 'append');
  if (readName === undefined || stores === undefined || hasAppends) return false;
  const results = resultsOf(operations, readName).filter((value) => canonical(value) !== canonical(initial));
  const seen = isList ? results.flat() : results;
  const writeNames: readonly string[] = model === 'set' ? EVENTUAL_WRITES.set : stores;
  const stored = operations.filter(({ invoke }) => writeNames.includes(invoke.f)).flatMap(valuesGivenTo);
  const written = new Set([...stored, ...[initial].flat()].map(canonical));
  return seen.length > 0 && !seen.some((value) => written.has(canonical(value)));
}

/** What a change may have stored. Some clients record it only in the completion. */
function valuesGivenTo({ invoke, completion }: Operation): readonly unknown[] {
  const values = [invoke.value, completion?.value];
  return invoke.f === 'cas' ? values.flat() : values;
}

function resultsOf(operations: readonly Operation[], f: string): readonly unknown[] {
  const results = operations.filter(({ invoke, completion }) => invoke.f === f && completion?.type === 'ok');
  return results.map(({ completion }) => completion?.value ?? null).filter((value) => value !== null);
}

/** Recognizes two operations of which one lists or adds up the other's arguments. `meant` is the user's model. */
export function asRenamed(operations: readonly Operation[], meant = 'set'): Renaming | undefined {
  const names = [...new Set(operations.map(({ invoke }) => invoke.f))];
  const takesNothing = (f: string): boolean =>
    operations.every(({ invoke }) => invoke.f !== f || invoke.value === null);
  const read = names.find(takesNothing);
  const insert = names.find((f) => f !== read);
  if (names.length !== 2 || read === undefined || insert === undefined) return undefined;
  const results = resultsOf(operations, read);
  const model = ACCUMULATORS[meant]?.isResult(results[0]) === true ? meant : 'set';
  const { noun, insertion, isResult } = ACCUMULATORS[model] ?? SET;
  if (results.flat().length === 0 || !results.every(isResult)) return undefined;

  const pairs = [[insert, insertion] as const, [read, 'read'] as const].filter(([theirs, ours]) => theirs !== ours);
  const rewrite = renamed(Object.fromEntries(pairs));
  if (pairs.length === 0 || readsOnlyUnwritten(rewrite(operations), model)) return undefined;
  return {
    model,
    description: `a ${noun} ${pairs.map(([theirs, ours]) => `whose ${ours} is called ${theirs}`).join(' and ')}`,
    edit: `rename ${pairs.map(([theirs, ours]) => `${theirs} to ${ours}`).join(' and ')}`,
    rewrite,
  };
}
