import { expect, it } from 'vitest';
import { Obstacle, realClock } from '../../../src/internal.js';
import type { ProgramContainer } from './container.js';
import { exhaustMemory } from './memory.js';

const MIB = 2 ** 20;
const EXPIRED = new DOMException('not done', 'TimeoutError');

/** A program that never dies. As with cgroup v1, a limit below its usage is refused. */
function survivor(usedBytes: number): ProgramContainer {
  const update = async ({ Memory }: { Memory: number }): Promise<void> => {
    if (Memory < usedBytes) throw new Error(`unable to set the limit (current usage: ${usedBytes})`);
  };
  return { alive: true, signal: async () => undefined, update } as unknown as ProgramContainer;
}

it.each([
  ['fits in the lowest limit', MIB, EXPIRED, true],
  ['fits in the lowest limit, but the fault was canceled', MIB, new Error('the load has ended'), false],
  ['allocates nothing', 50 * MIB, EXPIRED, false],
])('tells whether another attempt is pointless for a program that %s', async (_, usedBytes, reason, isPointless) => {
  const attempt = exhaustMemory(survivor(usedBytes), realClock(), AbortSignal.abort(reason));
  await expect(attempt).rejects.toMatchObject({ code: 'still-alive' });
  expect(await attempt.catch((error: unknown) => error instanceof Obstacle)).toBe(isPointless);
});
