import { z } from 'zod';
import { FaultlineError, labelOf, messageOf, type DatabaseFacts, type Node } from '../../src/index.js';
import { andList, formatDuration, plural } from '../../src/internal.js';
import { loginRefused, refusal, unrelated, withClients } from '../deployed.js';
import { compatibleSchema, compatibleSummary, severalWriters, type Compatible } from '../shared/compatible.js';
import { compatibleOf } from './compatible.js';
import { accountsOf, Connections, type Hello, type Send } from './connections.js';

export const LOGIN = 'MONGODB_USERNAME, MONGODB_PASSWORD and MONGODB_DATABASE';
const writeConcern = z.union([z.number(), z.string()]);

export const settingsSchema = z.object({
  /** The position of the account that works among those that the variables suggest. */
  account: z.number(),
  database: z.string(),
  isReplicaSet: z.boolean(),
  /** The number of members that hold data. */
  copies: z.number(),
  failover: z.boolean(),
  /** The default write concern. */
  w: writeConcern,
  /** Set if the servers only speak the protocol. */
  compatible: compatibleSchema.optional(),
  /** The last two are absent if the account may not read the set's configuration. */
  electionTimeoutMillis: z.number().optional(),
  writeConcernMajorityJournalDefault: z.boolean().optional(),
});
export type Settings = z.infer<typeof settingsSchema>;

const configSchema = z.object({
  config: z.object({
    members: z.array(z.object({ votes: z.number(), arbiterOnly: z.boolean() })),
    writeConcernMajorityJournalDefault: z.boolean(),
    settings: z.object({ electionTimeoutMillis: z.number() }),
  }),
});
const defaultsSchema = z.object({ defaultWriteConcern: z.object({ w: writeConcern }) });

type Login = Pick<Settings, 'account' | 'database'>;

export type Member = Hello & { readonly node: Node };

function sharded(label: string): FaultlineError {
  return refusal(
    `${label} is part of a sharded MongoDB. The built-in client knows only one replica set, so it could ` +
      'neither spread its keys over the shards nor aim faults at their primaries',
    'Test a replica set with the same settings, or use a client file (--client) and name the routers with --service.',
  );
}

export function checkCommand(label: string, command: string): void {
  if (/--(shardsvr|configsvr|configdb)\b/.test(command)) throw sharded(label);
}

/** Returns the primary. Throws unless the members are one server or one working replica set. */
export function primaryOf(members: readonly Member[]): Member {
  for (const member of members) refuseSharded(member);
  for (const member of members) requireReady(member);
  requireOneSet(members);
  const primary = firstPrimary(members);
  const stray = members.find((member) => member.primary !== primary.me);
  if (stray !== undefined) throw new Error(`${labelOf(stray.node)} does not follow ${labelOf(primary.node)}`);
  requireAllElectable(members, primary);
  return primary;
}

function refuseSharded({ node, msg, configsvr }: Member): void {
  checkCommand(labelOf(node), node.instance?.argv.join(' ') ?? '');
  const isRouter = msg === 'isdbgrid';
  if (isRouter || configsvr !== undefined) throw sharded(labelOf(node));
}

function requireReady({ node, isreplicaset: awaitsInitiation, ismaster, secondary, arbiterOnly }: Member): void {
  if (awaitsInitiation) {
    throw new FaultlineError('not-initiated', `${labelOf(node)} has not joined a replica set`, {
      hint: 'Run rs.initiate() with all members. A compose file needs a service or a health check that does so.',
    });
  }
  const hasRole = ismaster || secondary || arbiterOnly;
  if (!hasRole) throw new Error(`${labelOf(node)} is still starting or recovering`);
}

function requireOneSet(members: readonly Member[]): void {
  if (members.length <= 1) return;
  const sets = new Set(members.map(({ setName }) => setName));
  if (sets.size > 1 || sets.has(undefined)) throw unrelated(nodesOf(members), 'they are not in the same replica set');
}

/** Two primaries of the same set pass here: one of them is deposed, and `primaryOf` then finds it astray. */
function firstPrimary(members: readonly Member[]): Member {
  const primary = firstWriter(members);
  const rival = members.find((member) => member.ismaster && member !== primary);
  if (rival === undefined) return primary;
  const isSameSet = rival.me !== primary.me && primary.hosts.includes(rival.me ?? '');
  if (!isSameSet) throw unrelated(nodesOf(members), 'two are primaries of sets of their own');
  return primary;
}

/** Clients could not follow a failover to a member that is not among the nodes, and the set would look stuck. */
function requireAllElectable(members: readonly Member[], primary: Member): void {
  const missing = primary.hosts.filter((host) => !members.some(({ me }) => me === host));
  if (missing.length === 0) return;
  throw refusal(
    `${missing.join(', ')} can become the primary, but ${missing.length > 1 ? 'are' : 'is'} not among the nodes`,
    'List every member with --service or --at.',
  );
}

