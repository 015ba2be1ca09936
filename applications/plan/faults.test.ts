import { describe, expect, it } from 'vitest';
import { tiersOf, type FaultRound } from '../../runner/index.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { scratchFolder } from '../../tests/support/command.js';
import { useCode } from '../../tests/support/implied-target.js';
import { review } from '../../runner/run/record/rounds/goals.js';
import { dryRun } from '../../runner/run/record/testing/dry-run.js';
import { instance, planOfShop, SHOP, type Instances } from '../../tests/support/shop-plans.js';
import { laterFaultRounds } from './fault-rounds.js';

const WORKER = { name: 'worker', nodes: ['n2'], hasClients: false, keepsData: false };
const { file } = scratchFolder();
const TESTS = 'export const tests = { stock: { actions: { buy() {} }, read() {}, always: () => true } };';
const app = file('app.mjs', TESTS);
await useCode({ app });

const planOf = (instances: Instances, options: Partial<TestOptions> = {}) => planOfShop({ app, ...options }, instances);
const stepsOf = (instances: Instances) => planOf(instances).rounds?.flatMap(({ steps }) => steps) ?? [];

describe('the faults of an application', () => {
  it('kill every service but one that would lose its data, and pause that one', () => {
    const tiersHitBy = (nemesis: string) =>
      new Set(stepsOf(SHOP).flatMap(({ fault, tier }) => (fault.startsWith(`${nemesis}/`) ? tier : [])));
    expect(tiersHitBy('kill')).toEqual(new Set(['api', 'db', 'worker']));
    expect(tiersHitBy('pause')).toContain('redis');
  });

  it('hit single requests, and leave clocks and disks alone', () => {
    expect(planOf(SHOP).nemeses.toSorted().join(' ')).toBe('abandon jam kill partition pause request slow terminate');
  });

  it('go to the servers behind a proxy, and not to the proxy', () => {
    const [, ...others] = SHOP;
    const proxy = instance('nginx', { hasClients: true, isStateless: true });
    const steps = stepsOf([proxy, instance('web', { isStateless: true, isBehindProxy: true }), ...others]);
    expect(steps.find(({ fault }) => fault === 'kill/all')?.tier).toBe('web');
    expect(steps.map(({ tier }) => tier)).not.toContain('nginx');
  });

  it('treat a second entrance like the first', () => {
    const tally = instance('tally', { isStateless: true, isAddressed: true, hasHttpPort: true });
    const stopped = stepsOf([...SHOP, tally]).flatMap(({ fault, tier }) => (fault === 'terminate/one' ? tier : []));
    expect(stopped).toEqual(['api', 'tally']);
  });

  it('cut the way to an outside service, but leave its program alone', () => {
    const bank = instance('bank', { isOutside: true, whyNotStopped: 'it is an outside service' });
    const { rounds = [] } = planOf([...SHOP, bank]);
    expect(rounds.map(({ between }) => between)).toContainEqual(['api', 'bank']);
    expect(rounds.flatMap(({ steps }) => steps).filter(({ tier }) => tier === 'bank')).toEqual([]);
  });

  it('break the reconnections of servers and workers after the last restart, which would cure a hang', () => {
    const plan = planOf(SHOP);
    const steps = plan.rounds?.flatMap((round) => round.steps) ?? [];
    const afterRestarts = steps.slice(steps.findLastIndex(({ fault }) => /^(kill|terminate)/.test(fault)) + 1);
    expect(afterRestarts).toEqual(steps.filter((step) => step.with?.['hangUpMs'] !== undefined));
    expect(afterRestarts.map(({ tier }) => tier)).toEqual(['worker', undefined, undefined, undefined, undefined]);
  });

  describe.each(['all', 'partition,request/cut', 'partition,request'])('with --nemesis %s', (names) => {
    const plan = () => planOf(SHOP, { nemesis: names.split(',') });
    const hangsUp = ({ steps }: FaultRound): boolean => steps[0]?.with?.['hangUpMs'] !== undefined;

    it('close the new connections of each service to each store', async () => {
      const { rounds } = await dryRun(plan());
      const pairs = rounds.filter(hangsUp).flatMap(({ between }) => between?.join(' to ') ?? []);
      expect(new Set(pairs)).toEqual(new Set(['api to db', 'api to redis', 'worker to db', 'worker to redis']));
    });

    it('try again if no new connection was closed', async () => {
      const faults = [{ nemesis: 'partition', event: 0, hadEffect: true, isPartial: true, isLate: false }];
      const seen = {
        faults,
        successors: 0,
        knowsLeader: false,
        snapshot: true,
        compaction: false,
        lease: false,
      } as const;
      const misses = (round: FaultRound) => (hangsUp(round) ? review(round.goals ?? [], seen).missed : []);
      const { rounds } = await dryRun(plan(), { misses });
      const [first, second] = rounds.filter(hangsUp);
      expect(first?.steps[0]?.tier).toBe('worker');
      expect(second).toEqual(first);
    });
  });

  it('close new connections before other named faults, but after the kills that are owed', async () => {
    const stepsWith = async (...more: string[]) => {
      const { rounds } = await dryRun(planOf(SHOP, { nemesis: ['partition', 'request/cut', ...more] }));
      return rounds.filter(({ owed }) => owed !== undefined).flatMap(({ steps }) => steps);
    };
    expect((await stepsWith())[0]?.with).toHaveProperty('hangUpMs');
    const steps = await stepsWith('kill');
    const lastKill = steps.findLastIndex(({ fault }) => fault.startsWith('kill/'));
    expect(steps.slice(lastKill).some((step) => step.with?.['hangUpMs'] !== undefined)).toBe(true);
    expect(steps.slice(0, lastKill).some((step) => step.with?.['hangUpMs'] !== undefined)).toBe(false);
  });

  it.each(['partition', 'request/cut', 'partition/bridge,request/cut'])('close none with only %s', (names) => {
    const { rounds = [] } = planOf(SHOP, { nemesis: names.split(',') });
    expect(JSON.stringify(rounds)).not.toContain('hangUpMs');
  });

  it('only refuse those connections if the links cannot cut single messages', () => {
    const steps = laterFaultRounds({ servers: [], workers: [WORKER], stores: [] }, false).flatMap((one) => one.steps);
    expect(steps.at(-1)?.with).toEqual({ drop: 'reset' });
  });

  it('fit a single service', () => {
    const faults = stepsOf([{ service: 'api', label: 'api', hasClients: true }]).map(({ fault }) => fault);
    expect(faults).toEqual(['abandon/writes', 'kill/one', 'pause/one', 'terminate/one', 'kill/one']);
  });

  it('are played once, unless --time asks for more', () => {
    expect(planOf(SHOP).playsOnce).toBe(true);
    expect(planOf(SHOP, { time: 600_000 }).playsOnce).toBeUndefined();
  });

  it('are the same with --schedule complete', () => {
    expect(planOf(SHOP, { schedule: ['complete'] }).rounds).toEqual(planOf(SHOP).rounds);
  });

  it.each(['kill', 'request/cut', 'pause', 'none'])(
    'leave a queue over 100 s to find abandoned jobs or to retry failed ones, with %s',
    (fault) => expect(planOf(SHOP, { nemesis: [fault] }).livenessBoundMs).toBeGreaterThan(100_000),
  );
});

