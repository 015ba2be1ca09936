import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { realClock, type Clock } from '../../../src/time/clock.js';
import { syntheticRun } from '../testing/synthetic-run.js';
import { isLive, wantsColor } from '../../shared/style.js';
import { Progress } from './progress.js';
import { summaryText } from './summary.js';

const OPTIONS = { columns: 80, color: false, verbose: true };
const STEPS = [
  ['report', 'run/report.html'],
  ['repeat', 'faultline replay run'],
] as const;
const ESCAPE = '\u001b';

describe('summaryText', () => {
  const { results } = syntheticRun({ seed: 1, operations: 200, verdict: 'invalid' });

  it.each([false, true])('ends with the answer (verbose: %s)', (verbose) => {
    const text = summaryText({ ...results, headline: 'n4 lost k1.' }, STEPS, { ...OPTIONS, verbose });
    expect(text.trim().split('\n').slice(-5)).toEqual([
      '✗ INVALID  n4 lost k1.',
      expect.stringMatching(/affected · \d+ operations · \d faults? took effect$/),
      '',
      '  report   run/report.html',
      '  repeat   faultline replay run',
    ]);
    expect(text.includes('p99')).toBe(verbose);
  });

  it('stays short however much went wrong, and says that there is more', () => {
    const troubles = Array.from({ length: 50 }, () => 'a long story '.repeat(100));
    const text = summaryText({ ...results, troubles }, STEPS, { ...OPTIONS, verbose: false });
    expect(text.split('\n').length).toBeLessThanOrEqual(20);
    expect(text).toMatch(/warning {2}4\d more: see the report/);
  });

  it('lists only the latest of thousands of warnings with --verbose', () => {
    const troubles = Array.from({ length: 3000 }, (_, i) => `trouble ${i + 1}`);
    const text = summaryText({ ...results, troubles }, STEPS, OPTIONS);
    expect(text).toContain('  These are the last 100 of 3,000. results.json has all.\n  trouble 2901\n');
    expect(text.split('\n').length).toBeLessThan(200);
  });

  it.each([false, true])('fits the width (verbose: %s)', (verbose) => {
    for (const columns of [40, 60, 80])
      for (const line of summaryText(results, STEPS, { ...OPTIONS, columns, verbose }).split('\n'))
        expect(line.length, line).toBeLessThan(columns);
  });

  it('drops no figure on a narrow terminal', () => {
    const lines = summaryText(results, STEPS, { ...OPTIONS, columns: 50 }).split('\n');
    expect(lines.find((line) => line.startsWith('read '))).toMatch(/100 .* 3 .* 4 .*3\.21 ms .*45\.6 ms 1\.23 s$/);
  });

  it('prints the same text with and without color', () => {
    const plain = summaryText(results, STEPS, OPTIONS);
    const colored = summaryText(results, STEPS, { ...OPTIONS, color: true });
    expect(plain).not.toContain(ESCAPE);
    expect(colored).toContain(ESCAPE);
    expect(colored.replaceAll(new RegExp(`${ESCAPE}\\[\\d+m`, 'g'), '')).toBe(plain);
  });

  it('escapes control characters in untrusted text', () => {
    const hostile = syntheticRun({ seed: 1, operations: 50, verdict: 'invalid', hostile: `${ESCAPE}[2J\u202e` });
    const text = summaryText(hostile.results, STEPS, OPTIONS);
    expect(text).not.toContain(ESCAPE);
    expect(text).not.toContain('\u202e');
    expect(text).toContain('\\u001b[2J');
  });
});

