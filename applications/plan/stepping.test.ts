import { describe, expect, it } from 'vitest';
import { scratchFolder } from '../../tests/support/command.js';
import { planRun, planText, useCode } from '../../tests/support/implied-target.js';
import { deploymentKey } from '../../targets/deployment-key.js';
import { planOfShop, SHOP } from '../../tests/support/shop-plans.js';

const { file } = scratchFolder();

/** Loads a file whose tests have these numbers of actions, and are called t0, t1 and so on. */
async function appWith(...counts: number[]): Promise<string> {
  const actions = (length: number): string => Array.from({ length }, (_, i) => `a${i}() {}`).join();
  const tests = counts.map((count, i) => `t${i}: { actions: { ${actions(count)} }, read() {}, always: () => true }`);
  const app = file(`app-${counts.join('-')}.mjs`, `export const tests = { ${tests.join()} };`);
  await useCode({ app });
  return app;
}

const app = await appWith(1);

describe('the time for stepping', () => {
  it.each([
    [[1], 30_000, 90_000],
    [[9, 11], 80_000, 120_000],
    [[20, 20], 120_000, 120_000],
  ])('for tests with %j actions is %i ms, and at most %i ms', async (counts, usualMs, timeMs) => {
    expect(planOfShop({ app: await appWith(...counts) }).stepping).toMatchObject({ usualMs, timeMs });
  });

  it('counts only the chosen tests', async () => {
    const chosen = { app: await appWith(9, 11), tests: ['t1'] };
    await useCode(chosen);
    expect(planOfShop(chosen).stepping?.usualMs).toBe(44_000);
  });

  it.each([
    [600_000, 200_000],
    [6000, 5000],
  ])('with a --time of %i ms is %i ms, and the load keeps its length', (time, timeMs) => {
    expect(planOfShop({ app, time })).toMatchObject({ timeMs: time, stepping: { timeMs } });
  });
});

it.each([
  ['all', true],
  ['kill,request', true],
  ['request/cut', true],
  ['kill', false],
  ['none', false],
])('with --nemesis %s, the loss of replies is %s', (nemesis, hasFaults) => {
  expect(planOfShop({ app, nemesis: nemesis.split(',') }).stepping?.hasFaults).toBe(hasFaults);
});

it('does not list the nemeses in a command whose run has lost replies without request', () => {
  const { command, nemeses, stepping } = planOfShop({ app, schedule: ['independent'] });
  expect([nemeses.includes('request'), stepping?.hasFaults]).toEqual([false, true]);
  expect(command).not.toContain('--nemesis');
});

it('leaves stepping out with --stepping off, also when the command is repeated', () => {
  const plan = planOfShop({ app, stepping: 'off' });
  expect(plan).not.toHaveProperty('stepping');
  expect(plan.command).toContain('--stepping off');
});

it('refuses --stepping without --app', () => {
  expect(() => deploymentKey({ stepping: 'off' })).toThrow('--stepping applies only to the calls of --app');
});

it('mentions stepping in a dry run, unless faultline has only the address of the application', () => {
  expect(planText(planOfShop({ app }))).toMatch(/^stepping: holds and lost replies .* at most 1 min 30 s/m);
  const at = ['http://127.0.0.1:1'];
  const deployed = { name: 'shop', deployment: { at, isApplication: true }, instances: SHOP.slice(0, 1), spared: [] };
  const plan = planRun({ cluster: 'at', at, app, nodes: 1, nemesis: ['none'], deployed }, 1, 0);
  expect(plan.stepping).toBeDefined();
  expect(planText(plan)).not.toContain('stepping');
});
