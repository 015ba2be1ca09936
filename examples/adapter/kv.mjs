// The system of kv-client.mjs, written with defineSystem, which also allows options, tiers and simulations.
//   npx faultline test --plugin examples/adapter/kv.mjs --system kv --nemesis pause --time 10s
import { fileURLToPath } from 'node:url';
import { defineSystem, failed, neverConnected } from 'faultline';

const SERVER = fileURLToPath(new URL('kv-server.mjs', import.meta.url));
// The node's copy of the server.
const program = (node) => `${node.dataDir}/.server.mjs`;

async function ask({ host, port }, method, key, body, signal) {
  const response = await fetch(`http://${host}:${port}/${key}`, {
    method,
    signal,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  if (response.status === 409) throw failed('cas-mismatch');
  if (!response.ok) throw new Error(`status ${response.status}`);
  return response.json();
}

export default defineSystem({
  name: 'kv',
  workloads: ['register'],
  // Each local node gets its own address where the machine allows it. It has no internet access there.
  links: 'packets',
  nodes: 1,
  // A container cannot see this machine's files, so each node gets a copy.
  install: (node) => node.upload(SERVER, program(node)),
  start(node) {
    const { host, port } = node.listen('client');
    return ['node', program(node), String(port), host, node.dataDir];
  },
  ready: (node, run, signal) => ask(node.endpoint('client'), 'GET', 'ready', undefined, signal),
  client: {
    connect: ({ node }) => node.endpoint('client'),
    operations: {
      read: (server, { key }, signal) => ask(server, 'GET', key, undefined, signal),
      write: (server, { key, value }, signal) => ask(server, 'PUT', key, { value }, signal),
      cas: (server, { key, value: [from, value] }, signal) => ask(server, 'POST', key, { from, value }, signal),
      deleteKey: (server, { key }, signal) => ask(server, 'DELETE', key, undefined, signal),
      scan: (server, { value: range }, signal) => ask(server, 'POST', 'scan', range, signal),
      async batch(server, { value: steps }, signal) {
        const changes = steps.map(([f, key, value]) => [key, f === 'write' ? value : null]);
        await ask(server, 'POST', 'batch', changes, signal);
      },
    },
    // A write that never connected definitely failed. After any other error, its outcome is unknown.
    isDefinite: neverConnected,
  },
});
