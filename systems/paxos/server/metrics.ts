import type { ReplicaStatus } from '../core/index.js';

/** Formats the node's gauges, and its counters since startup, in the Prometheus text format (0.0.4). */
export function metricsText(
  status: ReplicaStatus,
  counters: Readonly<Record<string, number>>,
  about: { readonly cluster: string; readonly incarnation: number; readonly longestStopMs: number },
): string {
  const { role, established, leader, leaseMs, grant, member, membership } = status;
  const { commit, applied, first, snapshot, last, inFlight, sessions, keys } = status;
  const gauges: readonly (readonly [string, string, number])[] = [
    ['leader', 'Whether this node is an established leader.', role === 'leader' && established ? 1 : 0],
    ['knows_leader', 'Whether this node knows of a leader.', leader === undefined ? 0 : 1],
    ['member', 'Whether this node is a member.', member ? 1 : 0],
    ['members', 'Number of members in the current epoch.', membership.voters.length],
    ['epoch', 'Number of membership changes that this node knows of.', membership.epoch],
    ['ballot_round', 'Round of the current ballot within its epoch.', roundOf(status.ballot)],
    ['promised_round', 'Round of the promised ballot within its epoch.', roundOf(status.promised)],
    ['lease_seconds', 'Time left on the lease that this node holds.', leaseMs / 1000],
    ['grant_seconds', 'Time left on the lease that this node has granted.', (grant?.forMs ?? 0) / 1000],
    ['commit_slot', 'Everything up to this slot is chosen.', commit],
    ['applied_slot', 'Everything up to this slot is applied.', applied],
    ['snapshot_slot', 'Everything up to this slot is in the newest snapshot on disk.', snapshot],
    ['first_slot', 'Lowest slot still in the log.', first],
    ['last_slot', 'Highest slot with an accepted value.', last],
    ['requests_in_flight', 'Number of pending requests.', inFlight],
    ['sessions', 'Number of open client sessions.', sessions],
    ['keys', 'Number of keys that hold a value.', keys],
    ['longest_stop_seconds', 'Longest stall since the process began serving.', about.longestStopMs / 1000],
    ['incarnation', 'Number of times this node has started.', about.incarnation],
  ];
  const labels = `{cluster="${escapeLabel(about.cluster)}",node="${status.node}"}`;
  const lines = (name: string, type: string, help: string, value: number): string =>
    `# HELP paxos_${name} ${help}\n# TYPE paxos_${name} ${type}\npaxos_${name}${labels} ${value}\n`;
  const counted = Object.entries(counters).map(([name, value]) =>
    lines(`${snake(name)}_total`, 'counter', `Counter ${name} of GET /status.`, value),
  );
  return [...gauges.map(([name, help, value]) => lines(name, 'gauge', help, value)), ...counted].join('');
}

/** Extracts the round from `round.node` or `epoch:round.node`. */
function roundOf(ballot: string): number {
  return Number(/(?:^|:)(\d+)\./.exec(ballot)?.[1]);
}

function snake(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

function escapeLabel(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
