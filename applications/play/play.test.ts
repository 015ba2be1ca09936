import { describe, expect, it } from 'vitest';
import { simulate, type SimulatedCall, type SimulatedOutcome } from '../../src/generator/index.js';
import { History } from '../../src/history/history.js';
import { Random } from '../../src/random/random.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { readAppFile, type Test } from '../file.js';
import { play } from './play.js';
import { overlapping, sizeOf } from '../round.js';
import { CLIENTS, drawScript, drawSmaller, type Script } from './script.js';

const nothing = (): undefined => undefined;
const DRAFT = { setup: nothing, actions: { add: nothing }, read: nothing, always: nothing };
const [TEST] = readAppFile('app.mjs', { tests: { test: DRAFT } }).tests as [Test];
const add = (value: number) => ({ f: 'add', value });

function played(script: Script, model: (call: SimulatedCall) => SimulatedOutcome) {
  const turn = {
    test: TEST,
    key: 'test-1',
    script,
    recentNs: NS_PER_MS,
    quickestNs: NS_PER_MS,
    random: Random.fromSeed(1),
  };
  return History.from(simulate(play(turn, NS_PER_MS), { threads: CLIENTS, seed: 1, model }).ops).operations;
}

describe('a round', () => {
  it('sends each volley together, between its setup and a last read', () => {
    const calls = played([[add(1), add(2), add(3)], [add(4)]], () => ({ type: 'ok', latencyMs: 20 }));
    const groups = overlapping(calls).map((group) => group.map(({ invoke }) => invoke.value ?? invoke.f));
    expect(groups).toEqual([['setup'], [1, 2, 3], [4], ['read']]);
  });

  it('goes on for as long as a call hangs, although its script has ended', () => {
    const calls = played([[add(1)]], ({ value }) => ({ type: 'ok', latencyMs: value === 1 ? 3000 : 20 }));
    const [hanging, ...others] = calls.filter(({ invoke }) => invoke.f === 'add').map(({ invoke }) => invoke);
    const delaysMs = others.map(({ time }) => (time - (hanging?.time ?? 0)) / NS_PER_MS);
    expect(delaysMs[0]).toBe(100);
    expect(delaysMs.at(-1)).toBeGreaterThan(2000);
    expect(overlapping(calls).at(-1)).toMatchObject([{ invoke: { f: 'read' } }]);
  });

  it('keeps its last client back if every call hangs', () => {
    const calls = played([[add(1)]], ({ f }) => ({ type: 'ok', latencyMs: f === 'add' ? 5000 : 1 }));
    const [, first, , , fourth] = calls.map(({ invoke }) => invoke.time / NS_PER_MS);
    expect((fourth ?? 0) - (first ?? 0)).toBeGreaterThan(1000);
  });

  it('makes no action after its setup has failed', () => {
    const calls = played([[add(1)]], () => ({ type: 'fail', error: { code: 'http-400' }, latencyMs: 1 }));
    expect(calls.map(({ invoke }) => invoke.f)).not.toContain('add');
  });
});

it('finds the one pair of calls that fails, by drawing smaller scripts', () => {
  const fails = (script: Script): boolean => script.some((volley) => volley.filter(({ f }) => f === 'add').length > 1);
  for (let seed = 1; seed <= 20; seed++) {
    const random = Random.fromSeed(seed);
    let smallest: Script = [...drawScript(TEST, random), [add(90), add(91), add(92)]];
    for (let round = 0; round < 100; round++) {
      const candidate = drawSmaller(smallest, random) ?? smallest;
      expect(sizeOf(candidate)).toBeLessThanOrEqual(sizeOf(smallest));
      if (fails(candidate)) smallest = candidate;
    }
    expect(smallest.flat(), `seed ${seed}`).toHaveLength(2);
  }
});
