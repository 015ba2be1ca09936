import { expect, it } from 'vitest';
import * as gen from '../../../src/generator/index.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { workloads } from '../../registry/built-ins.js';
import { onRegularClients, regularRun } from './regular-clients.js';

const KEYS = ['a', 'b', 'c', 'd', 'e'];
const RUN = testRun({ concurrency: 12, rereads: true, cluster: { nodes: [{}, {}] } });

function callsOf(work: gen.Generator) {
  const { ops } = gen.simulate(work, { threads: 12, seed: 1, model: () => ({ type: 'ok', latencyMs: 1 }) });
  return ops.filter(({ type }) => type === 'invoke');
}

it('reads every key at every node without the spare clients', () => {
  const plan = { regularClients: 4 };
  const work = workloads['register']?.final(regularRun(plan, RUN), KEYS) as gen.Generator;
  const reads = callsOf(onRegularClients(plan, work)).filter(({ f }) => f === 'read');
  expect(new Set(reads.map(({ process }) => process))).toEqual(new Set([0, 1, 2, 3]));
  expect(new Set(reads.map(({ process, key }) => `${Number(process) % 2} ${key}`)).size).toBe(2 * KEYS.length);
});

it.each([
  [{ regularClients: 4 }, 4],
  [{}, 12],
])('with %o, work for each client goes to %i of them', (plan, count) => {
  expect(callsOf(onRegularClients(plan, gen.eachThread({ f: 'read', value: null })))).toHaveLength(count);
});
