import { changesData } from '../../../src/history/changes.js';
import type { Explained, ExplainedOperation, ExplainedStep } from './explained.js';

/**
 * The operation that no order of the proof explains. Unless the checker names one, it is the last result that
 * contradicts the rest; an earlier result may be the wrong one.
 */
export function unexplainedOf(explained: Explained): ExplainedOperation | undefined {
  const { operations, blocked, prefix, without } = explained;
  if (blocked !== undefined) return operations.find(({ id }) => id === blocked);
  const culprit = explained.finding?.culprit;
  const named = operations.find(({ begin, end = begin }) => begin === culprit || end === culprit);
  if (named !== undefined) return named;
  const core = new Set(explained.core);
  const contradicts = ({ id, end, call }: ExplainedOperation): boolean =>
    core.size === 1 ||
    end === prefix?.end ||
    !changesData({ f: call.split(' ', 1).join(), value: null }) ||
    without.some(({ operation }) => operation === id);
  return operations
    .filter((op) => core.has(op.id) && op.outcome === 'ok' && contradicts(op))
    .sort((a, b) => (a.end ?? 0) - (b.end ?? 0))
    .at(-1);
}

/** An explanation reduced to the operations of its proof, and to the orders that need no other operation. */
export function proofOf(explained: Explained): Explained {
  const { prefix, ...rest } = explained;
  const ids = new Set([...explained.core, explained.blocked]);
  const operations = explained.operations.filter(({ id }) => ids.has(id));
  if (operations.length === 0) return explained;
  const isWithin = ({ order }: { readonly order: readonly ExplainedStep[] }): boolean =>
    order.length > 0 && order.every(({ operation }) => ids.has(operation));
  return {
    ...rest,
    ...(prefix !== undefined && isWithin(prefix) ? { prefix } : {}),
    operations,
    hidden: explained.hidden + explained.operations.length - operations.length,
    without: explained.without.filter(isWithin),
  };
}
