import { FaultlineError, messageOf, waitUntil, type Members, type Node, type Run } from '../../src/internal.js';
import { etcdProgram, peerUrlOf } from './command.js';
import type { Gateway } from './gateway.js';
import { askMembers, membersAt, withGateway, type EtcdMember } from './status.js';
import { put } from './store.js';

/** How long a node has to commit a change through Raft and respond, in milliseconds. */
const ANSWER_MS = 2000;
const PAUSE_MS = 100;
/** Upper bound for waiting, in milliseconds. The caller's signal normally aborts sooner. */
const MAX_WAIT_MS = 60_000;

/**
 * Adds and removes members one at a time through etcd's API. A returning node joins as a new member with an empty disk.
 */
export const etcdMembers: Members = {
  remove: async (nodes, run, signal) => {
    for (const node of nodes) {
      // etcd exits when it learns that it has been removed.
      node.expectEnd(true);
      await atAnyOther(node, run, signal, (gateway, bounded) => expel(gateway, node, run, bounded));
    }
  },
  add: async (node, run, signal) => {
    const members = await enlist(node, run, signal);
    // Wipe only now. Until this point the others relied on the node's data, and a restart would have brought back a
    // member that had lost it.
    await node.wipe();
    const present = run.cluster.nodes.filter(
      ({ name }) => name === node.name || members.some((member) => member.node === name),
    );
    const program = etcdProgram(node, run, present, 'existing');
    const joined = async (): Promise<boolean> => {
      // etcd exits if it cannot fetch the member list from its peers.
      if ((await node.state()) === 'stopped') {
        await node
          .start(program)
          .catch((error: unknown) => run.log(`${node.name} cannot join yet: ${messageOf(error)}`));
        node.expectEnd(true);
      }
      return (await askMembers(node, run, signal))?.some((member) => member.node === node.name) === true;
    };
    await waitUntil(`membership of ${node.name}`, joined, polling(run, signal));
    node.expectEnd(false);
  },
  settled: async (run, signal) => {
    const agreed = async (): Promise<boolean> => {
      const lists = await Promise.all(run.cluster.nodes.map((node) => askMembers(node, run, signal)));
      return lists.every(
        (members) =>
          members !== undefined &&
          idsOf(members) === idsOf(lists[0] ?? []) &&
          members.length === run.cluster.nodes.length,
      );
    };
    await waitUntil('agreement on the membership', agreed, polling(run, signal));
  },
  list: (run, signal) =>
    atAnyOther(undefined, run, signal, async (gateway, bounded) =>
      (await membersAt(gateway, run, bounded)).flatMap(({ node }) => node ?? []),
    ),
};

/** Asks the leader to hand over. Rejects unless the leader confirms it. */
export async function transferLeadership(
  leader: string,
  to: Node | undefined,
  run: Run,
  signal: AbortSignal,
): Promise<string> {
  const node = run.cluster.nodes.find(({ name }) => name === leader);
  if (node === undefined) throw new FaultlineError('no-such-node', `there is no node "${leader}"`);
  const bounded = run.clock.within(ANSWER_MS, signal);
  return withGateway(node, run, async (gateway) => {
    const members = await membersAt(gateway, run, bounded);
    const target = members.find((member) => (to === undefined ? member.node !== leader : member.node === to.name));
    if (target === undefined) throw new Error(`${leader} knows no member ${to?.name ?? 'but itself'}`);
    const request = `${leader} was asked to hand over to ${target.node ?? target.id}`;
    await gateway
      .post('/v3/maintenance/transfer-leadership', { targetID: target.id }, bounded)
      .catch((cause: unknown) => {
        throw new Error(`${request}: ${messageOf(cause)}`, { cause });
      });
    return `${request} and did so`;
  });
}

/** Registers the node's address as a new member, and returns the resulting member list. */
async function enlist(node: Node, run: Run, signal: AbortSignal): Promise<readonly EtcdMember[]> {
  const peerUrl = peerUrlOf(node, run);
  let expelled = false;
  return atAnyOther(node, run, signal, async (gateway, bounded) => {
    const members = await membersAt(gateway, run, bounded);
    // An earlier attempt succeeded, but its response was lost. A member that predates this call is never reused: it may
    // have acknowledged entries even if it is not listed as started.
    if (expelled && members.some((member) => member.node === node.name && !member.started)) return members;
    await expel(gateway, node, run, bounded);
    expelled = true;
    await gateway.ask('/v3/cluster/member/add', { peerURLs: [peerUrl] }, bounded);
    return membersAt(gateway, run, bounded);
  });
}

/**
 * Removes the node if it is a member, then waits for a write to commit without it. That proves that a majority of the
 * remaining members has all earlier entries.
 */
async function expel(gateway: Gateway, node: Node, run: Run, signal: AbortSignal): Promise<void> {
  const current = (await membersAt(gateway, run, signal)).find((member) => member.node === node.name);
  if (current !== undefined) await gateway.ask('/v3/cluster/member/remove', { ID: current.id }, signal);
  await put(gateway, 'members', `without ${node.name}`, signal);
}

/**
 * Tries the other nodes in turn until one succeeds. Once the signal aborts, throws a FaultlineError `members-unchanged`
 * with the last error.
 */
async function atAnyOther<T>(
  node: Node | undefined,
  run: Run,
  signal: AbortSignal,
  act: (gateway: Gateway, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const others = run.cluster.nodes.filter((other) => other !== node);
  let words = 'no node was contacted';
  for (let turn = 0; !signal.aborted; turn++) {
    const asked = others[turn % others.length] as Node;
    try {
      return await withGateway(asked, run, (gateway) => act(gateway, run.clock.within(ANSWER_MS, signal)));
    } catch (error) {
      words = `${asked.name}: ${messageOf(error)}`;
      await run.clock.sleep(PAUSE_MS);
    }
  }
  throw new FaultlineError('members-unchanged', `the membership change timed out: ${words}`);
}

function idsOf(members: readonly EtcdMember[]): string {
  return members
    .map(({ id }) => id)
    .sort()
    .join(' ');
}

function polling({ clock }: Run, signal: AbortSignal): Parameters<typeof waitUntil>[2] {
  return { clock, timeoutMs: MAX_WAIT_MS, intervalMs: PAUSE_MS, signal };
}
