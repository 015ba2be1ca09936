// Two gateways in front of one store. Its bug shows only after a fault in the store, which has no clients.
import { defineSystem, neverConnected } from 'faultline';

const SERVER = new URL('server.mjs', import.meta.url);
const STORE = 'n3';

const NO_LOG = {
  name: 'store-keeps-no-log',
  meaning: 'The store keeps its values only in memory.',
  part: 'store',
  faults: ['kill'],
  workloads: ['register'],
  symptom: 'Acknowledged writes are lost when the store restarts.',
  kind: 'safety',
};

function start(node, { systemOptions: { bugs = [] } }) {
  const isStore = node.name === STORE;
  const settings = {
    tier: node.tier.name,
    listen: node.listen('client'),
    store: isStore ? undefined : node.peer(STORE, 'client'),
    dataDir: node.dataDir,
    bugs,
  };
  return [...node.javascript(SERVER), JSON.stringify(settings)];
}

async function ask({ host, port }, method, path, signal) {
  const response = await fetch(`http://${host}:${port}/${path}`, { method, signal });
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  return response.json();
}

export default defineSystem({
  name: 'two-tiers',
  durable: true,
  workloads: ['register'],
  nodes: 3,
  peerPorts: ['client'],
  tier: ({ name }) => (name === STORE ? { name: 'store', hasClients: false } : { name: 'gateway', keepsData: false }),
  bugs: [NO_LOG],
  start,
  client: {
    connect: ({ node }) => node.endpoint('client'),
    operations: {
      read: (at, { key }, signal) => ask(at, 'GET', key, signal),
      write: (at, { key, value }, signal) => ask(at, 'PUT', `${key}/${value}`, signal),
    },
    isDefinite: neverConnected,
  },
});
