// @module-tag own-process
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import { usePlugins } from '../../runner/registry/registered.js';
import { planRun, runInMemory } from '../support/implied-target.js';

beforeAll(() => usePlugins([join(import.meta.dirname, '../fixtures/pages/adapter.mjs')]));

const { signal } = new AbortController();
const host = await clusters['sim']?.examine({ nodeCount: 3, signal });

it.each([
  ['lost-write', false, 'invalid'],
  ['misdirected-write', false, 'invalid'],
  ['lost-write', true, 'valid'],
  ['misdirected-write', true, 'valid'],
  // Ordinary damage cannot tell the two stores apart.
  ['bit-flip', false, 'valid'],
])('disk/%s on a store with checksums (careful: %s) is %s', async (kind, careful, verdict) => {
  const options = { system: 'pages', cluster: 'sim', nemesis: [`disk/${kind}`], option: { careful } };
  const { results } = await runInMemory(planRun({ ...options, time: 10_000, rate: 30 }, 3, 0, host), signal);
  expect(results.verdict).toBe(verdict);
  expect(results.faults.filter(({ effect }) => effect?.observed === true).length).toBeGreaterThan(1);
});
