import { z } from 'zod';
import { NATS_BUGS } from './bugs.js';

/** The NATS options, set with `faultline test --system nats -o name=value`. */
export const natsOptions = z.strictObject({
  replicas: z.int().min(1).max(5).optional().describe('copies of the stream (all nodes, at most 5)'),
  storage: z.enum(['file', 'memory']).default('file').describe('where a node keeps the stream'),
  reads: z
    .enum(['confirmed', 'leader', 'direct'])
    .default('confirmed')
    .describe(
      'confirmed: a read is a compare-and-publish that changes nothing; leader: the node that leads the stream ' +
        'answers; direct: any replica does. Of the last two NATS promises monotonic reads, which are judged then',
    ),
  bugs: z
    .array(z.enum(NATS_BUGS.map(({ name }) => name)))
    .default([])
    .describe('switched on with --bug'),
});

export type NatsOptions = z.infer<typeof natsOptions>;

/** Returns the number of stream replicas in a cluster of the given size. */
export function replicasOf({ replicas }: Pick<NatsOptions, 'replicas'>, nodes: number): number {
  return Math.min(replicas ?? 5, nodes);
}
