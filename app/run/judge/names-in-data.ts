import { jsonOf } from '../../../src/history/json.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { NodeNames } from '../../store/node-names.js';
import type { StoredPlan } from '../../store/schema.js';

const LIKE_A_NODE = /\bn\d+\b/g;

/**
 * The names of nodes that the clients also used as keys, values or operations. In the text of a finding, such a word
 * may mean either, so reports leave it as it is. Undefined if there are none.
 */
export function namesInData(plan: StoredPlan, { clientOperations }: AnalyzedHistory): readonly string[] | undefined {
  const { nodes, hasLabels } = NodeNames.ofPlan(plan);
  if (!hasLabels) return undefined;
  const words = new Set(clientOperations.flatMap(({ invoke: { f, key, value } }) => wordsIn([f, key, value])));
  const used = nodes.filter((node) => words.has(node));
  return used.length === 0 ? undefined : used;
}

function wordsIn(data: unknown): readonly string[] {
  return jsonOf(data).match(LIKE_A_NODE) ?? [];
}