describe('the longest pause of an application', () => {
  const twice = (...services: string[]): Instances =>
    SHOP.flatMap((one) => (services.includes(one.service) ? [one, { ...one, label: `${one.label}-2` }] : one));
  const pausesOf = (instances: Instances, options?: Partial<TestOptions>) =>
    planOf(instances, options)
      .rounds?.filter(({ sequence }) => sequence === 'longest-pause')
      .map(({ steps: [, pause] }) => `${pause?.tier} ${pause?.to.ms}`);

  async function withLease(leaseMs: number): Promise<Partial<TestOptions>> {
    const options = { app: file(`lease-${leaseMs}.mjs`, `${TESTS} export const leaseMs = ${leaseMs};`) };
    await useCode(options);
    return options;
  }

  it('goes to each of its own services that has replicas', () => {
    expect(pausesOf(twice('api', 'db', 'worker'))).toEqual(['api 35000', 'worker 35000']);
    expect(pausesOf(SHOP)).toEqual([]);
  });

  it('delays no other fault', async () => {
    expect((await dryRun(planOf(twice('api')))).sequences.at(-1)).toBe('longest-pause');
  });

  it('is skipped where stepping has made it needless, unless --schedule asks for it', async () => {
    const playedAt = async (options?: Partial<TestOptions>) => {
      const plan = planOf(twice('api', 'worker'), options);
      const api = tiersOf(plan)?.find(({ name }) => name === 'api')?.nodes[0] ?? '';
      const { rounds } = await dryRun(plan, { workload: { makesNeedless: (_, nodes) => nodes.includes(api) } });
      return rounds.filter(({ sequence }) => sequence === 'longest-pause').map(({ steps }) => steps[0]?.tier);
    };
    expect(await playedAt()).toEqual(['worker']);
    expect(await playedAt({ schedule: ['longest-pause'] })).toEqual(['api', 'worker']);
  });

  it('outlasts leaseMs, and the load makes room for it', async () => {
    const options = await withLease(300_000);
    expect(pausesOf(twice('api'), options)).toEqual(['api 305000']);
    expect(planOf(twice('api'), options).timeMs).toBeGreaterThan(planOf(SHOP).timeMs + 305_000);
  });

  it('is left out if leaseMs is 0', async () => {
    expect(pausesOf(twice('api'), await withLease(0))).toEqual([]);
  });

  it('takes at most a third of --time', () => {
    expect(pausesOf(twice('api'), { time: 119_000 })).toEqual([]);
    expect(pausesOf(twice('api'), { time: 120_000 })).toEqual(['api 35000']);
  });

  it('can be played alone, if the time is enough', () => {
    const schedule = ['longest-pause'];
    expect(pausesOf(twice('api'), { schedule })).toEqual(['api 35000']);
    expect(planOf(twice('api'), { schedule }).nemeses.toSorted()).toEqual(['jam', 'pause']);
    expect(() => planOf(twice('api'), { schedule, time: 30_000 })).toThrow('at least 46 s');
  });
});
