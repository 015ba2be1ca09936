import { OUTCOME, type OpTable } from '../../src/index.js';
import type { AnyModel } from './models/index.js';
import { type Results } from './object-history.js';

/**
 * Whether the answers of the model's `echoes` are results: not if each of them only repeats its argument, as Jepsen's
 * clients do. Decided over a whole history, so that a broken service cannot pass for one that echoes on a single key.
 */
export function resultsOf(table: OpTable, model: AnyModel): Results {
  const echoes = table.names.map((name) => model.echoes?.includes(name) === true);
  if (!echoes.includes(true)) return 'judge';
  for (let row = 0; row < table.size; row++) {
    if (table.outcome[row] !== OUTCOME.ok || echoes[table.f[row] as number] !== true) continue;
    if (table.argument[row] !== table.result[row] || table.argument2[row] !== table.result2[row]) return 'judge';
  }
  return 'ignore';
}

/** Names of operations whose results are not to be judged. */
export function ignoredResults(model: AnyModel, results: Results): readonly string[] {
  return [...(model.silent ?? []), ...(results === 'ignore' ? (model.echoes ?? []) : [])];
}
