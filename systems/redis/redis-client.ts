import {
  EVENTUAL,
  messageOf,
  NO_REPLICA,
  READ_REPLICA,
  waitUntil,
  type Call,
  type Client,
  type ClientAdapter,
  type ClientContext,
  type Endpoint,
  type Node,
  type Outcome,
  type Run,
} from '../../src/internal.js';
import { RedisConnection, type Exchange } from './connection.js';
import { needsOlder, operationOf, OPERATIONS, outcomeOf, type RedisOperation } from './operations.js';
import { redisOptions, type RedisOptions } from './redis-options.js';
import { ReplyError, type Reply } from './resp.js';
import { acceptsWrites, ASK_MASTER, beliefIn, viewOf, type Belief } from './status.js';

/** Timeout for asking a sentinel for the master, in milliseconds. */
const SENTINEL_MS = 500;
/** Timeout for asking the servers which of them is the master, in milliseconds. */
const CLAIM_MS = 2000;
/** Time allowed for all replicas to connect to the master after startup, in milliseconds. */
const FOLLOWING_MS = 15_000;
/** Members of a cluster can point at each other for a moment after a failover. */
const MAX_REDIRECTIONS = 3;

/**
 * Clients that ask a sentinel for the master before each operation. Half of them use only their own node's sentinel,
 * like a colocated application. The others rotate through all sentinels and follow the newest configuration. A read
 * meant for the master fails if it reaches a replica. Commands are never resent.
 */
export const redisClients: ClientAdapter = {
  operations: OPERATIONS,
  takesLongKeys: () => true,
  open: async (context, run) =>
    new RedisClient(context.node, run, redisOptions.parse(run.systemOptions), routesOf(context, run)),
  setup: async (run, signal) => {
    const followed = async (): Promise<boolean> => {
      const views = await Promise.all(run.cluster.nodes.map((node) => viewOf(node, run, signal)));
      return views.every(
        (view) => view !== undefined && view.belief !== undefined && (view.role === 'master' || view.following),
      );
    };
    await waitUntil('replication from the master', followed, {
      clock: run.clock,
      timeoutMs: FOLLOWING_MS,
      intervalMs: 50,
      signal,
    });
  },
};

type Commands = readonly (readonly string[])[];

export interface Server {
  readonly endpoint: Endpoint;
  /** The AUTH command, if the server needs one. */
  readonly login?: readonly string[] | undefined;
}

/** How a client finds and reaches the master. */
interface Routes {
  /** The nodes whose sentinels the client asks, in turn. */
  readonly advisers: readonly Node[];
  readonly askMaster: readonly string[];
  /** Set if the client's own node has no data, so that even a read that may lag goes to the master. */
  readonly isAtSentinel?: boolean;
  beliefIn(reply: Reply | undefined, adviser: Node): Belief | undefined;
  /** Finds the master if no sentinel names it. */
  claimant?(signal: AbortSignal): Promise<Node | undefined>;
  /** Only in a cluster: finds the node to which a MOVED or ASK points. */
  readonly redirected?:
    | ((from: Node, how: 'moved' | 'ask', slot: number, signal: AbortSignal) => Promise<Node | undefined>)
    | undefined;
  reach(node: Node, port: string, signal: AbortSignal): Promise<Server>;
}

function routesOf({ node, thread }: ClientContext, run: Run): Routes {
  const { nodes } = run.cluster;
  const rotates = Math.floor(thread / nodes.length) % 2 === 1;
  return {
    advisers: rotates ? nodes.map((_, i) => nodes[(node.index + i) % nodes.length] ?? node) : [node],
    askMaster: ASK_MASTER,
    beliefIn: (reply) => beliefIn(reply, run),
    reach: async (target, port) => ({ endpoint: target.endpoint(port) }),
  };
}

/** Reads an error such as `MOVED 3999 127.0.0.1:6381`. */
function redirectionIn(reply: Reply | undefined): { how: 'moved' | 'ask'; slot: number } | undefined {
  if (!(reply instanceof ReplyError)) return undefined;
  const { code, message } = reply;
  return code === 'moved' || code === 'ask' ? { how: code, slot: Number(message.split(' ')[1]) } : undefined;
}

export class RedisClient implements Client {
  readonly #run: Run;
  readonly #home: Node;
  readonly #options: RedisOptions;
  readonly #routes: Routes;
  readonly #connections = new Map<string, RedisConnection>();
  #asked = 0;
  #isOld = false;
  #belief: Belief | undefined;
  #claimant: Node | undefined;

