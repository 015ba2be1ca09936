import { andList } from '../../src/internal.js';
import { forKinds, forLosses, LAGS, UNSERIALIZABLE, type Advice } from '../shared/advice.js';
import { inSql, PREDICATES, promiseOf, readsAtReplicas, type Setup } from './isolation.js';
import { missingWaits, readsWait } from './waiting.js';

/** The kinds of finding that snapshot isolation rules out, and that a write to a row outside the snapshot causes. */
const WITHOUT_SNAPSHOT = [
  ...['lost-update', 'internal', 'fractured-read', 'non-monotonic-view', 'causality-violation', 'read-skew'],
  ...['conflicting-snapshots', 'phantom', 'missed-row', 'duplicate-row'],
];
/** The same for the bank, which cannot be judged by a weaker level. */
const BANK_FINDINGS = ['wrong-total', 'negative-balance'];
/** All that some level of isolation allows. */
export const ISOLATION_FINDINGS = [...WITHOUT_SNAPSHOT, 'long-fork', ...BANK_FINDINGS, ...UNSERIALIZABLE];

const READ_AT_PRIMARY = 'Replicas lag behind. Read only at the primary (-o reads=primary).';
const STANDBY_FORKS =
  'A standby can show two commits in another order than the primary does. Read only at the primary ' +
  '(-o reads=primary), or expect less (--promise consistent-view).';

/** How the user changes a setting of the server: in its configuration, or with an option of a bundled system. */
const SETTINGS = {
  known: {
    snapshots: 'Set innodb_snapshot_isolation=ON',
    waiting: (missing: readonly string[]) => `Set ${andList(missing)}`,
  },
  bundled: {
    snapshots: 'Use -o snapshotIsolation=true (innodb_snapshot_isolation=ON)',
    waiting: () => 'Use -o syncWait=7 (wsrep_sync_wait=7)',
  },
};
type Configured = keyof typeof SETTINGS;

/** Returns the setting that cures each kind of finding. A kind that these settings do not explain gets no advice. */
export function adviceOf(setup: Setup, system: Configured, workload?: string): Advice {
  const { product, isolation, layout } = setup;
  const atReplicas = readsAtReplicas(setup);
  const skew =
    layout === 'writers'
      ? 'Between nodes, only writes conflict, even at SERIALIZABLE. Send all transactions to one node, at that level.'
      : `${inSql(isolation)} allows this. Run the transactions at SERIALIZABLE (-o isolation=serializable).`;
  const isSerializable = promiseOf(setup) === 'serializable';
  const hasNoSnapshot = isolation.startsWith('read-');
  const hasRanges = workload === PREDICATES;
  const allowed = hasRanges ? 'phantoms' : 'lost updates';
  const weak = `${inSql(isolation)} allows ${allowed}. If you rely on more, name your level with -o isolation.`;
  const cure = (orElse: string) =>
    !isSerializable && (hasRanges ? phantomCure(setup) : snapshotCure(setup, SETTINGS[system].snapshots, orElse));
  const orLess = ', or expect less (--promise read-committed)';
  return {
    ...forKinds(['valid'], hasNoSnapshot && weak),
    ...forKinds(LAGS, lagCure(setup, system)),
    ...forKinds(UNSERIALIZABLE, !isSerializable && skew),
    ...forKinds(['long-fork', 'conflicting-snapshots'], product === 'PostgreSQL' && atReplicas && STANDBY_FORKS),
    ...forKinds(['long-fork'], hasNoSnapshot && cure(orLess)),
    ...forKinds(WITHOUT_SNAPSHOT, cure(orLess)),
    ...forKinds(BANK_FINDINGS, cure('')),
  };
}

/**
 * The advice for workloads of single statements. `lossCure` is set if the settings let commits be lost, and
 * `readsMayLag` if reads go to nodes that need not be up to date.
 */
export function statementAdvice(setup: Setup, lossCure: string | undefined, readsMayLag: boolean): Advice | undefined {
  const advice = { ...forLosses(lossCure, readsMayLag), ...forKinds(LAGS, waitingCure(setup, 'known', 'statement')) };
  return Object.keys(advice).length === 0 ? undefined : advice;
}

/** Returns what keeps transactions from reading old data, if they can. */
function lagCure(setup: Setup, system: Configured): string | false {
  const atReplicas = readsAtReplicas(setup);
  if (setup.layout !== 'writers' && !atReplicas) return false;
  if (readsWait(setup)) return false;
  return waitingCure(setup, system, 'transaction') || (atReplicas && READ_AT_PRIMARY);
}

function waitingCure(setup: Setup, system: Configured, unit: 'statement' | 'transaction'): string | false {
  const missing = missingWaits(setup);
  if (missing.length === 0 || setup.layout === 'single') return false;
  return `${SETTINGS[system].waiting(missing)}, so that a ${unit} waits until its node has caught up.`;
}

/** Returns what gives transactions a snapshot that also guards their writes, unless they have one. */
function snapshotCure(setup: Setup, turnOn: string, orElse: string): string | false {
  const { product, isolation, layout, snapshotIsolation } = setup;
  const hasSnapshots = product === 'PostgreSQL' || snapshotIsolation === true;
  // Nodes share no locks.
  const where = layout === 'writers' ? ', on one node' : '';
  if (isolation.startsWith('read-')) {
    const level = hasSnapshots ? 'repeatable-read' : `serializable${where}`;
    return `${inSql(isolation)} allows this. Use -o isolation=${level}.`;
  }
  if (hasSnapshots) return false;
  const cure =
    snapshotIsolation === false
      ? `${turnOn}, which makes such a transaction fail`
      : `Use SERIALIZABLE (-o isolation=serializable)${where}`;
  return (
    `At ${inSql(isolation)}, ${product} lets a transaction change a row that has changed since its snapshot. ` +
    `${cure}${orElse}.`
  );
}

/** Returns what keeps the results of range queries stable. In InnoDB, only queries without locks use the snapshot. */
function phantomCure({ product, isolation, layout }: Setup): string | false {
  const isPostgres = product === 'PostgreSQL';
  const serializable = `-o isolation=serializable${layout === 'writers' ? ', on one node' : ''}`;
  if (isolation.startsWith('read-'))
    return `${inSql(isolation)} allows this. Use ${isPostgres ? '-o isolation=repeatable-read' : serializable}.`;
  if (isPostgres) return false;
  return (
    `In ${product}, FOR UPDATE, UPDATE and DELETE see the latest rows, but a plain SELECT sees the snapshot. ` +
    `Do not mix the two in a transaction, or use ${serializable}.`
  );
}
