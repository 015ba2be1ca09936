import { expect, it, onTestFinished, vi } from 'vitest';
import { clusters } from '../../runner/registry/built-ins.js';
import type { ClusterCapability, ClusterProvider, Support } from '../../src/internal.js';
import { run, scratchFolder } from '../../tests/support/command.js';

const { file } = scratchFolder();

/** Shows a suite on an engine without the node image, and returns the output and the requests to that engine. */
async function show(entries: readonly object[], ...words: string[]) {
  const unchecked = { ok: false, why: 'the image is not built', isUnchecked: true } as const;
  const capabilities = new Map<ClusterCapability, Support>([
    ['kill', { ok: true, by: 'the engine' }],
    ['links', unchecked],
  ]);
  const examine = vi.spyOn(clusters['docker'] as ClusterProvider, 'examine');
  examine.mockResolvedValue({ provider: 'docker', facts: [], capabilities });
  onTestFinished(() => examine.mockRestore());
  const suite = file('suite.json', JSON.stringify({ name: 'n', defaults: { cluster: 'docker' }, entries }));
  const { code, out, err } = await run([...words, '--suite', suite], '', { COLUMNS: '1000' });
  expect(code, err).toBe(0);
  return { time: /^Time: (.*?)\n\n/ms.exec(out)?.[1]?.replace(/\s+/g, ' '), err, requests: examine.mock.calls.flat() };
}

const FIXED = { name: 'fixed', nemesis: 'none', time: '90s', seeds: 4 };
const SEARCH = { name: 'search', cluster: 'sim', nemesis: 'none', time: '1s', runs: 20, budget: '5m' };

it.each([[['plan']], [['test', '--dry-run']]])('%j builds no image, and says what the plan lacks', async (words) => {
  const { requests, err } = await show([{ name: 'a' }], ...words);
  expect(requests).toEqual([expect.not.objectContaining({ prepare: expect.anything() as unknown })]);
  expect(err).toMatch(/this plan lacks .*partition/);
});

it.each([
  [[FIXED], [], /^About 6 min of load for 4 runs on real nodes\. Starting .* extra time\.$/],
  [[FIXED], ['--parallel', '2'], /^About 3 min /],
  [[FIXED], ['--shard', '1/4', '--budget', '45m'], /^About 1 min 30 s .* no run starts after 45 min\.$/],
  [[FIXED, { name: 'open' }], [], / 1 of them has no fixed length\..* can reach 21 min\.$/],
  [[SEARCH], [], /^The time for 20 simulated runs .* stop after 5 min in all\.$/],
  [[{ ...SEARCH, budget: undefined }], [], /depends on the processors\.$/],
])('adds up the time of %j with %j', async (entries, words, time) => {
  expect((await show(entries, 'plan', ...words)).time).toMatch(time);
});

it('does not take the limit of an application for its usual length', async () => {
  const tests = '{ t: { actions: { a: (api) => 1 }, read: (api) => 1, always: (n) => n > 0 } }';
  const entry = { name: 'a', app: file('a.mjs', `export const tests = ${tests};`), start: 'x', at: 'localhost:1' };
  const suite = file('app.json', JSON.stringify({ name: 'n', entries: [entry] }));
  const { out } = await run(['plan', '--suite', suite]);
  expect(out.replace(/\s+/g, ' ')).toMatch(/About \d+ s of load .* no fixed length.* can reach 5 min/);
});

it('warns if a flag moves a search to real nodes', async () => {
  const warning = '--cluster turns the simulations of "search" into 20 runs on real nodes';
  expect((await show([FIXED, SEARCH], 'plan', '--cluster', 'docker')).err).toContain(warning);
  expect((await show([FIXED, SEARCH], 'plan', '--cluster', 'sim')).err).not.toContain('turns');
  expect((await show([{ ...FIXED, runs: 2 }], 'plan', '--cluster', 'docker')).err).not.toContain('turns');
});
