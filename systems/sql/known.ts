import {
  andList,
  EVENTUAL,
  FaultlineError,
  labelOf,
  messageOf,
  type CanPromise,
  type DatabaseFacts,
  type DeployedSystem,
  type KnownDatabase,
  type Node,
  type Run,
} from '../../src/internal.js';
import { CHOOSE_NODES, isContainer, refusal, withClients } from '../deployed.js';
import type { Advice } from '../shared/advice.js';
import {
  compatibleSummary,
  severalWriters,
  unknownSurvival,
  testedWith,
  untestedAdvice,
  type Compatible,
} from '../shared/compatible.js';
import { DAMAGE } from '../shared/databases.js';
import { GALERA_LOGS } from '../shared/log-patterns.js';
import { ClaimedPrimary } from './claimed-primary.js';
import { sqlClients, tableName, type Dialect, type Servers, type Table } from './client.js';
import { compatibleAdvice, compatibleAmong, compatibleTopology, describeAny, type Protocol } from './compatible.js';
import { hasTransactions, promiseOf, readsAtReplicas, sqlBeginOf, type Isolation, type Setup } from './isolation.js';
import { hasAsyncCommits, setupOf, transactionParts, usualSetup } from './known-transactions.js';
import { whyUnsafe, whyAsynchronous } from './power.js';
import type { Labeled, Server, Topology } from './server.js';
import { codeOf, SqlSession, type Account, type Login, type Sql } from './session.js';
import type { TransactionSettings } from './transactions.js';
import { readsWait } from './waiting.js';

export interface Settings extends Omit<Topology, 'summary' | 'clusterRisk'> {
  /** The position of the account that works among those that the environment suggests. */
  readonly account: number;
  readonly hasDatabase: boolean;
  readonly durable: boolean;
  /** Whether anything seems able to promote a replica. A client file can overrule this guess. */
  readonly failover: boolean;
  /** How transactions run without options, if the inspection recorded that. */
  readonly transactions?: Setup;
  /** Absent if the inspection has no answer, as when a node would not come back. */
  readonly survivesPower?: true | string;
  /** If even a kill loses commits, the setting that prevents it, as a sentence. */
  readonly crashCure?: string;
  /** Set if nothing that faultline knows about the original applies. */
  readonly compatible?: Compatible;
  /** Set if the original's settings apply, but only because faultline's table is not distributed. */
  readonly extension?: Compatible;
}

export interface TableOptions extends Required<Pick<TransactionSettings, 'flushesReads' | 'asyncCommits'>> {
  readonly isolation: Isolation | undefined;
}

export interface SqlDatabase<S extends Server> extends Pick<KnownDatabase, 'recognizes'>, Pick<Servers, 'termOf'> {
  readonly dialect: Dialect;
  readonly protocol: Protocol;
  /** Replaces the dialect's `isPrimary` if the servers elect their primary. */
  readonly leadsGroup?: Dialect['isPrimary'];
  readonly workloads: readonly string[];
  /** The statement that makes a server write its changed pages to their files. */
  readonly checkpoint?: string;
  /** The codes of errors with which a server rejects an account. */
  readonly badLogins: RegExp;
  /** The variables that name the account. */
  readonly variables: { readonly container: string; readonly address: string };
  /** Returns the accounts that the nodes' variables suggest, the most promising first. */
  accounts(nodes: readonly Node[]): Promise<readonly Account[]>;
  describe(sql: Sql): Promise<S>;
  /** Throws unless the servers form one cluster. */
  topology(servers: readonly Labeled<S>[]): Topology;
  /** The table of a run, for single statements unless `isolation` is given. */
  table(name: string, options: TableOptions, run: Run, settings: Settings): Table;
}

