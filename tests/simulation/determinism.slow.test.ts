import { execa } from 'execa';
import { Worker } from 'node:worker_threads';
import { beforeAll, describe, expect, it } from 'vitest';
import { SimClock } from '../../clusters/sim/clock.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { systems } from '../../runner/registry/built-ins.js';
import { recordRun } from '../../runner/run/record/record.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { partsOf, planRun, runInMemory } from '../support/implied-target.js';
import { hash, PLANS } from '../support/seeded-plans.js';

const never = new AbortController().signal;

/** Plans that would reveal a promise for which the clock does not wait. They cover every nemesis and both systems. */
const PATIENCE = Array.from({ length: 48 }, (_, seed): StoredPlan =>
  planRun(
    parseFlags(TEST_OPTIONS, {
      cluster: 'sim',
      system: seed % 6 === 5 ? 'synod' : 'paxos',
      workload: 'all',
      time: '2s',
      nemesis: 'all',
    }),
    seed,
    0,
  ),
);

/** Hashes the history and the trace. With `patient`, the clock lets promises settle after every action. */
async function insideOf(plan: StoredPlan, patient: boolean): Promise<string> {
  const parts = partsOf(plan);
  const virtual = parts.provider.virtual;
  if (virtual === undefined) throw new Error('no virtual time');
  const seen: unknown[] = [];
  const see = (each: unknown): void => void seen.push(each);
  await recordRun(
    plan,
    { ...parts, provider: { ...parts.provider, virtual: { ...virtual, clock: () => new SimClock({ patient }) } } },
    { runId: 'run', runDir: '/run', event: see, trace: see },
    never,
  );
  return hash(seen);
}

interface Hashes {
  readonly history: string;
  /** The hash of all messages, role changes, program exits and abstract states. */
  readonly inside: string;
}

async function hashesOf(plan: StoredPlan): Promise<Hashes> {
  const { ops, trace, states } = await runInMemory(plan, never, { trace: true });
  return { history: hash(ops), inside: hash([trace, states]) };
}

const BUILT = new URL('../../dist/', import.meta.url);

/** A script for another thread or process. It runs `plans` with the built code and passes their hashes to `tell`. */
const ELSEWHERE = `
  const { createHash } = await import('node:crypto');
  const { runInMemory } = await import('${BUILT.href}runner/run/run.js');
  const { targetOf } = await import('${BUILT.href}targets/target.js');
  const hash = (value) => createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32);
  const hashes = [];
  for (const plan of plans) {
    const { signal } = new AbortController();
    const { ops, trace, states } = await runInMemory(targetOf(plan), plan, signal, { trace: true });
    hashes.push({ history: hash(ops), inside: hash([trace, states]) });
  }
  tell(hashes);`;

function inThread(plans: readonly StoredPlan[]): Promise<readonly Hashes[]> {
  const text =
    `const { parentPort, workerData: plans } = require('node:worker_threads'); ` +
    `const tell = (it) => parentPort.postMessage(it); (async () => { ${ELSEWHERE} })();`;
  return new Promise((resolve, reject) => {
    const worker = new Worker(text, { eval: true, workerData: plans });
    worker.once('message', resolve);
    worker.once('error', reject);
  });
}

async function inProcess<T>(plans: readonly StoredPlan[], program: string): Promise<T> {
  const text =
    `const plans = ${JSON.stringify(plans)}; const tell = (it) => { process.stdout.write(JSON.stringify(it)); ` +
    `process.exit(0); }; ${program}`;
  const { stdout } = await execa(process.execPath, ['--input-type=module', '-e', text], { timeout: 800_000 });
  return JSON.parse(stdout) as T;
}

/** Blocks the event loop for random periods. */
const BUSY = `
  const work = (ms) => { const end = performance.now() + ms; while (performance.now() < end); };
  setInterval(() => work(Math.random() * 20), 1);
  const now = () => { work(Math.random() * 2); setImmediate(now); };
  setImmediate(now);`;

