// @module-tag long
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { usePlugins } from '../../runner/registry/registered.js';
import { planRun, runInMemory } from '../support/implied-target.js';

beforeAll(() => usePlugins([join(import.meta.dirname, '../fixtures/stores/adapter.mjs')]));

const { signal } = new AbortController();

describe('real processes with short stand-in times', () => {
  it.concurrent.each([
    ['stubborn', true, 'invalid'],
    ['routed', false, 'valid'],
  ])('of a %s store (broken: %s) are %s', async (kind, broken, verdict) => {
    const plan = planRun(
      { system: 'store', nemesis: ['partition'], rate: 60, callTimeout: 500, option: { kind, broken, afterMs: 1000 } },
      1,
      0,
    );
    const timing = plan.timing && { ...plan.timing, quietMs: 5000 };
    const probe = plan.rounds?.slice(0, 1) ?? [];
    const shortened = { ...plan, ...(timing && { timing }), timeMs: 15_000, leastTimeMs: 15_000, rounds: probe };
    const { results } = await runInMemory(shortened, signal);
    expect(results.verdict, results.headline).toBe(verdict);
  });
});