const LAGGING = 'monotonic-reads';
const FAILOVER_MANAGER = /patroni|spilo|repmgr|pg_autoctl|stolon/i;
const TLS_PROBLEM = /SSL|secure conn|certificate/;
/** Another product may reject an account with a code of its own, as CockroachDB 19 does. */
const LOGIN_FAILED = /authentication failed for user/;
const STOPPED = 'an operator may have to bootstrap the cluster after it has lost its quorum this way';
/** Galera and Group Replication suspect a member after five seconds by default. */
const GROUP = {
  detectionMs: 5000,
  kindsIfNamed: {
    'kill/all': STOPPED,
    'kill/majority': STOPPED,
    'memory/all': STOPPED,
    'memory/majority': STOPPED,
    'power/all': STOPPED,
    'power/majority': STOPPED,
    'terminate/all': STOPPED,
  },
};

const VOLATILE = 'with these settings, a crash may lose data';
const NO_TERMS = 'the servers report no elections that could be steered';
/** Patroni, for example, rewrites the configuration of PostgreSQL in place, without a sync. */
const MANAGED = 'faultline cannot tell whether the failover manager and its store survive a power failure';

const SHRUNK = 'a group that has expelled a member needs an operator if another one stops';
/** A member of Group Replication that fails to rejoin, which takes it a minute, tries again after five more. */
const EXPELLING = {
  recoveryMs: 480_000,
  onlyIfNamed: { kill: SHRUNK, terminate: SHRUNK, memory: SHRUNK, power: SHRUNK, disk: SHRUNK, race: NO_TERMS },
};

export function labelsOf(servers: readonly Labeled<unknown>[]): string {
  return andList(servers.map(({ label }) => label));
}

/** The topology of one primary with any number of replicas. Throws if there is no primary, or more than one. */
export function replicated(servers: readonly Labeled<Server>[], replica: string): Topology {
  const primaries = servers.filter(({ isPrimary }) => isPrimary);
  // Neither is a usage error, because an election or a job may still be assigning the roles.
  if (primaries.length === 0)
    throw new FaultlineError('no-primary', `found no primary, only read-only or replicating ${labelsOf(servers)}`, {
      hint: 'Include the server that accepts writes.',
    });
  if (primaries.length > 1)
    throw new FaultlineError('several-primaries', `${labelsOf(primaries)} each accept writes and follow no primary`, {
      hint: CHOOSE_NODES,
    });
  const detached = servers.find(({ isPrimary, follows }) => !isPrimary && !follows);
  if (detached !== undefined) throw new Error(`${detached.label} is not replicating from a primary`);
  if (servers.length === 1)
    return { summary: 'one server: each single statement must be linearizable.', hasPrimary: false, lagging: 'none' };
  const replicas = servers.length === 2 ? `one ${replica}` : `${servers.length - 1} ${replica}s`;
  return {
    summary: `one primary and ${replicas}: reads at replicas may lag behind, but must be monotonic.`,
    hasPrimary: true,
    lagging: 'replicas',
  };
}

export function knownSqlDatabase(database: SqlDatabase<Server>): Omit<KnownDatabase, 'names'> {
  return {
    recognizes: database.recognizes,
    inspect: (nodes, signal, isNamed = false) => inspect(database, nodes, signal, isNamed),
    system: ({ settings }, canPromise) => systemOf(database, settings as unknown as Settings, canPromise),
  };
}

/** Logs in to every server, and derives the settings that the plan stores. */
async function inspect(
  database: SqlDatabase<Server>,
  nodes: readonly Node[],
  signal: AbortSignal,
  isNamed: boolean,
): Promise<DatabaseFacts> {
  const { servers, ...login } = await logIn(database, withClients(nodes), signal, isNamed);
  const compatible = compatibleAmong(servers);
  if (compatible === undefined) return originalFacts(database, nodes, servers, login);
  const writers = servers.filter(({ isPrimary }) => isPrimary).length;
  if (writers > 1 && !isNamed) throw severalWriters(compatible, writers, database.protocol.client);
  return compatibleFacts(database, testedWith(nodes, compatible), servers, login);
}

type WorkingAccount = Pick<Settings, 'account' | 'hasDatabase'>;

