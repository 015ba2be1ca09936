/** The settings that decide whether a member of Galera or Group Replication catches up before it answers. */
export interface Waiting {
  /** Galera's wsrep_sync_wait, a bit mask of the statements that wait. */
  readonly syncWait?: number | undefined;
  /** Galera's wsrep_dirty_reads, with which no read waits. */
  readonly dirtyReads?: boolean | undefined;
  /** MySQL's group_replication_consistency, if the server is in a group and has that setting. */
  readonly groupConsistency?: string | undefined;
}

/** The bits of wsrep_sync_wait. */
const READS = 1;
const UPDATES = 2;
/** AFTER is not enough: writes wait only for the members in the group, so one that was cut off serves old data. */
const WAITING_LEVELS = ['BEFORE', 'BEFORE_AND_AFTER'];

function lacks({ syncWait }: Waiting, bit: number): boolean {
  return syncWait !== undefined && (syncWait & bit) === 0;
}

/** Whether SELECT and BEGIN wait. */
export function readsWait(waiting: Waiting): boolean {
  const { syncWait, dirtyReads = false, groupConsistency = '' } = waiting;
  if (syncWait === undefined) return WAITING_LEVELS.includes(groupConsistency);
  return !lacks(waiting, READS) && !dirtyReads;
}

/** Whether an UPDATE may look for its row in old data, and match nothing. */
export function updatesLag(waiting: Waiting): boolean {
  return lacks(waiting, UPDATES);
}

/** The weakest value of each setting. One member that does not wait is enough to break a guarantee. */
export function weakestWaiting(members: readonly Waiting[]): Waiting {
  const { syncWait } = members.find((member) => lacks(member, READS)) ?? members.find(updatesLag) ?? members[0] ?? {};
  const { groupConsistency } = members.find((member) => !readsWait(member)) ?? members[0] ?? {};
  return {
    ...(syncWait !== undefined && { syncWait }),
    ...(members.some(({ dirtyReads }) => dirtyReads) && { dirtyReads: true }),
    ...(groupConsistency !== undefined && { groupConsistency }),
  };
}

/** The settings that must change so that reads wait. It is empty if they do, or if the server has no such setting. */
export function missingWaits(waiting: Waiting): readonly string[] {
  const hasLaxGroup = waiting.groupConsistency !== undefined && !readsWait(waiting);
  return [
    ...(lacks(waiting, READS) ? ['wsrep_sync_wait=7'] : []),
    ...(waiting.dirtyReads === true ? ['wsrep_dirty_reads=OFF'] : []),
    ...(hasLaxGroup ? ['group_replication_consistency=BEFORE'] : []),
  ];
}
