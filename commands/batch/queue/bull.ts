/** The only file that knows BullMQ and the drivers under it. */
import { randomUUID } from 'node:crypto';
import type * as BullMQ from 'bullmq';
import type * as IORedis from 'ioredis';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { redactor } from '../../../src/secrets/passwords.js';
import { realClock, wallClock } from '../../../src/time/clock.js';
import { notice, type CliContext } from '../../../runner/shared/context.js';
import { formatDuration, printable } from '../../../runner/shared/text.js';
import type { QueueAddress } from './address.js';
import { loadPeers } from './packages.js';
import { Patience, RETRY_MS } from './patience.js';

type Bull = typeof BullMQ;

/** The default of --worker-timeout. */
export const WORKER_TIMEOUT_MS = 30_000;
/** The time limit for connecting, and for each request. */
const REQUEST_MS = 8000;
/** The number of jobs in one request. */
const SLICE = 1000;
/** A job fails once more workers than this have vanished with it. */
const MAX_STALLS = 2;

/** A job that this process has taken. Its lock is renewed until it is ended in one of these ways. */
export interface TakenJob {
  readonly data: unknown;
  answer(value: unknown): Promise<void>;
  fail(reason: string): Promise<void>;
  giveBack(): Promise<void>;
}

export interface QueueState {
  /** The number of jobs that wait or are being done. */
  readonly open: number;
  /** The ids of the jobs that were answered or have failed. */
  readonly ended: readonly string[];
}

interface Driver {
  readonly connection: unknown;
  readonly factory: unknown;
  /** Connects, and returns warnings about the server's settings. */
  start(): Promise<readonly string[]>;
  /** The server's time in milliseconds, which is the same for all machines. */
  time(): Promise<number>;
  /** Prepares the next attempt after an error, and returns the error that explains most. */
  recover(error: unknown): Promise<unknown>;
  close(): void;
}

/** Connects to a server. `timeoutMs` is how long a worker may be silent. Throws FaultlineError. */
export async function connect(address: QueueAddress, timeoutMs: number, context: CliContext): Promise<Queues> {
  const [bull, redis] = loadPeers(address.kind === 'redis' ? ['bullmq', 'ioredis'] : ['bullmq']);
  const driver =
    address.kind === 'redis'
      ? redisDriver(bull as Bull, redis as typeof IORedis, address)
      : await postgresDriver(bull as Bull, address, timeoutMs);
  try {
    for (const warning of await driver.start()) notice(context, `Warning: ${address.label} ${warning}`);
  } catch (error) {
    driver.close();
    const reason = reasonOf(error, address);
    throw new FaultlineError('queue', `cannot use the queue at ${address.label}: ${reason}`, {
      hint: connectionHint(reason),
    });
  }
  return new Queues(bull as Bull, driver, address, timeoutMs, context);
}

/** The queues of one server. Each method waits for a server that is away, and throws if it does not come back. */
export class Queues implements Disposable {
  readonly #bull: Bull;
  readonly #driver: Driver;
  readonly #context: CliContext;
  readonly #options: BullMQ.WorkerOptions;
  /** All queues share its connection. */
  readonly #first: BullMQ.Queue;
  readonly #patience: Patience;

