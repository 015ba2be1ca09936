import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { isClientOp, type Op } from '../../../src/history/op.js';
import type { LogFile } from '../../store/node-logs.js';
import { runOf, type Run } from '../browser/viewer/load.js';
import { longRun } from '../testing/long-run.js';
import { dataOf } from '../testing/page-data.js';
import { renderHtml } from '../testing/render-html.js';
import { syntheticRun } from '../testing/synthetic-run.js';

const FIVE_MB = 5_000_000;

const invocations = (ops: readonly Op[]): readonly Op[] => ops.filter((op) => isClientOp(op) && op.type === 'invoke');
const sum = (column: readonly number[] = []): number => column.reduce((total, count) => total + count, 0);

function lacking({ invoke }: Run, ops: readonly Op[]): readonly Op[] {
  const held = new Set(invoke);
  expect(invocations(ops)).not.toEqual([]);
  return invocations(ops).filter(({ index }) => !held.has(index));
}

describe('the report of a long run', () => {
  const parts = longRun({ rounds: 1010, operations: 100, failing: [500] });
  const lines = Array.from({ length: 3000 }, (_, n) => `${(10 * n).toFixed(3)} line ${n}`);
  const logs: readonly LogFile[] = [{ source: 'runner', lines, omitted: 7 }];
  const page = renderHtml({ ...parts, logs });
  const run = runOf(dataOf(page));
  const [finding] = parts.results.checkers[0]?.anomalies ?? [];
  const foundAt = parts.ops[finding?.ops[0] ?? 0]?.time ?? 0;

  it('is small, and says what it leaves out', () => {
    expect(page.length).toBeLessThan(FIVE_MB / 10);
    expect(page).toContain(`The page holds ${run.total} of the 101,000 operations: all on the keys of its findings`);
    expect(page).toMatch(/href="#at=149[\d.]+-150[\d.]+">[^<]*\(after 4 h 10 min\)<\/a>: the first finding/);
    expect(page).not.toContain('holds the whole history');
  });

  it('holds the operations of the finding, those on its key, and all that are near it', () => {
    expect(run.findings[0]?.operations.map((position) => run.completion[position])).toEqual(finding?.ops);
    const related = parts.ops.filter(({ key, time }) => key === finding?.key || Math.abs(time - foundAt) < 19e9);
    expect(lacking(run, related)).toEqual([]);
  });

  it('counts every operation in its summary', () => {
    const { summary } = run.abridged ?? {};
    const ended = (type: string): number => parts.ops.filter((op) => isClientOp(op) && op.type === type).length;
    expect(sum(summary?.begun)).toBe(101_000);
    expect(summary?.ended.map(sum)).toEqual(['ok', 'fail', 'info'].map(ended));
  });

  it('has the faults, the rounds and the logs near the finding, and counts the others', () => {
    const kills = run.tracks.find(({ label }) => label === 'kill');
    expect(kills?.spans.filter(([from]) => Math.abs(from * 1000 - foundAt) < 15e9)).toHaveLength(1);
    expect(kills?.spans.length).toBeLessThan(10);
    expect(kills?.shares?.filter((share) => share > 0).length).toBeGreaterThanOrEqual(1010);
    expect(page).toMatch(/href="#round-501".*These are \d+ of 1,010 rounds.*id="round-501".*of 2,020 faults/s);
    expect(run.log.text).toContain('line 1500');
    expect(run.log.text.length + (run.log.omitted['runner'] ?? 0)).toBe(3007);
  });
});

it('lists a hundred of thousands of findings, and counts the others', () => {
  const rounds = 2100;
  const page = renderHtml(longRun({ rounds, operations: 20, failing: [...Array(rounds).keys()] }));
  expect(page.match(/id="anomaly-\d+"/g)).toHaveLength(100);
  expect(page).toMatch(/stale read: 2,100 keys.*2,000 more findings are in/s);
  expect(dataOf(page).findings).toHaveLength(100);
});

it('abridges a short run whose values would make its page too large', () => {
  const parts = syntheticRun({ seed: 1, operations: 3000, verdict: 'invalid' });
  const noise = ({ index }: Op): string =>
    createHash('shake256', { outputLength: 1400 }).update(String(index)).digest('base64');
  const ops = parts.ops.map((op) =>
    isClientOp(op) && op.type !== 'invoke' ? { ...op, type: 'fail' as const, error: { code: noise(op) } } : op,
  );
  const page = renderHtml({ ...parts, ops });
  const run = runOf(dataOf(page));
  expect(Buffer.byteLength(page)).toBeLessThan(FIVE_MB);
  expect(run.total).toBeLessThan(3000);
  expect(run.findings.map(({ operations }) => operations.length > 0)).toEqual([true, true]);
});
