/** Which nodes have run on data that a fault had destroyed. */
import type { FaultNote } from '../../src/history/faults.js';

/** The kinds of damage that a node must cope with by itself. */
const BEARABLE = ['torn-tail'];

/** Putting the original bytes back does not undo what such a node has made of them. */
export function ranOnDamage({ kind, details: { damage, refused } }: FaultNote, node: string): boolean {
  const hasRefused = Array.isArray(refused) && refused.includes(node);
  return Object.hasOwn(damage ?? {}, node) && !BEARABLE.includes(kind) && !hasRefused;
}

export function someTargetRanOnDamage(fault: FaultNote): boolean {
  return fault.targets.some((target) => ranOnDamage(fault, target));
}

/** Whether a node ran on destroyed data, and was not seen to leave that part unread. */
export function mayHaveUsedDamage(fault: FaultNote): boolean {
  const isUnread = fault.details['isUnread'] === true && fault.effect?.observed === false;
  return someTargetRanOnDamage(fault) && !isUnread;
}
