/**
 * Follows all statements of an application, and decides whose they are. Only one call runs at a time, so the others
 * can only be those of background jobs.
 */
import type { Reply, Statement, StatementGate } from '../../../../src/control/statements.js';
import { hashString } from '../../../../src/random/random.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import type { Caller } from '../play/caller.js';
import { readingOf, type Reading } from '../statements/reading.js';
import type { Fate, Scene, Sent } from './scene.js';

/** The application is quiet once it has sent nothing for this long. */
const QUIET_MS = 5;
/** The time that quick jobs get to end. An application that was busy the last time gets less. */
const PATIENCE_MS = { usual: 150, busy: 20 };
/** A job that polls less often seldom gets into a scene. */
const POLLING_MS = 300;

interface Transaction {
  readonly opener: Sent;
  readonly writes: readonly string[];
  readonly lastShape: string;
}

export class Traffic implements StatementGate {
  /** The number of statements and replies so far. */
  count = 0;
  /** Whether jobs kept sending statements when the latest scene began. */
  isBusy = false;
  readonly #unanswered = new Map<string, Sent>();
  readonly #transactions = new Map<string, Transaction>();
  #scene: Scene | undefined;
  #isIdle = false;
  /** While jobs are frozen, the functions that release their replies. */
  #frozen: (() => void)[] | undefined;
  #mayFreeze = true;

  /** It adds to `idleShapes` what it sees while no call is running. */
  constructor(
    private readonly caller: Caller,
    private readonly idleShapes: Set<string>,
  ) {}

  /** Waits for the jobs to end. Those of a backlog are frozen instead, by holding their replies, until `end`. */
  async begin(scene: Scene): Promise<void> {
    this.isBusy = !(await this.awaitQuiet());
    if (this.isBusy && this.#mayFreeze) {
      this.#frozen = [];
      await this.awaitQuiet();
    }
    // An application may leave a transaction open after a read, and go on with it in the next call.
    if (!this.isBusy) this.#transactions.clear();
    this.#scene = scene;
  }

  end(): void {
    this.#scene = undefined;
    this.thaw();
  }

  /** Returns whether it has become quiet. Call it only while no call is running. */
  async awaitQuiet(): Promise<boolean> {
    const { clock } = this.caller.run;
    const endNs = clock.now() + (this.isBusy ? PATIENCE_MS.busy : PATIENCE_MS.usual) * NS_PER_MS;
    this.#isIdle = true;
    let count: number;
    do {
      count = this.count;
      await this.caller.sleep(QUIET_MS);
    } while (count < this.count && clock.now() < endNs);
    this.#isIdle = false;
    return count === this.count;
  }

  /** Learns the statements with which jobs poll. Call it only while no call is running. */
  async watchIdle(): Promise<void> {
    this.#isIdle = true;
    await this.caller.sleep(POLLING_MS);
    this.#isIdle = false;
  }

  thaw(): void {
    for (const release of this.#frozen ?? []) release();
    this.#frozen = undefined;
  }

  /** Call it if a call hangs. It may need what a frozen job has, such as the last connection of a pool. */
  stopFreezing(): void {
    if (this.#frozen !== undefined && this.#frozen.length > 0) this.#mayFreeze = false;
    this.thaw();
  }

  async sent(statement: Statement): Promise<void> {
    const transaction = this.#transactions.get(statement.connection);
    const reading = readingIn(transaction, readingOf(statement));
    this.count++;
    const sentNs = this.caller.run.clock.now();
    if (this.#isIdle) this.idleShapes.add(reading.shape);
    const sent: Sent = { statement, reading, sentNs, ...(transaction && { opener: transaction.opener }) };
    this.#unanswered.set(statement.id, sent);
    await this.#scene?.onSent(sent);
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

/** A commit stands for the writes of its transaction, and is told from other commits by the statement before it. */
function readingIn(transaction: Transaction | undefined, reading: Reading): Reading {
  if (transaction === undefined || reading.verb !== 'commit') return reading;
  const { writes, lastShape } = transaction;
  return { ...reading, shape: hashString(reading.shape + lastShape).toString(36), tables: writes, writes };
}

function extended(transaction: Transaction | undefined, sent: Sent): Transaction {
  const { opener = sent, writes = [] } = transaction ?? {};
  return { opener, writes: [...new Set([...writes, ...sent.reading.writes])], lastShape: sent.reading.shape };
}
