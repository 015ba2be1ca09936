import {
  BATCH,
  changesData,
  defineClient,
  EVENTUAL,
  failed,
  isUsageError,
  labelOf,
  messageOf,
  NS_PER_S,
  READ_REPLICA,
  retry,
  SCAN,
  type Call,
  type Client,
  type ClientAdapter,
  type Node,
  type Run,
} from '../../src/internal.js';
import { refusal, removeData, withClients } from '../deployed.js';
import { pausingOnce } from './pause.js';
import { refuseSplitReads } from './read-routes.js';
import { codeOf, SqlSession, type Driver, type Login, type Sql, type Transaction } from './session.js';

const SETUP_MS = 90_000;

/** The table of one run. It has the columns `name` and `value`. */
export interface Table {
  readonly name: string;
  /** Throws a usage error if creating the table would do harm. */
  check?(sql: Sql): Promise<void>;
  /** Statements that can be repeated. */
  readonly create: readonly string[];
  /** Whether `create` also inserts rows, all at once. */
  readonly hasRows?: boolean;
  readonly drop: string;
  /** Whether its transactions may pause after their first statement. */
  readonly pauses?: boolean;
  /** An operation with several statements that belong together runs them in `transaction`. */
  perform(sql: Sql, call: Call, transaction: Transaction, onlyReads: boolean): Promise<unknown>;
}

/** What differs between the SQL databases. */
export interface Dialect {
  /** Loads the driver's package. */
  readonly driver: () => Promise<Driver>;
  readonly operations: readonly string[];
  /** The codes of errors after which a statement has not taken effect and never will. */
  readonly refusals: RegExp;
  /** The codes of errors that mean a missing privilege. */
  readonly denials: RegExp;
  isPrimary(sql: Sql): Promise<boolean>;
  /** An expression that tells servers apart. */
  readonly identity: string;
  /** The statements that start a transaction at a level, without changing the level of later ones. */
  begin(level: string): readonly string[];
}

/** A node's claim to be the primary, and when a client heard it. */
export interface Claim {
  readonly node: Node;
  readonly term: number;
  readonly timeNs: number;
}

export interface Servers {
  readonly dialect: Dialect;
  loginAt(node: Node, nodes: readonly Node[]): Login | Promise<Login>;
  table(name: string, run: Run): Table;
  /** If present, only one node accepts writes, and this is called whenever a client finds it. */
  readonly onPrimary?: ((claim: Claim) => void) | undefined;
  /** Called if a client has asked these nodes since `sinceNs`, and none has answered as the primary. */
  readonly onNoPrimary?: ((nodes: readonly Node[], sinceNs: number) => void) | undefined;
  /** Whether only the first node has the table, so that all clients use that one. */
  readonly usesFirstNode?: boolean;
  /** Set for another product, which need not keep a statement atomic if its rows are on several shards. */
  readonly mayBeSharded?: boolean;
  /** Asks a primary for a number that grows with each failover. */
  readonly termOf?: ((sql: Sql) => Promise<number>) | undefined;
  /** Whether each node answers reads from its own copy, which may lag behind. Under `eventual` it usually does. */
  lags?(run: Run): boolean;
  /** Set if even the reads at the primary are only eventually consistent. They then stay there under that promise. */
  readonly primaryMayLag?: boolean;
  /** Whether each node answers reads, although only the primary accepts writes and no node lags. */
  readsEverywhere?(run: Run): boolean;
  /** Whether the run's promise holds only if its node is really one server, and no proxy for several. */
  needsOneServer?(run: Run): boolean;
}

export function tableName(runId: string): string {
  return `faultline_${runId.toLowerCase().replace(/\W/g, '_').slice(-50)}`;
}

