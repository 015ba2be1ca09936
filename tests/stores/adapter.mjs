// The adapter that a new user would write for store.mjs: it says nothing about failover. Its variants do.
import { defineSystem } from 'faultline';
import { exchangerFor } from '../../dist/src/control/http-client.js';
import { runStore } from './store.mjs';

const SERVER = new URL('server.mjs', import.meta.url);

async function post({ cluster }, node, path, body, signal, timeoutMs = 10_000) {
  const http = exchangerFor(cluster);
  const limit = { timeoutMs, signal };
  return http.exchange('POST', node.endpoint('client'), path, body, limit).finally(() => http[Symbol.dispose]());
}

/** The nodes that claim to lead, the newest first. */
async function claimants(run, signal) {
  const { nodes } = run.cluster;
  const answers = await Promise.all(nodes.map((node) => post(run, node, '/status', {}, signal, 300)));
  const termOf = (node) => (answers[node.index].body?.leads ? answers[node.index].body.term : 0);
  return nodes.filter(termOf).sort((a, b) => termOf(b) - termOf(a));
}

async function open({ node }, run) {
  const routes = ['routed', 'stubborn', 'lonely'].includes(run.systemOptions.kind);
  let target = routes ? undefined : node;
  return {
    async invoke({ f, key, value }, signal) {
      target ??= (await claimants(run, signal))[0];
      const answer = target && (await post(run, target, '/kv', f === 'read' ? { key } : { key, value }, signal));
      if (answer?.status === 200) return { type: 'ok', value: answer.body };
      if (routes) target = undefined;
      return { type: answer?.kind === 'lost' ? 'info' : 'fail', error: { code: answer?.code ?? 'not-primary' } };
    },
    [Symbol.asyncDispose]: async () => undefined,
  };
}

const store = (name, more) =>
  defineSystem({
    name,
    workloads: ['register'],
    ports: ['client', 'peer'],
    nodes: 3,
    durable: false,
    options: {
      kind: ['routed', 'stubborn', 'forwarding', 'fixed', 'leaderless', 'lonely', 'wary'],
      broken: false,
      afterMs: 12_000,
    },
    start: (node, { cluster, systemOptions }) => {
      const others = cluster.nodes.filter((other) => other !== node);
      const settings = {
        ...systemOptions,
        nodes: cluster.nodes.map((each) => each.name),
        node: node.name,
        client: node.listen('client'),
        peer: node.listen('peer'),
        peers: Object.fromEntries(others.map((other) => [other.name, node.peer(other.name, 'peer')])),
      };
      return [...node.javascript(SERVER), JSON.stringify(settings)];
    },
    ready: async (node, run, signal) => {
      if ((await post(run, node, '/status', {}, signal)).status !== 200) throw new Error('not up yet');
    },
    simulate: {
      run: (_, [settings], machine) => void runStore(machine, JSON.parse(settings)),
      clockErrorRate: () => 0,
      describe: ({ type }) => ({ sort: type }),
      sortOf: ({ type }) => type,
    },
    client: { open, operations: ['read', 'write'] },
    ...more,
  });

export const plain = store('store');
export const named = store('store-named', {
  primaries: async (run, signal) => (await claimants(run, signal)).map(({ name }) => name),
});
/** Every node leads a shard while it answers for a majority, as far as this adapter can tell. */
export const sharded = store('store-sharded', {
  status: async (node, run, signal) => ({
    role: (await post(run, node, '/status', {}, signal)).body?.isAlone === false ? 'leader' : 'follower',
  }),
});
export const declared = store('store-declared', { detectionMs: 12_000 });
export const without = store('store-without', { failover: false });
