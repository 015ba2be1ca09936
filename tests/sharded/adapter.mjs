// The adapter of a small sharded store with two-phase commit and moves. bugs.mjs lists its switchable bugs.
import { defineAdmin, defineSystem } from 'faultline';
import { BUGS } from './bugs.mjs';
import { client, postOnce } from './client.mjs';
import { ORACLE, shardNames } from './layout.mjs';
import { runNode } from './node.mjs';

const SERVER = new URL('server.mjs', import.meta.url);
const DAMAGE = ['lost-directory', 'bit-flip', 'truncate', 'misdirected-write', 'lost-write'];

/** The run of each node, which administrative calls need for its options and for simulated requests. */
const runs = new WeakMap();

/** If there are gateways, only they have clients. */
function tier({ index }, nodes, { gateways }) {
  if (index >= nodes - gateways) return { name: 'gateway', keepsData: false };
  return { name: 'storage', hasClients: gateways === 0 };
}

function start(node, run) {
  const { cluster, systemOptions: options } = run;
  runs.set(node, run);
  const names = cluster.nodes.map(({ name }) => name);
  const others = names.filter((name) => name !== node.name);
  const settings = {
    node: node.name,
    storageNodes: names.slice(0, names.length - options.gateways),
    dataDir: node.dataDir,
    listen: { client: node.listen('client'), peer: node.listen('peer') },
    peers: Object.fromEntries(others.map((name) => [name, node.peer(name, 'peer')])),
    options,
  };
  return [...node.javascript(SERVER), JSON.stringify(settings)];
}

async function status(node, run, signal) {
  const groups = await postOnce(node, run, '/status', {}, signal);
  if (run.systemOptions.groups) return { groups };
  return run.systemOptions.naive === 'first-shard' ? (groups[ORACLE] ?? {}) : {};
}

async function move(nodes, random, signal) {
  const node = random.pick(nodes);
  const run = runs.get(node);
  const [from, to] = random.shuffle(shardNames(run.systemOptions.shards));
  const { range } = await postOnce(node, run, '/move', { from, to, pick: random.int(2 ** 16) }, signal);
  return `moved range ${range} from ${from} to ${to}`;
}

export default defineSystem({
  name: 'sharded',
  workloads: ['list-append', 'bank', 'register', 'multi-register'],
  nodes: 5,
  ports: ['client', 'peer'],
  options: {
    shards: 3,
    /** The shard that has the bugs. */
    buggy: ['all', ...shardNames(9)],
    /** Whether `status` reports every shard. */
    groups: true,
    /** What `status` reports without groups. */
    naive: ['first-shard', 'nothing'],
    /** How many of the nodes, counted from the last, keep no data. */
    gateways: 0,
  },
  bugs: BUGS,
  oneLeaderPerTerm: true,
  survivesPower: true,
  unbearable: Object.fromEntries(DAMAGE.map((kind) => [`disk ${kind}`, 'the journal has no checksums or repair'])),
  appendOnlyFiles: (files) => files.filter((file) => file.endsWith('.jsonl')),
  tier,
  // Any two nodes may be the majority of a shard.
  quorum: (_, nodes) => nodes - 1,
  start,
  ready: (node, run, signal) => postOnce(node, run, '/status', {}, signal),
  status,
  admin: defineAdmin({ move }),
  simulate: {
    run: (_, [settings], machine) => void runNode(machine, JSON.parse(settings)),
    clockErrorRate: () => 0.1,
    describe: ({ type, shard, request }) => ({ sort: request?.type ?? type, detail: shard }),
    sortOf: ({ type, request }) => request?.type ?? type,
  },
  client,
});