function compatibleFacts(
  { protocol }: SqlDatabase<Server>,
  compatible: Compatible,
  servers: readonly Labeled<Server>[],
  login: WorkingAccount,
): DatabaseFacts {
  const { summary, ...topology } = compatibleTopology(servers);
  const { isolation, volatile } = servers.find(({ isPrimary }) => isPrimary) as Server;
  const settings = {
    ...topology,
    ...login,
    compatible,
    failover: false,
    durable: volatile === undefined,
    // The nodes are said to be one database, so a level must hold across all of them.
    transactions: { product: compatible.name, isolation, reads: 'primary', layout: 'single' },
  } satisfies Settings;
  return { summary: compatibleSummary(compatible, summary, protocol.original), settings };
}

function originalFacts(
  database: SqlDatabase<Server>,
  nodes: readonly Node[],
  servers: readonly Labeled<Server>[],
  login: WorkingAccount,
): DatabaseFacts {
  const { version, extension } = servers[0] as Server;
  const {
    summary,
    durable: comesBack = true,
    clusterRisk,
    ...topology
  } = underOperator(database.topology(servers), nodes, servers);
  const failover = topology.failover ?? (topology.needsBootstrap === true || nodes.some(isManaged));
  const failoverRisk = failover && servers.length > 1 ? clusterRisk : undefined;
  const survivesPower = whyUnsafe(servers) ?? failoverRisk ?? true;
  const volatile = servers.find((server) => server.volatile !== undefined)?.volatile;
  const risks = servers.flatMap((server) => server.risks);
  const crashRisk = comesBack ? risks.find(({ setting }) => setting === volatile) : undefined;
  const settings = {
    ...topology,
    ...login,
    failover,
    transactions: usualSetup(servers, topology.showsEarly),
    durable: comesBack && volatile === undefined,
    ...(comesBack && { survivesPower }),
    ...(extension && { extension }),
    ...(crashRisk && {
      crashCure: `With ${crashRisk.setting}, a crash loses the latest commits. Set ${crashRisk.cure}.`,
    }),
  } satisfies Settings;
  const stops = crashRisk ? 'nodes are stopped only if --nemesis says so' : 'only --nemesis power stops nodes';
  const caveat = volatile === undefined ? '' : ` With ${volatile}, a crash may lose data, so ${stops}.`;
  const sentences = [`${version}, ${summary}${caveat}`, extension?.untested];
  return { summary: sentences.filter(Boolean).join(' '), settings };
}

/** An operator is expected to promote a replica, unless the servers themselves tell whether something does. */
function underOperator(topology: Topology, nodes: readonly Node[], servers: readonly Server[]): Topology {
  const operator = withClients(nodes)
    .map(({ instance }) => instance?.operator)
    .find(Boolean);
  if (operator === undefined || !topology.hasPrimary || topology.failover !== undefined) return topology;
  // As under Patroni, a deposed primary can serve old data.
  const waitsForStandby = servers[0]?.product === 'PostgreSQL' && topology.lossCure === undefined;
  return {
    ...topology,
    ...(waitsForStandby && { showsEarly: true }),
    failover: true,
    summary: `${topology.summary} An operator manages the servers (${operator}), so a failover is expected.`,
  };
}

function isManaged({ instance }: Node): boolean {
  const words = [...Object.keys(instance?.env ?? {}), ...(instance?.argv ?? [])];
  return words.some((word) => FAILOVER_MANAGER.test(word));
}

