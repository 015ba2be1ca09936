import { FaultlineError, Obstacle, waitUntil, type Clock } from '../../../src/internal.js';
import { reasonOf } from '../deadline.js';
import type { ProgramContainer } from './container.js';

const MIB = 2 ** 20;
/** The lowest limit that engines accept. */
const MIN_BYTES = 6 * MIB;
/**
 * The initial margin above current usage. It shrinks each round, since a program that allocates little could survive on
 * it for a long time.
 */
const MARGIN_BYTES = 64 * 1024;
const ROUND_MS = 400;

/**
 * Lowers the memory limit repeatedly until the kernel kills the program, and returns the last limit. With cgroup v2 the
 * limit goes below current usage. Version 1 rejects that and reports the usage, so the limit goes just above it. A
 * paused program is resumed first, because a frozen one neither allocates nor can be killed. Throws FaultlineError
 * `still-alive` on abort.
 */
export async function exhaustMemory(container: ProgramContainer, clock: Clock, signal: AbortSignal): Promise<number> {
  await container.signal('SIGCONT');
  let limit = MIN_BYTES;
  let margin = MARGIN_BYTES;
  for (;;) {
    const used = await tryLimit(container, limit, clock);
    if (used !== undefined) limit = Math.max(MIN_BYTES, used + margin);
    const set = used === undefined || (await tryLimit(container, limit, clock)) === undefined;
    if (set && (await diesWithin(container, clock))) return limit;
    if (signal.aborted) throw survival(limit, signal.reason);
    if (!set) continue;
    limit = MIN_BYTES;
    margin = Math.floor(margin / 16);
  }
}

/** Only a program that has outlasted the whole wait at the lowest limit would survive another attempt too. */
function survival(limit: number, reason: unknown): FaultlineError {
  const survived = `the program survived a memory limit of ${Math.round(limit / MIB)} MiB`;
  const isExpired = reason instanceof DOMException && reason.name === 'TimeoutError';
  if (isExpired && limit === MIN_BYTES)
    return new Obstacle('still-alive', `${survived}, the lowest that the engine accepts`);
  return new FaultlineError('still-alive', survived, {
    hint: 'It may allocate nothing, or the machine may have swap.',
  });
}

async function diesWithin(container: ProgramContainer, clock: Clock): Promise<boolean> {
  return waitUntil('the end', () => !container.alive, { clock, timeoutMs: ROUND_MS, intervalMs: 10 }).catch(
    () => false,
  );
}

/** Returns undefined if the limit was set, or the bytes in use if they exceed it. */
async function tryLimit(container: ProgramContainer, bytes: number, clock: Clock): Promise<number | undefined> {
  try {
    await container.update({ Memory: bytes, MemorySwap: bytes });
    return undefined;
  } catch (error) {
    const used = /current usage: (\d+)/.exec(reasonOf(error))?.[1];
    // The program may have died without the engine reporting it yet.
    if (used === undefined && (await diesWithin(container, clock))) return undefined;
    if (used === undefined)
      throw new FaultlineError('memory-limit', `the memory limit cannot be changed: ${reasonOf(error)}`, {
        cause: error,
      });
    return Number(used);
  }
}
