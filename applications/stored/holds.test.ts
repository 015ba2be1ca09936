import { describe, expect, it } from 'vitest';
import type { Hold } from '../../src/history/holds.js';
import { scratchFolder } from '../../tests/support/command.js';
import { useCode } from '../../tests/support/implied-target.js';
import { planOfShop } from '../../tests/support/shop-plans.js';
import { openTarget } from '../../commands/open/open-target.js';
import type { TestResult } from '../../runner/store/app-tests.js';
import { planSchema, type StoredChecker, type StoredPlan } from '../../runner/store/schema.js';
import { failedAt, holdIn, passed, proofAt } from '../../runner/store/testing/stepped-tests.js';
import { withReplayedHolds } from './holds.js';

const { file } = scratchFolder();
const TEST = '{ actions: { buy() {} }, read() {}, always: () => true }';
const app = file('app.mjs', `export const tests = { stock: ${TEST}, cart: ${TEST}, orders: ${TEST} };`);
await useCode({ app });

const PLAN = planOfShop({ app });
const STOCK = holdIn('stock');
const CART: Hold = { ...holdIn('cart'), kind: 'cut' };

function replay(tests: readonly TestResult[], { plan = PLAN, isWhole = false, dir = '/runs/first' } = {}) {
  return withReplayedHolds(plan, { dir, results: { tests } }, isWhole);
}

describe('a run that has failed only at holds', () => {
  const tests = [failedAt(STOCK), failedAt(CART), passed('orders')];

  it('gets only those holds and their tests, without faults and without a load', async () => {
    const plan = await replay(tests);
    expect(plan).toMatchObject({ tests: ['stock', 'cart'], nemeses: [], timeMs: 0 });
    expect(plan.stepping).toMatchObject({ holds: [STOCK, CART], isAll: true, hasFaults: true });
    for (const field of ['rounds', 'checksDuringLoad', 'timing'])
      expect([field in PLAN, field in plan]).toEqual([true, false]);
    expect(planSchema.parse(plan)).toEqual(plan);
    const { test } = await openTarget(plan);
    expect(test.preview?.(plan).before).toEqual([
      'Replaying only what failed: 1 hold and 1 lost reply in stock and cart.',
    ]);
  });

  it('is not replayed into the history of its suite', async () => {
    expect((await replay(tests)).suite).toBe(`${PLAN.suite}-replay`);
  });

  it('waits for jobs like any run, unless the user has set the bound', async () => {
    const calm = planOfShop({ app, nemesis: ['none'] });
    expect((await replay(tests)).livenessBoundMs).toBe(calm.livenessBoundMs);
    const plan = planOfShop({ app, livenessBound: 99_000 });
    expect((await replay(tests, { plan })).livenessBoundMs).toBe(99_000);
  });

  it('has time to step changed statements from the start, even after a short --time', async () => {
    const plan = planOfShop({ app, time: 9000 });
    expect((await replay(tests, { plan })).stepping?.usualMs).toBe(30_000);
  });

  it('gets the holds of further wrong fields, each once', async () => {
    const later = { ...STOCK, occurrence: 1 };
    const failed = { ...failedAt(STOCK), others: [proofAt(later), proofAt({ ...STOCK })] };
    expect((await replay([failed])).stepping?.holds).toEqual([STOCK, later]);
  });

  it('is replayed whole on request, with its holds first', async () => {
    const stepping = { ...PLAN.stepping, holds: [STOCK, CART] };
    expect(await replay(tests, { isWhole: true })).toEqual({ ...PLAN, stepping });
  });
});

describe('a run is replayed whole, with its holds first, if', () => {
  const whole = { ...PLAN, stepping: { ...PLAN.stepping, holds: [STOCK] } };

  it('another test has failed without a hold', async () => {
    expect(await replay([failedAt(STOCK), { ...passed('cart'), verdict: 'invalid' }])).toEqual(whole);
  });

  it('another field is wrong without a hold', async () => {
    expect(await replay([{ ...failedAt(STOCK), others: [{ text: 'wrong' }] }])).toEqual(whole);
  });

  it('the application was also stuck', async () => {
    const stuck: StoredChecker = { name: 'liveness', judges: 'liveness', valid: false, summary: '', anomalies: [] };
    const results = { tests: [failedAt(STOCK)], checkers: [stuck] };
    expect(await withReplayedHolds(PLAN, { dir: '/runs/first', results }, false)).toEqual(whole);
  });
});

it('leaves the plan of a run as it is if that has passed, or is from before stepping', async () => {
  expect(await replay([passed('stock')])).toBe(PLAN);
  const plan = planOfShop({ app, stepping: 'off' });
  expect(await replay([{ ...passed('stock'), verdict: 'invalid' }], { plan })).toBe(plan);
});

describe('a replay of a replay of holds', () => {
  const first = (): Promise<StoredPlan> => replay([failedAt(STOCK), failedAt(CART)]);

  it('repeats the holds that have passed', async () => {
    const plan = await first();
    expect(await replay([passed('stock'), passed('cart')], { plan, dir: '/runs/second' })).toEqual(plan);
  });

  it('takes the new hold of a test that has failed elsewhere, and keeps those of the others', async () => {
    const moved = { ...STOCK, shape: 'another' };
    const again = await replay([failedAt(moved), passed('cart')], { plan: await first() });
    expect(again.stepping?.holds).toEqual([moved, CART]);
  });

  it('refers --whole to the first run', async () => {
    const hint: unknown = expect.stringMatching(/faultline replay \S*\/runs\/first --whole$/);
    await expect(replay([], { plan: await first(), isWhole: true })).rejects.toMatchObject({ hint });
  });
});

describe.each([
  ['the test prices', holdIn('prices')],
  ['the function refund of stock', { ...STOCK, second: { f: 'refund', value: 2 } }],
  ['the function add of stock', { ...STOCK, prefix: [{ f: 'add', value: 1 }] }],
])('if the file no longer has %s', (lack, hold) => {
  const tests = [failedAt(hold), failedAt(CART)];

  it('a replay of the holds is refused', async () => {
    await expect(replay(tests)).rejects.toThrow(`no longer has ${lack}`);
  });

  it('a replay of the whole run leaves that hold out', async () => {
    expect((await replay(tests, { isWhole: true })).stepping?.holds).toEqual([CART]);
  });
});
