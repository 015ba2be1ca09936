// @module-tag heavy
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { PYTHON_SHOP_COMPOSE, pythonShopImages, SHOP_COMPOSE, SHOP_TESTS, shopImages } from '../support/shop.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const { folder, file } = scratchFolder();

const NODE_SHOP = { compose: SHOP_COMPOSE, images: shopImages };
const PYTHON_SHOP = { compose: PYTHON_SHOP_COMPOSE, images: pythonShopImages };
const BUGS = ['stock', 'cart', 'transfers', 'invoices', 'orders', 'charges', 'prices'];
const WITHOUT_RULES = file(
  'without-rules.faultline.mjs',
  `import { tests as ruled } from ${JSON.stringify(SHOP_TESTS)};
  const bare = ({ always, eventually, sometimes, model, ...test }) => test;
  export const tests = Object.fromEntries(Object.entries(ruled).map(([name, test]) => [name, bare(test)]));`,
);
let runs = 0;

async function test({ compose, images }: typeof NODE_SHOP, fixed: string, options: string, app = SHOP_TESTS) {
  const results = join(folder, `${++runs}`);
  const argv = ['test', '--compose', compose, '--app', app, '--results', results, ...options.split(' ')];
  const env = { ...(await images()), FIXED: fixed, FAULTLINE_PULL: 'never' };
  const { exitCode, all } = await execa({ env, reject: false, all: true })`node ${BIN} ${argv}`;
  expect([EXIT.valid, EXIT.invalid], all).toContain(exitCode);
  const { tests = [], faults } = JSON.parse(
    readFileSync(join(results, 'latest/results.json'), 'utf8'),
  ) as StoredResults;
  const failed = tests.filter(({ verdict }) => verdict === 'invalid');
  const traces = Object.fromEntries(failed.flatMap(({ name, trace }) => (trace === undefined ? [] : [[name, trace]])));
  return { exitCode, all, faults, failed, traces };
}

describe.skipIf(obstacle !== undefined)(`the example shop${skipped}`, { timeout: 600_000 }, () => {
  it('passes under faults once it is fixed', { tags: 'essential' }, async () => {
    const { exitCode, all, faults } = await test(NODE_SHOP, 'all', '--time 15s --seed 1');
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).toContain('7 tests passed');
    expect(faults.map(({ nemesis }) => nemesis)).toContain('request');
  });

  it('shows the statements behind its bugs', { tags: 'essential' }, async () => {
    // A lost job shows only after the load, which ends at once if all tests have failed before it.
    const bugs = BUGS.filter((bug) => bug !== 'orders');
    const { traces, all } = await test(NODE_SHOP, '', `--tests ${bugs.join()} --nemesis request/cut --seed 1`);
    expect(Object.keys(traces), all).toEqual(bugs);
    expect(traces).toMatchObject({
      cart: { hold: { kind: 'hold' } },
      invoices: { hold: { kind: 'lease' } },
      charges: { hold: { kind: 'cut' } },
    });
    const databases = traces['prices']?.statements.map(({ database }) => database);
    expect(new Set(databases)).toEqual(new Set(['db', 'redis']));
  });

  it(
    'oversells without faults, and loses a job when a connection to its database breaks',
    { tags: 'essential' },
    async () => {
      // About one round in twenty loses a job, and the load has hundreds of rounds.
      const options =
        '--tests stock,orders --stepping off --nemesis request/cut --time 30s --liveness-bound 6s --seed 1';
      const { failed, all } = await test(NODE_SHOP, '', options);
      const [stock, orders] = failed;
      expect(stock?.text, all).toContain('breaks always');
      expect(orders?.text, all).toContain('breaks eventually');
      expect(orders?.cause).toMatch(/During the round, .*(was|were) cut/);
    },
  );

  it('passes under faults without its rules too, once it is fixed', { tags: 'long' }, async () => {
    const options = '--tests stock,transfers,orders,charges --time 15s --seed 1';
    const { exitCode, all, faults } = await test(NODE_SHOP, 'all', options, WITHOUT_RULES);
    expect(exitCode, all).toBe(EXIT.valid);
    expect(all).not.toContain('Not compared');
    expect(faults.map(({ nemesis }) => nemesis)).toContain('request');
  });

  it.each([
    ['with', SHOP_TESTS],
    ['without', WITHOUT_RULES],
  ])('shows the statements behind all seven bugs %s its rules', { tags: 'long' }, async (_, app) => {
    const { traces, all } = await test(NODE_SHOP, '', '--seed 1', app);
    expect(Object.keys(traces), all).toEqual(BUGS);
  });

  it('passes a default run without its rules, once it is fixed', { tags: 'long' }, async () => {
    const { exitCode, all } = await test(NODE_SHOP, 'all', '--seed 1', WITHOUT_RULES);
    expect(exitCode, all).toBe(EXIT.valid);
  });

  it('shows races and a half-done transfer without its rules or stepping', { tags: 'long' }, async () => {
    const { failed, all } = await test(NODE_SHOP, '', '--stepping off --seed 1', WITHOUT_RULES);
    const names = failed.map(({ name }) => name);
    expect(names, all).toEqual(expect.arrayContaining(['stock', 'cart', 'transfers', 'charges']));
  });

  describe.each([
    ['Node.js', NODE_SHOP],
    ['Python', PYTHON_SHOP],
  ])('the shop in %s', { tags: 'long', timeout: 3_000_000 }, (_, shop) => {
    it('shows each of its seven bugs in at least two of three runs without stepping', async () => {
      const finds: string[] = [];
      for (const seed of [1, 2, 3]) {
        const { failed } = await test(shop, '', `--stepping off --seed ${seed}`);
        finds.push(...failed.map(({ name }) => name));
      }
      const rare = BUGS.filter((bug) => finds.filter((name) => name === bug).length < 2);
      expect(rare, `found: ${finds.join(', ')}`).toEqual([]);
    });

    it.each([1, 2, 3])('passes a default run once it is fixed, with seed %i', async (seed) => {
      const { exitCode, all } = await test(shop, 'all', `--seed ${seed}`);
      expect(exitCode, all).toBe(EXIT.valid);
    });
  });
});
