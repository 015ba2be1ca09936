import { FaultlineError, messageOf, waitUntil, type Members, type Node, type Run } from '../../src/index.js';
import { addressOf, etcdProgram } from './command.js';
import type { Gateway } from './gateway.js';
import { askStatus, membersAt, withGateway, type EtcdMember } from './status.js';
import { put } from './store.js';

/** How long one node is given to answer: a change that Raft has to agree on, milliseconds. */
const ANSWER_MS = 2000;
const PAUSE_MS = 100;
/** Nobody waits longer; the signal ends it before, milliseconds. */
const LONGEST_MS = 60_000;

/**
 * Members come and go by etcd's own commands, one at a time. A node that comes back does so as a new member, on an
 * empty disk.
 */
export const etcdMembers: Members = {
  remove: async (nodes, run, signal) => {
    for (const node of nodes) await remove(node, run, signal);
  },
  add: async (node, run, signal) => {
    const members = await enlist(node, run, signal);
    // Not before: the others counted on what it had, and whoever started it meanwhile would have started a member that
    // had forgotten that.
    await node.wipe();
    const present = run.cluster.nodes.filter(
      ({ name }) => name === node.name || members.some((member) => member.node === name),
    );
    const program = etcdProgram(
      node,
      run,
      present.map((each) => addressOf(each, run)),
      'existing',
    );
    const joined = async (): Promise<boolean> => {
      // It ends by itself where it cannot ask the others who they are.
      if ((await node.state()) === 'stopped') {
        await node
          .start(program)
          .catch((error: unknown) => run.log(`${node.name} cannot join yet: ${messageOf(error)}`));
        node.expectEnd(true);
      }
      return (await askStatus(node, run, signal))?.members.some((member) => member.node === node.name) === true;
    };
    await waitUntil(`${node.name} among the members`, joined, polling(run, signal));
    node.expectEnd(false);
  },
  settled: async (run, signal) => {
    const agreed = async (): Promise<boolean> => {
      const lists = await Promise.all(
        run.cluster.nodes.map(async (node) => (await askStatus(node, run, signal))?.members),
      );
      return lists.every(
        (members) =>
          members !== undefined &&
          idsOf(members) === idsOf(lists[0] ?? []) &&
          members.length === run.cluster.nodes.length,
      );
    };
    await waitUntil('nodes that agree on their members', agreed, polling(run, signal));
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

/** Makes the node's address one of a new member. Gives the members as they are then. */
async function enlist(node: Node, run: Run, signal: AbortSignal): Promise<readonly EtcdMember[]> {
  const { peerUrl } = addressOf(node, run);
  let expelled = false;
  return atAnyOther(node, run, signal, async (gateway, bounded) => {
    const members = await membersAt(gateway, run, bounded);
    // The answer to an attempt was lost. One from before may have acknowledged something, though it was never known to
    // have started.
    if (expelled && members.some((member) => member.node === node.name && !member.started)) return members;
    await expel(gateway, node, run, bounded);
    expelled = true;
    await gateway.ask('/v3/cluster/member/add', { peerURLs: [peerUrl] }, bounded);
    return membersAt(gateway, run, bounded);
  });
}

async function remove(node: Node, run: Run, signal: AbortSignal): Promise<void> {
  // It ends by itself when it hears of it.
  node.expectEnd(true);
  await atAnyOther(node, run, signal, (gateway, bounded) => expel(gateway, node, run, bounded));
}

/**
 * Takes a node out if it is a member, and waits for a change that the others have agreed on without it: a majority of
 * them has all that came before.
 */
async function expel(gateway: Gateway, node: Node, run: Run, signal: AbortSignal): Promise<void> {
  const current = (await membersAt(gateway, run, signal)).find((member) => member.node === node.name);
  if (current !== undefined) await gateway.ask('/v3/cluster/member/remove', { ID: current.id }, signal);
  await put(gateway, 'members', `without ${node.name}`, signal);
}

/**
 * Asks the other nodes in turn until one has done it. Throws FaultlineError `members-unchanged` with what the last one
 * said.
 */
async function atAnyOther<T>(
  node: Node | undefined,
  run: Run,
  signal: AbortSignal,
  act: (gateway: Gateway, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const others = run.cluster.nodes.filter((other) => other !== node);
  let words = 'nobody was asked';
  for (let turn = 0; !signal.aborted; turn++) {
    const asked = others[turn % others.length] as Node;
    try {
      return await withGateway(asked, run, (gateway) => act(gateway, run.clock.within(ANSWER_MS, signal)));
    } catch (error) {
      words = `${asked.name}: ${messageOf(error)}`;
      await run.clock.sleep(PAUSE_MS);
    }
  }
  throw new FaultlineError('members-unchanged', `the members could not be changed in time: ${words}`);
}

function idsOf(members: readonly EtcdMember[]): string {
  return members
    .map(({ id }) => id)
    .sort()
    .join(' ');
}

function polling({ clock }: Run, signal: AbortSignal): Parameters<typeof waitUntil>[2] {
  return { clock, timeoutMs: LONGEST_MS, intervalMs: PAUSE_MS, signal };
}
