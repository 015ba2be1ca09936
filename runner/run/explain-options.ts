import type { ExplainOptions } from '../report/explain/render.js';
import { plural } from '../shared/text.js';
import { nodesText, systemName } from '../store/deployed.js';
import type { StoredPlan, StoredResults } from '../store/schema.js';
import { NodeNames } from '../store/node-names.js';

/** Returns the title and system description for a run's explanation page. */
export function explainOptionsOf(
  { workload, seed, system, nodes, bugs, deployed }: StoredPlan,
  results: StoredResults,
): ExplainOptions {
  const where = deployed === undefined ? plural(nodes, 'node') : nodesText(deployed);
  const planted = bugs.length === 0 ? '' : `, bugs switched on: ${bugs.join(', ')}`;
  return {
    title: `${workload}, seed ${seed}`,
    system: `${systemName({ system, deployed })} on ${where}${planted}`,
    names: new NodeNames(results),
  };
}
