// A store without a leader, and its adapter. Each node keeps every write under a unique name and tells the others.
import { defineSystem } from 'faultline';
import { exchangerFor } from '../../dist/src/control/http-client.js';
import { FLAWS, runGossip } from './gossip-store.mjs';

const SERVER = new URL('server.mjs', import.meta.url);

async function post({ cluster }, node, path, body, signal) {
  const http = exchangerFor(cluster);
  const limit = { timeoutMs: 10_000, signal };
  return http.exchange('POST', node.endpoint('client'), path, body, limit).finally(() => http[Symbol.dispose]());
}

export default defineSystem({
  name: 'gossip',
  workloads: ['register', 'set', 'append', 'counter'],
  promise: () => 'eventual',
  ports: ['client', 'peer'],
  nodes: 3,
  durable: false,
  options: { flaw: FLAWS, lagMs: 0, routes: false },
  start: (node, { cluster, systemOptions }) => {
    const others = cluster.nodes.filter((other) => other !== node);
    const settings = {
      ...systemOptions,
      node: node.name,
      client: node.listen('client'),
      peer: node.listen('peer'),
      peers: Object.fromEntries(others.map((other) => [other.name, node.peer(other.name, 'peer')])),
    };
    return [...node.javascript(SERVER), JSON.stringify(settings)];
  },
  ready: async (node, run, signal) => {
    if ((await post(run, node, '/set', { key: 'ready' }, signal)).status !== 200) throw new Error('not up yet');
  },
  simulate: {
    run: (_, [settings], machine) => void runGossip(machine, JSON.parse(settings)),
    clockErrorRate: () => 0,
    describe: () => ({ sort: 'writes' }),
    sortOf: () => 'writes',
  },
  client: {
    routes: (run) => run.systemOptions.routes,
    open: ({ node, process }, run) => {
      const random = run.random.fork(`client ${process}`);
      return {
        async invoke({ f, key, value }, signal) {
          const target = run.systemOptions.routes ? random.pick(run.cluster.nodes) : node;
          const answer = await post(run, target, `/${run.workload}`, f === 'read' ? { key } : { key, value }, signal);
          if (answer.status === 200) return { type: 'ok', value: answer.body, node: target.name };
          return { type: answer.kind === 'lost' ? 'info' : 'fail', error: { code: answer.code ?? 'refused' } };
        },
        [Symbol.asyncDispose]: async () => undefined,
      };
    },
  },
});
