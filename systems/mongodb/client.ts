import {
  ADMIN,
  defineClient,
  messageOf,
  retry,
  type Call,
  type Client,
  type ClientAdapter,
  type Node,
  type Run,
} from '../../src/internal.js';
import { namespaceOf, refusal, removeData, withClients } from '../deployed.js';
import { Collection, SETUP_MS } from './collection.js';
import { concernsOf } from './concerns.js';
import { Connections, type Position } from './connections.js';
import { isDenied, refusalByMember, refusalByRouter } from './errors.js';
import { accountsOf } from './login.js';
import { OPERATIONS } from './operations.js';
import { LOGIN, type Settings } from './settings.js';
import type { ShardedCluster } from './sharded/cluster.js';
import { NEEDS_ROLES } from './sharded/inspect.js';

/** Each step of sharding or dropping a collection waits for a majority in several replica sets. */
const SHARDED = { setupMs: 3 * SETUP_MS, removalMs: 45_000 };

export function clientsOf(settings: Settings) {
  const collections = new Map<string, Collection>();
  const isSharded = settings.sharding !== undefined;
  const refusalOf = isSharded ? refusalByRouter : refusalByMember;
  const limits = isSharded ? SHARDED : undefined;
  const client: ClientAdapter = {
    // The outer limit must not hide the error of the last attempt.
    ...(limits && { setupMs: limits.setupMs + SETUP_MS }),
    operations: Object.keys(OPERATIONS),
    hasDirtyReads: ({ workload, systemOptions }) =>
      concernsOf(settings, workload, systemOptions).readConcern === 'local',
    // A move needs a lock on the collection, which every open transaction keeps from it.
    pauses: ({ nemeses }) => !(isSharded && nemeses.includes(ADMIN)),
    setup: async (run, outer) => {
      const { nodes } = run.cluster;
      const account = (await accountsOf(isSharded ? nodes : withClients(nodes)))[settings.account];
      if (account === undefined) throw refusal('the variables for the login have changed', `Set ${LOGIN} as before.`);
      const collection = new Collection(new Connections(account, refusalOf), settings, run);
      collections.set(run.id, collection);
      const signal = run.clock.within(limits?.setupMs ?? SETUP_MS, outer);
      const onError = async (error: unknown): Promise<void> => {
        if (!isDenied(error)) return;
        await using _connections = collection.connections;
        collections.delete(run.id);
        if (isSharded) throw await abandon(collection, `${account.database}.${namespaceOf(run)}`, error, run);
        const hint = `Set ${LOGIN} for an account with the role readWrite.`;
        throw refusal(`the account may not write to the database ${account.database}`, hint);
      };
      await retry(() => collection.create(signal), { clock: run.clock, signal, pauseMs: 200, onError });
    },
    open: async (context, run, opening): Promise<Client> => {
      const collection = collections.get(run.id);
      if (collection === undefined) throw new Error('the collection is not set up');
      let asked = context.node;
      const perform = (position: Position, call: Call, signal: AbortSignal): Promise<unknown> => {
        asked = collection.nodeFor(call, context.node);
        return collection.perform(call, asked, position, signal);
      };
      const opened = await defineClient({
        routes: false,
        connect: () => (collection.positions[context.thread] ??= {}),
        operations: Object.fromEntries(Object.keys(OPERATIONS).map((name) => [name, perform])),
      }).open(context, run, opening);
      return {
        invoke: async (call, signal) => {
          asked = context.node;
          return { ...(await opened.invoke(call, signal)), node: asked.name };
        },
        [Symbol.asyncDispose]: () => opened[Symbol.asyncDispose](),
      };
    },
    teardown: async (run) => {
      const collection = collections.get(run.id);
      if (collection === undefined) return;
      await using _connections = collection.connections;
      collections.delete(run.id);
      const name = `${settings.database}.${namespaceOf(run)}`;
      const limit = limits === undefined ? undefined : run.clock.within(limits.removalMs);
      await removeData(run, (node, signal) => collection.drop(node, signal), name, limit);
    },
  };
  const primaries = async ({ id }: Run) =>
    collections
      .get(id)
      ?.roles.claiming()
      .map(({ name }) => name) ?? [];
  /** The cluster of the run that is under way. */
  const sharded = (): ShardedCluster | undefined => [...collections.values()].at(-1)?.sharded;
  return { client, primaries, sharded };
}

/** Drops what a denied setup has created of a sharded collection, and returns the error for the user. */
async function abandon(collection: Collection, name: string, denial: unknown, { cluster, clock }: Run): Promise<Error> {
  const leftover = await collection.drop(cluster.nodes[0] as Node, clock.within(SHARDED.removalMs)).then(
    () => '',
    () => ` Also drop ${name} if it exists, because faultline could not.`,
  );
  return refusal(
    `the account may not set up the sharded collection ${name}: ${messageOf(denial)}`,
    NEEDS_ROLES + leftover,
  );
}
