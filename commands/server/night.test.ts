import { describe, expect, it } from 'vitest';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import { batchId } from '../../runner/store/latest-night.js';
import { addToIndex } from '../../runner/store/run-index.js';
import { runRow, withoutEntry, type RunRow } from '../../runner/store/run-row.js';
import { servedNightPage } from './pages/night.js';
import { TestResults } from './testing/results-folder.js';

const { plan, run, results } = syntheticRun({ seed: 1, operations: 10 });
const VALID: RunRow = { ...runRow('', plan, run, results), suite: 's', entry: 'e', played: [], loadMs: 1000 };

const showing = (name: string, changes: Partial<RunRow> = {}): RunRow => ({
  ...VALID,
  verdict: 'invalid',
  findings: [{ name, kind: name, brief: 'Wrong.', faults: 0 }],
  ...changes,
});
const STALE = showing('stale');
const { loadMs: _, ...ENDED_EARLY } = showing('lost');

type Night = readonly [revision: string, ...rows: RunRow[]];

/** The text of the served page, up to its first section. Each run is a shard, and only the index remembers it. */
async function pageAfter(...nights: readonly Night[]): Promise<string> {
  using folder = new TestResults();
  for (const [day, [revision, ...rows]] of nights.entries()) {
    for (const [i, row] of rows.entries()) {
      const started = new Date(Date.UTC(2026, 0, day + 1, 0, i));
      const place = { dir: `s/${day}-${i}`, started: started.toISOString(), batch: batchId(started, 1, i + 1) };
      addToIndex(folder.root, { ...row, ...place, revision });
    }
  }
  const page = await (await folder.app().request('/night')).text();
  return page.replace(/<section.*/s, '').replace(/<[^>]*>/g, '');
}

describe('a finding', () => {
  it('is not called new on a first night, even if another shard has passed before', async () => {
    const page = await pageAfter(['a', VALID, STALE]);
    expect(page).toMatch(/1 finding: stale.*There is no earlier night to compare with.*Found stale/);
    expect(page).not.toMatch(/new/i);
  });

  it('is new between the last night that completed its test and the first that shows it', async () => {
    const page = await pageAfter(['a', VALID], ['b', VALID], ['c', { ...VALID, verdict: 'unknown' }], ['d', STALE]);
    expect(page).toContain('1 new finding: stale');
    expect(page).toContain('between b (the last night without it, 2026-01-02) and d (the first with it, 2026-01-04).');
  });

  it('is ongoing afterwards, also after a night at the same revision has missed it', async () => {
    const page = await pageAfter(['a', VALID], ['b', STALE], ['b', VALID], ['c', STALE]);
    expect(page).toMatch(/1 ongoing finding: stale.*Ongoing stale.*between a .* and b /);
  });

  it('is ongoing if only a further run of a search has shown it', async () => {
    expect(await pageAfter(['a', withoutEntry(STALE)], ['b', STALE])).toMatch(/Ongoing stale.*First seen at a/);
  });

  it.each<[string, readonly Night[]]>([
    ['No earlier night completed a test that shows it', [['a', { ...VALID, entry: 'other' }]]],
    ['No earlier night completed a test that shows it', [['a', { ...VALID, workload: 'other' }]]],
    ['The same revision did not show it before', [['z', VALID]]],
    [
      'It was also seen at a ',
      [
        ['a', STALE],
        ['b', VALID],
      ],
    ],
  ])('blames no revision without saying: %s', async (doubt, earlier) => {
    expect(await pageAfter(...earlier, ['z', STALE])).toContain(doubt);
  });

  it('is no longer seen on the night on which its test passes, and is not listed after that', async () => {
    expect(await pageAfter(['a', STALE], ['b', VALID])).toMatch(/No findings.*No longer seen stale.*Last seen at a/);
    expect(await pageAfter(['a', STALE], ['b', VALID], ['c', VALID])).not.toContain('stale');
  });

  it.each<[string, RunRow]>([
    ['did not run', { ...VALID, entry: 'other' }],
    ['ran only with another workload', { ...VALID, workload: 'other' }],
    ['crashed', { ...VALID, verdict: 'unfinished', crashed: true }],
    ['was interrupted', { ...VALID, interrupted: true }],
    ['tested too little', { ...VALID, verdict: 'unknown' }],
    ['ended early with another finding', ENDED_EARLY],
  ])('may still be there if its test %s', async (_, row) => {
    const page = await pageAfter(['a', STALE], ['b', row]);
    expect(page).toContain('Not tested again stale');
    expect(page).not.toMatch(/No longer seen|No findings/);
  });

  it('is no news if a run was meant to find it', async () => {
    const planted = showing('stale', { expected: 'invalid' });
    expect(await pageAfter(['a', VALID], ['b', planted])).not.toContain('stale');
    expect(await pageAfter(['a', planted], ['b', VALID])).not.toContain('stale');
  });
});

it('does not look green if a run has crashed', async () => {
  const page = await pageAfter(['a', { ...VALID, verdict: 'unfinished', crashed: true, headline: 'No port.' }]);
  expect(page).toMatch(/Some results are missing or unexpected.*e \(crashed\) No port/);
});

it('does not sound like a failure if only a budget has left runs out', () => {
  const empty = { runs: [], earlier: [], findings: [], caveats: [], searches: [] };
  const night = { ...empty, name: 's', revision: 'a', started: VALID.started, counts: '1 run: 1 passed' };
  const troubles = [{ subject: '2 runs', text: 'Left out.', isLeftOut: true as const }];
  expect(servedNightPage({ ...night, troubles }, false)).toContain('<h1>No new finding, but some runs were left out');
});
