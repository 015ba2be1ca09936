import { z } from 'zod';
import { NATS_BUGS } from './bugs.js';

/** The NATS options, set with `faultline test --system nats -o name=value`. */
export const natsOptions = z.strictObject({
  replicas: z.int().min(1).max(5).optional().describe('number of stream replicas; defaults to one per node, at most 5'),
  storage: z.enum(['file', 'memory']).default('file').describe('storage backend of the stream'),
  sync: z
    .enum(['default', 'always'])
    .default('default')
    .describe('when to sync to disk (sync_interval): every two minutes, or always, which needs NATS 2.10.23 or newer'),
  reads: z
    .enum(['confirmed', 'leader', 'direct'])
    .default('confirmed')
    .describe(
      'read mode: "confirmed" republishes the value on the condition that it is still the latest, "leader" asks ' +
        'the stream leader, and "direct" asks any replica; the last two are checked only for monotonic reads, as ' +
        'NATS promises',
    ),
  bugs: z
    .array(z.enum(NATS_BUGS.map(({ name }) => name)))
    .default([])
    .describe('bugs to enable; set with --bug'),
});

export type NatsOptions = z.infer<typeof natsOptions>;

/** Returns the number of stream replicas in a cluster of the given size. */
export function replicasOf({ replicas }: Pick<NatsOptions, 'replicas'>, nodes: number): number {
  return Math.min(replicas ?? 5, nodes);
}