function nodesOf(members: readonly Member[]): readonly Node[] {
  return members.map(({ node }) => node);
}

/** Rejects until the nodes can serve clients. */
export async function requireComplete(
  { compatible }: Settings,
  all: readonly Node[],
  signal: AbortSignal,
): Promise<void> {
  const members = await membersOf(all, signal);
  if (compatible === undefined) primaryOf(members);
  else firstWriter(members);
}

/** The role is all that another product is sure to report as MongoDB does. */
function firstWriter(members: readonly Member[]): Member {
  const writer = members.find(({ ismaster }) => ismaster);
  if (writer !== undefined) return writer;
  throw new FaultlineError('no-primary', 'none of the nodes is the primary', { hint: 'Include every member.' });
}

async function membersOf(all: readonly Node[], signal: AbortSignal): Promise<readonly Member[]> {
  await using connections = new Connections();
  const members = withClients(all).map((node) =>
    connections.hello(node, signal).then(
      (hello) => ({ ...hello, node }),
      (cause: unknown) => Promise.reject(new Error(`${labelOf(node)}: ${messageOf(cause)}`, { cause })),
    ),
  );
  return await Promise.all(members);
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

export function isDenied(error: unknown): boolean {
  return /authentication|not authorized/i.test(messageOf(error));
}

export async function inspect(all: readonly Node[], signal: AbortSignal, isNamed = false): Promise<DatabaseFacts> {
  const members = await membersOf(all, signal);
  const compatible = await compatibleAmong(members, signal);
  const writers = members.filter(({ ismaster }) => ismaster).length;
  if (compatible !== undefined && writers > 1 && !isNamed) throw severalWriters(compatible, writers, 'mongodb');
  const primary = compatible === undefined ? primaryOf(members) : firstWriter(members);
  const accounts = await accountsOf(withClients(all));
  for (const [index, account] of accounts.entries()) {
    await using connections = new Connections(account);
    const send = connections.at(primary.node, signal);
    try {
      await send({ find: 'faultline-', limit: 1, singleBatch: true });
    } catch (error) {
      if (isDenied(error)) continue;
      throw error;
    }
    const login = { account: index, database: account.database };
    return compatible === undefined
      ? await describe(primary, send, login)
      : describeCompatible(compatible, members, login);
  }
  throw loginRefused(primary.node, accounts.length > 1, LOGIN);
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
  const { hosts, passives, arbiters } = primary;
  const commandLine = await askIfAllowed(send, 'getCmdLineOpts');
  if (JSON.stringify(commandLine ?? {}).includes('"shardsvr"')) throw sharded(labelOf(primary.node));
  const config = configSchema.safeParse(await askIfAllowed(send, 'replSetGetConfig')).data?.config;
  const defaults = defaultsSchema.safeParse(await askIfAllowed(send, 'getDefaultRWConcern')).data;
  const copies = config?.members.filter(({ arbiterOnly }) => !arbiterOnly).length ?? hosts.length + passives.length;
  const voters = config?.members.filter(({ votes }) => votes > 0).length ?? copies + arbiters.length;
  const settings: Settings = {
    ...login,
    isReplicaSet: true,
    copies,
    failover: hosts.length > 1 && voters > 2,
    w: defaults?.defaultWriteConcern.w ?? implicitWriteConcern(version, voters, arbiters.length),
    ...(config && {
      electionTimeoutMillis: config.settings.electionTimeoutMillis,
      writeConcernMajorityJournalDefault: config.writeConcernMajorityJournalDefault,
    }),
  };
  const size = plural(copies, 'member') + (arbiters.length > 0 ? ` and ${plural(arbiters.length, 'arbiter')}` : '');
  const details =
    config === undefined
      ? 'The account may not read its settings, so faultline assumes the defaults'
      : `Its election timeout is ${formatDuration(config.settings.electionTimeoutMillis)}`;
  return { summary: `MongoDB ${version}, a replica set of ${size}. ${details}.`, settings };
}

/** Runs an administrative command. Returns undefined if the account may not run it, or the server lacks it. */
async function askIfAllowed(send: Send, command: string): Promise<unknown> {
  try {
    return await send({ [command]: 1 }, 'admin');
  } catch (error) {
    if (isDenied(error) || messageOf(error).includes('no such command')) return undefined;
    throw error;
  }
}

/** Since 5.0 the default is a majority, unless arbiters would make that depend on every member with data. */
function implicitWriteConcern(version: string, voters: number, arbiters: number): Settings['w'] {
  if (parseInt(version) < 5) return 1;
  const majority = Math.floor(voters / 2) + 1;
  const needsEveryCopy = arbiters > 0 && voters - arbiters <= majority;
  return needsEveryCopy ? 1 : 'majority';
}
