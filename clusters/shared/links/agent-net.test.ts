import { expect, it } from 'vitest';
import type { Clock } from '../../../src/internal.js';
import { AgentNet, type LinkedMember } from './agent-net.js';

const WORKS = { ok: true, by: 'a stub' } as const;
const LINK = { from: 'n1', to: 'n2' };

/** Two nodes. Of each probe, `atOnce` datagrams arrive immediately, and the rest during a wait. */
function netOf(atOnce: number) {
  const waits: number[] = [];
  const clock = { now: () => 0, sleep: async (ms: number) => void waits.push(ms) };
  const agent = {
    applyLinks: async () => undefined,
    probeSend: async () => undefined,
    probeResult: async () => [{ from: 'n1', received: waits.length === 0 ? atOnce : 20 }],
  };
  const members = ['n1', 'n2'].map((name) => ({ name, address: name, agent }) as unknown as LinkedMember);
  const means = { nft: WORKS, packets: WORKS, duplicate: WORKS, rawSockets: WORKS };
  return { net: new AgentNet(members, clock as unknown as Clock, means), waits };
}

it('does not wait once a whole probe has passed a healthy link', async () => {
  const { net, waits } = netOf(20);
  expect(await net.probe([LINK])).toMatchObject([{ sent: 20, received: 20 }]);
  expect(waits).toEqual([]);
});

it('waits for datagrams that are still under way', async () => {
  const { net } = netOf(19);
  expect(await net.probe([LINK])).toMatchObject([{ sent: 20, received: 20 }]);
});

it('waits for duplicates on a faulty link', async () => {
  const { net, waits } = netOf(20);
  await net.apply('test', [{ ...LINK, duplicateRate: 0.5 }]);
  await net.probe([LINK]);
  expect(waits).toHaveLength(1);
});
