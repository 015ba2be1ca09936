import { describe, expect, it } from 'vitest';
import * as gen from '../../src/generator/index.js';
import { isFaultEvent } from '../../src/history/faults.js';
import { History } from '../../src/history/history.js';
import type { Operation } from '../../src/history/op.js';
import { Random } from '../../src/random/random.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { readAppFile } from '../file.js';
import { isAction, isAnswered, readsOf, testNameOf } from '../round.js';
import { workloadOf } from './workload.js';

const JAM = { order: ['n1', 'n2'], leadMs: 1500, delayMs: 60, slowMs: 1500, leaseMs: 10_000 };
/** When each stage begins, in milliseconds. */
const AT = { jam: 100, slow: 1600, held: 3100, paused: 3200, expired: 13_200, resumed: 18_200, end: 19_500 };
const STEPS = 5;
const TIMEOUT_MS = 6000;
const THREADS = 16;

const nothing = (): undefined => undefined;
const CART = { setup: nothing, actions: { add: nothing }, read: nothing, always: () => true };
const startMs = ({ invoke }: Operation): number => invoke.time / NS_PER_MS;

function fault(nemesis: string, value: unknown, fromMs: number, toMs: number): gen.Generator {
  const start = { f: 'start', value, time: fromMs * NS_PER_MS };
  return gen.onNemesis(nemesis, gen.concat(start, { f: 'stop', time: toMs * NS_PER_MS }));
}

/** How the replica that is jammed and paused answers a call that begins at this time. */
function atReplica(ms: number): gen.SimulatedOutcome {
  if (ms < AT.slow || ms >= AT.resumed) return { type: 'ok', latencyMs: 1 };
  const latencyMs = STEPS * JAM.delayMs;
  if (ms + latencyMs < AT.held) return { type: 'ok', latencyMs };
  return { type: 'info', latencyMs: Math.min(TIMEOUT_MS, AT.resumed - ms) };
}

/** The rounds of a load whose clients talk to these nodes. A single one is a proxy that takes turns. */
function roundsOf(
  tests: object,
  names: readonly string[],
  pauses = true,
  failingSetups = 0,
): readonly (readonly Operation[])[] {
  const workload = workloadOf(readAppFile('app.mjs', { tests }));
  const cluster = { nodes: names.map((name) => ({ name })) };
  const run = testRun({
    cluster,
    concurrency: THREADS,
    rate: 100,
    timeMs: 240_000,
    random: Random.fromSeed(1),
  });
  const jam = fault('jam', JAM, AT.jam, AT.paused + 10);
  const pause = pauses ? fault('pause', null, AT.paused, AT.resumed) : gen.concat();
  const load = gen.onUpdate(gen.any(gen.clients(workload.generator(run)), jam, pause), (generator, event) => {
    if (isFaultEvent(event)) workload.observeFault?.(event, run);
    return generator;
  });
  let proxied = 0;
  let failed = 0;
  const model = ({ thread, time, f }: gen.SimulatedCall): gen.SimulatedOutcome => {
    const isHeldSetup = f === 'setup' && time >= AT.jam * NS_PER_MS;
    if (isHeldSetup && failed++ < failingSetups) return { type: 'fail', latencyMs: 1 };
    const reachesReplica = typeof thread === 'number' && (names.length === 1 ? proxied++ : thread) % 2 === 0;
    return reachesReplica && pauses ? atReplica(time / NS_PER_MS) : { type: 'ok', latencyMs: 1 };
  };
  const { ops } = gen.simulate(load, { threads: THREADS, nemeses: ['jam', 'pause'], seed: 1, model, maxMs: AT.end });
  return [...History.from(ops).byKey().values()];
}

/** The step at which the pause stopped a round's first action, if the round would show that it lost its lease. */
function testedStep(round: readonly Operation[]): number | undefined {
  const [first, ...later] = round.filter(isAction);
  if (first === undefined || isAnswered(first)) return undefined;
  const rivals = later.filter((call) => isAnswered(call) && startMs(call) > AT.expired && startMs(call) < AT.resumed);
  const isRead = readsOf(round).some((read) => startMs(read) > AT.resumed);
  return rivals.length >= 2 && isRead ? Math.floor((AT.held - startMs(first)) / JAM.delayMs) : undefined;
}

describe('the load across the longest pause', () => {
  it.each([
    ['at the replicas', ['n1', 'n2']],
    ['behind a proxy', ['n3']],
  ])('changes and reads the data of a call that has stopped at each step, %s', (_, nodes) => {
    expect(roundsOf({ cart: CART }, nodes).map(testedStep)).toEqual(expect.arrayContaining([0, 1, 2, 3, 4]));
  });

  it('does so with few rounds too', () => {
    const rounds = roundsOf({ cart: CART }, ['n1', 'n2'], true, 40);
    expect(rounds.map(testedStep)).toEqual(expect.arrayContaining([0, 1, 2, 3, 4]));
  });

  it('leaves out a test whose data expires, and plays it again afterward', () => {
    const calls = roundsOf({ cart: CART, session: { ...CART, expires: true } }, ['n1', 'n2']).flat();
    const times = calls.filter(({ invoke }) => testNameOf(invoke.key) === 'session').map(startMs);
    expect(times.find((ms) => ms > AT.slow)).toBeGreaterThan(AT.resumed);
  });

  it('goes on if no pause follows the jam', () => {
    const times = roundsOf({ cart: CART }, ['n1', 'n2'], false).flat().filter(isAction).map(startMs);
    expect(times.some((ms) => ms > AT.paused + 1000 && ms < AT.expired)).toBe(true);
  });
});

it.each([10, -1, 'long', false, Infinity])('refuses a leaseMs of %s', (leaseMs) => {
  expect(() => readAppFile('app.mjs', { tests: { cart: CART }, leaseMs })).toThrow('leaseMs cannot be');
});
