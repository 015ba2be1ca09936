import { expect, it } from 'vitest';
import type { MessageFault } from '../../src/internal.js';
import type { SimSetting } from './setting.js';
import { Links, upTo } from './testing/links.js';

const HOLD = { action: 'hold', share: 1, most: 1, holdMs: [500, 500] } as const;

async function faulty(messages: MessageFault, order: SimSetting['network']['order'] = 'fifo'): Promise<Links> {
  const links = new Links({ order });
  await links.net.apply('request', [{ from: 'a', to: 'b', messages }]);
  return links;
}

async function cuts(more: Partial<MessageFault>) {
  const links = await faulty({ action: 'cut', share: 0.1, most: 1000, ...more });
  await links.send('a', 'b', 2000);
  await links.clock.sleep(100);
  return { links, hits: await links.net.takeHits() };
}

it('cuts its share of the messages, and the same ones every time', async () => {
  const { links, hits } = await cuts({});
  expect(hits.length).toBeGreaterThan(150);
  expect(hits.length).toBeLessThan(250);
  expect(hits[0]).toMatchObject({ from: 'a', to: 'b', sort: 'test' });
  expect(links.got('a', 'b')).toHaveLength(2000 - hits.length);
  expect(links.lost()).toEqual(hits.map(() => 'cut'));
  expect((await cuts({})).hits).toEqual(hits);
});

it('keeps to the bound on hits, and lets the link rest after each', async () => {
  expect((await cuts({ most: 7 })).hits).toHaveLength(7);
  const { hits } = await cuts({ share: 1, restMs: 500 });
  expect(hits.map(({ timeNs }) => timeNs / 1e6)).toEqual([0, 500, 1000, 1500]);
});

it('lets later messages overtake a held one', async () => {
  const links = await faulty(HOLD, 'uniform');
  await links.send('a', 'b', 3, { everyMs: 100 });
  await links.clock.sleep(500);
  expect(links.got('a', 'b')).toEqual([1, 2, 0]);
});

it('keeps later messages behind a held one on a link that keeps order, even through a stall', async () => {
  const links = await faulty(HOLD);
  await links.send('a', 'b', 2, { everyMs: 100 });
  await links.net.apply('partition', [{ from: 'a', to: 'b', drop: 'stall' }]);
  await links.send('a', 'b', 1, { everyMs: 100, first: 2 });
  await links.net.clear('partition');
  await links.clock.sleep(100);
  expect(links.got('a', 'b')).toEqual([]);
  await links.clock.sleep(200);
  expect(links.got('a', 'b')).toEqual(upTo(3));
});

it.each(['clear', 'heal'] as const)('delivers a held message once and early after %s', async (end) => {
  const links = await faulty(HOLD);
  await links.send('a', 'b', 1);
  await links.net[end]('request');
  await links.clock.sleep(100);
  expect(links.got('a', 'b')).toEqual([0]);
  await links.clock.sleep(1000);
  expect(links.got('a', 'b')).toEqual([0]);
});