describe('Progress', () => {
  let now = 0;
  const clock: Clock = { ...realClock(), now: () => now };
  beforeEach(() => {
    now = 0;
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  });
  afterEach(() => void vi.useRealTimers());

  function progress(
    terminal: boolean,
    columns = 60,
  ): { readonly made: Progress; readonly written: string[]; readonly pass: (ms: number) => void } {
    const written: string[] = [];
    const made = new Progress({
      write: (text) => void written.push(text),
      terminal,
      columns: () => columns,
      color: false,
      totalMs: 30_000,
      clock,
    });
    const pass = (ms: number): void => {
      now += ms * 1e6;
      vi.advanceTimersByTime(ms);
    };
    return { made, written, pass };
  }

  it('says what a start is waiting for, and logs a new wait after 10 s', () => {
    const [log, terminal] = [progress(false), progress(true)];
    for (const { made, pass } of [log, terminal]) {
      made.phase('provision');
      made.waiting('the health check of db');
      pass(10_000);
      made.waiting('the trial: refused\nthe job init exited with code 1');
      pass(10_000);
      made.end();
    }
    expect(log.written).toEqual([
      'starting the cluster 10 s · waiting for the health check of db\n',
      'starting the cluster 20 s · waiting for the trial: refused · the job init exited with code 1\n',
    ]);
    expect(terminal.written.at(-2)).toMatch(
      / {8}waiting for the trial: refused\n {8}the job init exited with code 1\n$/,
    );
  });

  it('writes a plain line to a log after 10 s', () => {
    const { made, written, pass } = progress(false);
    made.phase('provision');
    made.phase('load');
    for (const op of syntheticRun({ seed: 1, operations: 100 }).ops.filter(({ time }) => time < 4e9)) made.event(op);
    pass(9_800);
    expect(written).toEqual([]);
    pass(200);
    expect(written[0]).toMatch(/^testing 10 s of 30 s · calls: \d+ answered, .*leader n3 · faults: n1, n2 cut off\n$/);
    made.end();
    pass(20_000);
    expect(written).toHaveLength(1);
    expect(written.join('')).not.toContain(ESCAPE);
  });

  it('writes to a log less often as the run gets longer', () => {
    const { made, written, pass } = progress(false);
    made.phase('load');
    const linesIn = (minutes: number): number => {
      const before = written.length;
      for (let second = 0; second < 60 * minutes; second++) pass(1000);
      return written.length - before;
    };
    const [first, fifth, hour] = [linesIn(1), linesIn(4) / 4, linesIn(55) / 55];
    expect(first).toBeGreaterThan(fifth);
    expect(fifth).toBeGreaterThan(hour);
    expect(written.length).toBeLessThanOrEqual(10);
    made.end();
  });

  it('redraws one block on a terminal, avoids the last column, and erases the block', () => {
    const { made, written, pass } = progress(true, 44);
    made.phase('load');
    for (const op of syntheticRun({ seed: 1, operations: 100, hostile: `${ESCAPE}[31m` }).ops) made.event(op);
    pass(200);
    const [first = '', second = ''] = written;
    const lines = first.split('\n').length - 1;
    expect(second.startsWith(`${ESCAPE}[${lines}A\r${ESCAPE}[J`)).toBe(true);
    for (const line of second.slice(second.indexOf('J') + 1).split('\n')) {
      expect(line.length).toBeLessThan(44);
      expect(line).not.toContain(ESCAPE);
    }
    made.end();
    made.end();
    expect(written.at(-1)).toBe(
      `${ESCAPE}[${second.slice(second.indexOf('J') + 1).split('\n').length - 1}A\r${ESCAPE}[J`,
    );
    expect(written).toHaveLength(3);
  });

  it('shows how long healing may take', () => {
    const { made, written, pass } = progress(true);
    made.phase('heal', 70_000);
    pass(31_000);
    expect(written.at(-1)).toContain('healing all faults  31 s of at most 70 s');
    made.end();
  });

  it('counts open operations', () => {
    const { made, written, pass } = progress(false);
    made.event({ index: 0, time: 1, process: 0, type: 'invoke', f: 'read', value: null });
    made.event({ index: 1, time: 2, process: 1, type: 'invoke', f: 'read', value: null });
    made.event({ index: 2, time: 3, process: 1, type: 'info', f: 'read', value: null });
    made.phase('load');
    pass(10_000);
    expect(written[0]).toContain('0 answered, 0 failed, 1 unknown, 1 pending');
    made.end();
  });

  it('counts a mismatch as an answer', () => {
    const { made, written, pass } = progress(false);
    for (const [process, code] of ['cas-mismatch', 'no-primary'].entries()) {
      const call = { time: 1, process, f: 'cas', value: [1, 2] };
      made.event({ ...call, index: 2 * process, type: 'invoke' });
      made.event({ ...call, index: 2 * process + 1, type: 'fail', error: { code } });
    }
    made.phase('load');
    pass(10_000);
    expect(written[0]).toContain('1 answered, 1 failed, 0 unknown, 0 pending');
    made.end();
  });
});

describe('color', () => {
  it.each([
    [{}, true, true],
    [{}, false, false],
    [{ NO_COLOR: '1' }, true, false],
    [{ NO_COLOR: '' }, true, true],
    [{ FORCE_COLOR: '1' }, false, true],
    [{ FORCE_COLOR: '1', NO_COLOR: '1' }, false, true],
    [{ FORCE_COLOR: '0' }, true, false],
    [{ TERM: 'dumb' }, true, false],
  ])('with %j on a terminal (%s): %s', (environment, terminal, color) => {
    expect(wantsColor(environment, terminal)).toBe(color);
  });

  it('does not treat a log as a terminal', () => {
    expect([isLive({ FORCE_COLOR: '1' }, false), isLive({ TERM: 'dumb' }, true), isLive({}, true)]).toEqual([
      false,
      false,
      true,
    ]);
  });
});
