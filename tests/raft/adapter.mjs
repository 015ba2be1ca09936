// The adapter of a small Raft store with nine classic bugs. Its options cover the ways in which such stores differ.
import { fileURLToPath } from 'node:url';
import { defineSystem, failed } from 'faultline';
import { HttpClient } from '../../dist/src/control/http-client.js';

const SERVER = fileURLToPath(new URL('server.mjs', import.meta.url));
const WORKLOADS = ['register', 'append'];

const LOSING_BUGS = [
  ['forget-vote-at-restart', 'elections', 'A node restores its term from the disk, but not its vote.'],
  ['forget-vote-in-term', 'elections', 'A node clears its vote whenever it steps down or hears a leader.'],
  ['count-old-votes', 'elections', 'A candidate counts votes without looking at their term.'],
  ['match-whole-log', 'replication', "The leader takes the length of a follower's log for the part that matches."],
  ['keep-stale-entries', 'replication', 'A follower overwrites conflicting entries, but keeps those behind them.'],
  ['commit-old-entries', 'replication', 'The leader commits entries of earlier terms by counting their copies.'],
].map(([name, part, meaning]) => ({
  name,
  part,
  meaning,
  kind: 'safety',
  symptom: 'Acknowledged writes are lost.',
  faults: ['partition', 'kill'],
  workloads: WORKLOADS,
}));

const LEASE_BUG = {
  name: 'wall-clock-lease',
  part: 'reads',
  meaning: 'The leader measures its lease with the wall clock.',
  kind: 'safety',
  symptom: 'A deposed leader answers reads with old values.',
  faults: ['partition', 'clock'],
  workloads: WORKLOADS,
  setting: { electionMs: 350, leaseMs: 300 },
};

const STUCK_BUGS = [
  ['deadlock-at-step-down', 'A former leader serves no client until it is restarted.'],
  ['no-timer-after-step-down', 'A former leader does not stand again until it has heard from another node.'],
].map(([name, meaning]) => ({
  name,
  part: 'elections',
  meaning,
  kind: 'liveness',
  symptom: 'Clients are not served.',
  faults: ['kill', 'pause'],
  workloads: WORKLOADS,
}));

const statuses = new HttpClient();

async function ask(http, endpoint, command, signal) {
  const exchange = await http.exchange(command ? 'POST' : 'GET', endpoint, '/', command, { timeoutMs: 60_000, signal });
  if (exchange.kind === 'answer') return exchange.body;
  throw exchange.kind === 'not-sent' ? failed('unreachable', exchange.message) : new Error(exchange.message);
}

/** Sends a command to the client's node, and follows one redirection. */
async function execute({ http, node, nodes }, { f, key, value }, signal) {
  const askNode = (target) => ask(http, target.endpoint('client'), { f, key, value }, signal);
  let answer = await askNode(node);
  if (answer.leader !== undefined) answer = await askNode(nodes.find(({ name }) => name === answer.leader));
  if (answer.error === undefined) return answer.value;
  throw answer.error === 'not-leader' ? failed(answer.error) : Object.assign(new Error(), { code: answer.error });
}

export default defineSystem({
  name: 'raft',
  workloads: WORKLOADS,
  nodes: 5,
  ports: ['client', 'peer'],
  options: {
    /** The shortest election timeout. The longest is twice that, and heartbeats come four times as often. */
    electionMs: 200,
    preVote: false,
    /** A leader without a majority steps down, and a node that hears a leader ignores candidates. */
    checkQuorum: false,
    /** A new leader appends an empty entry. */
    noop: true,
    /** The most entries in one message. */
    batch: 16,
    /** Whether the leader waits for a reply, repeats all unconfirmed entries, or assumes that they will arrive. */
    sending: ['lockstep', 'eager', 'pipelined'],
    transport: ['tcp', 'http'],
    /** The timeout of requests between nodes over HTTP. */
    rpcMs: 100,
    /** How long a node works on a client's request. */
    requestMs: 1000,
    /** The leader confirms a read with a majority, and the client's node or the leader answers. Or it is an entry. */
    reads: ['local', 'leader', 'log'],
    /** How long the leader answers reads by itself after a majority has confirmed it. With 0, it has no lease. */
    leaseMs: 0,
    followers: ['forward', 'redirect'],
    /** Whether `status` has the node's role, and its commit index. */
    role: true,
    commit: true,
  },
  bugs: [...LOSING_BUGS, LEASE_BUG, ...STUCK_BUGS],
  start: (node, { cluster, systemOptions: options }) => {
    const others = cluster.nodes.filter(({ name }) => name !== node.name);
    const peers = Object.fromEntries(others.map(({ name }) => [name, node.peer(name, 'peer')]));
    const listen = { client: node.listen('client'), peer: node.listen('peer') };
    return [process.execPath, SERVER, JSON.stringify({ name: node.name, listen, peers, options })];
  },
  status: async (node, { systemOptions: shown }, signal) => {
    const { role, leader, term, commit } = await ask(statuses, node.endpoint('client'), undefined, signal);
    return { leader, term, role: shown.role ? role : null, gauges: shown.commit ? { commit } : null };
  },
  client: {
    connect: ({ node }, { cluster }) => ({ http: new HttpClient(), node, nodes: cluster.nodes }),
    operations: { read: execute, write: execute, cas: execute, append: execute },
    close: ({ http }) => http[Symbol.dispose](),
  },
});
