import { randomUUID } from 'node:crypto';
import { FaultlineError, messageOf, type Clock, type WriteCache } from '../../../src/internal.js';
import { setBootId } from '../../shared/power/boot-id.js';

/** Gives a node a boot ID that changes at every cut of its cache. Throws FaultlineError `power-layer`. */
export async function withBootIds(
  cache: WriteCache,
  { name, pid }: { readonly name: string; readonly pid: number },
  { clock }: { readonly clock: Clock },
): Promise<WriteCache> {
  const renew = (): Promise<void> =>
    setBootId(pid, randomUUID()).catch((cause: unknown) => {
      throw new FaultlineError('power-layer', `${name}: ${messageOf(cause)}`, { cause, hint: 'Run faultline doctor.' });
    });
  await renew();
  return {
    ...cache,
    cut: async (request) => {
      const { delays = { beforeMs: 0, afterMs: 0 }, ...loss } = await cache.cut(request);
      const cutNs = clock.now();
      await renew();
      // The ages in the loss are dated by these delays.
      return { ...loss, delays: { ...delays, afterMs: delays.afterMs + (clock.now() - cutNs) / 1e6 } };
    },
  };
}