/** Builds the system under test from the settings that `inspect` stored in the plan. */
function systemOf(database: SqlDatabase<Server>, settings: Settings, canPromise: CanPromise): DeployedSystem {
  const { hasPrimary, failover, transactions, survivesPower } = settings;
  const reads = new Reads(settings, canPromise);
  const logins = new Logins(database, settings.account);
  const primary = new ClaimedPrimary();
  const parts = transactions && transactionParts(transactions, settings, (workload) => reads.mayBeStaleIn(workload));
  return {
    workloads: mayLoseWrites(settings) ? reads.showingLossesFirst(database.workloads) : database.workloads,
    ...faultTraits(settings),
    ...(hasPrimary && { failover, primaries: async () => primary.names() }),
    ...parts,
    ...(settings.compatible === undefined && checkpointsOf(database, logins)),
    advice: (workload, options) => adviceFor(settings, workload, parts?.advice?.(workload, options)),
    sqlBegin: (workload, options) => sqlBeginOf(database.dialect, workload, setupOf(transactions, workload, options)),
    ...(survivesPower && { survivesPower: (options) => whyAsynchronous(options) ?? survivesPower }),
    promise: (workload, options) => reads.promiseFor(workload, options),
    footprint: (runId) =>
      `to a new ${settings.hasDatabase ? 'table' : 'database'}, ${tableName(runId)}, and drops it afterward`,
    complete: (nodes, signal) => requireOneCluster(database, settings, logins, withClients(nodes), signal),
    client: sqlClients({
      dialect: dialectOf(database, settings),
      lags: (run) => reads.mayLagInRun(run),
      primaryMayLag: reads.primaryMayLag,
      needsOneServer: (run) => isOneServer(settings) && run.promise === undefined,
      readsEverywhere: ({ workload }) => reads.areCurrentEverywhere(workload),
      usesFirstNode: settings.usesFirstNode === true,
      mayBeSharded: settings.compatible !== undefined,
      loginAt: (node, nodes) => logins.at(node, nodes),
      table: (name, run) => database.table(name, tableOptions(settings, reads, run), run, settings),
      termOf: failover ? database.termOf : undefined,
      onPrimary: hasPrimary ? (claim) => primary.hear(claim) : undefined,
      // A primary that nothing can replace stays the target of faults while it is down.
      onNoPrimary: failover ? (nodes, sinceNs) => primary.miss(nodes, sinceNs) : undefined,
    }),
  };
}

/** The nodes of a group or of another product may be expected to share their reads. */
function isOneServer({ hasPrimary, needsBootstrap, compatible, extension }: Settings): boolean {
  return !hasPrimary && needsBootstrap !== true && compatible === undefined && extension === undefined;
}

function checkpointsOf({ checkpoint, dialect }: SqlDatabase<Server>, logins: Logins): Partial<DeployedSystem> {
  if (checkpoint === undefined) return {};
  const compact = async (node: Node, { cluster }: Run, signal: AbortSignal): Promise<void> => {
    const servers = withClients(cluster.nodes);
    if (!servers.includes(node)) return;
    const login = await logins.at(node, servers);
    using session = new SqlSession(dialect.driver, () => login);
    await session.until(signal)(checkpoint);
  };
  return { clusterControls: { compact, compactKeepsLog: true } };
}

/** `usual` is the advice for the original. */
function adviceFor({ compatible, extension }: Settings, workload: string, usual: Advice | undefined) {
  if (compatible !== undefined) return compatibleAdvice(compatible, workload);
  return extension === undefined ? usual : { ...usual, ...untestedAdvice(extension) };
}

/** Decides whether reads go to nodes that may lag behind, and what they promise. */
class Reads {
  constructor(
    private readonly settings: Settings,
    private readonly canPromise: CanPromise,
  ) {}

  /** A workload that cannot be checked for the promise of a lagging replica reads at the primary by default. */
  mayLagIn(workload: string): boolean {
    return this.settings.lagging !== 'none' && this.canPromise(workload, LAGGING);
  }

  /** If every node may lag, even the reads of the other workloads can be stale. */
  mayBeStaleIn(workload: string): boolean {
    return this.settings.lagging === 'all' || this.primaryMayLag || this.mayLagIn(workload);
  }

  /** Whether a primary can go on answering reads after it has been replaced, although it can commit nothing. */
  get primaryMayLag(): boolean {
    return this.settings.hasPrimary && this.settings.showsEarly === true;
  }

  /** For transactions, this depends on the run's options. */
  mayLagInRun({ workload, systemOptions }: Run): boolean {
    const setup = setupOf(this.settings.transactions, workload, systemOptions);
    return setup === undefined ? this.mayLagIn(workload) : readsAtReplicas(setup);
  }

