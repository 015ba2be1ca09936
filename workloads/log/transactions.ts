/** The transactions of a log. Each client is a member of a group that reads all partitions. */
import { ABORT, JOIN, LOG_PARTITIONS, type LogStep, type Membership, type OpDraft } from '../../src/internal.js';

export const MOST_STEPS = 4;
/** A late commit shows in a transaction that then aborts, and a late abort in one that commits, so both are common. */
const ABORT_SHARE = 0.2;
const MEMBERS_PER_GROUP = 3;

/** Neighboring clients are pinned to different nodes, and share a group. */
export function join(thread: number): OpDraft {
  const value: Membership = { keys: LOG_PARTITIONS, group: `t${Math.floor(thread / MEMBERS_PER_GROUP) + 1}` };
  return { f: JOIN, value };
}

/** `draw` gives a number in [0, 1) for each index. The records are `firstValue` and the next few integers. */
export function transaction(draw: (n: number) => number, partitions: readonly string[], firstValue: number): OpDraft {
  const step = (n: number): LogStep => {
    const choice = Math.floor(draw(2 + n) * 2 * partitions.length);
    const partition = partitions[choice];
    return partition === undefined ? ['poll'] : ['send', partition, firstValue + n];
  };
  const steps = Array.from({ length: 1 + Math.floor(draw(0) * MOST_STEPS) }, (_, n) => step(n));
  return { f: 'txn', value: draw(1) < ABORT_SHARE ? [...steps, [ABORT]] : steps };
}
