import { describe, expect, it } from 'vitest';
import { planRun } from '../../../../tests/support/implied-target.js';
import type { Plan } from '../../../store/schema.js';
import { adapter } from '../../plan/testing/adapter.js';
import type { Outcome } from './round-queue.js';
import { Scheduler, type SchedulerContext } from './scheduler.js';

const ROUND_MS = 2000;
const planOf = () => planRun({ system: adapter({ survivesPower: true }).system, cluster: 'docker', nodes: 1 }, 1, 0);

/** Plays a run whose tables of points need these numbers of rounds. `turns` lists the families in order. */
async function play(crashes: number, errors: number, more: Partial<Plan> = {}) {
  const plan = { ...planOf(), ...more };
  const timer = { unitMs: 1000, elapsedMs: 0, startMs: 0, hasMeasured: false };
  const placement = { placesFor: () => [{}], played: () => undefined };
  const scheduler = new Scheduler({ plan, timer, placement } as unknown as SchedulerContext);
  const needed: Record<string, number> = { 'crash-points': crashes, 'error-points': errors };
  const turns: string[] = [];
  const count = (name: string): number => turns.filter((turn) => turn === name).length;
  for (let goesOn = true; goesOn;) {
    const played = await scheduler.playNext(async ({ round: { family = '' } }) => {
      turns.push(family);
      timer.elapsedMs += ROUND_MS;
      const review = { reached: [], missed: [], effective: plan.nemeses };
      return { review, hasRecovered: true, isUnfinished: count(family) < (needed[family] ?? 0) } as unknown as Outcome;
    });
    goesOn = played !== undefined;
  }
  return { plan, turns, count, ms: timer.elapsedMs };
}

describe('a single node', () => {
  it('begins with crashes and errors in turn, which share one budget', async () => {
    const { plan, turns, count } = await play(1000, 1000);
    const budgetMs = plan.families?.find(({ name }) => name === 'crash-points')?.budgetMs ?? 0;
    expect(turns.slice(0, 4)).toEqual(['crash-points', 'error-points', 'crash-points', 'error-points']);
    expect(count('crash-points') + count('error-points')).toBe(Math.ceil(budgetMs / ROUND_MS));
    expect(count('power-cycles')).toBe(4);
  });

  it('gives errors that outlast the crashes the time that is left, and no more', async () => {
    const { plan, turns, ms } = await play(2, 1000);
    expect(turns.at(-1)).toBe('error-points');
    expect(ms).toBe(plan.timeMs);
  });

  it('goes on with those errors after a finding', async () => {
    expect((await play(2, 40, { life: { number: 2 } })).count('error-points')).toBe(40);
  });

  it('gives further power cycles the time that the points leave', async () => {
    expect((await play(2, 2)).count('power-cycles')).toBeGreaterThan(4);
  });
});
