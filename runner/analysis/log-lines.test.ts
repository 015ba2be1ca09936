import { describe, expect, it } from 'vitest';
import { History } from '../../src/history/history.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { placeLines, withYear } from './log-lines.js';

const ZERO = Date.parse('2026-12-18T01:00:00.000Z');
const iso = (ms: number): string => new Date(ZERO + ms).toISOString();

/** A 20 s history in which the monitor reads the clocks every 200 ms. */
function watched(offsetAt: (ms: number) => number | undefined): History {
  const notes = Array.from({ length: 101 }, (_, index) => {
    const offset = offsetAt(index * 200);
    return {
      index,
      time: index * 200 * NS_PER_MS,
      process: 'monitor',
      type: 'info' as const,
      f: 'clocks',
      value: offset === undefined ? {} : { n1: offset },
    };
  });
  return History.from(notes);
}

function placed(
  lines: readonly string[],
  history = watched(() => 0),
  node: string | undefined = 'n1',
): readonly (readonly [number, string])[] {
  return placeLines(
    [{ source: node ?? 'runner', ...(node === undefined ? {} : { node }), lines, omitted: 0 }],
    history,
    ZERO,
  ).lines.map(({ time, text }) => [Math.round(time / NS_PER_MS), text]);
}

describe('placeLines', () => {
  it.each([
    [
      '{"time":"2026-12-18T01:00:01.500Z","level":"info","node":1,"message":"role","role":"leader"}',
      'role role=leader',
    ],
    [
      '{"level":"warn","ts":"2026-12-18T01:00:01.500000Z","caller":"raft.go:1","msg":"lost leader"}',
      'WARN lost leader caller=raft.go:1',
    ],
    [`{"ts":${(ZERO + 1500) / 1000},"msg":"in seconds"}`, 'in seconds'],
    [
      '{"t":{"$date":"2026-12-18T01:00:01.500+00:00"},"s":"W", "c":"ROLLBACK","id":21,' +
        '"ctx":"Sync","msg":"Starting","attr":{"message":"x"}}',
      'WARN ROLLBACK: Starting message=x',
    ],
    ['{"timestamp":"2026-12-18 01:00:01.500 UTC","error_severity":"LOG","message":"checkpoint"}', 'checkpoint'],
    [`{"level":50,"time":${ZERO + 1500},"msg":"in milliseconds"}`, 'ERROR in milliseconds'],
    [`{"Timestamp":"${ZERO + 1500}000000","Message":"in nanoseconds"}`, 'in nanoseconds'],
    [`{"instant":{"epochSecond":${ZERO / 1000 + 1},"nanoOfSecond":500000000},"message":"Log4j"}`, 'Log4j'],
    ['{"t":3,"logged":"2026-12-18T01:00:01.500Z"}', 't=3 logged=2026-12-18T01:00:01.500Z'],
    ['2026-12-18 01:00:01.500 UTC [7] LOG:  checkpoint', '[7] LOG:  checkpoint'],
    ['7:M 18 Dec 2026 01:00:01.500 # Server started', '7:M  # Server started'],
  ])('reads the timestamp of %s', (line, text) => {
    expect(placed([line])).toEqual([[1500, text]]);
  });

  it("reads the runner's times as seconds since the run began", () => {
    expect(placed(['    1.500 phase load', 'and no time'], undefined, undefined)).toEqual([
      [1500, 'phase load'],
      [1500, 'and no time'],
    ]);
  });

  it('gives a line without a timestamp the time of the previous line', () => {
    expect(placed([`${iso(3000)} panic: no quorum`, '  at decide (core.js:1)'])).toEqual([
      [3000, 'panic: no quorum'],
      [3000, '  at decide (core.js:1)'],
    ]);
  });

  it('gives leading lines without a timestamp the first time in the log', () => {
    expect(placed(['a banner', `${iso(3000)} ready`, 'a remark', `${iso(4000)} busy`])).toEqual([
      [3000, 'a banner'],
      [3000, 'ready'],
      [3000, 'a remark'],
      [4000, 'busy'],
    ]);
  });

  it('assigns no times to a log without timestamps', () => {
    const files = [
      { source: 'n1', node: 'n1', lines: ['serving on 127.0.0.1:1', 'serving on 127.0.0.1:1'], omitted: 0 },
      { source: 'n2', node: 'n2', lines: [], omitted: 0 },
    ];
    expect(
      placeLines(
        files,
        watched(() => 0),
        ZERO,
      ),
    ).toEqual({ lines: [], undated: [{ source: 'n1', lines: ['serving on 127.0.0.1:1', 'serving on 127.0.0.1:1'] }] });
  });

  it('corrects for a skewed clock, and keeps the lines in order', () => {
    const offset = (ms: number): number =>
      ms >= 6000 && ms < 9000 ? 90_000 : ms >= 12_000 && ms < 15_000 ? -45_000 : 0;
    const times = [100, 5900, 6500, 8900, 9500, 11_900, 12_500, 14_700, 15_500, 19_000];
    const lines = times.map((ms) => `${iso(ms + offset(ms))} something`);
    const found = placed(
      lines,
      watched((ms) => (ms >= 16_000 && ms < 17_000 ? undefined : offset(ms))),
    ).map(([ms]) => ms);
    expect(found).toEqual(times);
  });
});

it.each([
  ['7:18 Dec 01:00:01.500 elected', '7:18 Dec 2026 01:00:01.500 elected'],
  ['1 Jan 00:00:01 elected', '1 Jan 2027 00:00:01 elected'],
  [`${iso(0)} built on 1 Jan 00:00:01`, `${iso(0)} built on 1 Jan 00:00:01`],
])('withYear completes only a missing year: %s', (line, completed) => {
  expect(withYear(line, ZERO)).toBe(completed);
});