/** Clients that work on a table of their own, which exists only during the run. */
export function sqlClients(servers: Servers): ClientAdapter {
  const { operations, refusals } = servers.dialect;
  const perform = (router: Router, call: Call, signal: AbortSignal) => router.perform(call, signal);
  /** The runs that may have a table. */
  const started = new Set<string>();
  return {
    operations,
    withholds: (f) => {
      if (f === SCAN || f === BATCH) return servers.mayBeSharded === true;
      // Without a primary, the nodes may be mere gateways to the same copy.
      return f === READ_REPLICA && (servers.usesFirstNode === true || servers.onPrimary === undefined);
    },
    takesLongKeys: () => true,
    // A primary that restarts shows the commits that were still waiting for a standby.
    hasDirtyReads: () => servers.primaryMayLag === true,
    pauses: (run) => servers.table(tableName(run.id), run).pauses === true,
    setup: (run, signal) => createTable(servers, run, run.clock.within(SETUP_MS, signal), () => started.add(run.id)),
    teardown: async (run) => {
      if (started.delete(run.id)) await dropTable(servers, run);
    },
    open: async (context, run, opening): Promise<Client> => {
      const [first = context.node] = nodesWithTable(servers, run);
      const router = new Router(servers, run, servers.usesFirstNode === true ? first : context.node);
      const client = await defineClient({
        routes: false,
        connect: () => router,
        operations: Object.fromEntries(operations.map((name) => [name, perform])),
        isDefinite: (error) => refusals.test(codeOf(error)),
      }).open(context, run, opening);
      return {
        invoke: async (call, signal) => {
          // After a crash, a replica replays its log from an earlier point, so its reads are monotonic only within
          // one connection. An unknown outcome ends the session in the history as well.
          if (router.hasLostSession) return { type: 'info', error: { code: 'connection-lost' } };
          return { ...(await client.invoke(call, signal)), node: router.asked.name };
        },
        [Symbol.asyncDispose]: async () => router[Symbol.dispose](),
      };
    },
  };
}

function nodesWithTable({ usesFirstNode }: Servers, { cluster }: Run): readonly Node[] {
  return withClients(cluster.nodes).slice(0, usesFirstNode === true ? 1 : undefined);
}

/** Sends the statements of one client to its own node or to the primary. */
class Router implements Disposable {
  readonly table: Table;
  readonly own: SqlSession;
  /** The node that got the last call. */
  asked: Node;
  readonly #lags: boolean;
  readonly #readsAtOwn: boolean;
  readonly #candidates: readonly Candidate[];
  #primary: Candidate | undefined;
  #confirmedAt = 0;
  #hasUsedOwn = false;

  constructor(
    private readonly servers: Servers,
    private readonly run: Run,
    private readonly node: Node,
  ) {
    const nodes = withClients(run.cluster.nodes);
    const sessionAt = (each: Node) => new SqlSession(servers.dialect.driver, () => servers.loginAt(each, nodes));
    this.table = servers.table(tableName(run.id), run);
    this.own = sessionAt(node);
    this.asked = node;
    this.#lags = (run.promise === EVENTUAL && servers.primaryMayLag !== true) || servers.lags?.(run) === true;
    this.#readsAtOwn = this.#lags || servers.readsEverywhere?.(run) === true;
    this.#candidates = nodesWithTable(servers, run).map((each) => ({ node: each, session: sessionAt(each) }));
  }

  get hasLostSession(): boolean {
    return this.#lags && this.#hasUsedOwn && !this.own.isOpen;
  }

