import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { recordsOf, SUBJECTS, type Load } from '../../bench/own-histories.js';
import { checkLinearizable, defineModel, type AnyModel, type ModelByAnswers } from '../library.js';
import { checkerVerdict } from '../testing/checker-verdict.js';

type Parts = ModelByAnswers<unknown> & AnyModel;

const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 23 };

async function modelOf(name: keyof typeof SUBJECTS): Promise<Parts> {
  return ((await import(/* @vite-ignore */ resolve(SUBJECTS[name].file))) as { model: Parts }).model;
}

/** Checks a generated history, and counts the calls of `apply` for each operation. */
async function check(name: keyof typeof SUBJECTS, load: Load, hints: Partial<Parts> = {}, limits = {}) {
  const model = await modelOf(name);
  let calls = 0;
  const apply: Parts['apply'] = (state, op) => {
    calls++;
    return model.apply(state, op);
  };
  const counted = defineModel({ ...model, ...hints, apply });
  const history = [...recordsOf(SUBJECTS[name], model, load)];
  const result = checkLinearizable(history, counted, {
    timeLimitMs: LIMITS.timeLimitMs,
    allowUnknown: true,
    ...limits,
  });
  return { ...result, calls: calls / load.operations };
}

describe('a model without hints', () => {
  it.each<[keyof typeof SUBJECTS, Load, number]>([
    ['versioned', { clients: 100, operations: 2000 }, 20],
    ['versioned', { clients: 5, operations: 10_000, timeouts: 0.2 }, 10],
    ['register', { clients: 5, operations: 5000, timeouts: 0.1, lost: 0.5 }, 50],
    ['locks', { clients: 5, operations: 5000, timeouts: 0.1 }, 50],
  ])('is asked little about each operation: %s, %j', async (name, load, most) => {
    const { valid, calls } = await check(name, load);
    expect(valid).toBe(true);
    expect(calls).toBeLessThan(most);
  });

  it('finds the one timeout that took effect, behind hundreds that did not', async () => {
    const model = await modelOf('register');
    const writes = Array.from({ length: 300 }, (_, n) => ({ f: 'write', value: n + 1, start: n }));
    const readOf = (result: number) => [...writes, { f: 'read', result, start: 1000, end: 1001 }];
    expect(checkerVerdict(checkLinearizable(readOf(1), model, { allowUnknown: true }))).toBe(true);
    expect(checkLinearizable(readOf(-1), model).valid).toBe(false);
  });

  it('names the states in which a long history has a wrong result', async () => {
    const { valid, anomalies } = await check('versioned', { clients: 10, operations: 2000, isStale: true });
    expect(valid).toBe(false);
    expect(anomalies[0]?.message).toMatch(/The possible states at that point are: \{"value":"v\d+","version":1\d\d\}/);
  });
});

describe('an undecided history', () => {
  const CROWDED = { clients: 12, operations: 1000 };

  it('is said to have many clients, and is decided with the hints', async () => {
    const { summary, advice } = await check('text', CROWDED, {}, LIMITS);
    expect(summary).toMatch(/without getting past #\d+, where up to 1\d operations overlapped$/);
    expect(advice).toMatch(/hints.*fewer clients.*--memory-limit/);
    expect(advice).not.toMatch(/only once|timeouts/);
    const hints: Partial<Parts> = {
      observes: ({ f }) => f === 'read',
      overwrites: ({ f }) => f === 'put',
      leadsTo: (text, { f, result }) => f !== 'read' || String(result).startsWith(String(text)),
    };
    expect((await check('text', CROWDED, hints)).valid).toBe(true);
  });

  it('is said to have many timeouts', async () => {
    const pushes = Array.from({ length: 20 }, (_, n) => ({ f: 'push', value: n, start: n }));
    const history = [...pushes, { f: 'pop', result: -1, start: 30, end: 31 }];
    const { summary, advice } = checkLinearizable(history, await modelOf('queue'), { ...LIMITS, allowUnknown: true });
    expect(summary).toMatch(/20 earlier ones had an unknown outcome/);
    expect(advice).toContain('timeouts');
    expect(advice).not.toContain('fewer clients');
  });
});
