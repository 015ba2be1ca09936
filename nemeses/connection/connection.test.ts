import { expect, it } from 'vitest';
import {
  CLIENTS,
  extraCallMs,
  NS_PER_MS,
  type ClientLinkFault,
  type MessageHit,
  type Run,
} from '../../src/internal.js';
import { AtWork } from '../testing/run.js';
import { nodesFrom, SHARDED, stubRun } from '../testing/stub-run.js';
import { connectionNemesis } from './index.js';

const START = { kind: 'lost-reply', order: nodesFrom(1, 5), share: 0.2 };
const HIT = { from: 'n1', to: CLIENTS, timeNs: 0, isReply: true, head: 'secret' };

/** The nemesis on links whose hits the test supplies. */
function setUp() {
  const links = { fault: undefined as ClientLinkFault | undefined, hits: [] as MessageHit[] };
  const run: Run = stubRun(SHARDED);
  const clientLinks = {
    apply: async (fault: ClientLinkFault) => void (links.fault = fault),
    clear: async () => void (links.fault = undefined),
    takeHits: async () => links.hits.splice(0),
  };
  Object.assign(run.cluster, { clientLinks });
  return { links, run, nemesis: new AtWork(connectionNemesis, run) };
}

it.each([
  ['lost-reply', 'replies', 'cut'],
  ['reset', 'requests', 'cut'],
  ['held-request', 'requests', 'hold'],
])('injects %s into the %s', async (kind, side, action) => {
  const { links, nemesis } = setUp();
  await nemesis.start({ ...START, kind });
  expect(links.fault).toMatchObject({ side, messages: { action } });
});

it('records its hits without their bytes, and heals the links', async () => {
  const { links, nemesis } = setUp();
  await nemesis.start(START);
  links.hits.push(HIT);
  const end = await nemesis.stop();
  expect(end['hits']).toEqual([{ from: 'n1', to: CLIENTS, timeNs: 0, isReply: true }]);
  expect(end.effect).toEqual({ observed: true, evidence: '1 message to clients cut' });
  expect(links.fault).toBeUndefined();
});

it('has no effect without hits of its own', async () => {
  const { links, nemesis } = setUp();
  links.hits.push(HIT);
  await nemesis.start(START);
  const end = await nemesis.running.invoke({ f: 'stop', value: null }, AbortSignal.abort());
  expect(end).toMatchObject({ hits: [], effect: { observed: false } });
});

it('lasts until its holds are over, and lets calls outlast them meanwhile', async () => {
  const { links, run, nemesis } = setUp();
  await nemesis.start({ ...START, kind: 'held-request', holdMs: 50 });
  expect(extraCallMs(run)).toBeGreaterThan(5000);
  const timeNs = run.clock.now();
  links.hits.push({ ...HIT, timeNs, holdMs: 50 });
  await nemesis.stop();
  expect((run.clock.now() - timeNs) / NS_PER_MS).toBeGreaterThan(45);
  expect(extraCallMs(run)).toBe(0);
});
