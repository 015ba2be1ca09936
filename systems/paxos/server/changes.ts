import type { ReplicaStatus } from '../core/index.js';

/** A log line that describes a state change. */
export interface Change {
  readonly message: 'role' | 'hands over' | 'members' | 'snapshot installed';
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Returns the log lines for the changes between two statuses. Without `before`, they describe the initial state. */
export function changesBetween(before: ReplicaStatus | undefined, now: ReplicaStatus): readonly Change[] {
  return [...installed(before, now), ...members(before, now), ...handsOver(before, now), ...role(before, now)];
}

/** Reports a snapshot from another node. The slots that it skips were never on this node's disk. */
function installed(
  before: ReplicaStatus | undefined,
  { counters, snapshot, applied }: ReplicaStatus,
): readonly Change[] {
  if (before === undefined || counters.snapshotsInstalled === before.counters.snapshotsInstalled) return [];
  return [{ message: 'snapshot installed', fields: { slot: snapshot, appliedBefore: before.applied, applied } }];
}

function members(before: ReplicaStatus | undefined, { membership, member }: ReplicaStatus): readonly Change[] {
  if (before?.membership.epoch === membership.epoch && before.member === member) return [];
  const { epoch, voters, q1, q2 } = membership;
  return [{ message: 'members', fields: { epoch, voters: voters.map(({ id }) => id), q1, q2, member } }];
}

/** Reports that the leader has asked a successor to campaign, and is about to be deposed. */
function handsOver(before: ReplicaStatus | undefined, { counters, ballot }: ReplicaStatus): readonly Change[] {
  return before !== undefined && counters.transfers > before.counters.transfers
    ? [{ message: 'hands over', fields: { ballot } }]
    : [];
}

function role(before: ReplicaStatus | undefined, now: ReplicaStatus): readonly Change[] {
  const { role: kind, ballot, leader, established, commit } = now;
  if (
    before?.role === kind &&
    before.ballot === ballot &&
    before.leader === leader &&
    before.established === established
  )
    return [];
  return [
    {
      message: 'role',
      fields: {
        role: kind,
        ballot,
        leader: leader ?? null,
        established,
        commit,
        ...(before?.role === 'leader' && kind !== 'leader' ? { why: whyDeposed(before, now) } : {}),
      },
    },
  ];
}

/** Infers from the counters why a leader stepped down. Causes are checked before their consequences. */
function whyDeposed(before: ReplicaStatus, now: ReplicaStatus): string {
  if (now.membership.epoch > before.membership.epoch)
    return now.member ? 'its epoch has ended' : 'it is no longer a member';
  if (now.counters.preemptions > before.counters.preemptions) return 'another node has a higher ballot';
  return 'it lost contact with a quorum, or its disk was too slow';
}