  constructor(home: Node, run: Run, options: RedisOptions, routes: Routes) {
    this.#run = run;
    this.#home = home;
    this.#options = options;
    this.#routes = routes;
  }

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const outcome = await this.#perform(call, signal);
    if (outcome.type !== 'ok' && outcome.error.code !== 'cas-mismatch') this.#claimant = undefined;
    return outcome;
  }

  async #perform(call: Call, signal: AbortSignal): Promise<Outcome> {
    const operation = operationOf(this.#run.workload, call);
    const isOfReplica = call.f === READ_REPLICA;
    if (isOfReplica && this.#routes.isAtSentinel === true) return { type: 'fail', error: { code: NO_REPLICA } };
    const readsAtHome = isOfReplica || (operation.readOnly && this.#mayReadAtHome);
    const target = readsAtHome ? this.#home : await this.#master(signal);
    if (target === undefined) return { type: 'fail', error: { code: 'no-master', message: 'no master was found' } };

    const inCluster = this.#routes.redirected !== undefined;
    const preface = inCluster && readsAtHome ? [['READONLY']] : [];
    const commands = this.#commandsFor(operation, readsAtHome);
    const { server, exchange } = await this.#deliver(target, commands, signal, preface);
    const isTooOld = exchange.kind === 'answered' && needsOlder(exchange.replies[0]);
    if (isTooOld && !this.#isOld) {
      this.#isOld = true;
      return this.#perform(call, signal);
    }

    const outcome = this.#outcomeOf(operation, readsAtHome, server, exchange);
    const namesNode = inCluster || server !== this.#home;
    return namesNode ? { ...outcome, node: server.name } : outcome;
  }

  /** Whether reads may lag behind, and the client's own node has data. */
  get #mayReadAtHome(): boolean {
    const mayLag = this.#options.reads === 'own' || this.#run.promise === EVENTUAL;
    return mayLag && this.#routes.isAtSentinel !== true;
  }

  /** The operation's command, followed by the one that confirms its result, if it needs that. */
  #commandsFor({ command: usual, older = usual, readOnly }: RedisOperation, readsAtHome: boolean): Commands {
    const { wait, waitMs } = this.#options;
    const command = this.#isOld ? older : usual;
    if (readsAtHome) return [command];
    // A replica rejects writes but serves reads, so the client must check the role after a read.
    if (readOnly) return [command, ['ROLE']];
    if (wait === 0) return [command];
    return [command, ['WAIT', String(wait), String(waitMs)]];
  }

  #outcomeOf(operation: RedisOperation, readsAtHome: boolean, server: Node, exchange: Exchange): Outcome {
    if (exchange.kind !== 'answered') {
      const { kind, code, message } = exchange;
      const hadNoEffect = kind === 'not-sent' || operation.readOnly;
      return { type: hadNoEffect ? 'fail' : 'info', error: { code, message } };
    }
    const outcome = outcomeOf(operation, exchange.replies, this.#options);
    const mustBeMaster = outcome.type === 'ok' && operation.readOnly && !readsAtHome;
    if (!mustBeMaster) return outcome;
    if (acceptsWrites(exchange.replies[1])) return outcome;
    return { type: 'fail', error: { code: 'not-master', message: `${server.name} is a replica, not the master` } };
  }

  /** Deletes a key, and rejects unless that is confirmed. */
  async remove(key: string, signal: AbortSignal): Promise<void> {
    const { exchange } = await this.#deliver((await this.#master(signal)) ?? this.#home, [['DEL', key]], signal);
    if (exchange.kind !== 'answered') throw new Error(exchange.message);
    const [reply] = exchange.replies;
    if (reply instanceof ReplyError) throw new Error(reply.message);
  }

  /**
   * Sends commands, and follows a cluster's redirections of the first. Those prove that it was not executed; nothing
   * else makes it go out again. The replies to `preface` are dropped.
   */
  async #deliver(
    server: Node,
    commands: Commands,
    signal: AbortSignal,
    preface: Commands = [],
    hops = 0,
  ): Promise<{ server: Node; exchange: Exchange }> {
    const exchange = await this.#exchange(server, 'redis', [...preface, ...commands], signal);
    if (exchange.kind !== 'answered') return { server, exchange };
    const replies = exchange.replies.slice(preface.length);
    const answered = { server, exchange: { kind: 'answered' as const, replies } };
    const redirection = hops < MAX_REDIRECTIONS ? redirectionIn(replies[0]) : undefined;
    if (redirection === undefined) return answered;
    const { how, slot } = redirection;
    const next = await this.#routes.redirected?.(server, how, slot, signal);
    if (next === undefined) return answered;
    if (how === 'moved') this.#claimant = next;
    return this.#deliver(next, commands, signal, how === 'ask' ? [['ASKING']] : [], hops + 1);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.#connections.values()) connection[Symbol.dispose]();
  }

  /** Asks the next sentinel for the master, but keeps an earlier answer if it had a newer configuration. */
  async #master(signal: AbortSignal): Promise<Node | undefined> {
    const routes = this.#routes;
    const adviser = routes.advisers[this.#asked++ % routes.advisers.length];
    if (adviser !== undefined) {
      const inTime = this.#run.clock.within(SENTINEL_MS, signal);
      const exchange = await this.#exchange(adviser, 'sentinel', [routes.askMaster], inTime);
      const heard = exchange.kind === 'answered' ? routes.beliefIn(exchange.replies[0], adviser) : undefined;
      if (heard !== undefined && heard.epoch >= (this.#belief?.epoch ?? 0)) this.#belief = heard;
      // The sentinel knows the new master by an address that belongs to no node.
      if (exchange.kind === 'answered' && heard === undefined && routes.claimant !== undefined)
        this.#belief = undefined;
    }
    if (this.#belief?.master !== undefined) return this.#belief.master;
    this.#claimant ??= await routes.claimant?.(this.#run.clock.within(CLAIM_MS, signal));
    return this.#claimant;
  }

  async #exchange(node: Node, port: string, commands: Commands, signal: AbortSignal): Promise<Exchange> {
    const server = await this.#routes.reach(node, port, signal).catch(messageOf);
    if (typeof server === 'string') return { kind: 'not-sent', code: 'not-connected', message: server };
    const place = `${node.name} ${server.endpoint.host}:${server.endpoint.port}`;
    const connection = this.#connections.get(place) ?? new RedisConnection(server.endpoint, server.login);
    this.#connections.set(place, connection);
    return connection.exchange(commands, signal);
  }
}
