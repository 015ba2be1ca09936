// A client adds to the shard on its own node, and reads all shards.
import { defineSystem, failed } from 'faultline';
import { exchangerFor } from '../../dist/src/control/http-client.js';
import { runStore } from './store.mjs';

const SERVER = new URL('server.mjs', import.meta.url);

async function post(cluster, node, path, body, signal) {
  const http = exchangerFor(cluster);
  const answer = await http
    .exchange('POST', node.endpoint('client'), path, body, { timeoutMs: 10_000, signal })
    .finally(() => http[Symbol.dispose]());
  if (answer.kind === 'answer') return answer.body;
  throw answer.kind === 'not-sent' ? failed('not-sent') : new Error(answer.message);
}

export default defineSystem({
  name: 'pages',
  workloads: ['set'],
  nodes: 3,
  failover: false,
  options: { careful: false },
  start: (node, { systemOptions }) => [
    ...node.javascript(SERVER),
    JSON.stringify({ ...systemOptions, folder: node.dataDir, client: node.listen('client') }),
  ],
  ready: (node, { cluster }, signal) => post(cluster, node, '/read', {}, signal),
  simulate: {
    run: (_, [settings], machine) => void runStore(machine, JSON.parse(settings)),
    clockErrorRate: () => 0,
    describe: () => ({ sort: 'none' }),
    sortOf: () => 'none',
  },
  client: {
    connect: ({ node }, { cluster }) => ({ node, cluster }),
    operations: {
      add: async ({ cluster, node }, { key, value }, signal) =>
        void (await post(cluster, node, '/add', [key, value], signal)),
      read: async ({ cluster }, { key }, signal) => {
        const shards = await Promise.all(cluster.nodes.map((node) => post(cluster, node, '/read', {}, signal)));
        return [...new Set(shards.flat().flatMap(([of, value]) => (of === key ? [value] : [])))];
      },
    },
  },
});
