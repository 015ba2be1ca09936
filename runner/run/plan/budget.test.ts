import { describe, expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun } from '../../../tests/support/implied-target.js';
import { withSpentBudget } from '../../store/budget.js';
import { nemesesIn } from '../../store/rounds.js';
import { dryRun } from '../record/testing/dry-run.js';

const planOf = (options: Partial<TestOptions>) => planRun({ links: 'relays', ...options }, 1, 0);

describe('a single run with --budget', () => {
  it('plays one fault of each nemesis before any other round', async () => {
    const { effects } = await dryRun(planOf({}));
    const { rounds } = await dryRun(planOf({ budget: 120_000 }));
    const firstOther = rounds.findIndex(({ family }) => family !== 'each-kind');
    expect(nemesesIn(rounds.slice(0, firstOther))).toEqual(effects);
    expect(firstOther).toBeLessThan(effects.size);
  });

  it.each([1, 2, 3])('begins with a kill and a pause (seed %i)', async (seed) => {
    const { rounds } = await dryRun(planRun({ links: 'relays', budget: 120_000 }, seed, 0));
    expect([...nemesesIn(rounds.slice(0, 2))]).toEqual(expect.arrayContaining(['kill', 'pause']));
  });

  it('leaves the time that its start has taken, and some for its end', async () => {
    const { loadMs } = await dryRun(withSpentBudget(planOf({ budget: 40_000 }), 15_000));
    expect(loadMs).toBeGreaterThan(15_000);
    expect(loadMs).toBeLessThan(22_000);
  });

  it('looks for an unknown leader before anything else', () => {
    const blindProbe = planOf({ budget: 120_000 }).families?.find(({ name }) => name === 'blind-probe');
    expect(blindProbe?.priority).toBe(0);
  });

  it('ends when it owes nothing', async () => {
    expect((await dryRun(planOf({ budget: 3_600_000 }))).loadMs).toBeLessThan(120_000);
  });

  it('names it in its command', () => {
    expect(planOf({ budget: 120_000 }).command).toMatch(/ --budget 120s$/);
  });

  it.each([
    [{ time: 10_000 }, 'cannot be combined with --time'],
    [{ cluster: 'sim' }, 'its time is simulated'],
  ])('is refused with %j', (options, message) => {
    expect(() => planOf({ budget: 60_000, ...options })).toThrow(message);
  });
});

it.each([{ runs: 2 }, { suite: 'nightly.yaml' }])('does not cut a run short with %j', (options) => {
  expect(planOf({ ...options, budget: 5000 })).toEqual(planOf(options));
});
