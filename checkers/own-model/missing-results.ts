/** Decides what a record without a result means to a user's model. */
import { OUTCOME, type CheckResult, type Operation, type OpTable } from '../../src/internal.js';
import type { AnyModel } from '../linearizable/model.js';
import { isSameState } from '../linearizable/state-ids.js';
import { builtInName } from '../meaning/index.js';
import { listOf } from '../shared/words.js';
import { withRemark } from './hints.js';
import { madePure } from './purity.js';
import { searchable } from './searchable.js';
import { attempt, THROWN } from './watch.js';

type Effect = 'none' | 'changes' | 'uses its value' | 'ignores its value';

/** This many operations are replayed to see which of them change the state. */
const REPLAYED = 1000;

/**
 * Makes the result unknown where a change has none: it took effect, and may have returned anything. That would leave
 * nothing of a read, so it keeps its value or null as the answer, and stays among the table's `withoutResult`. So does
 * a change without an argument if others of its name have results, because many encoders leave out a null.
 */
export function withUnknownResults(table: OpTable, model: AnyModel | undefined, initial: unknown): OpTable {
  if (table.withoutResult === undefined || !isOwn(model)) return table;
  const { size, f, outcome, completed, argument, argument2, values } = table;
  const withoutResult = table.withoutResult.slice();
  const lacksResult = (row: number): boolean => Boolean(withoutResult[completed[row] as number]);
  const hasResults = new Set<unknown>();
  for (let row = 0; row < size; row++) if (outcome[row] === OUTCOME.ok && !lacksResult(row)) hasResults.add(f[row]);
  const queries = queriesIn(table, model, initial);
  const nullId = values.find(null);

  const result = table.result.slice();
  const result2 = table.result2.slice();
  for (let row = 0; row < size; row++) {
    const mayBeNull = argument[row] === nullId && argument2[row] === -1 && hasResults.has(f[row]);
    if (!lacksResult(row) || mayBeNull || queries.has(f[row] as number)) continue;
    result[row] = -1;
    result2[row] = -1;
    withoutResult[completed[row] as number] = 0;
  }
  const operation = (row: number): Operation => {
    const recorded = table.operation(row);
    return outcome[row] === OUTCOME.ok && result[row] === -1 ? withUnknownResult(recorded) : recorded;
  };
  return { ...table, result, result2, withoutResult, operation };
}

/** The same operation, which may have returned anything. */
export function withUnknownResult({ invoke, completion }: Operation): Operation {
  return { invoke, ...(completion && { completion: { ...completion, value: undefined } }) };
}

/** Adds to a valid result which operations have had no results to check. */
export function withResultsRemark(result: CheckResult, table: OpTable, model: AnyModel | undefined): CheckResult {
  if (result.valid !== true || table.withoutResult === undefined || !isOwn(model)) return result;
  const names = new Set<string>();
  for (let row = 0; row < table.size; row++)
    if (table.outcome[row] === OUTCOME.ok && table.result[row] === -1) names.add(table.names[table.f[row] ?? 0] ?? '');
  return names.size === 0 ? result : withRemark(result, `records of ${listOf([...names])} have no result`);
}

const isOwn = (model: AnyModel | undefined): model is AnyModel => model !== undefined && builtInName(model) === '';

/**
 * Runs the first operations one after the other. Returns the IDs of the names whose records may have the answer as
 * their value, because the model leaves the state alone, or makes no use of that value.
 */
function queriesIn(table: OpTable, written: AnyModel, initial: unknown): ReadonlySet<number> {
  const model = searchable(written, madePure(written));
  const effects = new Map<number, Set<Effect | typeof THROWN>>();
  const states = new Map<unknown, unknown>();
  for (let row = 0; row < Math.min(table.size, REPLAYED); row++) {
    if (table.outcome[row] === OUTCOME.fail) continue;
    const { f, key, value } = table.operation(row).invoke;
    const effect = attempt((): Effect => {
      const state = states.has(key) ? states.get(key) : model.init(initial);
      const after = (argument: unknown) => model.step(state, { f, key, argument, known: false, result: undefined });
      const next = after(value);
      if (next === undefined) return 'changes';
      states.set(key, next);
      if (isSameState(model, state, next)) return 'none';
      if (value === null) return 'changes';
      const other = after(null);
      return other !== undefined && isSameState(model, other, next) ? 'ignores its value' : 'uses its value';
    });
    effects.getOrInsertComputed(table.f[row] as number, () => new Set()).add(effect);
  }
  return new Set([...effects].filter(([, all]) => isQuery(all)).map(([name]) => name));
}

function isQuery(effects: ReadonlySet<Effect | typeof THROWN>): boolean {
  if (effects.has('uses its value') || effects.has(THROWN)) return false;
  return effects.has('ignores its value') || !effects.has('changes');
}
