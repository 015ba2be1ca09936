/** Plays the load of an application against simulated servers, in virtual time. */
import { describe, expect, it } from 'vitest';
import { readAppFile, type Test } from '../../applications/file.js';
import { Survey } from '../../applications/play/survey.js';
import { workloadOf } from '../../applications/play/workload.js';
import { interpret } from '../../runner/run/record/interpreter.js';
import { Recorder } from '../../runner/run/record/recorder.js';
import type { TestResult } from '../../runner/store/app-tests.js';
import { liveness } from '../../checkers/liveness/index.js';
import { testClock } from '../../clusters/sim/testing/clock.js';
import {
  gen,
  History,
  NS_PER_MS,
  Random,
  type Call,
  type CheckContext,
  type Op,
  type Operation,
  type Outcome,
} from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';

const CLIENTS = 16;
const SETTLE_MS = 20_000;
const TIMEOUT_MS = 6000;

const nothing = (): undefined => undefined;
const TEST = { setup: nothing, actions: { pay: nothing }, read: nothing, always: () => true };

interface Surroundings {
  readonly sleep: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
  readonly isFinal: () => boolean;
}

/** Returns the status of a call, or a whole outcome. */
type Server = (call: Call, surroundings: Surroundings) => Promise<number | Outcome>;

interface Setting {
  readonly test?: object;
  /** How long each function took in the trial. */
  readonly usualMs?: Readonly<Record<string, number>>;
  readonly loadMs?: number;
  /** Is called when a kill, which is due after a second, may begin. */
  readonly onKill?: (nowMs: number) => void;
}

function outcomeOf(status: number): Outcome {
  const requests = [{ method: 'POST', path: '/', node: 'n1', status }];
  return status < 500 ? { type: 'ok', value: 1, requests } : { type: 'info', error: { code: 'http-500' }, requests };
}

async function played(server: Server, { test, usualMs = {}, loadMs = 2000, onKill }: Setting = {}) {
  const file = readAppFile('app.mjs', { tests: { shop: { ...TEST, ...test } } });
  const survey = new Survey();
  for (const [f, ms] of Object.entries({ setup: 10, pay: 10, read: 10, ...usualMs }))
    survey.note(file.tests[0] as Test, f, { callMs: ms, requestMs: ms, requests: 1 });
  const workload = workloadOf(file, () => survey);
  const clock = testClock();
  const sizes = { concurrency: CLIENTS, rate: 200, timeMs: 240_000, callTimeoutMs: TIMEOUT_MS };
  const place = { clock, cluster: { nodes: [{ name: 'n1' }] }, random: Random.fromSeed(1) };
  const run = testRun({ ...sizes, ...place, livenessBoundMs: SETTLE_MS });

  const { requestMs } = survey.limitsFor({ ...sizes, adaptsTimeout: true }, 1);
  const ops: Op[] = [];
  const recorder = new Recorder(clock, (op) => ops.push(op));
  let finalMs = Infinity;
  const nowMs = (): number => clock.now() / NS_PER_MS;
  const surroundings = { sleep: (ms: number) => clock.sleep(ms), nowMs, isFinal: () => nowMs() >= finalMs };
  const invoke = async (call: Call): Promise<Outcome> => {
    await clock.sleep(1);
    const answer = await server(call, surroundings);
    return typeof answer === 'number' ? outcomeOf(answer) : answer;
  };
  const perform = (limitMs: number, calls: gen.Generator) =>
    interpret({
      generator: gen.clients(gen.timeLimit(limitMs, calls)),
      threads: CLIENTS,
      openClient: async () => ({ invoke, [Symbol.asyncDispose]: async () => undefined }),
      nodeOf: () => 'n1',
      record: (event) => recorder.record(event),
      callTimeoutMs: requestMs,
      clock,
      seed: 1,
    });
  const kill = async (): Promise<void> => {
    await clock.sleep(1000);
    await workload.beforeFault?.({ nemesis: 'kill', f: 'start', value: {}, isFirst: true }, run, clock.within(60_000));
    onKill?.(nowMs());
    for (const f of ['start', 'stop'])
      for (const type of ['invoke', 'info'] as const)
        workload.observeFault?.(recorder.record({ process: 'nemesis/kill', type, f, value: {} }), run);
  };

  await Promise.all([perform(loadMs, workload.generator(run)), onKill && kill()]);
  finalMs = nowMs();
  const keys = [...new Set(ops.flatMap(({ key }) => key ?? []))];
  recorder.note('runner', 'phase', 'final');
  await perform(SETTLE_MS + requestMs, workload.final(run, keys));

  const history = History.from(ops);
  const setting = { livenessBoundMs: SETTLE_MS, concurrency: CLIENTS, nodes: ['n1'] } as unknown as CheckContext;
  const context = { ...setting, brokenKeys: workload.brokenKeys?.(history, setting) };
  const { details } = await (workload.checkers[0] as typeof liveness).check(history, context);
  const [result] = details!['tests'] as [TestResult];
  const { valid: recovers } = await liveness.check(history, context);
  return { result, recovers, calls: history.clientOperations(), finalMs: nowMs() - finalMs };
}