  constructor(
    bull: Bull,
    driver: Driver,
    readonly address: QueueAddress,
    readonly timeoutMs: number,
    context: CliContext,
  ) {
    [this.#bull, this.#driver, this.#context] = [bull, driver, context];
    const locks = { lockDuration: timeoutMs, stalledInterval: Math.ceil(timeoutMs / 6), maxStalledCount: MAX_STALLS };
    const quiet = { skipMetasUpdate: true, skipVersionCheck: true };
    this.#options = { connection: driver.connection as BullMQ.ConnectionOptions, ...locks, ...quiet };
    this.#first = new bull.Queue('faultline', this.#options, driver.factory as undefined).on('error', () => undefined);
    this.#patience = new Patience({
      label: address.label,
      limitMs: Math.max(10_000, 4 * timeoutMs),
      clock: realClock(),
      signal: context.signal,
      recover: async (error) => reasonOf(await driver.recover(error), address),
      say: (text) => notice(context, text),
    });
  }

  /** Whether the last request was given up. */
  get isGone(): boolean {
    return this.#patience.isGone;
  }

  /** Adds jobs by id. An id that the queue already has is ignored. */
  async put(name: string, jobs: readonly (readonly [id: string, data: object])[]): Promise<void> {
    for (let at = 0; at < jobs.length && !this.#context.signal.aborted; at += SLICE) {
      const slice = jobs.slice(at, at + SLICE).map(([jobId, data]) => ({ name: 'chunk', data, opts: { jobId } }));
      await this.#call(() => this.#queue(name).addBulk(slice));
    }
  }

  /** Takes the next job, if one is waiting. */
  async take(name: string): Promise<TakenJob | undefined> {
    const token = randomUUID();
    const worker = new this.#bull.Worker<unknown, unknown>(name, null, { ...this.#options }, this.#backend);
    const job = await this.#call(() => worker.getNextJob(token, { block: false }));
    if (job === undefined) return undefined;
    const renew = (): void => void job.extendLock(token, this.timeoutMs).catch(() => undefined);
    const timer = setInterval(renew, this.timeoutMs / 4).unref();
    const end = async (move: () => Promise<unknown>): Promise<void> => {
      await this.#call(() => move().catch(unlessJobIsLost)).finally(() => clearInterval(timer));
    };
    const taken: TakenJob = {
      data: job.data,
      answer: (value) => end(() => job.moveToCompleted(value, token, false)),
      fail: (reason) => end(() => job.moveToFailed(new Error(reason), token, false)),
      giveBack: () => end(() => job.moveToWait(token)),
    };
    if (!job.deferredFailure) return taken;
    await taken.fail(job.deferredFailure);
    return this.take(name);
  }

  /** Returns the state of a queue, after freeing the jobs of workers that have vanished. */
  look(name: string): Promise<QueueState> {
    const queue = this.#queue(name);
    return this.#call(async () => {
      await queue.getBackend().moveStalledJobsToWait();
      // A process that was killed in `remove` leaves the queue paused.
      if (await queue.isPaused()) await queue.resume();
      const open = await queue.getJobCountByTypes('waiting', 'active');
      return { open, ended: await queue.getRanges(['completed', 'failed'], 0, -1) };
    });
  }

  /** Returns the answer of a job, which is null if it failed, or undefined if the job is gone. */
  async answerOf(name: string, id: string): Promise<unknown> {
    const job = await this.#call(() => this.#queue(name).getJob(id));
    return job?.finishedOn ? (job.returnvalue ?? null) : undefined;
  }

  /** Removes the jobs that wait. */
  takeOut(name: string): Promise<void> {
    return this.#call(() => this.#queue(name).drain());
  }

  /** Removes a queue with all its jobs. */
  remove(name: string): Promise<void> {
    return this.#call(() => this.#queue(name).obliterate({ force: true }));
  }

  /** Adds or replaces a notice, and dates it. A board is a queue whose jobs are only read, never processed. */
  async post(board: string, id: string, content: object): Promise<void> {
    const queue = this.#queue(board);
    await this.#call(async () => {
      const data = { ...content, at: await this.#driver.time() };
      const job = await queue.getJob(id);
      await (job?.updateData(data).catch(unlessJobIsLost) ?? queue.add('notice', data, { jobId: id }));
    });
  }

  async unpost(board: string, id: string): Promise<void> {
    await this.#call(() => this.#queue(board).remove(id));
  }

  time(): Promise<number> {
    return this.#call(() => this.#driver.time());
  }

  async notices(board: string): Promise<readonly { readonly id: string; readonly data: unknown }[]> {
    const jobs = await this.#call(() => this.#queue(board).getWaiting());
    return jobs.map(({ id = '', data }) => ({ id, data }));
  }

  [Symbol.dispose](): void {
    this.#patience.isGone = true;
    this.#driver.close();
  }

  readonly #backend = (name: string) => this.#first.getBackend().forQueue(name) as BullMQ.RedisQueueBackend;

  #queue(name: string) {
    return new this.#bull.Queue<object, unknown>(name, { ...this.#options }, this.#backend);
  }

  #call<T>(request: () => Promise<T>): Promise<T> {
    return this.#patience.call(request);
  }
}

/** BullMQ's own errors have negative codes. They mean that the job was removed, or has gone to another worker. */
function unlessJobIsLost(error: unknown): void {
  if (!(Number((error as { readonly code?: unknown }).code) < 0)) throw error;
}

