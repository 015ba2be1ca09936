import { describe, expect, it } from 'vitest';
import { lagCheckers } from '../../runner/run/judge/lag-advice.js';
import { gated } from '../../runner/run/record/gates.js';
import { CALM_MS } from '../../runner/store/timing.js';
import { NS_PER_MS, type Client, type Op, type Run, type System } from '../../src/internal.js';
import { earlyPlan, earlyRun } from '../support/early-runs.js';
import { OWN_TRAITS, planRun, runInMemory } from '../support/implied-target.js';

const ROUNDS = { schedule: ['depose'], faultLength: 1000 };
const INDEPENDENT = { schedule: ['independent'], nemesis: ['partition', 'pause'], time: 30_000 };
const SCHEDULES = [
  ['rounds', ROUNDS],
  ['independent faults', INDEPENDENT],
] as const;

const isFault = ({ f }: Op): boolean => f === 'start';
const isPhase = (phase: string) => (op: Op) => op.f === 'phase' && op.value === phase;

/** A system whose reads return null for a key that has a value, from a given time on. */
function forgetful(system: System, fromMs: number): System {
  const open: System['client']['open'] = async (context, run, signal) => {
    const client = await system.client.open(context, run, signal);
    const invoke: Client['invoke'] = async (call, inTime) => {
      const outcome = await client.invoke(call, inTime);
      const forgets = outcome.type === 'ok' && call.f === 'read' && run.clock.now() > fromMs * NS_PER_MS;
      return forgets ? { type: 'ok', value: null } : outcome;
    };
    return { invoke, [Symbol.asyncDispose]: () => client[Symbol.asyncDispose]() };
  };
  return { ...system, client: { ...system.client, open } };
}

describe('the plan', () => {
  it('of a real run begins calmly, and ends early only without --time', () => {
    const plan = (options: object) => planRun({ links: 'relays', ...options }, 1, 0);
    expect(plan({})).toMatchObject({ checksDuringLoad: true, mayRunLonger: true, calmMs: CALM_MS });
    expect(plan({ nemesis: ['none'] })).not.toHaveProperty('calmMs');
    expect(plan({ nemesis: ['none'] })).toHaveProperty('checksDuringLoad', true);
    expect(plan({ time: 30_000 })).not.toHaveProperty('checksDuringLoad');
    expect([600_000, 30_000, 8000].map((time) => plan({ time }).calmMs)).toEqual([CALM_MS, CALM_MS, 800]);
    expect(plan({ time: 12_000, faultLength: 10_000 })).not.toHaveProperty('calmMs');
    expect(planRun({ cluster: 'sim' }, 1, 0)).not.toHaveProperty('checksDuringLoad');
  });

  it('has a command without --time, so that a repeat ends early too', () => {
    expect(planRun({ links: 'relays', nemesis: ['kill/all'] }, 1, 0).command).not.toContain('--time');
  });

  it.each([{}, { schedule: ['independent'] }])('with %j has a burst, which its command keeps', (options) => {
    const plan = (more: object) => planRun({ links: 'relays', ...options, ...more }, 1, 0);
    expect(plan({}).burst).toMatchObject({ ms: CALM_MS, contention: { operations: 3000 } });
    expect(plan({}).command).not.toContain('--rate');
    expect(plan({ rate: 20 })).not.toHaveProperty('burst');
    expect(plan({ time: 30_000 })).not.toHaveProperty('burst');
  });
});

it('a burst raises the rate only at the start of the load', async () => {
  const plan = { ...earlyPlan({ nemesis: ['none'], time: 6000 }), burst: { rate: 300, ms: 2000 } };
  const { ops, msOf } = await earlyRun(plan);
  const seconds = ops
    .filter(({ type, process }) => type === 'invoke' && typeof process === 'number')
    .map(({ time }) => Math.floor((time / NS_PER_MS - msOf(isPhase('load'))) / 1000));
  expect(seconds.filter((second) => second === 1).length).toBeGreaterThan(200);
  expect(seconds.filter((second) => second === 3).length).toBeLessThan(80);
});