  /** The members of a group that catch up before each read must all be read. Transactions follow `-o reads`. */
  areCurrentEverywhere(workload: string): boolean {
    const { transactions } = this.settings;
    return transactions !== undefined && readsWait(transactions) && !hasTransactions(workload);
  }

  promiseFor(workload: string, options: unknown): string | undefined {
    const setup = setupOf(this.settings.transactions, workload, options);
    if (setup !== undefined) return promiseOf(setup);
    if (this.mayLagIn(workload)) return LAGGING;
    if (this.mayBeStaleIn(workload) && this.canPromise(workload, EVENTUAL)) return EVENTUAL;
    return undefined;
  }

  /** Monotonic reads hide the writes that a failover loses, so the first workload should be one that shows them. */
  showingLossesFirst(workloads: readonly string[]): readonly string[] {
    const showing = workloads.filter((workload) => !this.mayLagIn(workload));
    const hiding = workloads.filter((workload) => this.mayLagIn(workload));
    return [...showing.toReversed(), ...hiding];
  }
}

/** Logs in with the account that `inspect` found. The plan has only its position, so it is looked up once more. */
class Logins {
  #account: Account | undefined;
  #lookup: Promise<readonly Account[]> | undefined;

  constructor(
    private readonly database: SqlDatabase<Server>,
    private readonly position: number,
  ) {}

