// @module-tag own-process
import { getEventListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { within } from './within.js';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

describe('a deadline', () => {
  it('fires even after garbage collection', async () => {
    const outer = new AbortController();
    const signals = Array.from({ length: 50 }, () => within(50, outer.signal));
    for (let i = 0; i < 10; i++) {
      collectGarbage();
      await sleep(1);
    }
    await expect.poll(() => signals.every(({ aborted }) => aborted)).toBe(true);
    expect(signals[0]?.reason).toMatchObject({ name: 'TimeoutError' });
  });

  it('can be nested in another', async () => {
    const outer = new AbortController();
    const signals = Array.from({ length: 50 }, () => within(60_000, within(50, outer.signal)));
    for (let i = 0; i < 10; i++) {
      collectGarbage();
      await sleep(1);
    }
    await expect.poll(() => signals.every(({ aborted }) => aborted)).toBe(true);
  });

  it('shares one listener on a long-lived signal, and leaves none', async () => {
    const outer = new AbortController();
    const signals = Array.from({ length: 50 }, () => within(5, outer.signal));
    expect(getEventListeners(outer.signal, 'abort')).toHaveLength(1);
    await expect.poll(() => signals.every(({ aborted }) => aborted)).toBe(true);
    expect(getEventListeners(outer.signal, 'abort')).toEqual([]);
    const later = within(60_000, outer.signal);
    outer.abort();
    expect(later.aborted).toBe(true);
  });

  it('aborts with any of its signals, even one that is already aborted', () => {
    const [first, second] = [new AbortController(), new AbortController()];
    const signal = within(60_000, first.signal, second.signal);
    expect(signal.aborted).toBe(false);
    second.abort(new Error('enough'));
    expect([signal.aborted, (signal.reason as Error).message]).toEqual([true, 'enough']);
    first.abort(new Error('too late'));
    expect((signal.reason as Error).message).toBe('enough');
    expect((within(60_000, second.signal).reason as Error).message).toBe('enough');
  });
});
