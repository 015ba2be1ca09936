/** The write concern, read concern and read preference of a run, and what they promise. */
import { z } from 'zod';
import { capitalized, EVENTUAL } from '../../src/internal.js';
import { refusal } from '../deployed.js';
import { forKinds, forLosses, LAGS, UNSERIALIZABLE, type Advice } from '../shared/advice.js';
import { TRANSACTION_WORKLOADS } from '../shared/databases.js';
import { spansShards, type Settings } from './settings.js';

const SESSION_FINDINGS = ['read-your-writes', 'monotonic-writes'];
/** What a transaction can cause by reading each shard at a different time. */
const MIXED_SNAPSHOTS = [
  ...['fractured-read', 'read-skew', 'non-monotonic-view', 'causality-violation'],
  ...['long-fork', 'conflicting-snapshots', 'wrong-total'],
];
/** What a read can cause by missing a document. `invalid` stands for the kinds without advice of their own. */
const MISSED_DOCUMENT = [...LAGS, 'monotonic-writes', 'invalid'];
const EARLY_DELETION =
  'If a read missed a document during move-chunk, the cause may be that faultline moves chunks with _waitForDelete. ' +
  'That skips the grace period (orphanCleanupDelaySecs) that reads at secondaries need before MongoDB 8.2. ' +
  'To rule it out, repeat the run with a --nemesis that leaves out admin.';
/** The promises under which a read may lag. */
const LAGGING = [EVENTUAL, 'sequential', 'cache'];
const W = 'expected majority, or a number of members that is at least 1';
export const OPTIONS = z.strictObject({
  w: z.union([z.literal('majority'), z.int().min(1, W)], { error: W }).optional(),
  journal: z.boolean().optional(),
  readConcern: z.enum(['local', 'majority', 'snapshot', 'linearizable']).optional(),
  readPreference: z.enum(['primary', 'primaryPreferred', 'secondary', 'secondaryPreferred', 'nearest']).optional(),
});
type Options = z.infer<typeof OPTIONS>;
type ReadConcern = NonNullable<Options['readConcern']>;
type ReadPreference = NonNullable<Options['readPreference']>;

export interface Concerns {
  readonly write: { readonly w: number | string; readonly j?: boolean };
  readonly readConcern: ReadConcern;
  readonly readPreference: ReadPreference;
  /** Whether each client is a causally consistent session. Without that, a lagging register promises nothing. */
  readonly isCausal: boolean;
  readonly promise: string;
}

/** The defaults are MongoDB's own, as far as they promise anything. `judged` is the run's promise. */
export function concernsOf(settings: Settings, workload: string, options: unknown, judged?: string): Concerns {
  const chosen = OPTIONS.parse(options ?? {});
  const inTransactions = TRANSACTION_WORKLOADS.includes(workload);
  if (settings.compatible !== undefined) return compatibleConcerns(settings, chosen, judged);
  const { readPreference = 'primary', readConcern = usualConcern(workload, readPreference) } = chosen;
  refuseImpossible(settings, workload, chosen, { readConcern, readPreference });
  const isCausal = settings.isReplicaSet && workload === 'register' && readConcern === 'majority';
  return {
    write: writeConcernOf(settings, chosen),
    readConcern,
    readPreference,
    isCausal,
    promise: promiseOf(settings, readConcern, inTransactions, isCausal),
  };
}

/** Another product may reject or ignore a concern, so no promise follows from one. Plain reads work on all of them. */
function compatibleConcerns(settings: Settings, chosen: Options, judged: string | undefined): Concerns {
  const readPreference = chosen.readPreference ?? usualPreference(chosen, judged);
  const { w = settings.w, journal, readConcern = 'local' } = chosen;
  const write = { w, ...(journal !== undefined && { j: journal }) };
  const promise = readPreference === 'primary' ? 'linearizable' : EVENTUAL;
  return { write, readConcern, readPreference, isCausal: false, promise };
}

function usualPreference(chosen: Options, judged: string | undefined): ReadPreference {
  return judged === EVENTUAL && chosen.readConcern === undefined ? 'nearest' : 'primary';
}

/** With MongoDB's default, `local`, a register promises nothing, and a bank cannot be checked. */
function usualConcern(workload: string, readPreference: ReadPreference): ReadConcern {
  if (TRANSACTION_WORKLOADS.includes(workload)) return 'snapshot';
  if (workload !== 'register') return 'local';
  return readPreference === 'primary' ? 'linearizable' : 'majority';
}

/** Throws a usage error for options that the servers or the workload cannot work with. */
function refuseImpossible(
  { sharding, ...settings }: Settings,
  workload: string,
  chosen: Options,
  { readConcern, readPreference }: Pick<Concerns, 'readConcern' | 'readPreference'>,
): void {
  const bad = (name: keyof Options, why: string): Error =>
    refusal(`-o ${name}=${chosen[name]}: ${why}`, 'Choose another value, or remove the option.');
  const [smallest] = sharding?.shards.toSorted((a, b) => a.copies - b.copies) ?? [];
  const { copies } = smallest ?? settings;
  const where = smallest === undefined ? '' : ` in the shard ${smallest.name}`;
  const hasTooFew = typeof chosen.w === 'number' && chosen.w > copies;
  if (hasTooFew) throw bad('w', `the number of members with data${where} is ${copies}`);
  if (readPreference === 'secondary' && copies === 1) throw bad('readPreference', `there is no secondary${where}`);
  const inTransactions = TRANSACTION_WORKLOADS.includes(workload);
  if (inTransactions && sharding?.transactionObstacle !== undefined) {
    const message = `MongoDB runs no transactions across shards, because ${sharding.transactionObstacle}`;
    throw refusal(message, 'Change that, or choose a workload without transactions.');
  }
  const inapplicable = inTransactions ? 'linearizable' : 'snapshot';
  if (readConcern === inapplicable) throw bad('readConcern', `it does not apply to the workload ${workload}`);
  if (readPreference === 'primary') return;
  if (inTransactions) throw bad('readPreference', 'only the primary serves transactions');
  if (readConcern === 'linearizable') throw bad('readPreference', 'only the primary serves linearizable reads');
}