  async at(node: Node, nodes: readonly Node[]): Promise<Login> {
    this.#account ??= (await this.#lookUp(nodes))[this.position];
    if (this.#account === undefined) throw new Error('the variables for the login have changed since the first run');
    return { ...node.endpoint('client'), ...this.#account };
  }

  /** A lookup reads files on every node, which is slow on Kubernetes. Concurrent logins therefore share one. */
  #lookUp(nodes: readonly Node[]): Promise<readonly Account[]> {
    this.#lookup ??= accountsOf(this.database, nodes).finally(() => (this.#lookup = undefined));
    return this.#lookup;
  }
}

/** Whether a crash or a failover may lose acknowledged writes, so that a run should look for that first. */
function mayLoseWrites({ crashCure, lagging, hasPrimary, failover }: Settings): boolean {
  const byCrash = crashCure !== undefined && lagging !== 'replicas';
  const byFailover = hasPrimary && failover && lagging !== 'all';
  return byCrash || byFailover;
}

/** Which faults the servers bear, and how long they need to notice one and to recover. Later fields override. */
function faultTraits(settings: Settings) {
  const { durable, hasPrimary, failover, detectionMs, survivesPower, transactions } = settings;
  const losesCommits = settings.crashCure !== undefined;
  const dependsOnManager = failover && hasPrimary && survivesPower === true;
  const isGalera = transactions?.syncWait !== undefined;
  return {
    durable: durable || losesCommits,
    // Crash recovery can be slow, and a MySQL replica waits a minute before it connects again.
    recoveryMs: Math.max(90_000, 3 * (detectionMs ?? 0)),
    unbearable: DAMAGE,
    onlyIfNamed: {
      ...(losesCommits && { kill: VOLATILE, terminate: VOLATILE, memory: VOLATILE, disk: VOLATILE }),
      ...(dependsOnManager && { power: MANAGED }),
      ...(failover && { race: NO_TERMS }),
      ...(settings.compatible && { ...unknownSurvival(settings.compatible, ['power']), race: NO_TERMS }),
    },
    ...(settings.needsBootstrap === true && GROUP),
    ...(isGalera && GALERA_LOGS),
    ...(settings.expels === true && EXPELLING),
    ...(detectionMs !== undefined && { detectionMs }),
  } satisfies Partial<DeployedSystem>;
}

async function requireOneCluster(
  database: SqlDatabase<Server>,
  { compatible }: Settings,
  logins: Logins,
  nodes: readonly Node[],
  signal: AbortSignal,
): Promise<void> {
  const describe = async (node: Node) => describeAt(database, node, await logins.at(node, nodes), signal);
  const servers = await Promise.all(nodes.map(describe));
  if (compatible === undefined) database.topology(servers);
  else compatibleTopology(servers);
}

function dialectOf({ dialect, leadsGroup }: SqlDatabase<Server>, { needsBootstrap }: Settings): Dialect {
  return needsBootstrap === true && leadsGroup !== undefined ? { ...dialect, isPrimary: leadsGroup } : dialect;
}

function tableOptions(settings: Settings, reads: Reads, run: Run): TableOptions {
  const setup = setupOf(settings.transactions, run.workload, run.systemOptions);
  return {
    isolation: setup?.isolation,
    flushesReads: settings.showsEarly === true && needsDurableReads(reads, run),
    asyncCommits: hasAsyncCommits(setup, settings.failover, run, run.cluster),
  };
}

/** Whether a fault could take back what a read has seen, although the run's promise forbids that. */
function needsDurableReads(reads: Reads, run: Run): boolean {
  if (reads.mayLagInRun(run) || run.promise === EVENTUAL) return false;
  return run.nemeses.length > 0;
}

async function describeAt(database: SqlDatabase<Server>, node: Node, login: Login, signal: AbortSignal) {
  const label = labelOf(node);
  using session = new SqlSession(database.dialect.driver, () => login);
  try {
    return { ...(await describeAny(database, session.until(signal))), label };
  } catch (cause) {
    throw cause instanceof FaultlineError ? cause : new Error(`${label}: ${messageOf(cause)}`, { cause });
  }
}

/** The accounts of other products come last, so that they do not change the position of any other. */
async function accountsOf(
  database: SqlDatabase<Server>,
  nodes: readonly Node[],
  includesOtherProducts = true,
): Promise<readonly Account[]> {
  const others = includesOtherProducts && nodes.every(isContainer) ? database.protocol.accounts : [];
  const suggested = [...(await database.accounts(nodes)), ...others];
  const distinct = new Map(suggested.map((account) => [JSON.stringify(account), account]));
  return [...distinct.values()];
}

/** Finds an account that every server accepts. A replica has its primary's accounts, whatever its own variables say. */
async function logIn(database: SqlDatabase<Server>, nodes: readonly Node[], signal: AbortSignal, isNamed: boolean) {
  // The rejection to report is that of the account that most servers accept.
  let closest: { readonly score: number; readonly message: string } | undefined;
  for (const [index, account] of (await accountsOf(database, nodes, isNamed)).entries()) {
    const { servers, rejection } = await tryAccount(database, nodes, account, signal);
    if (rejection === undefined) return { servers, account: index, hasDatabase: account.database !== undefined };
    const score = rejection.lacksTls ? -1 : servers.length;
    if (closest === undefined || score > closest.score) closest = { score, message: rejection.message };
  }
  const { score = 0, message = 'found no account' } = closest ?? {};
  // Not a usage error, because the account may not have reached a replica yet.
  if (score > 0) throw new FaultlineError('login', `${message}, but another node accepts it`, { hint: CHOOSE_NODES });
  const variables = database.variables[nodes.some(isContainer) ? 'container' : 'address'];
  throw refusal(message, `Set ${variables}, or log in with your own client file (--client).`);
}

/** Returns the servers that accept an account, and the last rejection if there is one. Other errors are thrown. */
async function tryAccount(
  database: SqlDatabase<Server>,
  nodes: readonly Node[],
  account: Account,
  signal: AbortSignal,
) {
  const servers: Labeled<Server>[] = [];
  let rejection: { readonly message: string; readonly lacksTls: boolean } | undefined;
  for (const node of nodes) {
    try {
      servers.push(await describeAt(database, node, { ...node.endpoint('client'), ...account }, signal));
    } catch (error) {
      const isTlsProblem = account.tls !== undefined && TLS_PROBLEM.test(messageOf(error));
      const isBadLogin = database.badLogins.test(codeOf(error)) || LOGIN_FAILED.test(messageOf(error));
      if (!isTlsProblem && !isBadLogin) throw error;
      rejection = { message: `cannot log in as ${account.user} to ${messageOf(error)}`, lacksTls: !isBadLogin };
    }
  }
  return { servers, rejection };
}
