import { commonestError } from '../../src/history/commonest-error.js';
import type { Operation } from '../../src/history/op.js';
import { plural } from '../../runner/shared/text.js';

/**
 * Describes the operations that never succeeded despite retries, with their most common error. Returns undefined if all
 * succeeded.
 */
export function unserved(operations: readonly Operation[]): string | undefined {
  const served = new Set(operations.filter(({ completion }) => completion?.type === 'ok').map(needOf));
  const attempts = operations.filter((operation) => !served.has(needOf(operation)));
  if (attempts.length === 0) return undefined;
  const needs = [...new Set(attempts.map(needOf))].join(', ');
  const error = commonestError(attempts.flatMap(({ completion }) => completion ?? []));
  const cause = error === undefined ? '' : `: ${error.text}`;
  return `${needs} never succeeded, in ${plural(attempts.length, 'attempt')}${cause}`;
}

/** The node is that of the client. Its attempts may end at different nodes, as when it looks for the leader. */
function needOf({ invoke: { f, node } }: Operation): string {
  return node === undefined ? f : `${f} at ${node}`;
}
