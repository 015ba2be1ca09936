import { z } from 'zod';
import { isolationOption, readsOption } from '../sql/isolation.js';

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
  isolation: isolationOption.default('repeatable-read').describe('transaction isolation level'),
  snapshotIsolation: z
    .boolean()
    .default(true)
    .describe(
      'make a transaction fail if a row that it changes has changed since its snapshot (innodb_snapshot_isolation); ' +
        "with false, which is MariaDB's default before 11.6.2, REPEATABLE READ loses updates",
    ),
  reads: readsOption
    .default('own')
    .describe('own: each client reads and writes at its own node; primary: all clients use the first node'),
  flush: z
    .int()
    .min(0)
    .max(2)
    .default(1)
    .describe(
      'when commits reach the disk (innodb_flush_log_at_trx_commit); with 0, killing all nodes loses acknowledged ' +
        'writes, and with 2, a power failure can lose them',
    ),
});

export type MariadbOptions = z.infer<typeof mariadbOptions>;
