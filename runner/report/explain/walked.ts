import { groupFindings, type Anomaly } from '../../shared/findings.js';
import type { StoredChecker } from '../../store/schema.js';
import { MOST_KEYS } from './explained.js';

type Remarked = Pick<StoredChecker, 'extent'>;

/**
 * The findings on the page that walks along their edges: the simplest of each kind, about 50 in all. Empty unless one
 * of them names its operations.
 */
export function walkedOf<A extends Anomaly>(findings: readonly A[]): readonly A[] {
  if (!findings.some(({ cast = [] }) => cast.length > 0)) return [];
  const groups = groupFindings(findings);
  return groups.flatMap(({ anomalies }) => anomalies.slice(0, Math.ceil(MOST_KEYS / groups.length)));
}

/** What the checkers say about the history as a whole, such as the strongest levels that it keeps. */
export function remarksOf(results: Remarked | { readonly checkers: readonly Remarked[] }): readonly string[] {
  return ('checkers' in results ? results.checkers : [results]).flatMap(({ extent }) => extent?.remarks ?? []);
}
