import { describe, expect, it } from 'vitest';
import { History } from '../../src/history/history.js';
import { resultOf } from '../../commands/batch/batch-item.js';
import { junitXml } from '../../runner/report/ci/junit.js';
import { stepSummary } from '../../runner/report/ci/step-summary.js';
import { BATCH, STALE } from '../../runner/report/ci/testing/batch.js';
import { summaryText } from '../../runner/report/console/summary.js';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import type { FinishedRun } from '../../runner/run/report.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { storeHistory, type StoreOptions } from '../../checkers/isolation/testing/store.js';
import { lines, run } from '../support/command.js';
import { judgeRun } from '../support/implied-target.js';

const PLAN = { ...syntheticRun({ seed: 1, operations: 10 }).plan, nodes: 1, nemeses: [], workload: 'list-append' };
const FACTS = { runId: 'r', nodes: [], troubles: [], interrupted: false, durationMs: 1 };
const STEPS = [
  ['report', 'run/report.html'],
  ['why', 'run/explain.html'],
  ['repeat', 'faultline replay run'],
] as const;

const historyOf = (options: StoreOptions) => storeHistory({ transactions: 500, finalReads: true, ...options });
const judged = (options: StoreOptions, plan: Partial<StoredPlan>) =>
  judgeRun({ ...PLAN, progress: false, ...plan }, History.from(historyOf(options)), FACTS);
const lastScreen = (text: string): string => text.trimEnd().split('\n').slice(-24).join(' ').replace(/ +/g, ' ');

describe.each([
  ['lost-update', 'snapshot-isolation', /lost update \(G-single\)/, /Snapshot isolation forbids this/],
  ['write-skew', 'serializable', /write skew \(G2-item\)/, /Serializability forbids this/],
] as const)('the last screen of a %s', (bug, promise, title, rule) => {
  const options = { bug, keys: 4, bugRate: 0.5 };
  const expectProof = (text: string): void => {
    const parts = [title, /T1 \(.*read .*T2 \(.*read /, /T1 must precede T2: .*T2 must precede T1: /, rule];
    for (const pattern of parts) expect(text).toMatch(pattern);
  };

  it('tells it after check', async () => {
    const events = historyOf(options).map((op) => JSON.stringify(op));
    const { out } = await run(['check', '-', '--model', 'list-append', '--promise', promise], lines(...events));
    expectProof(lastScreen(out));
    expect(lastScreen(out)).toMatch(/INVALID .* breaks .* keeps /);
  });

  it('tells it after a run, and in CI', async () => {
    const results = await judged(options, { promise });
    const screen = lastScreen(summaryText(results, STEPS, { columns: 100, color: false }));
    expectProof(screen);
    expect(screen).toMatch(/INVALID .* breaks .* keeps /);
    // The examples are not all that was affected.
    expect(screen).not.toMatch(/keys affected|\d findings/);
    const item = resultOf({ folder: { dir: 'run' }, plan: PLAN, results } as unknown as FinishedRun);
    const batch = { ...BATCH, runs: [{ ...STALE, ...item }] };
    for (const text of [junitXml(batch), stepSummary(batch)]) expectProof(text.replaceAll('\n', ' '));
  });
});

describe('the advice after a run of transactions', () => {
  const advice = { 'lost-update': 'Turn it on.', invalid: 'Expect less.' };

  it.each([
    ['lost-update', { promise: 'snapshot-isolation' }, 'Turn it on.'],
    ['aborted-read', { promise: 'read-committed' }, 'Expect less.'],
    ['aborted-read', { promise: 'read-committed', client: 'client.mjs' }, /BEGIN.*one connection.*COMMIT/],
    ['write-skew', { promise: 'repeatable-read' }, '--promise snapshot-isolation'],
  ] as const)('fits a %s (%#)', async (bug, plan, expected) => {
    expect((await judged({ bug, finalReads: false }, { ...plan, advice })).advice).toMatch(expected);
  });
});