/** A server with one thread, which also finishes the requests of clients that have gone. */
function serial(lengthsMs: Readonly<Record<string, number>>): Server {
  let freeMs = 0;
  return async ({ f }, { sleep, nowMs }) => {
    const lengthMs = lengthsMs[f];
    if (lengthMs === undefined) return 200;
    freeMs = Math.max(freeMs, nowMs()) + lengthMs;
    await sleep(freeMs - nowMs());
    return 200;
  };
}

describe('a slow server', () => {
  it.each([
    ['setups', { setup: 2500 }],
    ['actions and reads', { pay: 500, read: 500 }],
  ])('whose %s queue up answers every call in time', async (_, usualMs) => {
    const { result, recovers, calls } = await played(serial(usualMs), { usualMs, loadMs: 30_000 });
    expect(calls.filter(({ completion }) => completion?.type !== 'ok')).toEqual([]);
    expect([result.verdict, recovers]).toEqual(['valid', true]);
  });

  it('gets fewer setups once they time out, although the trial was quick', async () => {
    const { result, recovers, calls } = await played(serial({ setup: 2500 }), { loadMs: 60_000 });
    const setups = calls.filter(({ invoke }) => invoke.f === 'setup');
    expect(setups.slice(-10).map(({ completion }) => completion?.type)).not.toContain('info');
    expect(result.warning).toMatch(/setups? failed without any fault/);
    expect([result.verdict, recovers]).toEqual(['valid', true]);
  });

  it('gets the whole load if it works on calls side by side', async () => {
    const usualMs = { setup: 1000, pay: 1000, read: 1000 };
    const { result } = await played((_, { sleep }) => sleep(1000).then(() => 200), { usualMs, loadMs: 60_000 });
    expect(result.rounds).toBeGreaterThan(20);
  });

  it('keeps its load if only a few calls wait long', async () => {
    const server: Server = ({ value }, { sleep }) => sleep(value === 7 ? 2000 : 50).then(() => 200);
    const { calls } = await played(server, { loadMs: 20_000 });
    const isOpen = ({ invoke, completion = invoke }: Operation): boolean =>
      invoke.time < 18_000 * NS_PER_MS && completion.time > 17_900 * NS_PER_MS;
    expect(new Set(calls.filter(isOpen).map(({ invoke }) => invoke.key)).size).toBeGreaterThanOrEqual(4);
  });

  it('is stuck if it no longer answers a single client', async () => {
    const { recovers } = await played((_, { sleep, nowMs }) => sleep(nowMs() < 500 ? 0 : 1e6).then(() => 200));
    expect(recovers).toBe(false);
  });

  it('gets a result that names its failed setups', async () => {
    const { result } = await played(async ({ f }, { isFinal }) => (f === 'setup' && !isFinal() ? 500 : 200));
    expect(result.verdict).toBe('unknown');
    expect(result.text).toMatch(/^\d+ of \d+ setups failed, such as POST \/ → 500/);
  });
});

describe('the limits after a trial', () => {
  const limitsFor = (requestMs: number, adaptsTimeout?: true) => {
    const survey = new Survey();
    const [test] = readAppFile('app.mjs', { tests: { shop: TEST } }).tests as [Test];
    // The first call is slow, as when its route is compiled.
    for (const ms of [9000, requestMs]) survey.note(test, 'setup', { callMs: 5 * ms, requestMs: ms, requests: 5 });
    return survey.limitsFor(
      { callTimeoutMs: TIMEOUT_MS, concurrency: CLIENTS, ...(adaptsTimeout && { adaptsTimeout }) },
      1,
    );
  };

  it('grow with slow requests, unless the user has set a timeout', () => {
    expect(limitsFor(10, true).requestMs).toBe(TIMEOUT_MS);
    expect(limitsFor(1000, true).requestMs).toBeGreaterThan(CLIENTS * 1000);
    expect(limitsFor(1000).requestMs).toBe(TIMEOUT_MS);
  });

  it('leave each request of a call its time, and the last rounds theirs', () => {
    expect(limitsFor(2000).callMs).toBeGreaterThan(5 * TIMEOUT_MS);
    expect(limitsFor(2000).recoveryMs).toBeGreaterThan(SETTLE_MS);
  });
});

