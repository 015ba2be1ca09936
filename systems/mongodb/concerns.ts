/** The write concern, read concern and read preference of a run, and what they promise. */
import { z } from 'zod';
import { EVENTUAL } from '../../src/internal.js';
import { refusal } from '../deployed.js';
import { TRANSACTION_WORKLOADS } from '../shared/databases.js';
import type { Settings } from './inspect.js';

const W = 'expected majority, or a number of members that is at least 1';
export const OPTIONS = z.strictObject({
  w: z.union([z.literal('majority'), z.int().min(1, W)], { error: W }).optional(),
  journal: z.boolean().optional(),
  readConcern: z.enum(['local', 'majority', 'snapshot', 'linearizable']).optional(),
  readPreference: z.enum(['primary', 'primaryPreferred', 'secondary', 'secondaryPreferred', 'nearest']).optional(),
});
type Options = z.infer<typeof OPTIONS>;

export interface Concerns {
  readonly write: { readonly w: number | string; readonly j?: boolean };
  readonly readConcern: NonNullable<Options['readConcern']>;
  readonly readPreference: NonNullable<Options['readPreference']>;
  /** Whether each client is a causally consistent session. Without that, a lagging register promises nothing. */
  readonly isCausal: boolean;
  readonly promise: string;
}

/** Writes default to the server's concern, and reads to the strongest one. `judged` is the run's promise. */
export function concernsOf(settings: Settings, workload: string, options: unknown, judged?: string): Concerns {
  const chosen = OPTIONS.parse(options ?? {});
  const inTransactions = TRANSACTION_WORKLOADS.includes(workload);
  const { w = settings.w, journal: j = settings.isReplicaSet ? undefined : true } = chosen;
  const { readPreference = judged === EVENTUAL && chosen.readConcern === undefined ? 'nearest' : 'primary' } = chosen;
  const atPrimary = readPreference === 'primary';
  const { readConcern = inTransactions ? 'snapshot' : atPrimary ? 'linearizable' : 'majority' } = chosen;
  const refuse = (name: keyof Options, why: string): never => {
    throw refusal(`-o ${name}=${chosen[name]}: ${why}`, 'Choose another value, or remove the option.');
  };
  if (Number(chosen.w) > settings.copies) refuse('w', `the number of members with data is ${settings.copies}`);
  if (readPreference === 'secondary' && settings.copies === 1) refuse('readPreference', 'there is no secondary');
  if (readConcern === (inTransactions ? 'linearizable' : 'snapshot'))
    refuse('readConcern', `it does not apply to the workload ${workload}`);
  if (!atPrimary && (inTransactions || readConcern === 'linearizable'))
    refuse('readPreference', `only the primary serves ${inTransactions ? 'transactions' : 'linearizable reads'}`);
  const isCausal = settings.isReplicaSet && workload === 'register' && readConcern === 'majority';
  // All writes are in one oplog, so causal sessions that read its committed part agree on one order.
  const weak = inTransactions ? 'read-committed' : isCausal ? 'sequential' : EVENTUAL;
  const promises = { linearizable: 'linearizable', snapshot: 'snapshot-isolation', majority: weak, local: weak };
  const write = { w, ...(j === undefined ? {} : { j }) };
  return { write, readConcern, readPreference, isCausal, promise: promises[readConcern] };
}

/** Returns why an acknowledged write can be lost and the cure, or undefined if it cannot. */
export function lossOf(settings: Settings, { w, j }: Concerns['write']): string | undefined {
  if (w !== 'majority' && settings.copies > 1)
    return `with w=${w}, a failover can roll back acknowledged writes. Use w=majority (-o w=majority)`;
  const impliesJournal = settings.isReplicaSet && settings.writeConcernMajorityJournalDefault !== false;
  if (j === true || (w === 'majority' && impliesJournal)) return undefined;
  return 'a write is acknowledged before its journal is on disk. Use j=true (-o journal=true)';
}

export function adviceOf(settings: Settings, { write, readConcern, promise }: Concerns): Record<string, string> {
  const loss = lossOf(settings, write)?.replace(
    /^(.)(.*)$/,
    (_, first: string, rest) => `${first.toUpperCase()}${rest}.`,
  );
  const stale =
    'Secondaries and deposed primaries answer from old data. Only readPreference=primary with ' +
    'readConcern=linearizable rules that out.';
  const plain = "MongoDB's own default is readConcern=local, which can be stale. To test it, add -o readConcern=local.";
  return {
    ...(loss !== undefined && { invalid: loss }),
    ...([EVENTUAL, 'sequential'].includes(promise) && { 'stale-read': stale }),
    ...(readConcern === 'linearizable' && settings.copies > 1 && { valid: plain }),
    'write-skew':
      'MongoDB offers at most snapshot isolation. Let a transaction also write the documents that it reads.',
  };
}

export function conditionsOf(settings: Settings, { write: { w, j }, isCausal, ...rest }: Concerns): string {
  const parts = [
    `w=${w}${w === settings.w ? " (the server's default)" : ''}`,
    ...(j === undefined ? [] : [`journal=${j}`]),
    `readConcern=${rest.readConcern}`,
    `readPreference=${rest.readPreference}`,
    ...(isCausal ? ['causal sessions'] : []),
  ];
  const level = [EVENTUAL, 'sequential'].includes(rest.promise) ? `${rest.promise} consistency` : rest.promise;
  const gives = level.replace('linearizable', 'linearizability');
  return `clients: ${parts.join(', ')}, no retries. Unless writes are lost, that gives ${gives}.`;
}
