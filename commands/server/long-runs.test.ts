import { readFileSync, symlinkSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isClientOp, type Op } from '../../src/history/op.js';
import { AnalyzedHistory } from '../../runner/analysis/analyzed-history.js';
import { runOf } from '../../runner/report/browser/viewer/load.js';
import { summaryOf } from '../../runner/report/long/summary.js';
import { longRun } from '../../runner/report/testing/long-run.js';
import { dataOf } from '../../runner/report/testing/page-data.js';
import { FILES } from '../../runner/store/run-folder.js';
import { readLoadProfile } from './load-profile.js';
import { clientEventsIn } from './stretch/history-file.js';
import { summarizedProfile } from './summarized-profile.js';
import { TestResults } from './testing/results-folder.js';

const RUN = 'nightly/20260101T000000.000Z-1';
const { plan, run, results, ops } = longRun({ rounds: 100, operations: 100, failing: [70] });
const summary = summaryOf(AnalyzedHistory.from(ops));
let folder: TestResults;
let historyPath: string;

/** The fields are in the journal's order. */
function lineOf({ index, time, process, type, ...rest }: Op): string {
  return `${JSON.stringify({ index, time, process, type, ...rest })}\n`;
}

beforeAll(() => {
  folder = new TestResults();
  const files = { 'plan.json': plan, 'run.json': run, 'results.json': results, 'timeline.json': summary };
  for (const [name, value] of Object.entries(files)) folder.write(`${RUN}/${name}`, value);
  for (const [name, value] of Object.entries(files)) folder.write(`${RUN}-bare/${name}`, value);
  folder.write(`${RUN}/history.ndjson`, ops.map(lineOf).join(''));
  folder.write(`${RUN}/report.html`, '<head></head><body>The stored report</body>');
  historyPath = `${folder.root}/${RUN}/history.ndjson`;
});
afterAll(() => folder[Symbol.dispose]());

const textAt = async (url: string): Promise<string> => (await folder.app().request(url)).text();

function invokedBetween(from: number, to: number): readonly number[] {
  const isWithin = (op: Op): boolean => isClientOp(op) && op.type === 'invoke' && from <= op.time && op.time <= to;
  return ops.filter(isWithin).map(({ index }) => index);
}

describe('a stretch of a long run', () => {
  it('has its operations with their completions, its findings, and the leader from before it', async () => {
    const shown = runOf(dataOf(await textAt(`/runs/${RUN}?at=2090-2120.5`)));
    expect([...shown.invoke]).toEqual(invokedBetween(2090e9, 2120.5e9));
    expect(shown.completion).not.toContain(-1);
    expect(shown.opening).toEqual({ from: 2090e6, to: 2120.5e6 });
    expect(shown.findings.map(({ brief }) => brief)).toEqual(['A stale read on key 560.']);
    const leaders = shown.tracks.find(({ label }) => label === 'leader')?.spans ?? [];
    expect(leaders.some(([from, to]) => from < 2090e6 && to > 2090e6)).toBe(true);
  });

  it('needs no results, which a run that was killed lacks', async () => {
    for (const name of ['plan.json', 'run.json', 'timeline.json', 'history.ndjson'])
      folder.write(`${RUN}-killed/${name}`, readFileSync(`${folder.root}/${RUN}/${name}`));
    const shown = runOf(dataOf(await textAt(`/runs/${RUN}-killed?at=10-20`)));
    expect([...shown.invoke]).toEqual(invokedBetween(10e9, 20e9));
  });

  it('has no log to which a link leads out of the results folder', async () => {
    using outside = new TestResults();
    const time = new Date((results.zeroWallMs ?? Date.parse(run.started)) + 15_000).toISOString();
    outside.write('private.log', `${time} a line from outside\n`);
    folder.write(`${RUN}/nodes/n1/log/server.log`, `${time} a line of the node\n`);
    symlinkSync(`${outside.root}/private.log`, `${folder.root}/${RUN}/${FILES.log}`);
    const data = JSON.stringify(dataOf(await textAt(`/runs/${RUN}?at=10-20`)));
    expect(data).toContain('a line of the node');
    expect(data).not.toContain('a line from outside');
  });

  it('ends earlier if it has too many operations', async () => {
    const { events, stretch } = await clientEventsIn(historyPath, { from: 0, to: 3000e9 }, 500);
    expect(events).toHaveLength(1000);
    expect(invokedBetween(0, stretch.to)).toHaveLength(500);
  });

  it.each(['soon', '5-4', '9000-9001', ''])('gives way to the report if it is %j', async (at) => {
    expect(await textAt(`/runs/${RUN}?at=${at}`)).toContain('The stored report');
  });
});

describe('a comparison of long runs', () => {
  it('needs no history', async () => {
    const page = await textAt(`/compare?run=${RUN}-bare&run=${RUN}-bare`);
    expect(page).toContain('Ok per second: line chart from 0 to 40 min');
  });

  it('has about the figures of the history', async () => {
    const exact = await readLoadProfile(historyPath, 30_000_000, new AbortController().signal);
    const { intervals } = summarizedProfile(summary, 30_000_000);
    expect(intervals).toHaveLength(6);
    expect(exact.faults).toHaveLength(6);
    intervals.forEach((interval, n) => {
      for (const field of ['seconds', 'okPerSecond', 'notOkPerSecond', 'p50Ms', 'p99Ms'] as const)
        expect(Math.abs((interval[field] ?? 0) / (exact.intervals[n]?.[field] ?? 0) - 1), field).toBeLessThan(0.13);
    });
  });
});
