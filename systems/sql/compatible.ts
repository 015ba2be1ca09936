/** Servers that speak the protocol of PostgreSQL or MySQL, but run another product. */
import { andList, FaultlineError, plural, SeparateServers } from '../../src/internal.js';
import { CHOOSE_NODES } from '../deployed.js';
import { forKinds, type Advice } from '../shared/advice.js';
import { identify, titleOf, untestedAdvice, type Compatible, type Product } from '../shared/compatible.js';
import { ISOLATION_FINDINGS } from './advice.js';
import type { Dialect } from './client.js';
import { hasTransactions, isolationOption } from './isolation.js';
import type { Labeled, Server, Topology } from './server.js';
import type { Account, Sql } from './session.js';

/** What tells the products of one protocol apart. */
export interface Protocol {
  /** The database that defines it, and its name for `--client`. */
  readonly original: string;
  readonly client: string;
  /** The products with a storage engine of their own. */
  readonly products: readonly Product[];
  /** Those that add distributed tables to the original. faultline's table is an ordinary one, on a single server. */
  readonly extensions: readonly Product[];
  /** The default accounts of the products, which are tried in containers if `--client` names the original. */
  readonly accounts: readonly Account[];
  /** Returns what a server says about itself, for the patterns of the products. */
  identity(sql: Sql): Promise<string>;
  /** Returns the level that a connection starts with. */
  defaultLevel(sql: Sql): Promise<unknown>;
}

export const NOT_DISTRIBUTED =
  "faultline's table is not distributed, so the cluster itself is not tested. That needs a client file.";

interface Describer {
  readonly protocol: Protocol;
  readonly dialect: Dialect;
  describe(sql: Sql): Promise<Server>;
}

/** Describes a server. The original's settings are read only if they apply. */
export async function describeAny(database: Describer, sql: Sql): Promise<Server> {
  const identity = await database.protocol.identity(sql);
  const compatible = identify(database.protocol.products, identity);
  if (compatible !== undefined) return describeCompatible(database, sql, compatible);
  const server = await database.describe(sql);
  const extension = identify(database.protocol.extensions, identity);
  return extension === undefined ? server : { ...server, version: titleOf(extension), extension };
}

/** A product need not understand these questions. It then counts as writable, and promises the least. */
async function describeCompatible({ protocol, dialect }: Describer, sql: Sql, compatible: Compatible): Promise<Server> {
  const isPrimary = await dialect.isPrimary(sql).catch(() => true);
  const level = await protocol.defaultLevel(sql).catch(() => undefined);
  const isolation = isolationOption.safeParse(level).data ?? 'read-committed';
  const names = { compatible, product: compatible.name, version: titleOf(compatible) };
  return { ...names, isolation, isPrimary, follows: true, volatile: undefined, risks: [] };
}

/** The product that the servers run, unless the original's replication explains how they work together. */
export function compatibleAmong(servers: readonly Labeled<Server>[]): Compatible | undefined {
  const [first] = servers;
  const areAllWriters = servers.length > 1 && servers.every(({ isPrimary }) => isPrimary);
  const productOf = (server?: Server) => server?.compatible ?? (areAllWriters ? server?.extension : undefined);
  const product = productOf(first);
  const stranger = servers.find((server) => productOf(server)?.name !== product?.name);
  if (stranger === undefined) return product;
  const message = `${first?.label} runs ${first?.version}, but ${stranger.label} runs ${stranger.version}`;
  throw new SeparateServers(message, CHOOSE_NODES);
}

/** Nothing is known about replicas, so they get no reads unless the user promises eventual consistency. */
export function compatibleTopology(servers: readonly Labeled<Server>[]): Topology {
  const writers = servers.filter(({ isPrimary }) => isPrimary);
  const [first] = writers;
  if (first === undefined) {
    const message = `found no node that accepts writes, only ${andList(servers.map(({ label }) => label))}`;
    throw new FaultlineError('no-primary', message, { hint: 'Include the server that accepts writes.' });
  }
  const nodes = plural(servers.length, 'node');
  const unknown = { lagging: 'none', hasPrimary: writers.length < servers.length } as const;
  if (first.extension !== undefined) {
    const summary = `${nodes}, of which clients use ${first.label}`;
    return { ...unknown, summary, hasPrimary: true, failover: false, usesFirstNode: true };
  }
  if (unknown.hasPrimary) return { ...unknown, summary: `${nodes}, of which clients use one that accepts writes` };
  return { ...unknown, summary: servers.length === 1 ? nodes : `${nodes} that accept writes` };
}

/** No setting of the original is named, because the product may lack it or mean something else by it. */
export function compatibleAdvice(compatible: Compatible, workload: string): Advice {
  const level =
    `faultline expects of ${compatible.name} what the name of the isolation level suggests. ` +
    'If its documentation promises less, name that level with --promise.';
  return {
    ...forKinds(ISOLATION_FINDINGS, hasTransactions(workload) && level),
    ...untestedAdvice(compatible),
  };
}
