// A simulated register on one node, whose runs are cheap. With the option `careless`, two runs in a hundred fail.
import { URL } from 'node:url';
import { defineSystem, failed } from 'faultline';
import { passCheckpoint } from './checkpoint.mjs';

export default defineSystem({
  name: 'fragile',
  workloads: ['register'],
  nodes: 1,
  options: { careless: false },
  install: (_, { seed }) => passCheckpoint(seed),
  start(node, { seed, systemOptions: { careless } }) {
    const flaw = seed % 101 === 7 ? 'forgets' : seed % 103 === 7 ? 'invents' : 'none';
    return [...node.javascript(new URL(import.meta.url)), careless ? flaw : 'none'];
  },
  ready: (node, run, signal) => ask({ node, run }, {}, signal),
  // A search mutates only the plans of runs that reach new states.
  status: () => ({ role: 'alone' }),
  client: { connect: ({ node }, run) => ({ node, run }), operations: { read: ask, write: ask } },
  simulate: {
    run(_, [flaw], machine) {
      const values = new Map();
      machine.serve(({ body: { f, key, value } }, answer) => {
        if (f === 'write' && !(flaw === 'forgets' && values.has(key))) values.set(key, value);
        const read = flaw === 'invents' ? -1 : (values.get(key) ?? null);
        answer({ status: 200, body: f === 'read' ? read : value });
      });
    },
    clockErrorRate: () => 0,
    describe: () => ({ sort: 'none' }),
    sortOf: () => 'none',
    stirs: true,
    // Some other themes send operations in bursts, which a run this short may miss altogether.
    matters: ['disks'],
  },
});

async function ask({ node, run }, body, signal) {
  const request = { endpoint: node.endpoint('client'), method: 'POST', path: '/', body, timeoutMs: 2000, signal };
  const result = await run.cluster.exchange(request);
  if (result.kind === 'answer') return result.body;
  throw result.kind === 'not-sent' ? failed('refused') : new Error(result.message);
}
