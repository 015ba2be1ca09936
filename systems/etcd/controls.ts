/** Membership changes, compactions and handovers in an etcd cluster that exists only for the run. */
import { z } from 'zod';
import {
  labelOf,
  messageOf,
  waitUntil,
  type ClusterControls,
  type MemberCalls,
  type Node,
  type Run,
} from '../../src/internal.js';
import { namespaceOf } from '../deployed.js';
import type { Gateway } from './gateway.js';
import { at } from './login.js';
import { get, put } from './store.js';

const TRANSFER_MS = 3000;
const ATTEMPT_MS = 2000;

const memberSchema = z.object({ ID: z.string(), name: z.string().default(''), peerURLs: z.array(z.string()) });
const listSchema = z.object({ members: z.array(memberSchema) });
type Member = z.infer<typeof memberSchema>;

/** What stays the same when a node joins again. */
export type Seat = Omit<Member, 'ID'>;

/** The settings with which a member without data starts, by the names of their flags. */
export type Initial = Readonly<Record<'initial-cluster' | 'initial-cluster-state', string>>;

/** What the controls must know of how the members were started. */
export interface Seating {
  readonly seatOf: (node: Node, run: Run) => Seat;
  /** Runs a new member with these settings, at least until `untilServing` ends. */
  readonly join: (node: Node, initial: Initial, run: Run, untilServing: UntilServing) => Promise<void>;
}

/** Waits until a new member has committed a write, and so has a log. `prepare` runs before each attempt. */
type UntilServing = (prepare?: () => Promise<void>) => Promise<void>;

/** Returns the commands that leave the members as they are. */
export function etcdCommands(seatOf: Seating['seatOf']): Omit<ClusterControls, 'members'> {
  return {
    compact,
    // etcd has no command that shortens its Raft log.
    compactKeepsLog: true,
    transfer: async (name, to, run, signal) => {
      const { nodes } = run.cluster;
      const leader = nodes.find((node) => node.name === name) as Node;
      const candidates = to === undefined ? [...nodes.slice(leader.index + 1), ...nodes.slice(0, leader.index)] : [to];
      const limit = run.clock.within(TRANSFER_MS, signal);
      return at(leader, nodes, async (gateway) => {
        const members = await membersAt(gateway, limit);
        const idOf = (node: Node): string | undefined => memberAt(seatOf(node, run), members)?.ID;
        const successor = candidates.find(idOf);
        if (successor === undefined) throw new Error(to ? `${labelOf(to)} is no member` : 'there is no other member');
        await gateway.post('/v3/maintenance/transfer-leadership', { targetID: idOf(successor) }, limit);
        return `${labelOf(leader)} handed over to ${labelOf(successor)}`;
      });
    },
  };
}

/** Returns the settings with which a member founds a cluster of these seats, or joins it. */
export function initialSettings(seats: readonly Seat[], state: 'new' | 'existing'): Initial {
  const peers = seats.flatMap(({ name, peerURLs }) => peerURLs.map((url) => `${name}=${url}`));
  return { 'initial-cluster': peers.join(','), 'initial-cluster-state': state };
}

/** Returns the calls that remove and add members. */
export function etcdMembers({ seatOf, join }: Seating): MemberCalls {
  const seated = (members: readonly Member[], run: Run): readonly Node[] =>
    run.cluster.nodes.filter((node) => memberAt(seatOf(node, run), members) !== undefined);
  return {
    addsBeforeStart: true,
    // A member changes its list when it applies the entry, and not when it appends it.
    listsOnlyCommitted: true,
    list: async (via, run, signal) => seated(await at(via, run.cluster.nodes, (api) => membersAt(api, signal)), run),
    remove: (node, via, run, signal) =>
      at(via, run.cluster.nodes, async (gateway) => {
        const member = memberAt(seatOf(node, run), await membersAt(gateway, signal));
        if (member !== undefined) await gateway.post('/v3/cluster/member/remove', { ID: member.ID }, signal);
      }),
    add: async (node, via, run, signal) => {
      const { peerURLs } = seatOf(node, run);
      const answer = await at(via, run.cluster.nodes, (api) =>
        api.post('/v3/cluster/member/add', { peerURLs }, signal),
      );
      const seats = seated(listSchema.parse(answer).members, run).map((each) => seatOf(each, run));
      await join(node, initialSettings(seats, 'existing'), run, waitAt(node, run, signal));
    },
  };
}

function waitAt(node: Node, run: Run, signal: AbortSignal): UntilServing {
  const { clock, cluster } = run;
  const write = (gateway: Gateway): Promise<number> =>
    put(gateway, `${namespaceOf(run)}/joined`, node.name, clock.within(ATTEMPT_MS, signal));
  return async (prepare) => {
    const serves = async (): Promise<boolean> => {
      await prepare?.();
      return at(node, cluster.nodes, write).then(Boolean, () => false);
    };
    // The signal has the limit, which grows with the log that the member must fetch.
    await waitUntil(`a write at ${labelOf(node)}`, serves, { clock, timeoutMs: Infinity, intervalMs: 100, signal });
  };
}

/** Discards all old revisions, and rewrites the node's database file without them. */
function compact(node: Node, run: Run, signal: AbortSignal): Promise<void> {
  return at(node, run.cluster.nodes, async (gateway) => {
    const { revision } = await get(gateway, namespaceOf(run), true, signal);
    await gateway.post('/v3/kv/compaction', { revision, physical: true }, signal).catch((error: unknown) => {
      // Another node was asked first.
      if (!messageOf(error).includes('has been compacted')) throw error;
    });
    await gateway.post('/v3/maintenance/defragment', {}, signal);
  });
}

/** Returns one member's view of the membership. */
export async function membersAt(gateway: Gateway, signal: AbortSignal): Promise<readonly Member[]> {
  return listSchema.parse(await gateway.post('/v3/cluster/member/list', {}, signal)).members;
}

/** A member has no name until it has started. */
function memberAt(seat: Seat, members: readonly Member[]): Member | undefined {
  return members.find(({ peerURLs }) => peerURLs.some((url) => seat.peerURLs.includes(url)));
}
