import { describe, expect, it } from 'vitest';
import type { TestResult } from '../../runner/store/app-tests.js';
import { History } from '../../src/history/history.js';
import type { Op } from '../../src/history/op.js';
import type { CheckContext } from '../../src/plugin/checker.js';
import { NS_PER_S } from '../../src/time/clock.js';
import { readAppFile } from '../file.js';
import { checkerOf } from './checker.js';
import { FIRST_PASS } from './first-pass.js';

type Event = Omit<Op, 'index'>;

const END_S = 10;

function call(key: string, f: string, second: number, value: unknown = null): Event[] {
  const common = { process: key.length + 100 * second, f, key };
  const requests = [{ method: f === 'read' ? 'GET' : 'POST', path: '/', node: 'n1', status: 200 }];
  return [
    { ...common, type: 'invoke', value: f === 'read' ? null : 1, time: second * NS_PER_S },
    { ...common, type: 'ok', value, requests, time: (second + 0.5) * NS_PER_S },
  ];
}

/** An action at the first second, and reads that find the job done from `doneS` on. */
function round(key: string, [startS = 0, ...readsS]: readonly number[], doneS = Infinity, f = 'pay'): Event[] {
  return [...call(key, f, startS), ...readsS.flatMap((second) => call(key, 'read', second, second >= doneS))];
}

const note = (process: Event['process'], f: string, second: number, value: unknown): Event => ({
  process,
  type: 'info',
  f,
  value,
  time: second * NS_PER_S,
});

/** The first pass gives jobs 20 s. A kill follows, and the run ends long before its own two minutes are over. */
async function judged(...rounds: Event[][]): Promise<TestResult> {
  const nothing = (): undefined => undefined;
  const test = { actions: { pay: nothing, ship: nothing }, read: nothing, eventually: (isDone: boolean) => isDone };
  const notes = [
    note('runner', FIRST_PASS, 40, { endNs: END_S * NS_PER_S, settleMs: 20_000, failed: ['test'] }),
    { ...note('nemesis/kill', 'start', 41, null), type: 'invoke' as const },
    note('runner', 'phase', 42, 'final'),
  ];
  const ops = [...rounds.flat(), ...notes].sort((a, b) => a.time - b.time).map((op, index) => ({ ...op, index }));
  const checker = checkerOf(readAppFile('app.mjs', { tests: { test } }));
  const { details } = await checker.check(History.from(ops), { livenessBoundMs: 120_000 } as CheckContext);
  return (details!['tests'] as TestResult[])[0]!;
}

const LOST = round('test-1', [1, 2, 25]);
const CONTROL = round('test-sc2', [12, 13], 0);

describe('a job that is missing in the first pass', () => {
  it('fails its test if the same action has settled in a later round', async () => {
    const { verdict, text } = await judged(LOST, CONTROL);
    expect([verdict, text]).toEqual(['invalid', expect.stringMatching(/^23 s later, read returned false/)]);
  });

  it('does so even if a restart makes up for it', async () => {
    expect((await judged(round('test-1', [1, 2, 25, 43], 43), CONTROL)).verdict).toBe('invalid');
  });

  it('gets the time for which faultline has stalled, and no more', async () => {
    const stall = [note('runner', 'stall', 24, { ms: 10_000 })];
    expect((await judged(LOST, CONTROL, stall)).verdict).toBe('unknown');
    expect((await judged(round('test-1', [1, 2, 35]), CONTROL, stall)).verdict).toBe('invalid');
  });

  it.each([
    ['it has not had its time', [round('test-1', [1, 2, 19]), CONTROL]],
    ['all jobs are slow', [LOST, round('test-sc2', [12, 13, 25])]],
    ['only another action has settled', [LOST, round('test-sc2', [12, 13], 0, 'ship')]],
    ['its control lacks one of its actions', [LOST, call('test-1', 'ship', 1.6), CONTROL]],
    ['a backlog is still being worked off', [LOST, CONTROL, round('test-3', [3, 4, 23], 23)]],
  ])('is no failure if %s', async (_, rounds) => {
    expect((await judged(...rounds)).verdict).not.toBe('invalid');
  });
});
