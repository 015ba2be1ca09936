import {
  defineClient,
  EVENTUAL,
  failed,
  messageOf,
  type BatchStep,
  type Call,
  type ClientAdapter,
  type Exchanger,
  type Key,
  type ScanRange,
} from '../../src/internal.js';
import { namespaceOf } from '../deployed.js';
import { etcdOptions } from './etcd-options.js';
import { Gateway } from './gateway.js';
import { GrantLease, leaseFor, LeaseKeeper } from './lease.js';
import { exchangerAt } from './login.js';
import { changeAll, changeIf, get, getAll, getRange, put, remove, removeAll } from './store.js';

/** A client's connection to its node. */
interface Connection {
  readonly http: Exchanger;
  readonly gateway: Gateway;
  /** Returns the etcd key for a key of the workload. */
  readonly place: (key: Key | undefined) => string;
  /** Whether the workload's keys are sets. */
  readonly sets: boolean;
  readonly serializable: boolean;
  /** Whether reads may be stale, as long as they are no older than the revision the client has seen. */
  readonly session: boolean;
  /** Renews the lock's lease. Set only with the bug lease-lock. */
  readonly leases: LeaseKeeper | undefined;
  /** Set if each lock has a lease that the workload renews. */
  readonly leaseMs: number | undefined;
  /** The highest revision in any response so far. */
  seen: number;
}

/**
 * Clients that stay with their node and never retry. A transaction whose condition is false has no effect and fails.
 *
 * A list or counter is a single value, updated by a read followed by a conditional write. A set has one key per element
 * and is read as a range. A lock is a key that holds the name of the grant: it is created only if absent, and deleted
 * only if the name matches. Without a lease, it stays exclusive even if its holder is slow or partitioned.
 */
export const etcdClients: ClientAdapter = defineClient({
  routes: false,
  connect: async ({ node }, run): Promise<Connection> => {
    const { reads, bugs, leaseSeconds } = etcdOptions.parse(run.systemOptions);
    const http = exchangerAt(node, run.cluster.nodes);
    const gateway = new Gateway(http, node.endpoint('client'));
    const leases = bugs.includes('lease-lock') ? new LeaseKeeper(gateway, leaseSeconds, run.clock) : undefined;
    return {
      http,
      gateway,
      place: (key) => `${namespaceOf(run)}/${key ?? ''}`,
      sets: run.workload === 'set',
      serializable: reads === 'serializable' || bugs.includes('serializable-reads') || run.promise === EVENTUAL,
      session: reads === 'serializable' && run.promise !== EVENTUAL,
      leases,
      leaseMs: leaseFor(run.systemOptions),
      seen: 0,
    };
  },
  operations: {
    read,
    readReplica: (connection, call, signal) =>
      read({ ...connection, serializable: true, session: false }, call, signal),
    write: async (connection, { key, value }, signal) =>
      saw(connection, await put(connection.gateway, connection.place(key), value, signal)),
    cas: async (connection, { key, value }, signal) => {
      const [from, to] = value as readonly [unknown, unknown];
      const { done, revision } = await changeIf(
        connection.gateway,
        { key: connection.place(key), is: 'value', value: from },
        { put: connection.place(key), value: to },
        signal,
      );
      saw(connection, revision);
      if (!done) throw failed('cas-mismatch');
    },
    append: async ({ gateway, place }, { key, value }, signal) =>
      (await modify(gateway, place(key), (list) => [...((list ?? []) as readonly unknown[]), value], signal)).length,
    add: async ({ gateway, place, sets }, { key, value }, signal) => {
      if (!sets) return modify(gateway, place(key), (total) => ((total ?? 0) as number) + value, signal);
      await put(gateway, `${place(key)}/${JSON.stringify(value)}`, value, signal);
      return undefined;
    },
    deleteKey: ({ gateway, place, sets }, { key }, signal) =>
      sets ? removeAll(gateway, `${place(key)}/`, signal) : remove(gateway, place(key), signal),
    scan,
    batch,
    // Every write gets a new revision.
    generate: ({ gateway, place }, { key }, signal) => put(gateway, place(key), 0, signal),
    acquire: async ({ gateway, place, leases, leaseMs }, { key, value }, signal) => {
      const lease =
        leaseMs === undefined
          ? await leases?.grant(signal)
          : await new GrantLease(gateway, place(key), value).create(leaseMs, signal);
      const { done, revision } = await changeIf(
        gateway,
        { key: place(key), is: 'absent' },
        { put: place(key), value, ...(lease === undefined ? {} : { lease }) },
        signal,
      );
      if (!done) throw failed('held', 'another client holds the lock');
      if (lease !== undefined) leases?.keep(lease);
      return revision;
    },
    renew: ({ gateway, place }, { key, value }, signal) => new GrantLease(gateway, place(key), value).renew(signal),
    release: async ({ gateway, place, leases }, { key, value }, signal) => {
      const { done } = await changeIf(gateway, { key: place(key), is: 'value', value }, { remove: place(key) }, signal);
      leases?.drop();
      if (!done) throw failed('not-held', 'that grant does not hold the lock');
    },
  },
  close: ({ http, leases }) => {
    leases?.drop();
    http[Symbol.dispose]();
  },
});

