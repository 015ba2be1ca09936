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

/** A sentinel that does not say within so long who is the master is passed over, milliseconds. */
const SENTINEL_MS = 500;
/** All replicas follow the master within so long after the start, milliseconds. */
const FOLLOWING_MS = 15_000;

/**
 * Clients that ask a sentinel before each operation who is the master, and talk to that. Half of them believe the
 * sentinel of their own node, as an application beside it would; the other half go round all sentinels and keep to the
 * newest configuration they have heard of. What a server answers that is no master is not taken for a read. Nothing is
 * ever sent twice.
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
    await waitUntil('all replicas to follow the master', followed, {
      clock: run.clock,
      timeoutMs: FOLLOWING_MS,
      intervalMs: 50,
      signal,
    });
  },
};

/** By the answer to ROLE, whose first word it is. */
function isMaster(role: Reply | undefined): boolean {
  return Array.isArray(role) && (role as readonly Reply[])[0] === 'master';
}

class RedisClient implements Client {
  readonly #run: Run;
  readonly #home: Node;
  readonly #options: RedisOptions;
  /** Whose sentinels it asks, in turn. */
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
      return { type: 'fail', error: { code: 'no-master', message: 'no sentinel said who is the master' } };
    const { wait, waitMs } = this.#options;
    // A replica refuses changes by itself; whether it is one that a read went to, a client has to ask.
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
          message: `${server.name} is a replica, though a sentinel said that it is the master`,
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

  /** The master by what the next sentinel says, or by what an earlier one said of a newer configuration. */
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
