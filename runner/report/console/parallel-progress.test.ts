import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { NS_PER_MS, realClock } from '../../../src/time/clock.js';
import { ParallelProgress } from './parallel-progress.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function start(terminal: boolean, runs: number) {
  const interrupt = new AbortController();
  const written: string[] = [];
  const progress = new ParallelProgress({
    write: (text) => written.push(text),
    terminal,
    columns: () => 20,
    clock: { ...realClock(), now: () => Date.now() * NS_PER_MS },
    signal: interrupt.signal,
  });
  for (let run = 1; run <= runs; run++) progress.begin(run, `run ${run}`);
  /** What is written within this time. */
  const after = (ms: number): string => {
    vi.advanceTimersByTime(ms);
    return written.splice(0).join('');
  };
  return { progress, interrupt, after };
}

const erasing = (lines: number): string => `\u001b[${lines}A\r\u001b[J`;

it('redraws a line for each run on a terminal, and leaves nothing behind', () => {
  const { progress, after } = start(true, 2);
  expect(after(200)).toBe('  run 1: starting\n  run 2: starting\n');
  progress.update(2, 'load 3 s of 30 s');
  expect(after(200)).toBe(`${erasing(2)}  run 1: starting\n  run 2: load 3 s …\n`);
  progress.end(1);
  expect(after(200)).toBe(`${erasing(2)}  run 2: load 3 s …\n`);
  progress.end(2);
  expect(after(1000)).toBe(erasing(1));
});

it('does not erase the message about Ctrl-C', () => {
  const { interrupt, after } = start(true, 1);
  after(200);
  interrupt.abort();
  expect(after(200)).toBe('  run 1: starting\n');
});

it('fits many runs into a terminal', () => {
  const lines = start(true, 32).after(200).trimEnd().split('\n');
  expect(lines).toHaveLength(13);
  expect(lines.at(-1)).toBe('  and 20 more runs');
});

it('adds few lines to a log, but is never silent for ten minutes', () => {
  const { after } = start(false, 2);
  expect(after(9000)).toBe('');
  expect(after(1000)).toBe('  run 1: starting\n  run 2: starting\n');
  expect(after(3_600_000).match(/run 1/g)?.length).toBeLessThan(12);
  expect(after(599_000)).toContain('run 1');
});
