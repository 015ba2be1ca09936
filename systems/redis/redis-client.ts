import {
  waitUntil,
  type Call,
  type Client,
  type ClientAdapter,
  type ClientContext,
  type Endpoint,
  type Node,
  type Outcome,
  type Run,
} from '../../src/index.js';
import { RedisConnection } from './connection.js';
import { operationOf, outcomeOf } from './operations.js';
import { redisOptions, type RedisOptions } from './redis-options.js';
import type { Reply } from './resp.js';
import { ASK_MASTER, beliefIn, viewOf, type Belief } from './status.js';

/** Timeout for asking a sentinel for the master, in milliseconds. */
const SENTINEL_MS = 500;
/** Time allowed for all replicas to connect to the master after startup, in milliseconds. */
const FOLLOWING_MS = 15_000;

/**
 * Clients that ask a sentinel for the master before each operation. Half of them use only their own node's sentinel,
 * like a colocated application. The others rotate through all sentinels and follow the newest configuration. A read
 * meant for the master fails if it reaches a replica. Commands are never resent.
 */
export const redisClients: ClientAdapter = {
  open: async (context, run) => new RedisClient(context, run, redisOptions.parse(run.systemOptions)),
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

/** Checks the first element of the reply to ROLE. */
function isMaster(role: Reply | undefined): boolean {
  return Array.isArray(role) && (role as readonly Reply[])[0] === 'master';
}

class RedisClient implements Client {
  readonly #run: Run;
  readonly #home: Node;
  readonly #options: RedisOptions;
  /** The nodes whose sentinels this client asks, in turn. */
  readonly #advisers: readonly Node[];
  readonly #connections = new Map<string, RedisConnection>();
  #asked = 0;
  #belief: Belief | undefined;

  constructor({ node, thread }: ClientContext, run: Run, options: RedisOptions) {
    const { nodes } = run.cluster;
    this.#run = run;
    this.#home = node;
    this.#options = options;
    this.#advisers =
      Math.floor(thread / nodes.length) % 2 === 1
        ? nodes.map((_, i) => nodes[(node.index + i) % nodes.length] ?? node)
        : [node];
  }

  async invoke(call: Call, signal: AbortSignal): Promise<Outcome> {
    const operation = operationOf(this.#run.workload, call);
    const atHome = operation.readOnly && this.#options.reads === 'own';
    const server = atHome ? this.#home : await this.#master(signal);
    if (server === undefined)
      return { type: 'fail', error: { code: 'no-master', message: 'no sentinel named a master' } };
    const { wait, waitMs } = this.#options;
    // A replica rejects writes but serves reads, so the client must check the role after a read.
    const more = operation.readOnly
      ? atHome
        ? []
        : [['ROLE']]
      : wait === 0
        ? []
        : [['WAIT', String(wait), String(waitMs)]];
    const exchange = await this.#connection(server.endpoint('redis')).exchange([operation.command, ...more], signal);
    const at = server === this.#home ? {} : { node: server.name };
    if (exchange.kind === 'answered') {
      const outcome = outcomeOf(operation, exchange.replies, this.#options);
      if (outcome.type !== 'ok' || !operation.readOnly || atHome || isMaster(exchange.replies[1]))
        return { ...outcome, ...at };
      return {
        type: 'fail',
        error: {
          code: 'not-master',
          message: `${server.name} is a replica, although a sentinel named it as the master`,
        },
        ...at,
      };
    }
    const { kind, code, message } = exchange;
    return { type: kind === 'not-sent' || operation.readOnly ? 'fail' : 'info', error: { code, message }, ...at };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.#connections.values()) connection[Symbol.dispose]();
  }

  /** Asks the next sentinel for the master, but keeps an earlier answer if it had a newer configuration. */
  async #master(signal: AbortSignal): Promise<Node | undefined> {
    const adviser = this.#advisers[this.#asked++ % this.#advisers.length] ?? this.#home;
    const exchange = await this.#connection(adviser.endpoint('sentinel')).exchange(
      [ASK_MASTER],
      this.#run.clock.within(SENTINEL_MS, signal),
    );
    const heard = exchange.kind === 'answered' ? beliefIn(exchange.replies[0], this.#run) : undefined;
    if (heard !== undefined && heard.epoch >= (this.#belief?.epoch ?? 0)) this.#belief = heard;
    return this.#belief?.master;
  }

  #connection(endpoint: Endpoint): RedisConnection {
    const place = `${endpoint.host}:${endpoint.port}`;
    const connection = this.#connections.get(place) ?? new RedisConnection(endpoint);
    this.#connections.set(place, connection);
    return connection;
  }
}
