import { answeredBy, plural } from '../../src/internal.js';
import { explainUnique, type Explanation } from './explain-unique.js';
import type { RegisterRole } from './model.js';
import { operationOf, type ObjectHistory } from './object-history.js';
import { prefixOf } from './part.js';
import { ShortProofs } from './short-proof.js';
import type { UniqueFault } from './unique-blocks.js';
import type { UniqueChecker } from './unique.js';

/**
 * The earliest finding of an invalid register, unless a later one needs fewer operations. `unique` has just found that
 * no order gets past the position `first`.
 */
export function simplestFinding(
  object: ObjectHistory,
  unique: UniqueChecker,
  first: number,
  roles: Readonly<Record<string, RegisterRole>>,
): Explanation {
  const { best, size, stale } = new ShortProofs(object, unique.accesses, first);
  const faultOf = (history: ObjectHistory): UniqueFault => unique.faultOf(history) as UniqueFault;
  /** A value that a prefix never writes may be written after it. */
  const lateWriter = (fault: UniqueFault): number => {
    if (fault.kind !== 'never-written') return -1;
    unique.accesses.load(object);
    return unique.accesses.makes.subarray(0, object.size).indexOf(fault.value);
  };
  let history = prefixOf(object, first + 1);
  let fault = faultOf(history);
  const writer = lateWriter(fault);
  if (writer >= 0) fault = faultOf((history = prefixOf(object, (object.inv[writer] as number) + 1)));
  if (writer >= 0 && lateWriter(fault) >= 0) fault = faultOf((history = object));
  const earliest = explainUnique(fault, history, roles, (op) => unique.proofOf(op));
  const { anomaly, operations } =
    best !== undefined && size < earliest.operations.length ? explainUnique(best, object, roles) : earliest;
  const message = stale.length < 2 ? anomaly.message : `${anomaly.message} ${staleWords(object, stale)}`;
  return { anomaly: { ...anomaly, message }, operations };
}

/** `12 reads of k1 were stale: 7 at n3, 5 at n4.` */
function staleWords(object: ObjectHistory, stale: readonly number[]): string {
  const byNode = new Map<string, number>();
  for (const read of Int32Array.from(stale).sort()) {
    const node = answeredBy(operationOf(object, read));
    if (node !== undefined) byNode.set(node, (byNode.get(node) ?? 0) + 1);
  }
  const where = [...byNode].sort(([, a], [, b]) => b - a).map(([node, reads]) => `${reads} at ${node}`);
  return (
    `${plural(stale.length, 'read')}${object.key === undefined ? '' : ` of ${object.key}`} were ` +
    `stale${where.length === 0 ? '' : `: ${where.join(', ')}`}.`
  );
}