async function read(connection: Connection, { key }: Call, signal: AbortSignal): Promise<unknown> {
  const { gateway, place, sets, serializable } = connection;
  if (sets) {
    const { entries, revision } = await getAll(gateway, `${place(key)}/`, serializable, signal);
    refuseOlder(connection, revision);
    return entries.map(({ value }) => value);
  }
  const { entry, revision } = await get(gateway, place(key), serializable, signal);
  refuseOlder(connection, revision);
  return entry?.value ?? null;
}

async function scan(connection: Connection, { value }: Call, signal: AbortSignal): Promise<unknown> {
  const { gateway, place, serializable } = connection;
  const range = value as ScanRange;
  const placed = { ...range, from: place(range.from), to: place(range.to) };
  const { entries, revision } = await getRange(gateway, placed, serializable, signal);
  refuseOlder(connection, revision);
  return entries.map((entry) => [entry.key.slice(place('').length), entry.value]);
}

async function batch(connection: Connection, { value: steps }: Call, signal: AbortSignal): Promise<void> {
  const { gateway, place } = connection;
  const changes = (steps as readonly BatchStep[]).map(([f, key, value]) =>
    f === 'write' ? { put: place(key), value } : { remove: place(key) },
  );
  saw(connection, await changeAll(gateway, changes, signal));
}

/**
 * A killed node may restart with an older copy of the data. With serializable reads, the session rejects revisions
 * older than it has seen. With linearizable reads, the stale value goes into the history for the checker to find.
 */
function refuseOlder(connection: Connection, revision: number): void {
  if (connection.session && revision < connection.seen)
    throw failed(
      'behind',
      `the node is at revision ${revision}, but the client has already seen revision ${connection.seen}`,
    );
  saw(connection, revision);
}

function saw(connection: Connection, revision: number): void {
  connection.seen = Math.max(connection.seen, revision);
}

/** Reads a value and replaces it, provided it has not changed in between. Returns the new value. */
async function modify<T>(
  gateway: Gateway,
  key: string,
  change: (value: unknown) => T,
  signal: AbortSignal,
): Promise<T> {
  const { entry } = await get(gateway, key, false, signal).catch((error: unknown) => {
    throw failed('not-read', messageOf(error));
  });
  const value = change(entry?.value);
  const condition =
    entry === undefined
      ? ({ key, is: 'absent' } as const)
      : ({ key, is: 'unchanged', since: entry.modRevision } as const);
  const { done } = await changeIf(gateway, condition, { put: key, value }, signal);
  if (!done) throw failed('conflict', 'another client changed the value first');
  return value;
}
