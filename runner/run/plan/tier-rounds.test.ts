import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestOptions } from '../../../src/options/test-options.js';
import { planRun, useCode } from '../../../tests/support/implied-target.js';
import { CONNECTIONS } from './connection-sequences.js';
import { WINDOWS } from './window-sequences.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-tours-'));
const client = join(folder, 'client.mjs');
beforeAll(async () => {
  writeFileSync(client, 'export const read = () => null; export const write = () => null;');
  await useCode({ client });
});
afterAll(() => rmSync(folder, { recursive: true }));

/** `sizes` has the number of nodes of each tier. The first tier has the clients, and keeps no data. */
function planOf(sizes: Record<string, number>, more: Partial<TestOptions> = {}) {
  const instances = Object.entries(sizes).flatMap(([tier, length], i) =>
    Array.from({ length }, (_, n) => ({
      service: `${tier}${n}`,
      label: `${tier}${n}`,
      tier,
      hasClients: i === 0,
      ...(i === 0 && { isStateless: true as const }),
    })),
  );
  const compose = ['compose.yaml'];
  const deployed = { name: 'store', deployment: { compose }, instances, spared: [] };
  return planRun({ cluster: 'compose', compose, client, nodes: instances.length, deployed, ...more }, 1, 0);
}

const STORE = { gateway: 2, master: 3, volume: 3, filer: 1 };
const usualRounds = ({ rounds = [] }: ReturnType<typeof planOf>) =>
  rounds.filter(({ sequence }) => !(sequence in WINDOWS || sequence in CONNECTIONS));
const tourOf = (plan: ReturnType<typeof planOf>) => plan.rounds?.filter(({ sequence }) => sequence === 'tour') ?? [];

describe('the plan of a system with tiers', () => {
  it('kills and pauses each tier, and cuts each pair apart', () => {
    const plan = planOf(STORE);
    const tour = tourOf(plan);
    const hit = (fault: string) => tour.flatMap(({ steps }) => steps.filter((step) => step.fault === fault));
    expect(hit('kill/one').map(({ tier }) => tier)).toEqual(Object.keys(STORE));
    expect(
      hit('pause/one')
        .map(({ tier }) => tier)
        .sort(),
    ).toEqual(Object.keys(STORE).sort());
    expect(tour.flatMap(({ between }) => between?.join('/') ?? [])).toHaveLength(6);
    expect(hit('partition/between:n1+n2/n9')).toHaveLength(1);
  });

  it('uses only the nemeses that are named', () => {
    const faults = tourOf(planOf(STORE, { nemesis: ['pause'] })).flatMap(({ steps }) =>
      steps.map(({ fault }) => fault),
    );
    expect(faults).toEqual(Array(4).fill('pause/one'));
  });

  it('shortens the faults of the tour to fit --time', () => {
    const [round] = tourOf(planOf(STORE, { time: 35_000 }));
    expect(round?.steps[0]?.to).toMatchObject({ leastMs: 1200, mostMs: 1200 });
  });

  it('has no tour if the schedule names sequences', () => {
    expect(tourOf(planOf(STORE, { schedule: ['depose'] }))).toEqual([]);
  });

  it('plays nothing about elections if no tier can have one, and leaves time for the tour', () => {
    const plan = planOf({ api: 2, worker: 1, db: 1, cache: 1 });
    expect(new Set(usualRounds(plan).map(({ sequence }) => sequence))).toEqual(
      new Set(['tour', 'crash-points', 'single']),
    );
    expect(plan.timing?.failover).toBe(false);
    expect(plan.timeMs).toBeGreaterThan(120_000);
    const faults = plan.rounds?.flatMap(({ steps }) => steps.map(({ fault }) => fault));
    expect(faults?.filter((fault) => /^(kill|pause|partition).*(majorit|minority|halves)/.test(fault))).toEqual([]);
  });

  it('damages no disk of a tier without data', () => {
    const steps =
      planOf(STORE, { nemesis: ['disk', 'pause'], time: 600_000 }).rounds?.flatMap((round) => round.steps) ?? [];
    const tiers = steps.filter(({ fault }) => fault.startsWith('disk/')).flatMap(({ tier }) => tier ?? []);
    expect(tiers).toContain('volume');
    expect(tiers).not.toContain('gateway');
  });
});
