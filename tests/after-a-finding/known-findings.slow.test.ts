import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { History } from '../../src/history/history.js';
import { verdictWords } from '../../runner/report/verdict.js';
import { findingsSection } from '../../commands/server/pages/findings.js';
import { hasFailed, stateOf } from '../../commands/server/state.js';
import { runFindings } from '../../runner/store/run-findings.js';
import { indexRows } from '../../runner/store/run-index.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { phaseStart } from '../../src/history/notes.js';
import type { Op } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';
import { earlyPlan, earlyRun } from '../support/early-runs.js';
import { judgeRun } from '../support/implied-target.js';

const { folder, file } = scratchFolder();

describe('a run with a known finding', async () => {
  const unaware = earlyPlan({ bug: ['local-read'], workload: ['register'], nemesis: ['none'], time: 6000 }, 5);
  const plan = { ...unaware, known: ['stale-read'] };
  const [short, whole] = [await earlyRun(unaware), await earlyRun(plan)];
  const judged = (ops: readonly Op[], changes: Partial<StoredPlan> = {}, interrupted = false) =>
    judgeRun({ ...plan, ...changes }, History.from(ops), {
      runId: 'r',
      nodes: [],
      troubles: [],
      durationMs: 1,
      interrupted,
    });

  it('runs its whole load, also with --fail-fast, and stays invalid', async () => {
    expect(short.shortenedToMs).toBeLessThan(6000);
    for (const results of [whole, await earlyRun({ ...plan, failFast: true })]) {
      expect(results).toMatchObject({ verdict: 'invalid', besidesKnown: 'valid' });
      expect(results.shortenedToMs).toBeUndefined();
    }
  });

  it('does not pass if it was cut short or tested too little', async () => {
    expect((await judged(short.ops)).besidesKnown).toBe('unknown');
    expect((await judged(whole.ops, {}, true)).besidesKnown).toBe('unknown');
    expect((await judged(whole.ops, { nemeses: ['kill'], namesNemeses: true })).besidesKnown).toBe('unknown');
  });

  it('gives the headline to a new finding', async () => {
    const read = { process: 999, f: 'read', key: 'other', time: whole.ops.at(-1)?.time ?? 0 };
    const ops: Op[] = [
      ...whole.ops,
      { ...read, index: whole.ops.length, type: 'invoke', value: null },
      { ...read, index: whole.ops.length + 1, type: 'ok', value: 987_654 },
    ];
    const [first, second] = runFindings(await judged(ops, { known: [] })) ?? [];
    const results = await judged(ops, { known: [first?.name ?? ''] });
    expect(results.headline).toBe(second?.brief);
    expect(results.besidesKnown).toBeUndefined();
  });

  it('fails if it also gets stuck, and is not called safe', async () => {
    const final = phaseStart(whole.ops, 'final')?.index ?? NaN;
    const ops = whole.ops.map((op): Op => (op.index > final && op.type === 'ok' ? { ...op, type: 'info' } : op));
    const results = await judged(ops, { livenessBoundMs: 1 });
    expect(results.headline).toMatch(/^Stuck/);
    expect(results.besidesKnown).toBeUndefined();
    expect(verdictWords(results)).not.toContain('safe');
  });
});

describe('the command', () => {
  const options = { cluster: 'sim', bug: 'local-read', workload: 'register', nemesis: 'none', time: '2s', rate: 100 };
  const flags = Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const test = (...more: string[]) => run(['test', ...flags, '--seed', '5', '--results', folder, ...more]);

  it('fails if the name is misspelled, and says so', async () => {
    const { code, err } = await test('--known', 'stale-raed');
    expect(err).toContain('--known stale-raed matched no finding. Did you mean stale read?');
    expect(code).toBe(1);
  });

  it('searches on past a known finding, and stops at a new one', async () => {
    const { code, err } = await test('--known', 'stale read', '--runs', '8', '--jobs', '1');
    expect(err).toMatch(/1 run +stale cas\n[^]*5 runs +stale read \(known\)/);
    expect(code).toBe(1);
  });

  it('passes a search that has only known findings, counts them all, and does not call it valid', async () => {
    const { code, err } = await test('--known', 'stale read', '--known', 'stale cas', '--runs', '5', '--jobs', '1');
    expect(err).toMatch(/and no new one\n\n +5 runs +stale read/);
    expect(err).not.toMatch(/\bVALID/);
    expect(code).toBe(0);
  });

  it('lists the findings of all shards, and fails only for the new ones', async () => {
    const entries = [
      { name: 'aware', seeds: [5], known: ['stale-read', 'assert(a, b)'] },
      { name: 'unaware', seeds: [5] },
      { name: 'planted', seeds: [5], expect: 'invalid', known: 'stale-read' },
    ];
    const suite = file('suite.json', JSON.stringify({ name: 'night', defaults: options, entries }));
    const [one, two, all] = [join(folder, 'one'), join(folder, 'two'), join(folder, 'all')];
    const first = await run(['test', '--suite', suite, '--shard', '1/2', '--results', one, '--fail-fast']);
    expect(first.err).toContain('2 runs: 2 passed (1 with known findings)');
    expect(first.code).toBe(0);
    await run(['test', '--suite', suite, '--shard', '2/2', '--results', two]);

    const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: file('summary.md', '') };
    const { code, err, out } = await run(['collect', one, two, '--results', all], '', environment);
    expect(code).toBe(1);
    expect(out + err).toContain("--known 'assert(a, b)' matched no finding.");
    const listed = [...indexRows(all)].map((row) => ({ ...row, state: stateOf(row) }));
    expect(listed.filter(hasFailed).map(({ entry }) => entry)).toEqual(['unaware']);
    const pages = [readFileSync(environment.GITHUB_STEP_SUMMARY, 'utf8'), JSON.stringify(findingsSection(listed))];
    for (const text of [out + err, ...pages]) expect(text).toMatch(/2 distinct findings, 1 of them known[^]*\b1 run\b/);
  });
});
