import { expect, it } from 'vitest';
import type { LinkFault, MessageHit, Run } from '../../src/internal.js';
import { AtWork } from '../testing/run.js';
import { nodesFrom, SHARDED, stubRun } from '../testing/stub-run.js';
import { requestNemesis } from './index.js';

const START = { kind: 'cut', order: nodesFrom(1, 5), share: 0.1, most: 100 };
const HIT = { from: 'n1', to: 'n2', timeNs: 0, isReply: false, head: 'POST /pay?card=4111 HTTP/1.1\r\n' };

/** The nemesis on links whose hits the test supplies. */
function setUp() {
  const links = { faults: [] as readonly LinkFault[], hits: [] as MessageHit[] };
  const run: Run = stubRun(SHARDED);
  Object.assign(run.cluster.net, {
    apply: async (_: string, faults: readonly LinkFault[]) => void (links.faults = faults),
    clear: async () => void (links.faults = []),
    takeHits: async () => links.hits.splice(0),
  });
  return { links, run, nemesis: new AtWork(requestNemesis, run) };
}

it('records its hits without their bytes, and heals the links', async () => {
  const { links, nemesis } = setUp();
  await nemesis.start(START);
  expect(links.faults).toHaveLength(20);
  links.hits.push(HIT);
  const end = await nemesis.stop();
  expect(end['hits']).toEqual([{ from: 'n1', to: 'n2', timeNs: 0, isReply: false, label: 'POST /pay' }]);
  expect(end.effect).toEqual({ observed: true, evidence: '1 message cut on 1 of 20 links' });
  expect(links.faults).toEqual([]);
});

it('has no effect without hits of its own', async () => {
  const { links, nemesis } = setUp();
  links.hits.push(HIT);
  await nemesis.start(START);
  const end = await nemesis.running.invoke({ f: 'stop', value: null }, AbortSignal.abort());
  expect(end).toMatchObject({ hits: [], effect: { observed: false } });
  expect(links.faults).toEqual([]);
});

it('acts on the links of its scope, including those to other nodes', async () => {
  const { links, nemesis } = setUp();
  await nemesis.start({ ...START, scope: { sort: 'group', name: 'a', nodes: nodesFrom(1, 3) } });
  const names = links.faults.map(({ from, to }) => `${from}>${to}`);
  expect(names).toHaveLength(18);
  expect(names).toContain('n5>n1');
  expect(names).not.toContain('n5>n4');
});

it('lowers the share of busy links, so that all together get a bearable number of hits', async () => {
  const { links, run, nemesis } = setUp();
  let samples = 0;
  const link = (to: string, chunks: number) => ({ from: 'n1', to, deliveredChunks: samples * chunks });
  const stats = async () => (samples++, [link('n2', 1e6), link('n3', 5)]);
  Object.assign(run.cluster.net, { stats });
  await nemesis.start(START);
  const [busy, quiet, idle] = links.faults.map(({ messages }) => messages?.share);
  expect(busy).toBeGreaterThan(0);
  expect(busy).toBeLessThan(0.001);
  expect([quiet, idle]).toEqual([0.1, 0.1]);
});

it('records a hold only up to the end of the fault', async () => {
  const { links, run, nemesis } = setUp();
  await nemesis.start({ ...START, kind: 'hold', holdMs: [600_000, 600_000] });
  links.hits.push({ ...HIT, timeNs: run.clock.now(), holdMs: 600_000 });
  const [hit] = (await nemesis.stop())['hits'] as readonly MessageHit[];
  expect(hit?.holdMs).toBeLessThan(60_000);
});

it('counts all hits, but records only the first thousand', async () => {
  const { links, nemesis } = setUp();
  await nemesis.start(START);
  links.hits.push(...Array.from({ length: 1200 }, () => HIT));
  const end = await nemesis.stop();
  expect(end['hits']).toHaveLength(1000);
  expect(end.effect.evidence).toMatch(/^1,200 messages/);
});