it('aims a kill at every step of an action that succeeds once, and only after another', async () => {
  const ordered = new Set<unknown>();
  const paid = new Set<unknown>();
  const payingSinceMs = new Map<unknown, number>();
  const server: Server = async ({ f, key }, { sleep, nowMs }) => {
    if (f === 'order') ordered.add(key);
    if (f !== 'pay') return 200;
    if (!ordered.has(key) || paid.has(key)) return 409;
    paid.add(key);
    payingSinceMs.set(key, nowMs());
    await sleep(80);
    payingSinceMs.delete(key);
    return 200;
  };
  let quarters: number[] = [];
  const onKill = (nowMs: number): void => {
    quarters = [...payingSinceMs.values()].map((sinceMs) => Math.floor((nowMs - sinceMs) / 20));
  };
  const test = { actions: { order: nothing, pay: nothing } };
  await played(server, { test, usualMs: { pay: 80 }, loadMs: 4000, onKill });
  expect(quarters).toEqual(expect.arrayContaining([0, 1, 2, 3]));
});

describe('a round whose read gets a 500', () => {
  const brokenUntil =
    (untilMs: number, fromMs = 0): Server =>
    async ({ f, key }, { nowMs }) =>
      f === 'read' && key === 'shop-3' && nowMs() >= fromMs && nowMs() < untilMs ? 500 : 200;

  it('fails its test with a proof, and is not stuck', async () => {
    const { result, recovers } = await played(brokenUntil(Infinity));
    expect(result).toMatchObject({ verdict: 'invalid', broken: 'read', failedRounds: 1 });
    expect(result.steps?.at(-1)).toMatchObject({ call: 'read', isWrong: true });
    expect(recovers).toBe(true);
  });

  it('is not waited for again if it has been broken for long without a fault', async () => {
    const { result, finalMs } = await played(brokenUntil(Infinity), { loadMs: SETTLE_MS });
    expect(result.broken).toBe('read');
    expect(finalMs).toBeLessThan(SETTLE_MS / 2);
  });

  it('passes if it recovers in time after a fault', async () => {
    const { result, recovers } = await played(brokenUntil(20_000, 3000), { loadMs: 4000, onKill: nothing });
    expect([result.verdict, recovers]).toEqual(['valid', true]);
  });

  it('is not blamed if all other rounds get one too', async () => {
    let finalReads = 0;
    const { result, recovers } = await played(async ({ f }, { isFinal }) => {
      return f === 'read' && isFinal() && ++finalReads > 5 ? 500 : 200;
    });
    expect([result.verdict, recovers]).toEqual(['valid', false]);
  });

  it('is not blamed if many reads get one by chance', async () => {
    const random = Random.fromSeed(2);
    const { result, recovers } = await played(async ({ f }) => (f === 'read' && random.float() < 0.4 ? 500 : 200));
    expect([result.verdict, recovers]).toEqual(['valid', true]);
  });
});

it('gives up a round whose session is gone, and warns of it', async () => {
  const lost: Outcome = { type: 'fail', error: { code: 'session-lost' } };
  const { result, recovers } = await played(async ({ key }, { isFinal }) =>
    isFinal() && key === 'shop-3' ? lost : 200,
  );
  expect(result.warning).toContain('1 round could not be read again');
  expect([result.verdict, recovers]).toEqual(['valid', true]);
});

it('proves too little with an action that is always skipped', async () => {
  const skipped: Outcome = { type: 'fail', error: { code: 'skipped' } };
  const { result, recovers } = await played(async ({ f }) => (f === 'pay' ? skipped : 200));
  expect(result).toMatchObject({ verdict: 'unknown', text: 'pay was always skipped' });
  expect(recovers).toBe(true);
});

describe('noErrors', () => {
  const test = { always: undefined, noErrors: true };

  it('fails a test on a 5xx before the first fault', async () => {
    const { result } = await played(async ({ f, key }) => (f === 'pay' && key === 'shop-3' ? 503 : 200), { test });
    expect(result).toMatchObject({ verdict: 'invalid', broken: 'noErrors' });
    expect(result.text).toContain('pay got status 503');
  });

  it('ignores one after it', async () => {
    let isKilled = false;
    const server: Server = async (_, { isFinal }) => (isKilled && !isFinal() ? 500 : 200);
    const { result } = await played(server, { test, loadMs: 4000, onKill: () => (isKilled = true) });
    expect(result.verdict).toBe('valid');
  });

  it('is an export that a test can override', () => {
    const { tests } = readAppFile('app.mjs', { noErrors: true, tests: { a: TEST, b: { ...TEST, noErrors: false } } });
    expect(tests.map(({ noErrors }) => noErrors)).toEqual([true, false]);
  });
});