function reasonOf(error: unknown, { password }: QueueAddress): string {
  // A host with several addresses fails with an error that has no message.
  const message = messageOf(error instanceof AggregateError ? error.errors[0] : error);
  return printable(redactor([], [password])(message));
}

function connectionHint(reason: string): string {
  if (/auth|password/i.test(reason)) return 'Check the user and the password in the URL.';
  if (/cluster/i.test(reason)) return 'Use a Redis or Valkey without cluster mode, or PostgreSQL.';
  return 'Check the URL, and that the server is running and can be reached from this machine.';
}

function redisDriver(bull: Bull, { Redis }: typeof IORedis, { url }: QueueAddress): Driver {
  const client = new Redis(url, {
    connectTimeout: REQUEST_MS,
    commandTimeout: REQUEST_MS,
    socketTimeout: REQUEST_MS,
    lazyConnect: true,
    enableOfflineQueue: false,
    maxRetriesPerRequest: 0,
    retryStrategy: () => RETRY_MS,
  });
  // Requests only say that there is no connection. The reason comes as an event.
  let latest: Error | undefined;
  client.on('error', (error: Error) => (latest = error));
  return {
    connection: client,
    factory: bull.createRedisBackend,
    async start() {
      await client.connect().catch((error: Error) => (latest ??= error));
      if (latest !== undefined) throw latest;
      // Managed servers may forbid these commands.
      const info = await client.info().catch(() => '');
      const saves = await client.config('GET', 'save').catch(() => undefined);
      if (/^cluster_enabled:1/m.test(info)) throw new Error('it is a Redis Cluster');
      const evicts = /^maxmemory:[1-9]/m.test(info) && /^maxmemory_policy:(?!noeviction)/m.test(info);
      const forgets = /^aof_enabled:0/m.test(info) && Object.values(saves ?? {}).includes('');
      return [
        evicts ? 'evicts keys when its memory is full, which loses work. Set maxmemory-policy noeviction.' : [],
        forgets ? 'saves nothing to disk, so its restart loses finished chunks. Set appendonly yes.' : [],
      ].flat();
    },
    // Some proxies and access rules forbid this command too.
    time: () =>
      client.time().then(
        ([seconds]) => 1000 * Number(seconds),
        (error: Error) => (error.name === 'ReplyError' ? wallClock().getTime() : Promise.reject(error)),
      ),
    recover: async (error) => (client.status === 'ready' ? error : (latest ?? 'the connection was closed')),
    close: () => client.disconnect(),
  };
}

async function postgresDriver(bull: Bull, { url }: QueueAddress, timeoutMs: number): Promise<Driver> {
  const { DatabaseError, Pool } = await import('pg');
  const pool = new Pool({
    connectionString: url,
    options: `-c search_path=${bull.DEFAULT_SCHEMA}`,
    max: 2,
    connectionTimeoutMillis: REQUEST_MS,
    query_timeout: REQUEST_MS,
  });
  pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));
  // The first command creates the tables. Once they are there, a user needs no right to create any.
  const migrate = async (): Promise<void> => {
    const client = await pool.connect();
    try {
      await bull.assertSchemaCompatibility(client).catch(() => bull.runMigrations(client));
    } finally {
      // After a timeout, the connection would still wait for its reply, perhaps inside a transaction.
      client.release(true);
    }
  };
  const time = async (): Promise<number> => {
    const { rows } = await pool.query('SELECT extract(epoch FROM clock_timestamp()) AS seconds');
    return 1000 * Number(rows[0]?.['seconds']);
  };
  return {
    connection: pool,
    factory: bull.createPostgresBackend,
    async start() {
      await migrate();
      // On PostgreSQL, BullMQ dates a lock by the worker's clock and checks it by the campaign's.
      const before = wallClock().getTime();
      const there = await time();
      const after = wallClock().getTime();
      const skewMs = Math.max(there - after, before - there);
      if (skewMs < timeoutMs / 3) return [];
      const skew = formatDuration(1000 * Math.ceil(skewMs / 1000));
      return [`and this machine disagree about the time by ${skew}, which wastes work. Synchronize their clocks.`];
    },
    time,
    async recover(error) {
      // Asking a silent server would only take more timeouts. One that reports an error may have come back empty.
      if (!(error instanceof DatabaseError)) return error;
      return migrate().then(
        () => error,
        (cause: unknown) => cause,
      );
    },
    close: () => void pool.end().catch(() => undefined),
  };
}
