import { expect, it } from 'vitest';
import { jamNemesis } from './jam/index.js';
import { AtWork, TestRun } from './testing/run.js';

const ORDER = ['n2', 'n3', 'n4', 'n1'];

it.each([
  ['outgoing', ['n2n1', 'n2n3', 'n2n4']],
  ['incoming', ['n1n2', 'n3n2', 'n4n2']],
  ['to-peers', ['n2n3', 'n2n4']],
  ['side', ['n1n2', 'n1n3', 'n2n1', 'n2n4', 'n3n1', 'n3n4', 'n4n2', 'n4n3']],
])('jam/%s delays and then holds %j, and delivers what it has held', async (kind, links) => {
  await using test = await TestRun.start(4);
  const { net } = test.run.cluster;
  const jam = new AtWork(jamNemesis, test.run);
  expect(await jam.start({ kind, order: ORDER, delayMs: 60, slowMs: 200 })).toMatchObject({ kind });
  await test.bitten();
  const held = (await net.stats()).filter(({ cut, heldBytes }) => cut && heldBytes > 0);
  expect(held.map(({ from, to }) => `${from}${to}`).sort()).toEqual(links);
  expect(await jam.stop()).toMatchObject({ effect: { observed: true }, healed: { observed: true } });
  await test.carried(links);
  expect((await net.stats()).filter(({ resets }) => resets > 0)).toEqual([]);
  expect(net.faulty()).toBe(false);
});