function writeConcernOf(settings: Settings, chosen: Options): Concerns['write'] {
  const w = chosen.w ?? settings.w;
  if (chosen.journal !== undefined) return { w, j: chosen.journal };
  return settings.isReplicaSet ? { w } : { w, j: true };
}

function promiseOf(settings: Settings, readConcern: ReadConcern, inTransactions: boolean, isCausal: boolean): string {
  if (readConcern === 'linearizable') return 'linearizable';
  if (readConcern === 'snapshot') return 'snapshot-isolation';
  if (inTransactions) return 'read-committed';
  if (!isCausal) return EVENTUAL;
  // Causal sessions that read the committed part of an oplog agree on its order. Each shard has its own oplog.
  return spansShards(settings) ? 'cache' : 'sequential';
}

/** Returns why an acknowledged write can be lost and the cure, or undefined if it cannot. */
export function lossOf(settings: Settings, { w, j }: Concerns['write']): string | undefined {
  if (w !== 'majority' && settings.copies > 1)
    return `with w=${w}, a failover can roll back acknowledged writes. Use w=majority (-o w=majority)`;
  const impliesJournal = settings.isReplicaSet && settings.writeConcernMajorityJournalDefault !== false;
  if (j === true || (w === 'majority' && impliesJournal)) return undefined;
  return 'a write is acknowledged before its journal is on disk. Use j=true (-o journal=true)';
}

export function adviceOf(settings: Settings, concerns: Concerns): Advice {
  const usual = usualAdvice(settings, concerns);
  if (!mayMissMovedDocuments(settings, concerns)) return usual;
  const withCaveat = (kind: string) => [kind, `${usual[kind] ?? ''} ${EARLY_DELETION}`.trim()] as const;
  return { ...usual, ...Object.fromEntries(MISSED_DOCUMENT.map(withCaveat)) };
}

function mayMissMovedDocuments(settings: Settings, { readPreference }: Concerns): boolean {
  const readsAtSecondaries = settings.copies > 1 && readPreference !== 'primary';
  return readsAtSecondaries && spansShards(settings) && settings.sharding?.guardsSecondaryReads !== true;
}

function usualAdvice(settings: Settings, concerns: Concerns): Advice {
  const { write, readConcern, isCausal, promise } = concerns;
  const loss = lossOf(settings, write);
  const cure = loss && `${capitalized(loss)}.`;
  const hasCopies = settings.copies > 1;
  const readsMayLag = hasCopies && readConcern !== 'linearizable';
  const stale =
    'Secondaries and deposed primaries answer from old data. Only readPreference=primary with ' +
    'readConcern=linearizable rules that out.';
  const skew = 'MongoDB offers at most snapshot isolation. Let a transaction also write the documents that it reads.';
  const plain = "MongoDB's own default is readConcern=local, which can be stale. The workload set tests it.";
  return {
    ...forLosses(cure, readsMayLag),
    // A causal session waits for what it has seen, so it can miss only what was rolled back.
    ...forKinds(SESSION_FINDINGS, isCausal && cure),
    ...(LAGGING.includes(promise) && readsMayLag && { 'stale-read': stale }),
    ...(readConcern === 'linearizable' && hasCopies && { valid: plain }),
    ...forKinds(UNSERIALIZABLE, skew),
    ...(spansShards(settings) && shardAdvice(settings, concerns)),
  };
}

function shardAdvice({ sharding }: Settings, concerns: Concerns): Advice {
  const { readConcern, readPreference } = concerns;
  const cure =
    `With readConcern=${readConcern}, a transaction reads each shard at a different time, so it can see a commit on ` +
    'one shard and miss it on another. Use readConcern=snapshot (-o readConcern=snapshot).';
  if (lacksSnapshot(concerns)) return forKinds(MIXED_SNAPSHOTS, cure);
  const plain =
    "MongoDB's own default is readConcern=local, which gives no snapshot across shards. To see the effect, add " +
    '-o readConcern=local --promise snapshot-isolation.';
  if (readConcern === 'snapshot') return { valid: plain };
  const mayTransact = sharding?.transactionObstacle === undefined && readPreference === 'primary';
  return mayTransact ? { valid: 'To test transactions across shards, use --workload list-append.' } : {};
}

/** Whether these are transactions that do not ask for a snapshot. */
function lacksSnapshot({ promise }: Pick<Concerns, 'promise'>): boolean {
  return promise === 'read-committed';
}

export function conditionsOf(settings: Settings, { write: { w, j }, isCausal, ...rest }: Concerns): string {
  const parts = [
    `w=${w}${w === settings.w ? " (the server's default)" : ''}`,
    ...(j === undefined ? [] : [`journal=${j}`]),
    `readConcern=${rest.readConcern}`,
    `readPreference=${rest.readPreference}`,
    ...(isCausal ? ['causal sessions'] : []),
  ];
  const level = LAGGING.includes(rest.promise) ? `${rest.promise} consistency` : rest.promise;
  const gives = level.replace('linearizable', 'linearizability');
  const caveat = spansShards(settings) && lacksSnapshot(rest) ? ', but MongoDB promises no snapshot across shards' : '';
  return `clients: ${parts.join(', ')}, no retries. Unless writes are lost, that gives ${gives}${caveat}.`;
}