/**
 * Returns a script that counts the asynchronous resources of a run, such as promises, timers, files and sockets.
 * `event` is code that runs at every event.
 */
function askedOfNode(event: string): string {
  return `
  const { createHook } = await import('node:async_hooks');
  const { recordRun } = await import('${BUILT.href}runner/run/record/record.js');
  const { partsOf } = await import('${BUILT.href}runner/run/plan/parts.js');
  const { targetOf } = await import('${BUILT.href}targets/target.js');
  const counts = {};
  // The clock lets the process take a breath now and then.
  const ofClock = (type) => type === 'Immediate' && new Error().stack.includes('/sim/clock.js');
  const hook = createHook({ init: (id, type) => { if (!ofClock(type)) counts[type] = (counts[type] ?? 0) + 1; } });
  for (const plan of plans) {
    hook.enable();
    const sinks = { runId: 'run', runDir: '/run', event: () => { ${event} } };
    await recordRun(plan, partsOf(targetOf(plan), plan), sinks, new AbortController().signal);
    hook.disable();
  }
  tell(counts);`;
}

describe('a seed in virtual time', () => {
  const first: Hashes[] = [];
  beforeAll(async () => {
    for (const plan of PLANS) first.push(await hashesOf(plan));
  });

  it('gives the same history in this process and in another one with a busy event loop', async () => {
    expect(new Set(first.map(({ history }) => history)).size).toBe(PLANS.length);
    expect(await inProcess(PLANS, BUSY + ELSEWHERE)).toEqual(first);
  });

  it('gives the same history in another order, a thread and an idle process', { tags: 'long' }, async () => {
    const again: Hashes[] = [];
    for (const plan of PLANS.toReversed()) again.unshift(await hashesOf(plan));
    expect(again, 'again, in another order').toEqual(first);
    expect(await inThread(PLANS), 'in a thread').toEqual(first);
    expect(await inProcess(PLANS, ELSEWHERE), 'in another process').toEqual(first);
  });

  it('gives the same history when several runs overlap', async () => {
    const together = await Promise.all(PLANS.slice(0, 3).map(hashesOf));
    for (const [i, plan] of PLANS.slice(0, 3).entries()) expect(await hashesOf(plan)).toEqual(together[i]);
  });

  it('gives the same history with rounds in another process and with a patient clock', { tags: 'long' }, async () => {
    const plan = planRun({ cluster: 'sim', schedule: ['mixed'], nodes: 3, time: 5000, rate: 40 }, 1, 0);
    expect(await inProcess([plan], ELSEWHERE)).toEqual([await hashesOf(plan)]);
    expect(await insideOf(plan, true)).toBe(await insideOf(plan, false));
  });

  it('gives the same history with and without tracing', async () => {
    const [plan] = PLANS;
    if (plan === undefined) throw new Error('no plan');
    expect(hash((await runInMemory(plan, never)).ops)).toBe((await hashesOf(plan)).history);
  });

  it(
    'does not depend on whether promises settle after every action or only where the clock expects them',
    { tags: 'long' },
    async () => {
      for (const name of new Set(PATIENCE.map(({ system }) => system)))
        expect(systems[name]?.simulate?.stirs, `${name} says where`).toBe(true);
      for (const plan of PATIENCE)
        expect(await insideOf(plan, true), `seed ${plan.seed}`).toBe(await insideOf(plan, false));
    },
  );

  it('waits for nothing real: no timer, file, socket or thread', { tags: 'long' }, async () => {
    const { PROMISE, TickObject, ...others } = await inProcess<Record<string, number>>(PLANS, askedOfNode(''));
    expect(others).toEqual({});
    expect(PROMISE).toBeGreaterThan(0);
    expect(TickObject).toBeGreaterThan(0);
    const caught = await inProcess<Record<string, number>>(PLANS.slice(0, 1), askedOfNode('setTimeout(() => {}, 0);'));
    expect(caught['Timeout']).toBeGreaterThan(0);
  });
});
