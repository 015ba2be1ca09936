import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readLoadProfile, type LoadProfile } from '../load-profile.js';
import { TestResults } from '../testing/results-folder.js';
import { comparedCharts } from './compare-charts.js';

/** A load of two seconds with `reads` in the first, and a fault and one failure in the second. */
async function profileOf(reads: number): Promise<LoadProfile> {
  using folder = new TestResults();
  const event = (ms: number, process: string | number, type: string, f: string, value: unknown = null): string =>
    `${JSON.stringify({ time: ms * 1e6, process, type, f, value })}\n`;
  const read = (ms: number, type: string): string => event(ms, 0, 'invoke', 'read') + event(ms + 4, 0, type, 'read');
  const fault = { kind: 'one', targets: ['n1'] };
  const history = [
    event(3000, 'runner', 'info', 'phase', 'load'),
    ...Array.from({ length: reads }, (_, i) => read(3000 + 10 * i, 'ok')),
    event(4000, 'nemesis/kill', 'info', 'start', fault),
    read(4100, 'fail'),
    'a damaged line\n',
    event(4500, 'nemesis/kill', 'info', 'stop', fault),
    event(5000, 'runner', 'info', 'phase', 'final'),
    read(9000, 'ok'),
  ];
  folder.write('history', history.join(''));
  return await readLoadProfile(join(folder.root, 'history'), 60_000, new AbortController().signal);
}

it('measures the load phase from its start', async () => {
  expect(await profileOf(3)).toEqual({
    seconds: 2,
    intervals: [
      { seconds: 0.5, okPerSecond: 3, notOkPerSecond: 0, p50Ms: 4, p99Ms: 4 },
      { seconds: 1.5, okPerSecond: 0, notOkPerSecond: 1, p50Ms: null, p99Ms: null },
    ],
    faults: [{ from: 1, to: 1.5, label: 'kill one: n1' }],
  });
});

it('draws a run with four times the throughput four times as high', async () => {
  const { text } = comparedCharts([
    { side: 'A', files: { troubles: [] }, profile: await profileOf(20) },
    { side: 'B', files: { troubles: [] }, profile: await profileOf(80) },
  ]);
  expect(text).toContain('Ok per second: line chart from 0 to 2 s, on a scale from 0 to 80/s');
  expect(text.match(/(?<= d=")[^"]+/g)?.slice(0, 2)).toEqual(['M25 75L75 100', 'M25 0L75 100']);
});
