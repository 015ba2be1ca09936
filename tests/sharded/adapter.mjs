// The adapter of a small sharded store with two-phase commit and moves. bugs.mjs lists its switchable bugs.
import { defineAdmin, defineSystem } from 'faultline';
import { BUGS } from './bugs.mjs';
import { client, postOnce } from './client.mjs';
import { ORACLE, shardNames } from './layout.mjs';
import { runNode } from './node.mjs';

const SERVER = new URL('server.mjs', import.meta.url);
/** Stands in for the cluster in administrative calls, which are never simulated. */
const REAL_NODES = {};
const DAMAGE = ['lost-directory', 'bit-flip', 'truncate', 'misdirected-write', 'lost-write'];

/** If there are gateways, only they have clients. */
function tier({ index }, nodes, { gateways }) {
  if (index >= nodes - gateways) return { name: 'gateway', keepsData: false };
  return { name: 'storage', hasClients: gateways === 0 };
}

function start(node, { cluster, systemOptions: options }) {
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

async function status(node, { cluster, systemOptions: options }, signal) {
  const groups = await postOnce(node, cluster, '/status', {}, signal);
  if (options.groups) return { groups };
  return options.naive === 'first-shard' ? (groups[ORACLE] ?? {}) : {};
}

async function move(nodes, random, signal) {
  const { range, from, to } = await postOnce(random.pick(nodes), REAL_NODES, '/move', random.uint32(), signal);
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
  // With only one reported leader, this would tell faultline that the store has no shards.
  oneLeaderPerTerm: ({ groups }) => groups,
  survivesPower: true,
  unbearable: Object.fromEntries(DAMAGE.map((kind) => [`disk/${kind}`, 'the journal has no checksums or repair'])),
  appendOnlyFiles: (files) => files.filter((file) => file.endsWith('.jsonl')),
  tier,
  // Without groups, faultline cannot know which two nodes are the majority of a shard.
  quorum: ({ groups }, nodes) => (groups ? Math.floor(nodes / 2) + 1 : nodes - 1),
  start,
  ready: (node, { cluster }, signal) => postOnce(node, cluster, '/status', {}, signal),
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
