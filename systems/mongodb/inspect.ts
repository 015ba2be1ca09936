import { andList, formatDuration, plural, type DatabaseFacts, type Node } from '../../src/internal.js';
import { unrelated, withClients } from '../deployed.js';
import { compatibleSummary, severalWriters, testedWith, type Compatible } from '../shared/compatible.js';
import { compatibleOf } from './compatible.js';
import { Connections, type Send } from './connections.js';
import { logIn } from './login.js';
import { firstWriter, isRouter, membersOf, nodesOf, primaryOf, withoutRouter, type Member } from './members.js';
import { askIfAllowed, defaultWriteConcern, readSet, sizeOf } from './replica-set.js';
import type { Login, Settings } from './settings.js';
import { inspectSharded } from './sharded/inspect.js';
import { partsOf } from './sharded/parts.js';

/** Rejects until the nodes can serve clients. */
export async function requireComplete(
  { compatible, sharding }: Settings,
  all: readonly Node[],
  signal: AbortSignal,
): Promise<void> {
  if (sharding !== undefined) partsOf(await membersOf(all, signal));
  else if (compatible === undefined) primaryOf(await membersOf(withClients(all), signal));
  else firstWriter(await membersOf(withClients(all), signal));
}

async function productAt({ node, ...hello }: Member, signal: AbortSignal): Promise<Compatible | undefined> {
  await using connections = new Connections();
  return compatibleOf([node.endpoint('client').host, hello, await connections.buildInfo(node, signal)]);
}

/** The product that the members run, unless it is MongoDB. */
async function compatibleAmong(members: readonly Member[], signal: AbortSignal): Promise<Compatible | undefined> {
  const products = await Promise.all(members.map((member) => productAt(member, signal)));
  const names = new Set(products.map((product) => product?.name ?? 'MongoDB'));
  if (names.size > 1) throw unrelated(nodesOf(members), `they run ${andList([...names])}`);
  return products[0];
}

export async function inspect(all: readonly Node[], signal: AbortSignal, isNamed = false): Promise<DatabaseFacts> {
  const members = await membersOf(withClients(all), signal);
  const compatible = await compatibleAmong(members, signal);
  if (compatible === undefined && members.some(isRouter)) return inspectSharded(all, signal);
  const writers = members.filter(({ ismaster }) => ismaster).length;
  if (compatible !== undefined && writers > 1 && !isNamed) throw severalWriters(compatible, writers, 'mongodb');
  const primary = compatible === undefined ? primaryOf(members) : firstWriter(members);
  const { login, account } = await logIn(primary.node, withClients(all), signal);
  if (compatible !== undefined) return describeCompatible(testedWith(all, compatible), members, login);
  await using connections = new Connections(account);
  return await describe(primary, connections.at(primary.node, signal), login);
}

function describeCompatible(compatible: Compatible, members: readonly Member[], login: Login): DatabaseFacts {
  const copies = members.length;
  const settings: Settings = { ...login, compatible, isReplicaSet: false, copies, failover: false, w: 'majority' };
  return { summary: compatibleSummary(compatible, plural(copies, 'node'), 'MongoDB'), settings };
}

async function describe(primary: Member, send: Send, login: Login): Promise<DatabaseFacts> {
  const version = String((await send({ buildInfo: 1 }))['version']);
  if (primary.setName !== undefined) return describeReplicaSet(primary, send, login, version);
  const settings: Settings = { ...login, isReplicaSet: false, copies: 1, failover: false, w: 1 };
  return { summary: `MongoDB ${version}, one server without a replica set.`, settings };
}

async function describeReplicaSet(primary: Member, send: Send, login: Login, version: string): Promise<DatabaseFacts> {
  const commandLine = await askIfAllowed(send, 'getCmdLineOpts');
  if (JSON.stringify(commandLine ?? {}).includes('"shardsvr"')) throw withoutRouter(primary.node);
  const set = await readSet(primary, send);
  const { copies, failover, config } = set;
  const w = await defaultWriteConcern(send, version, [set]);
  const settings: Settings = { ...login, isReplicaSet: true, copies, failover, w, ...config };
  const details =
    config === undefined
      ? 'The account may not read its settings, so faultline assumes the defaults'
      : `Its election timeout is ${formatDuration(config.electionTimeoutMillis)}`;
  return { summary: `MongoDB ${version}, a replica set of ${sizeOf(set)}. ${details}.`, settings };
}
