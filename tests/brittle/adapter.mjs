import { defineSystem } from 'faultline';
import { exchangerFor } from '../../dist/src/control/http-client.js';
import { runStore } from './store.mjs';

const SERVER = new URL('server.mjs', import.meta.url);

async function generate({ cluster, node }, _call, signal) {
  const http = exchangerFor(cluster);
  const answer = await http
    .exchange('GET', node.endpoint('client'), '/', undefined, { timeoutMs: 10_000, signal })
    .finally(() => http[Symbol.dispose]());
  if (answer.kind !== 'answer') throw new Error(answer.message);
  return answer.body;
}

export default defineSystem({
  name: 'brittle',
  workloads: ['unique-ids'],
  nodes: 1,
  durable: true,
  options: { brittle: true },
  logPatterns: [/Assertion .* failed/],
  start: (node, { systemOptions }) => [
    ...node.javascript(SERVER),
    JSON.stringify({ ...systemOptions, folder: node.dataDir, client: node.listen('client') }),
  ],
  ready: (node, { cluster }, signal) => generate({ cluster, node }, undefined, signal),
  simulate: {
    run: (_, [settings], machine) => void runStore(machine, JSON.parse(settings)),
    clockErrorRate: () => 0,
    describe: () => ({ sort: 'none' }),
    sortOf: () => 'none',
  },
  client: { connect: ({ node }, { cluster }) => ({ node, cluster }), operations: { generate } },
});
