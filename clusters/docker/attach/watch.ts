import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { z } from 'zod';
import { FaultlineError } from '../../../src/internal.js';
import { parseMessage } from '../../shared/helpers/requests.js';
import { reasonOf, withDeadline } from '../deadline.js';

const eventSchema = z.object({
  Action: z.enum(['start', 'oom', 'die', 'destroy', 'connect', 'disconnect']),
  /** A container, or the network that one joins or leaves. */
  Actor: z.object({ ID: z.string(), Attributes: z.object({ exitCode: z.coerce.number().optional() }) }),
});
export type EngineEvent = z.infer<typeof eventSchema>;

/** Handles the engine's events from `sinceMs` on. Returns a function that stops this and waits for the handlers. */
export async function watchEngine(
  docker: Docker,
  sinceMs: number,
  handle: (event: EngineEvent) => Promise<void>,
  onLost: (error: Error) => void,
): Promise<() => Promise<void>> {
  const filters = JSON.stringify({ type: ['container', 'network'], event: eventSchema.shape.Action.options });
  const input = await withDeadline('watching the engine', docker.getEvents({ since: sinceMs / 1000, filters }));
  const pending = new Set<Promise<void>>();
  let isWatching = true;
  const lose = (cause: unknown): void => {
    const message = `lost track of the Docker engine's containers, so the run is void: ${reasonOf(cause)}`;
    const hint = "Check the engine's log and try again.";
    if (isWatching)
      onLost(cause instanceof FaultlineError ? cause : new FaultlineError('engine', message, { cause, hint }));
  };
  input.on('error', lose);
  createInterface({ input })
    .on('error', lose)
    .on('close', () => lose('the engine stopped sending events'))
    .on('line', (line) => {
      const event = eventSchema.safeParse(parseMessage(line)).data;
      if (event === undefined || !isWatching) return;
      const work: Promise<void> = handle(event)
        .catch(lose)
        .finally(() => pending.delete(work));
      pending.add(work);
    });
  return async () => {
    isWatching = false;
    (input as Readable).destroy();
    await Promise.all(pending);
  };
}
