import { describe, expect, it } from 'vitest';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { Patience } from './patience.js';

/** A server that may be away for 20 s, and is until `backAtMs`. A request fails `failMs` after it was sent. */
function outage(backAtMs: number, failMs: number, signal = new AbortController().signal) {
  const seen = { nowMs: 0, attempts: 0, said: [] as string[] };
  const patience = new Patience({
    label: 'redis://queue',
    limitMs: 20_000,
    clock: { now: () => seen.nowMs * NS_PER_MS, sleep: async (ms) => void (seen.nowMs += ms) },
    signal,
    recover: async () => 'no answer',
    say: (text) => seen.said.push(text),
  });
  const request = async (): Promise<string> => {
    seen.attempts++;
    if (seen.nowMs >= backAtMs) return 'answer';
    seen.nowMs += failMs;
    throw new Error('timeout');
  };
  return { seen, patience, ask: () => patience.call(request) };
}

describe('a request to a server that is away', () => {
  it.each([0, 8000, 24_000])('outlasts the longest allowed outage if an attempt fails after %i ms', async (failMs) => {
    expect(await outage(20_000, failMs).ask()).toBe('answer');
  });

  it('says once that the server is away, and once that it is back', async () => {
    const { seen, ask } = outage(5000, 0);
    await Promise.all([ask(), ask()]);
    await ask();
    expect(seen.said).toEqual([
      'Waiting up to 20 s for the queue at redis://queue: no answer',
      'The queue at redis://queue is back.',
    ]);
  });

  it('is given up after the limit, and later ones get one attempt until one succeeds', async () => {
    const { seen, patience, ask } = outage(60_000, 0);
    await expect(ask()).rejects.toThrow('the queue at redis://queue did not come back: no answer');
    expect(seen.nowMs).toBe(20_500);
    seen.attempts = 0;
    await expect(ask()).rejects.toThrow('did not come back');
    expect([seen.attempts, patience.isGone]).toEqual([1, true]);
    seen.nowMs = 60_000;
    await ask();
    expect(patience.isGone).toBe(false);
  });

  it('is not repeated after an interrupt', async () => {
    const { seen, ask } = outage(5000, 0, AbortSignal.abort());
    await expect(ask()).rejects.toThrow('did not come back');
    expect(seen.attempts).toBe(1);
  });
});