  async perform(call: Call, signal: AbortSignal): Promise<unknown> {
    this.asked = this.node;
    const onlyReads = !changesData(call, this.run.operations);
    // A long reader would keep a PostgreSQL standby from replaying its log.
    const isLocal = this.#readsAtOwn && onlyReads && call.pauseMs === undefined;
    const session = isLocal || call.f === READ_REPLICA ? this.own : await this.writer(signal);
    const transaction: Transaction = (work, ...parts) =>
      session.transaction(signal, (sql) => work(this.#paced(sql, call, signal)), ...parts);
    const result = await this.table.perform(session.until(signal), call, transaction, onlyReads);
    this.#hasUsedOwn ||= session === this.own;
    return result;
  }

  /** Returns the session for writes. The role of its node is confirmed once a second and for each new connection. */
  async writer(signal: AbortSignal): Promise<SqlSession> {
    const { onPrimary } = this.servers;
    if (onPrimary === undefined) return this.own;
    const now = this.run.clock.now();
    const last = this.#primary?.session.isOpen === true ? this.#primary : undefined;
    let primary = last;
    if (primary === undefined || now - this.#confirmedAt > NS_PER_S) {
      this.#primary = undefined;
      const { term, ...found } = await this.#findPrimary(last === undefined ? this.#candidates : [last], signal);
      this.#primary = primary = found;
      this.#confirmedAt = now;
      onPrimary({ node: found.node, term, timeNs: now });
    }
    this.asked = primary.node;
    return primary.session;
  }

  [Symbol.dispose](): void {
    this.own[Symbol.dispose]();
    for (const { session } of this.#candidates) session[Symbol.dispose]();
  }

  #paced(sql: Sql, { pauseMs }: Call, signal: AbortSignal): Sql {
    return pauseMs === undefined ? sql : pausingOnce(sql, pauseMs, (ms) => this.run.clock.sleep(ms, signal));
  }

  async #findPrimary(candidates: readonly Candidate[], signal: AbortSignal): Promise<Candidate & { term: number }> {
    const { dialect, termOf, onNoPrimary } = this.servers;
    const sinceNs = this.run.clock.now();
    const found = new AbortController();
    const answers = candidates.map(async (candidate) => {
      const sql = candidate.session.until(AbortSignal.any([signal, found.signal]));
      if (await dialect.isPrimary(sql)) return { ...candidate, term: (await termOf?.(sql)) ?? 0 };
      throw new Error('it is a replica');
    });
    try {
      return await Promise.any(answers);
    } catch (error) {
      const { errors } = error as AggregateError;
      const reasons = candidates.map(({ node }, i) => `${labelOf(node)}: ${messageOf(errors[i])}`);
      const asked = candidates.map(({ node }) => node);
      onNoPrimary?.(asked, sinceNs);
      throw failed('no-primary', reasons.join('; '));
    } finally {
      found.abort();
      await Promise.allSettled(answers);
    }
  }
}

interface Candidate {
  readonly node: Node;
  readonly session: SqlSession;
}

/** Creates the table and waits until it has reached every node. */
async function createTable(servers: Servers, run: Run, signal: AbortSignal, onSent: () => void): Promise<void> {
  for (const [i, node] of nodesWithTable(servers, run).entries()) {
    using router = new Router(servers, run, node);
    const { name, create, hasRows = false } = router.table;
    for (const statement of i === 0 ? create : [])
      await persist(`cannot create the table ${name}`, servers, run, signal, async () => {
        const sql = (await router.writer(signal)).until(signal);
        await router.table.check?.(sql);
        await sql(statement).then(onSent, (error: unknown) => {
          if (!servers.dialect.denials.test(codeOf(error))) onSent();
          throw error;
        });
      });
    await persist(`the table ${name} did not reach ${labelOf(node)}`, servers, run, signal, async () => {
      const { rows } = await router.own.until(signal)(`SELECT 1 FROM ${name} LIMIT 1`);
      if (hasRows && rows.length === 0) throw new Error('it is still empty');
    });
    if (servers.needsOneServer?.(run) !== true) continue;
    const { driver, identity } = servers.dialect;
    const connect = () => new SqlSession(driver, () => servers.loginAt(node, withClients(run.cluster.nodes)));
    await persist(`cannot read the table ${name}`, servers, run, signal, () =>
      refuseSplitReads({ label: labelOf(node), table: name, identity, connect }, signal),
    );
  }
}

async function dropTable(servers: Servers, run: Run): Promise<void> {
  // The nodes of a bundled system are deleted anyway.
  if (run.cluster.nodes[0]?.instance === undefined) return;
  const drop = async (node: Node, signal: AbortSignal): Promise<void> => {
    using router = new Router(servers, run, node);
    await (await router.writer(signal)).until(signal)(router.table.drop);
  };
  await removeData(run, drop, tableName(run.id));
}

/** Repeats an attempt until it succeeds or is refused for good, or until the signal aborts. */
async function persist(
  problem: string,
  { dialect }: Servers,
  { clock }: Run,
  signal: AbortSignal,
  attempt: () => Promise<unknown>,
): Promise<void> {
  const explain = (cause: unknown): never => {
    if (isUsageError(cause)) throw cause;
    const message = `${problem}: ${messageOf(cause)}`;
    const hint = 'Use an account that may create tables. With --at, name its database in PGDATABASE or MYSQL_DATABASE.';
    throw dialect.denials.test(codeOf(cause)) ? refusal(message, hint) : new Error(message, { cause });
  };
  await retry(() => attempt().catch(explain), { clock, signal, pauseMs: 100 });
}