it('a contention has the spare clients, ends by its count, and is followed by shapes and then by faults', async () => {
  const contention = { clients: 12, operations: 600, shapingMs: 4000 };
  const usual = earlyPlan({ workload: ['register'], nemesis: ['partition'], time: 60_000 });
  const plan = { ...usual, concurrency: 12, regularClients: 6, burst: { rate: 300, ms: 20_000, contention } };
  const flags: string[] = [];
  const run = await earlyRun(plan, ({ workload }) => {
    const generator: typeof workload.generator = (of) =>
      gated(workload.generator(of), (rest, context) => {
        const flag = (['isContended', 'isShaping'] as const).filter((name) => context[name]).join();
        if (flag !== flags.at(-1)) flags.push(flag);
        return rest.next(context);
      });
    return { workload: { ...workload, generator } };
  });
  expect(flags).toEqual(['isContended', 'isShaping', '']);
  expect(run).toMatchObject({ verdict: 'valid', contention: { clients: 12 } });
  expect(run.contention?.operations).toBeGreaterThanOrEqual(600);
  expect(run.contention?.operations).toBeLessThan(650);
  expect(run.msOf(isFault) - run.msOf(({ f }) => f === 'contention')).toBeGreaterThanOrEqual(4000);
  const later = run.ops.slice(run.ops.findIndex(isFault), run.ops.findIndex(isPhase('heal')));
  expect(later.filter(({ process }) => typeof process === 'number' && process % 12 >= 6)).toEqual([]);
});

describe.each(SCHEDULES)('a load with %s', (_, options) => {
  it('ends within seconds of a violation, and the final reads follow', async () => {
    const run = await earlyRun(earlyPlan(options), ({ system }) => ({ system: forgetful(system, 10_000) }));
    expect(run).toMatchObject({ verdict: 'invalid', phases: ['load', 'heal', 'final', 'done'], troubles: [] });
    expect(run.msOf(isPhase('heal'))).toBeGreaterThan(10_000);
    expect(run.msOf(isPhase('heal'))).toBeLessThan(16_000);
    expect(run.shortenedToMs).toBeLessThan(16_000);
    expect(run.faults.length).toBeGreaterThan(0);
    expect(run.cause).not.toMatch(/needs no fault/);
  });

  it('finds a bug that needs no fault before the first one, and says so', async () => {
    const run = await earlyRun(earlyPlan(options), ({ system }) => ({ system: forgetful(system, 2500) }));
    expect(run).toMatchObject({ verdict: 'invalid', faults: [] });
    expect(run.cause).toMatch(/^This needs no fault: it happened before any was injected\./);
  });

  async function expectSameLength(name: string): Promise<void> {
    const plan = earlyPlan({ ...options, workload: [name] });
    const plain = planRun({ cluster: 'sim', nodes: 3, rate: 50, ...options, workload: [name] }, 1, 0);
    const run = await earlyRun(plan);
    const before = await earlyRun(plain);
    expect(run.verdict).toBe('valid');
    expect(run.msOf(isFault) - run.msOf(isPhase('load'))).toBeGreaterThanOrEqual(CALM_MS);
    expect(Math.abs(run.msOf(isPhase('heal')) - before.msOf(isPhase('heal')))).toBeLessThan(2500);
  }

  it('of register is no longer or shorter for a correct system', () => expectSameLength('register'));
  it('of append is no longer or shorter for a correct system', { tags: 'long' }, () => expectSameLength('append'));

  it('goes on until it has the finding that a suite expects', { tags: 'long' }, async () => {
    const plan = { ...earlyPlan(options), finding: 'duplicate' };
    const run = await earlyRun(plan, ({ system }) => ({ system: forgetful(system, 0) }));
    expect(run.verdict).toBe('invalid');
    expect(run.shortenedToMs).toBeUndefined();
    const matching = await earlyRun({ ...plan, finding: 'Stale read' }, ({ system }) => ({
      system: forgetful(system, 0),
    }));
    expect(matching.shortenedToMs).toBeLessThan(6000);
  });
});

