import { z } from 'zod';
import {
  exchangerFor,
  FaultlineError,
  waitUntil,
  type Exchange,
  type Members,
  type Node,
  type Run,
} from '../../src/internal.js';
import { initNode } from '../shared/service.js';
import { PROGRAM, quorumsOf, startNode } from './command.js';
import { paxosOptions } from './paxos-options.js';
import { askStatus, placeOf, type PaxosStatus } from './status.js';

/** Timeout for a request to one node. */
const ANSWER_MS = 1500;
const PAUSE_MS = 100;

const refusalSchema = z.object({ error: z.object({ code: z.string(), message: z.string() }) });

/** Changes the membership through POST /members. A removed node rejoins with a new ID and an empty disk. */
export const paxosMembers: Members = {
  remove: async (nodes, run, signal) => {
    const names = nodes.map(({ name }) => name);
    const epoch = await change(run, signal, (membership) => ({ add: [], remove: idsAt(membership, names) }));
    // Until the new epoch has an established leader, some chosen values may exist only on the removed nodes.
    await waitUntil(
      'a leader among the new members',
      async () => (await statusesOf(run, signal)).some((status) => leadsIn(status, epoch)),
      polling(run, signal),
    );
  },
  add: async (node, run, signal) => {
    await node.wipe();
    const id = nextId(run, (await knownMembership(run, signal)).highestId);
    await initNode(PROGRAM, node, run, id);
    await startNode(node, run);
    const epoch = await change(run, signal, (membership) => ({
      add: membership.voters.some((voter) => voter.id === id) ? [] : [{ id, at: node.name }],
      remove: idsAt(membership, [node.name]).filter((other) => other !== id),
    }));
    // Also wait until the new member has learned all earlier values. It may have to cover for the next node that loses
    // its disk.
    const arrived = async (): Promise<boolean> => {
      const [newcomer, statuses] = await Promise.all([
        askStatus(node, run, { timeoutMs: ANSWER_MS, signal }),
        statusesOf(run, signal),
      ]);
      return (
        newcomer?.member === true &&
        newcomer.membership.epoch >= epoch &&
        statuses.some((status) => leadsIn(status, epoch))
      );
    };
    await waitUntil(`membership of ${node.name} under an elected leader`, arrived, polling(run, signal));
  },
  bearableLosses: (run) => {
    const nodes = run.cluster.nodes.length;
    const { q1, q2 } = quorumsOf(paxosOptions.parse(run.systemOptions), nodes);
    return nodes - Math.max(q1, q2);
  },
  settled: async (run, signal) => {
    const agreed = async (): Promise<boolean> => {
      const statuses = await statusesOf(run, signal);
      const newest = Math.max(...statuses.map(({ membership }) => membership.epoch));
      return (
        statuses.length === run.cluster.nodes.length &&
        statuses.every(({ membership, member }) => member && membership.epoch === newest)
      );
    };
    await waitUntil('agreement on the membership', agreed, polling(run, signal));
  },
  list: async (run, signal) => {
    const membership = await knownMembership(run, signal);
    return membership.voters.map(({ id }) => placeOf(membership, id));
  },
};

/** The highest ID assigned in each run, which the nodes may not know about yet. */
const highestIds = new WeakMap<Run, number>();

function nextId(run: Run, highest: number): number {
  const id = Math.max(highest, highestIds.get(run) ?? 0) + 1;
  highestIds.set(run, id);
  return id;
}

interface Change {
  readonly add: readonly { readonly id: number; readonly at: string }[];
  readonly remove: readonly number[];
}

/**
 * Sends the remaining change to each node in turn until it is complete, and returns the resulting epoch. Throws a
 * FaultlineError if the signal aborts first.
 */
async function change(
  run: Run,
  signal: AbortSignal,
  remaining: (membership: PaxosStatus['membership']) => Change,
): Promise<number> {
  using http = exchangerFor(run.cluster);
  let words = 'no node was contacted';
  for (let turn = 0; ; turn++) {
    if (signal.aborted) throw new FaultlineError('members-unchanged', `the membership change timed out: ${words}`);
    const membership = await knownMembership(run, signal);
    const { add, remove } = remaining(membership);
    if (add.length + remove.length === 0) return membership.epoch;
    const node = run.cluster.nodes[turn % run.cluster.nodes.length] as Node;
    const exchange = await http.exchange(
      'POST',
      node.endpoint('client'),
      '/members',
      { add, remove },
      { timeoutMs: ANSWER_MS, signal },
    );
    words = `${node.name}: ${refusalText(exchange)}`;
    if (exchange.kind !== 'answer' || exchange.status !== 200) await run.clock.sleep(PAUSE_MS);
  }
}

function refusalText(exchange: Exchange): string {
  if (exchange.kind !== 'answer') return exchange.message;
  return refusalSchema.safeParse(exchange.body).data?.error.message ?? `status ${exchange.status}`;
}

/** Whether a node is an established leader in this epoch or a later one. */
function leadsIn({ role, established, membership }: PaxosStatus, epoch: number): boolean {
  return role === 'leader' && established && membership.epoch >= epoch;
}

function idsAt(membership: PaxosStatus['membership'], names: readonly string[]): readonly number[] {
  return membership.voters.flatMap(({ id }) => (names.includes(placeOf(membership, id)) ? [id] : []));
}

/** Returns the latest membership that any node reports. Throws if no node responds before the signal aborts. */
async function knownMembership(run: Run, signal: AbortSignal): Promise<PaxosStatus['membership']> {
  return waitUntil(
    'the member list',
    async () =>
      (await statusesOf(run, signal)).map(({ membership }) => membership).sort((a, b) => b.epoch - a.epoch)[0],
    polling(run, signal),
  );
}

async function statusesOf(run: Run, signal: AbortSignal): Promise<readonly PaxosStatus[]> {
  return (
    await Promise.all(run.cluster.nodes.map((node) => askStatus(node, run, { timeoutMs: ANSWER_MS, signal })))
  ).filter((status) => status !== undefined);
}

/** Sends POST /transfer to the leader. Rejects unless the leader confirms the transfer. */
export async function transferLeadership(
  leader: string,
  to: Node | undefined,
  run: Run,
  signal: AbortSignal,
): Promise<string> {
  const node = run.cluster.nodes.find(({ name }) => name === leader);
  if (node === undefined) throw new FaultlineError('no-such-node', `there is no node "${leader}"`);
  using http = exchangerFor(run.cluster);
  const id = to === undefined ? undefined : await idOf(to, node, run, signal);
  if (to !== undefined && id === undefined) throw new Error(`${to.name} is not a member according to ${leader}`);
  const exchange = await http.exchange(
    'POST',
    node.endpoint('client'),
    '/transfer',
    id === undefined ? {} : { to: id },
    { timeoutMs: ANSWER_MS, signal },
  );
  if (exchange.kind !== 'answer') throw new Error(`${leader} did not answer: ${exchange.message}`);
  const answer = `${leader} answered ${JSON.stringify(exchange.body)}`;
  if (exchange.status !== 200) throw new Error(answer);
  return answer;
}

/** Returns a node's member ID according to the node `asked`. */
async function idOf({ name }: Node, asked: Node, run: Run, signal: AbortSignal): Promise<number | undefined> {
  const status = await askStatus(asked, run, { timeoutMs: ANSWER_MS, signal });
  return status?.membership.voters.find(({ id }) => placeOf(status.membership, id) === name)?.id;
}

function polling({ clock }: Run, signal: AbortSignal): Parameters<typeof waitUntil>[2] {
  return { clock, timeoutMs: 60_000, intervalMs: PAUSE_MS, signal };
}
