import { defineSystem } from 'faultline';
import { exchangerFor } from '../../dist/src/control/http-client.js';

const SERVER = new URL('server.mjs', import.meta.url);
const LEASE_MS = 1500;

async function ask({ cluster }, node, { f, key, value }, signal) {
  const http = exchangerFor(cluster);
  const { kind, body } = await http
    .exchange('POST', node.endpoint('client'), '/', { f, key, value }, { timeoutMs: 10_000, signal })
    .finally(() => http[Symbol.dispose]());
  if (kind !== 'answer') return { type: kind === 'lost' ? 'info' : 'fail', error: { code: kind } };
  if (body === false) return { type: 'fail', error: { code: f === 'acquire' ? 'held' : 'not-held' } };
  return { type: 'ok', value: f === 'read' ? body : value };
}

export default defineSystem({
  name: 'disk-store',
  workloads: ['set', 'lock'],
  ports: ['client', 'peer'],
  nodes: 3,
  failover: false,
  leaseMs: LEASE_MS,
  options: { broken: false, archive: '' },
  primaries: async () => ['n1'],
  start: (node, { workload, systemOptions }) => {
    const settings = { ...systemOptions, workload, leaseMs: LEASE_MS, client: node.listen('client') };
    return [...node.javascript(SERVER), JSON.stringify(settings)];
  },
  ready: async (node, run, signal) => {
    if ((await ask(run, node, {}, signal)).type !== 'ok') throw new Error('not up yet');
  },
  client: {
    operations: ['add', 'read', 'acquire', 'release', 'renew'],
    open: async ({ node }, run) => ({
      invoke: (call, signal) => ask(run, run.workload === 'lock' ? run.cluster.nodes[0] : node, call, signal),
      [Symbol.asyncDispose]: async () => undefined,
    }),
  },
});
