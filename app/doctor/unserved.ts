import { commonestError } from '../../src/history/commonest-error.js';
import type { Op } from '../../src/history/op.js';
import { plural } from '../shared/text.js';

/**
 * What never succeeded, in words and with the error, where everything was tried until it does; undefined: all did.
 * Operations count by their name and node.
 */
export function unserved(completions: readonly Op[]): string | undefined {
  const served = new Set(completions.flatMap((op) => (op.type === 'ok' ? placeOf(op) : [])));
  const attempts = completions.filter((op) => !served.has(placeOf(op)));
  if (attempts.length === 0) return undefined;
  const error = commonestError(attempts);
  return (
    `${[...new Set(attempts.map(placeOf))].join(', ')} never succeeded, ` +
    `in ${plural(attempts.length, 'attempt')}${error === undefined ? '' : `: ${error.text}`}`
  );
}

function placeOf({ f, node }: Op): string {
  return node === undefined ? f : `${f} at ${node}`;
}