describe('after a violation', () => {
  const never = async ({ clock }: Run, limit: AbortSignal): Promise<void> => {
    await clock.sleep(1e9, limit);
  };

  it('a cluster gets at most 20 s to become complete', async () => {
    const plan = earlyPlan({ ...ROUNDS, livenessBound: 90_000 });
    const run = await earlyRun(plan, ({ system }) => ({ system: forgetful(system, 10_000), complete: never }));
    expect(run.msOf(isPhase('final')) - run.msOf(({ f }) => f === 'await-complete')).toBeCloseTo(20_000, -2);
  });

  it('--fail-fast makes final reads, which tell a loss from a stale read', async () => {
    const plan = planRun({ cluster: 'sim', nodes: 3, workload: ['append'], failFast: true, ...INDEPENDENT }, 1, 0);
    const run = await earlyRun(plan, ({ system }) => ({ system: forgetful(system, 5000) }));
    expect(run.shortenedToMs).toBeDefined();
    expect(run.msOf(isPhase('done'))).toBeLessThan(15_000);
    expect(run.kinds).toContain('lost-acknowledged');
  });
});

it.each(['register', 'append'])('a simulation of %s ends at the same event each time', async (workload) => {
  const options = { cluster: 'sim', nodes: 3, bug: ['local-read'], workload: [workload], ...INDEPENDENT };
  const plan = { ...planRun(options, 1, 0), checksDuringLoad: true } as const;
  const { signal } = new AbortController();
  const [first, second] = [await runInMemory(plan, signal), await runInMemory(plan, signal)];
  expect(first.results.verdict).toBe('invalid');
  expect(first.results.shortenedToMs).toBeLessThan(INDEPENDENT.time);
  expect(second.ops).toEqual(first.ops);

  // A search finds its seeds without the check, and then stores a failure with it.
  const whole = await runInMemory(planRun(options, 1, 0), signal);
  const end = first.ops.findIndex(({ f }) => f === 'proved');
  expect(end).toBeGreaterThan(0);
  expect(first.ops.slice(0, end)).toEqual(whole.ops.slice(0, end));
});

it('is UNKNOWN if the final check does not confirm the violation that ended the load', async () => {
  const proof = { checker: 'linearizable', finding: { kind: 'stale-read', message: 'wrong', ops: [] } };
  const interim = { observe: () => undefined, check: async () => [{ proof, summary: 'wrong', stands: true }] };
  const run = await earlyRun(earlyPlan({ nemesis: ['none'], time: 30_000 }), () => ({ interim }));
  expect(run.verdict).toBe('unknown');
  expect(run.headline).toContain('a violation that this check does not confirm');
});

it('runs its whole load with a warning if the check during the load fails', async () => {
  const interim = { observe: () => undefined, check: () => Promise.reject(new Error('out of memory')) };
  const run = await earlyRun(earlyPlan(INDEPENDENT), () => ({ interim }));
  expect(run.verdict).toBe('valid');
  expect(run.troubles).toEqual(['the check during the load failed, so the load ran its full length: out of memory']);
});

it.each([
  ['lags', { bug: ['local-read'] }, Infinity, true],
  ['forgets', {}, 2500, false],
])('a violation by a store that %s is followed by a wait for its nodes', async (_, options, fromMs, isOffered) => {
  const plan = { ...earlyPlan({ ...options, workload: ['counter'], nemesis: ['partition'] }), plugins: ['own.mjs'] };
  const suspectedLag = { checkers: lagCheckers(plan, OWN_TRAITS), isViolated: async () => false };
  const run = await earlyRun(plan, ({ system }) => ({ system: forgetful(system, fromMs), suspectedLag }));
  expect(run.verdict).toBe('invalid');
  expect(run.ops.some(({ final }) => final === true)).toBe(true);
  expect(String(run.advice).includes('--promise eventual')).toBe(isOffered);
});

it('a calm with a burst goes on while the system has served little', async () => {
  const firstFaultMs = async (rate: number): Promise<number> => {
    const plan = { ...earlyPlan({ nemesis: ['partition'], time: 12_000 }), burst: { rate, ms: CALM_MS } };
    const run = await earlyRun(plan);
    return run.msOf(isFault) - run.msOf(isPhase('load'));
  };
  expect(await firstFaultMs(10)).toBeGreaterThan(7000);
  expect(await firstFaultMs(500)).toBeLessThan(6000);
});
