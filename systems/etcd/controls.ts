/** Membership changes, compactions and handovers in a private copy of an etcd cluster. */
import { posix } from 'node:path';
import { z } from 'zod';
import {
  labelOf,
  messageOf,
  waitUntil,
  type ClusterControls,
  type CommandChanges,
  type MemberCalls,
  type Node,
  type Run,
} from '../../src/internal.js';
import { flag, namespaceOf } from '../deployed.js';
import type { Gateway } from './gateway.js';
import { at } from './login.js';
import { variableFor } from './settings.js';
import { get, put } from './store.js';

const TRANSFER_MS = 3000;
const ATTEMPT_MS = 2000;

const memberSchema = z.object({ ID: z.string(), name: z.string().default(''), peerURLs: z.array(z.string()) });
const listSchema = z.object({ members: z.array(memberSchema) });
type Member = z.infer<typeof memberSchema>;

/** What stays the same when a node joins again. */
export const seatSchema = memberSchema.omit({ ID: true });
export type Seat = z.infer<typeof seatSchema>;

/** Returns the seat of each node, given their member IDs. Undefined unless the account may administer the cluster. */
export async function seatsOf(
  gateway: Gateway,
  ids: readonly string[],
  signal: AbortSignal,
): Promise<readonly Seat[] | undefined> {
  try {
    // Like the controls, this needs the role root if authentication is on.
    await gateway.post('/v3/auth/user/list', {}, signal);
    const members = await membersAt(gateway, signal);
    return ids.map((id) => seatSchema.parse(members.find(({ ID }) => ID === id)));
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

/** Whether further flags and variables reach etcd. A script may not pass them on, and a file overrules them. */
export async function takesSettings(node: Node): Promise<boolean> {
  const { argv = [], env = {} } = node.instance ?? {};
  const file = (await flag(node, '--config-file', '-config-file')) ?? env['ETCD_CONFIG_FILE'];
  const discovers = [...argv, ...Object.keys(env)].some((word) => /^(--?|ETCD_)discovery/i.test(word));
  return posix.basename(argv[0] ?? '') === 'etcd' && file === undefined && !discovers;
}

/** `seats` has the order of the nodes. */
export function etcdControls(seats: readonly Seat[], canRejoin: boolean): ClusterControls {
  return {
    ...(canRejoin && { members: memberCalls(seats) }),
    compact,
    // etcd has no command that shortens its Raft log.
    compactKeepsLog: true,
    transfer: async (name, to, { cluster: { nodes }, clock }, signal) => {
      const leader = nodes.find((node) => node.name === name) as Node;
      const successor = to ?? nodes[(leader.index + 1) % nodes.length] ?? leader;
      const limit = clock.within(TRANSFER_MS, signal);
      await at(leader, nodes, async (gateway) => {
        const target = (await membersAt(gateway, limit)).find((member) => isAt(member, seats[successor.index]));
        if (target === undefined) throw new Error(`${labelOf(successor)} is no member`);
        await gateway.post('/v3/maintenance/transfer-leadership', { targetID: target.ID }, limit);
      });
      return `${labelOf(leader)} handed over to ${labelOf(successor)}`;
    },
  };
}

function memberCalls(seats: readonly Seat[]): MemberCalls {
  return {
    addsBeforeStart: true,
    // A member changes its list when it applies the entry, and not when it appends it.
    listsOnlyCommitted: true,
    list: async (via, { cluster: { nodes } }, signal) => {
      const members = await at(via, nodes, (gateway) => membersAt(gateway, signal));
      return nodes.filter(({ index }) => members.some((member) => isAt(member, seats[index])));
    },
    remove: (node, via, { cluster }, signal) =>
      at(via, cluster.nodes, async (gateway) => {
        const member = (await membersAt(gateway, signal)).find((each) => isAt(each, seats[node.index]));
        if (member !== undefined) await gateway.post('/v3/cluster/member/remove', { ID: member.ID }, signal);
      }),
    add: async (node, via, run, signal) => {
      const { peerURLs } = seats[node.index] as Seat;
      const answer = await at(via, run.cluster.nodes, (api) =>
        api.post('/v3/cluster/member/add', { peerURLs }, signal),
      );
      const { members } = listSchema.parse(answer);
      const taken = seats.filter((seat) => members.some((member) => isAt(member, seat)));
      await bootstrap(node, taken, run, signal);
    },
  };
}

/** Runs a new member until it has a log. With that, etcd ignores the `initial` settings of its usual command. */
async function bootstrap(node: Node, seats: readonly Seat[], run: Run, signal: AbortSignal): Promise<void> {
  const { clock, cluster } = run;
  const peers = seats.flatMap(({ name, peerURLs }) => peerURLs.map((url) => `${name}=${url}`));
  const changes = changesFor(node, { 'initial-cluster': peers.join(','), 'initial-cluster-state': 'existing' });
  const write = (gateway: Gateway): Promise<number> =>
    put(gateway, `${namespaceOf(run)}/joined`, node.name, clock.within(ATTEMPT_MS, signal));
  const serves = (): Promise<boolean> => at(node, cluster.nodes, write).then(Boolean, () => false);
  await node.withOneOff?.(changes, async () => {
    // The signal has the limit, which grows with the log that the member must fetch.
    await waitUntil(`a write at ${labelOf(node)}`, serves, { clock, timeoutMs: Infinity, intervalMs: 100, signal });
  });
}

/** etcd takes the last of two flags, but refuses a flag whose variable is set too. */
function changesFor({ instance }: Node, settings: Readonly<Record<string, string>>): CommandChanges {
  const args: string[] = [];
  const env: Record<string, string> = {};
  for (const [name, value] of Object.entries(settings)) {
    const variable = variableFor(name);
    if (instance?.env[variable] === undefined) args.push(`--${name}=${value}`);
    else env[variable] = value;
  }
  return { args, env };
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

async function membersAt(gateway: Gateway, signal: AbortSignal): Promise<readonly Member[]> {
  return listSchema.parse(await gateway.post('/v3/cluster/member/list', {}, signal)).members;
}

/** A member has no name until it has started. */
function isAt({ peerURLs }: Member, seat: Seat | undefined): boolean {
  return peerURLs.some((url) => seat?.peerURLs.includes(url));
}
