/**
 * Follows all statements of an application, and decides whose they are. Only one call runs at a time, so the others
 * can only be those of background jobs.
 */
import type { Reply, Statement, StatementGate } from '../../src/control/statements.js';
import { hashString } from '../../src/random/random.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import type { Caller } from '../play/caller.js';
import { readingOf, type Reading } from '../statements/reading.js';
import type { Memory } from './memory.js';
import type { Fate, Scene, Sent } from './scene.js';

/** The application is quiet once it has sent nothing for `ms`. That is waited for at most `mostMs`. */
type Quiet = Readonly<Record<'ms' | 'mostMs', number>>;

/** Quick jobs get time to end, but those of a backlog will not. All of those must be frozen, even on a busy machine. */
const QUIET = {
  usual: { ms: 5, mostMs: 150 },
  inBacklog: { ms: 5, mostMs: 20 },
  frozen: { ms: 30, mostMs: 300 },
};
/** The first look at the idle application, and the number of statements and replies in it that show a backlog. */
const IDLE = { ms: 300, backlog: 30 };
/** A statement that is unanswered for longer waits for something, and does not show that a job is at work. */
const EXECUTING_NS = 100 * NS_PER_MS;
/** Jobs are no longer frozen once this many calls have hung beside them. One may only be due to a busy machine. */
const MAX_HANGS = 3;

interface Transaction {
  readonly opener: Sent;
  readonly writes: readonly string[];
  readonly lastShape: string;
}

export class Traffic implements StatementGate {
  /** The number of statements and replies so far. */
  count = 0;
  /** Whether the jobs had a backlog at the latest look. */
  isBusy = false;
  readonly #unanswered = new Map<string, Sent>();
  readonly #transactions = new Map<string, Transaction>();
  #scene: Scene | undefined;
  #isIdle = false;
  /** While jobs are frozen, the functions that release their replies. */
  #frozen: (() => void)[] | undefined;
  #hangs = 0;

  /** It adds to `memory` what it sees while no call is running. */
  constructor(
    private readonly caller: Caller,
    private readonly memory: Pick<Memory, 'idleShapes' | 'idleWrites' | 'jobShapes' | 'lockScripts'>,
  ) {}

  /** Waits for the jobs to end. Those of a backlog are frozen instead, by holding their replies, until `end`. */
  async begin(scene: Scene): Promise<void> {
    const isQuiet = await this.awaitQuiet();
    if ((this.isBusy || !isQuiet) && this.#hangs < MAX_HANGS) {
      this.#frozen = [];
      await this.awaitQuiet(QUIET.frozen);
    }
    // A backlog may seem quiet for a moment, but then several of its jobs come back and are frozen.
    this.isBusy = !isQuiet || (this.#frozen?.length ?? 0) > 1;
    // An application may leave a transaction open after a read, and go on with it in the next call.
    if (!this.isBusy) this.#transactions.clear();
    this.#scene = scene;
  }

  end(): void {
    this.#scene = undefined;
    this.thaw();
  }

  /** Returns whether it has become quiet. Call it only while no call is running. */
  async awaitQuiet({ ms, mostMs }: Quiet = this.isBusy ? QUIET.inBacklog : QUIET.usual): Promise<boolean> {
    const { clock } = this.caller.run;
    const endNs = clock.now() + mostMs * NS_PER_MS;
    for (;;) {
      const isQuiet = (await this.#watchIdle(ms)) === 0 && !this.#isExecuting;
      if (isQuiet || clock.now() >= endNs) return isQuiet;
    }
  }

  /** Learns how jobs poll, and whether they have a backlog. Call it only while no call is running. */
  async learnJobs(): Promise<void> {
    this.isBusy = (await this.#watchIdle(IDLE.ms)) >= IDLE.backlog;
  }

  /** Returns the number of statements and replies in that time. */
  async #watchIdle(ms: number): Promise<number> {
    const { count } = this;
    this.#isIdle = true;
    await this.caller.sleep(ms);
    this.#isIdle = false;
    return this.count - count;
  }

  get #isExecuting(): boolean {
    const sinceNs = this.caller.run.clock.now() - EXECUTING_NS;
    const isRecentSql = ({ statement, sentNs }: Sent): boolean => statement.protocol !== 'redis' && sentNs > sinceNs;
    return [...this.#unanswered.values()].some(isRecentSql);
  }

  thaw(): void {
    for (const release of this.#frozen ?? []) release();
    this.#frozen = undefined;
  }

  /** Call it if a call hangs. It may need what a frozen job has, such as the last connection of a pool. */
  noteHang(): void {
    if (this.#frozen !== undefined && this.#frozen.length > 0) this.#hangs++;
    this.thaw();
  }

  async sent(statement: Statement): Promise<void> {
    const transaction = this.#transactions.get(statement.connection);
    const reading = readingIn(transaction, this.memory.lockScripts.read(statement, readingOf(statement)));
    this.count++;
    const sentNs = this.caller.run.clock.now();
    if (this.#isIdle) this.#learnJob(reading);
    if (!this.caller.isCalling) this.memory.jobShapes.add(reading.shape);
    const sent: Sent = { statement, reading, sentNs, ...(transaction && { opener: transaction.opener }) };
    this.#unanswered.set(statement.id, sent);
    await this.#scene?.onSent(sent);
  }

  #learnJob({ shape, writes }: Reading): void {
    this.memory.idleShapes.add(shape);
    if (writes.length > 0) this.memory.idleWrites.set(shape, writes);
  }

  async answered({ id, connection, protocol }: Statement, reply: Reply): Promise<Fate> {
    const sent = this.#unanswered.get(id);
    if (sent === undefined) return 'pass';
    this.#unanswered.delete(id);
    this.count++;
    sent.reply = reply;
    if (reply.inTransaction) this.#transactions.set(connection, extended(this.#transactions.get(connection), sent));
    else this.#transactions.delete(connection);
    if (this.#scene?.owns(sent) === true) return await this.#scene.onAnswered(sent);
    // A job in a transaction has locks, and a connection to Redis is often shared with the calls.
    const frozen = reply.inTransaction || protocol === 'redis' ? undefined : this.#frozen;
    if (frozen !== undefined) await new Promise<void>((release) => frozen.push(release));
    return 'pass';
  }
}

/** A commit stands for the writes of its transaction. The statement before it distinguishes it from others. */
function readingIn(transaction: Transaction | undefined, reading: Reading): Reading {
  if (transaction === undefined || reading.verb !== 'commit') return reading;
  const { writes, lastShape } = transaction;
  return { ...reading, shape: hashString(reading.shape + lastShape).toString(36), tables: writes, writes };
}

function extended(transaction: Transaction | undefined, sent: Sent): Transaction {
  const { opener = sent, writes = [] } = transaction ?? {};
  return { opener, writes: [...new Set([...writes, ...sent.reading.writes])], lastShape: sent.reading.shape };
}
