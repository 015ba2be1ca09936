// An adapter for ../kv-server.mjs whose client is written in Python.
//   npx faultline test --plugin examples/adapter/python/kv.mjs --system kv-python --nemesis pause --time 10s
import { fileURLToPath } from 'node:url';
import { defineCommandClient, defineSystem } from 'faultline';

const file = (path) => fileURLToPath(new URL(path, import.meta.url));
const program = (node) => `${node.dataDir}/.server.mjs`;

export default defineSystem({
  name: 'kv-python',
  workloads: ['register'],
  links: 'packets',
  nodes: 1,
  install: (node) => node.upload(file('../kv-server.mjs'), program(node)),
  start(node) {
    const { host, port } = node.listen('client');
    return ['node', program(node), String(port), host, node.dataDir];
  },
  client: defineCommandClient({ command: ['python3', file('client.py')], operations: ['read', 'write', 'cas'] }),
});
