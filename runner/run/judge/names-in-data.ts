import type { History } from '../../../src/history/history.js';
import { jsonOf } from '../../../src/history/json.js';
import type { OpTable } from '../../../src/history/table/index.js';
import { hasLazyColumns } from '../../../src/history/table/lazy-values.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { NodeNames } from '../../store/node-names.js';
import type { Plan } from '../../store/schema.js';

const LIKE_A_NODE = /\bn\d+\b/g;

/**
 * The names of nodes that the clients also used as keys, values or operations. In the text of a finding, such a word
 * may mean either, so reports leave it as it is. Undefined if there are none.
 */
export function namesInData(plan: Plan, { recorded }: AnalyzedHistory): readonly string[] | undefined {
  const { nodes, hasLabels } = NodeNames.ofPlan(plan);
  if (!hasLabels) return undefined;
  const words = new Set<string>();
  for (const data of dataIn(recorded)) if (mayNameNode(data)) for (const word of wordsIn(data)) words.add(word);
  const used = nodes.filter((node) => words.has(node));
  return used.length === 0 ? undefined : used;
}

/** The names, keys and arguments of the clients' calls. */
function* dataIn({ table, clients }: History): Generator {
  yield* table.names;
  yield* table.keys;
  if (hasLazyColumns(table)) for (const { invoke } of clients) yield invoke.value;
  else yield* argumentsIn(table);
}

/** The different arguments, or their halves if they are pairs. Numbers are left out. */
function argumentsIn({ size, values, argument, argument2 }: OpTable): readonly unknown[] {
  const isUsed = new Uint8Array(values.size);
  for (let row = 0; row < size; row++) {
    const second = argument2[row] as number;
    isUsed[argument[row] as number] = 1;
    if (second >= 0) isUsed[second] = 1;
  }
  const used: unknown[] = [];
  for (let id = 0; id < isUsed.length; id++) {
    if (isUsed[id] === 1 && typeof values.value(id) !== 'number') used.push(values.value(id));
  }
  return used;
}

/** A quick test that most data fails. In JSON, a newline is written with an `n` too. */
function mayNameNode(data: unknown): boolean {
  if (typeof data === 'string') return /[n\n]\d/.test(data);
  return Array.isArray(data) ? data.some(mayNameNode) : typeof data === 'object' && data !== null;
}

function wordsIn(data: unknown): readonly string[] {
  return jsonOf(data).match(LIKE_A_NODE) ?? [];
}
