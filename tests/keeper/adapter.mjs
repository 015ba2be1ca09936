// The adapter that a new user would write for server.mjs: it says nothing about power failures.
import { fileURLToPath } from 'node:url';
import { defineSystem, neverConnected } from 'faultline';

const SERVER = fileURLToPath(new URL('server.mjs', import.meta.url));
const ask = async ({ host, port }, path, signal) => (await fetch(`http://${host}:${port}/${path}`, { signal })).json();

export default defineSystem({
  name: 'keeper',
  workloads: ['set'],
  nodes: 1,
  options: {
    way: ['careful', 'renames', 'in-place', 'syncs-late', 'never-syncs', 'forgets', 'two-syncs', 'one-sync', 'pages'],
    folder: '',
  },
  start: (node, { id, systemOptions: { way, folder } }) => {
    const { host, port } = node.listen('client');
    return [process.execPath, SERVER, host, String(port), folder ? `${folder}/${id}` : `${node.dataDir}/state`, way];
  },
  client: {
    connect: ({ node }) => node.endpoint('client'),
    operations: {
      read: (endpoint, { key }, signal) => ask(endpoint, key, signal),
      add: (endpoint, { key, value }, signal) => ask(endpoint, `${key}/${value}`, signal),
    },
    isDefinite: neverConnected,
  },
});
