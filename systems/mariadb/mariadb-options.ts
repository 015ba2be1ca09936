import { z } from 'zod';

/** The MariaDB options, set with `faultline test -o name=value`. */
export const mariadbOptions = z.strictObject({
  syncWait: z
    .int()
    .min(0)
    .max(15)
    .default(7)
    .describe(
      'bit mask of the statements that wait until their node has caught up (wsrep_sync_wait); ' +
        "with 0, which is MariaDB's default, reads can be stale",
    ),
});

export type MariadbOptions = z.infer<typeof mariadbOptions>;
