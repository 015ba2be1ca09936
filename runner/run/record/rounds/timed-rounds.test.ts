import { describe, expect, it } from 'vitest';
import { phaseStart } from '../../../../src/history/notes.js';
import { defineNemesis, gen, NS_PER_MS, type Nemesis, type Op } from '../../../../src/internal.js';
import { partsOf, planRun } from '../../../../tests/support/implied-target.js';
import type { StoredPlan } from '../../../store/schema.js';
import { scriptRound, timedStep } from '../../../store/script.js';
import { recordRun } from '../record.js';

const TIME_MS = 4000;
const SEEN = { observed: true, evidence: '' };
const HARMLESS = {
  name: 'mine',
  description: 'Does nothing.',
  needs: [],
  kinds: { one: 'Does nothing.' },
  start: async () => ({ stop: async () => ({ effect: SEEN, healed: SEEN }) }),
};
const OPTIONS = { cluster: 'sim', nodes: 3, time: TIME_MS, rate: 5 };

/** Returns the calls of a nemesis during the load, and the length of that, in milliseconds from its start. */
async function play(nemesis: Nemesis, more: Partial<StoredPlan> = {}) {
  const usual = { ...planRun({ ...OPTIONS, nemesis: ['none'] }, 1, 0), core: false };
  const ops: Op[] = [];
  const sinks = { runId: 'run', runDir: '/run', event: (op: Op) => ops.push(op) };
  const plan = { ...usual, nemeses: [nemesis.name], ...more };
  await recordRun(plan, { ...partsOf(usual), nemeses: [nemesis] }, sinks, new AbortController().signal);
  const [load, heal] = [phaseStart(ops, 'load'), phaseStart(ops, 'heal')];
  const msOf = (op?: Op): number => Math.round(((op?.time ?? NaN) - (load?.time ?? NaN)) / NS_PER_MS);
  const events = ops.slice(0, heal?.index).filter(({ process }) => process === 'nemesis/mine');
  const calls = events.filter(({ type }) => type === 'invoke').map((op) => `${op.f} ${msOf(op)}`);
  return { calls, events, loadMs: msOf(heal) };
}

describe('a nemesis with its own schedule', () => {
  const schedule = () =>
    gen.concat(gen.sleep(1000), { f: 'start', value: null }, gen.sleep(500), { f: 'stop', value: null });
  const scheduled = defineNemesis({ ...HARMLESS, schedule });

  it('keeps its times, alone and beside sequences', async () => {
    expect((await play(scheduled)).calls).toEqual(['start 1000', 'stop 1500']);
    expect((await play(scheduled, { rounds: [] })).calls).toEqual(['start 1000', 'stop 1500']);
  });

  it('waits for the end of the calm, and then keeps its length', async () => {
    expect((await play(scheduled, { calmMs: 2020 })).calls).toEqual(['start 2050', 'stop 2550']);
  });

  it('gives way to a script', async () => {
    const round = scriptRound([timedStep('mine', null, 200, 900), timedStep('mine', null, 700, 1200)]);
    const { calls } = await play(scheduled, { script: { round }, calmMs: 2000 });
    expect(calls).toEqual(['start 200', 'stop 900', 'start 900', 'stop 1200']);
  });

  it('fails the run if that schedule is broken', async () => {
    const fail = (): never => {
      throw new Error('no fault in stock');
    };
    const broken = defineNemesis({ ...HARMLESS, schedule: () => gen.repeat(fail) });
    await expect(play(broken)).rejects.toThrow(/no fault in stock/);
  });
});

it('records an exception of a nemesis and a call that never returns, and goes on', async () => {
  const results = [() => Promise.reject(new Error('gone')), () => new Promise<never>(() => undefined)];
  const nemesis = defineNemesis({
    ...HARMLESS,
    create: () => ({
      generator: () => gen.concat({ f: 'start', value: 1 }, { f: 'stop' }, { f: 'start', value: 2 }),
      invoke: async ({ f }) => (f === 'start' ? await results.shift()?.() : undefined) ?? { kind: 'one' },
      heal: async () => [],
    }),
  } as Nemesis);
  const { events } = await play(nemesis);
  const starts = events.filter(({ f, type }) => f === 'start' && type === 'info');
  expect(starts.map(({ value, error }) => [value, error?.message])).toEqual([
    [1, 'gone'],
    [2, expect.stringContaining('not done within')],
  ]);
});

it('lets a load go on only until the owed faults have come, and within a limit', async () => {
  const owing = (debt: number) => {
    let paid = 0;
    const start = (): ReturnType<typeof HARMLESS.start> => (paid++, HARMLESS.start());
    const nemesis = defineNemesis({ ...HARMLESS, start, owesFaults: () => paid < debt });
    return play(nemesis, { mayRunLonger: true, rate: 1, paces: { mine: { quiet: 1, length: 1 } } });
  };
  expect((await owing(0)).loadMs).toBeLessThan(TIME_MS + 1000);
  const { calls } = await owing(10);
  expect(calls.map((call) => call.split(' ')[0])).toEqual(Array.from({ length: 10 }, () => ['start', 'stop']).flat());
  expect((await owing(Infinity)).loadMs).toBeCloseTo(TIME_MS + 270_000, -4);
});
