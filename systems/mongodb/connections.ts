import { setMaxListeners } from 'node:events';
import type { ClientSession, Document, MongoClient } from 'mongodb';
import { z } from 'zod';
import { failed, heeding, isRecord, realClock, stretched, type Node } from '../../src/internal.js';
import { httpUrlOf } from '../deployed.js';
import { refusalByMember, rethrow, type Refusal } from './errors.js';

const CONNECT_MS = 5000;
const SELECT_MS = 3000;

export interface Account {
  /** The database that gets the run's collection. */
  readonly database: string;
  readonly login?: { readonly auth: { username: string; password: string }; readonly authSource: string };
}

/** Sends one command once. It goes to the account's database unless another is named. */
export type Send = (command: Document, database?: string) => Promise<Document>;

/** The documents in the reply to a query. */
export function batchOf(reply: Document): readonly Document[] {
  return (reply['cursor'] as { firstBatch: Document[] }).firstBatch;
}

export interface Session {
  until(signal: AbortSignal): Send;
  /** Returns the number for a new transaction. */
  nextNumber(): bigint;
}

/** How far a causally consistent session has come. */
export type Position = Pick<ClientSession, 'clusterTime' | 'operationTime'>;

const names = z.array(z.string()).default([]);
const yes = z.boolean().default(false);
const helloSchema = z.object({
  ismaster: yes,
  secondary: yes,
  arbiterOnly: yes,
  hidden: yes,
  /** True until a member has the configuration of its set. */
  isreplicaset: yes,
  setName: z.string().optional(),
  me: z.string().optional(),
  primary: z.string().optional(),
  /** The members that can be elected. */
  hosts: names,
  passives: names,
  arbiters: names,
  secondaryDelaySecs: z.number().optional(),
  /** The name of the same delay in a reply to `isMaster`. */
  slaveDelay: z.number().optional(),
  /** A primary's term, in hexadecimal digits of a fixed length. */
  electionId: z.coerce.string().default(''),
  msg: z.string().optional(),
  configsvr: z.number().optional(),
  /** Only DocumentDB has this field. */
  internal: z.unknown().optional(),
});
export type Hello = z.infer<typeof helloSchema>;

/**
 * Direct connections to the nodes. The driver neither routes nor repeats a command, so each answer comes from a known
 * node, and the members' own names for each other need not resolve here.
 */
export class Connections implements AsyncDisposable {
  readonly #clients = new Map<string, MongoClient>();
  #isClosed = false;

  constructor(
    private readonly account: Account = { database: 'admin' },
    private readonly refusalOf: Refusal = refusalByMember,
  ) {}

  /** Asks for a node's role without a login, because an arbiter has no accounts. */
  async hello(node: Node, signal: AbortSignal): Promise<Hello> {
    // All nodes are asked at once, with the same signal.
    setMaxListeners(0, signal);
    const client = await this.#clientAt(node, undefined);
    return helloSchema.parse(await heeding(signal, client.db('admin').command({ isMaster: 1 }, { signal })));
  }

  /** Returns undefined if the server demands a login for that, as MongoDB does since 8.1. */
  async buildInfo(node: Node, signal: AbortSignal): Promise<Document | undefined> {
    const client = await this.#clientAt(node, undefined);
    return heeding(signal, client.db('admin').command({ buildInfo: 1 }, { signal })).catch((error: unknown) => {
      if (isRecord(error) && error['name'] === 'MongoServerError') return undefined;
      throw error;
    });
  }

  /** Runs commands in one session. A `position` is passed on to the node, and then advanced. */
  async inSession<T>(node: Node, work: (session: Session) => Promise<T>, position: Position = {}): Promise<T> {
    const client = await this.#clientAt(node, this.account.login);
    const session = client.startSession({ causalConsistency: false });
    if (position.clusterTime !== undefined) session.advanceClusterTime(position.clusterTime);
    const until: Session['until'] =
      (signal) =>
      async (command, database = this.account.database) => {
        const fail = (error: unknown): never => {
          // The server may still be working in this session, and would make its next user wait.
          if (signal.aborted) session.serverSession.isDirty = true;
          return rethrow(error, command, this.refusalOf);
        };
        const reply = await heeding(signal, client.db(database).command(command, { session, signal })).catch(fail);
        const [refused] = (reply['writeErrors'] ?? []) as { code: number; errmsg: string }[];
        if (refused !== undefined)
          fail(Object.assign(new Error(refused.errmsg), { name: 'MongoServerError', code: refused.code }));
        const time = reply['operationTime'] as Position['operationTime'];
        if (time !== undefined && (position.operationTime?.lessThan(time) ?? true))
          Object.assign(position, { operationTime: time, clusterTime: reply['$clusterTime'] as unknown });
        return reply;
      };
    try {
      return await work({ until, nextNumber: () => BigInt(++session.serverSession.txnNumber) });
    } finally {
      await session.endSession();
    }
  }

  at(node: Node, signal: AbortSignal, position?: Position): Send {
    return (command, database) => this.inSession(node, (session) => session.until(signal)(command, database), position);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    // Connections exist outside runs too, and never in a simulation.
    const limit = realClock().within(CONNECT_MS);
    await Promise.allSettled([...this.#clients.values()].map((client) => heeding(limit, client.close())));
  }

  async #clientAt(node: Node, login: Account['login']): Promise<MongoClient> {
    const { MongoClient } = await import('mongodb');
    if (this.#isClosed) throw failed('not-connected', 'the connections are closed');
    const url = httpUrlOf(node.endpoint('client')).replace('http', 'mongodb');
    const key = `${url} ${login !== undefined}`;
    const client =
      this.#clients.get(key) ??
      new MongoClient(url, {
        appName: 'faultline',
        directConnection: true,
        retryReads: false,
        retryWrites: false,
        maxPoolSize: 0,
        connectTimeoutMS: stretched(CONNECT_MS),
        serverSelectionTimeoutMS: stretched(SELECT_MS),
        ...login,
      });
    this.#clients.set(key, client);
    return client;
  }
}
