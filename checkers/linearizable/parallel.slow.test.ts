import { availableParallelism } from 'node:os';
import { describe, expect, it, vi } from 'vitest';
import { NS_PER_MS, realClock, TableBuilder, type CheckResult } from '../../src/internal.js';
import { checkInParallel } from './check.js';
import { Judge } from './judge.js';
import { modelOf } from './models/index.js';

const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 29, explain: false };

/** Checks 50,000 operations on 100 keys, two of them invalid. Each reading of the clock adds `tickMs()`. */
async function check(tickMs: () => number): Promise<{ readonly result: CheckResult; readonly threads: number }> {
  const builder = new TableBuilder();
  for (let i = 0; i < 50_000; i++) {
    const isWrong = i >= 49_998;
    const op = { process: 0, key: i % 100, f: isWrong ? 'read' : 'write', time: 0 };
    builder.add({ ...op, index: 2 * i, type: 'invoke', value: isWrong ? null : 1 });
    builder.add({ ...op, index: 2 * i + 1, type: 'ok', value: isWrong ? 2 : 1 });
  }
  let [now, threads] = [0, 0];
  const clock = { ...realClock(), now: () => (now += tickMs() * NS_PER_MS) };
  const count = (): void => void threads++;
  process.on('worker', count);
  try {
    const result = await checkInParallel(builder.build(), modelOf('register'), LIMITS, clock);
    return { result, threads };
  } finally {
    process.off('worker', count);
  }
}

describe('worker threads', () => {
  const result = { valid: false, extent: { total: 100, affected: 2, undecided: 0 }, details: { searched: 100 } };

  it('do not start while the search is fast', async () => {
    expect(await check(() => 0)).toMatchObject({ result, threads: 0 });
  });

  it('take over the remaining keys once it has proved slow', async () => {
    expect(await check(() => 600)).toMatchObject({ result, threads: availableParallelism() < 2 ? 0 : 2 });
  });
});

it('keeps a violation that a trial has proved if no time is left to explain it', async () => {
  const searches = vi.spyOn(Judge.prototype, 'bySearch');
  const isProved = (): boolean => searches.mock.results.some(({ type }) => type === 'return');
  const { result } = await check(() => (isProved() ? LIMITS.timeLimitMs : 0));
  searches.mockRestore();
  expect(result).toMatchObject({ valid: false, extent: { affected: 1, undecided: 1 } });
});
