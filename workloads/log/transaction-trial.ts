/**
 * The mistakes in a client's `txn` that would otherwise be blamed on the broker. No member polls after it has aborted
 * and then commits, because some drivers do not go back by themselves. That is a finding, and left to the load.
 */
import {
  ABORT,
  isRecord,
  JOIN,
  type LogStep,
  type Membership,
  type Trial,
  type TrialCall,
} from '../../src/internal.js';
import { A, B, C } from '../shared/trial.js';

type Offset = number | bigint;
type Entry = readonly [offset: Offset, value: number];
type Result = readonly [f: string, subject?: unknown, detail?: unknown];

/** Runs a transaction, and returns its steps with their results. */
type Transact = (...steps: readonly LogStep[]) => Promise<readonly Result[]>;

const POLL: LogStep = ['poll'];
/** The records beside A, B and C: the one of an aborted transaction, and two that are sent later. */
const ABORTED = 13;
const LATER = 21;
const LAST = 34;
/** How often a transaction looks for its own record. */
const OWN_READS = 5;

const READ_COMMITTED = "Let it read only committed records. In Kafka, set the consumer's isolation.level.";
const COMMIT_OFFSETS =
  'Commit the offset after the last record of each partition, inside the transaction, and turn automatic commits off.';

export async function examineTransactions(trial: Trial): Promise<void> {
  await new TransactionTrial(trial).run();
}

class TransactionTrial {
  readonly #key: string;
  readonly #other: string;

  constructor(private readonly trial: Trial) {
    this.#key = trial.newKey();
    this.#other = trial.newKey();
  }

  async run(): Promise<void> {
    await this.#send(this.#other, A);
    await this.#asMember((transact) => this.#abortAndCommit(transact));
    await this.#send(this.#key, LATER);
    await this.#asMember((transact) => this.#expectCommittedOffsets(transact));
    await this.#send(this.#key, LAST);
    await this.#asMember((transact) => this.#expectAbortedOffsets(transact));
  }

  async #abortAndCommit(transact: Transact): Promise<void> {
    const key = this.#key;
    await transact(['send', key, ABORTED], [ABORT]);
    const [sent] = await transact(['send', key, B], ['send', this.#other, C]);
    const found = await this.#pollUntil([A, B, C], () => transact(POLL));
    if (found.has(ABORTED)) throw await this.#explainAbortedRead(transact);
    const [offset] = (sent as Result)[2] as readonly [Offset | null];
    if (offset !== null && offset !== found.get(B))
      throw this.trial.setback(
        `txn returned the offset ${offset} for ${B}, but its poll has that record at ${found.get(B)}`,
        'Return the results in the order of the steps, and for a send the offset that the broker has confirmed.',
      );
    await this.trial.withClient((call) => this.#expectPlainPoll(call));
  }

  /** Only a reader of uncommitted records can see those of its own transaction. */
  async #explainAbortedRead(transact: Transact): Promise<Error> {
    for (let n = 1; n <= OWN_READS; n++) {
      const value = LAST + n;
      const results = await transact(['send', this.#key, value], POLL, POLL, POLL);
      if (entriesIn(results).some(([, record]) => record === value))
        return this.trial.setback('txn polls records that are not committed', READ_COMMITTED);
    }
    return this.trial.setback(
      `txn did not abort: the record ${ABORTED} was read, although its transaction ended with the step ['abort']`,
      'Send inside the transaction, and at that step roll back instead of committing.',
    );
  }

  async #expectPlainPoll(call: TrialCall): Promise<void> {
    const { trial } = this;
    let first: Entry | undefined;
    if (trial.has('assign')) await call('assign', this.#key, 0);
    await trial.until(async () => {
      [first] = (await call('poll', this.#key, 0)) as readonly Entry[];
      return first !== undefined;
    });
    if (first?.[1] === ABORTED)
      throw trial.setback(`poll returned the record ${ABORTED}, whose transaction was aborted`, READ_COMMITTED);
    if (first === undefined)
      throw trial.setback(
        `poll never returned the record ${B}, which follows that of an aborted transaction`,
        'If a batch has only aborted records or markers, poll must read on.',
      );
  }

  /** A new member must go on where the last one has committed. It aborts whatever it polls. */
  async #expectCommittedOffsets(transact: Transact): Promise<void> {
    const found = await this.#pollUntil([LATER], () => transact(POLL, [ABORT]), B);
    if (!found.has(B)) return;
    throw this.trial.setback(
      `txn does not commit its offsets: a new member got the record ${B} again, after its group had committed it`,
      COMMIT_OFFSETS,
    );
  }

  async #expectAbortedOffsets(transact: Transact): Promise<void> {
    const found = await this.#pollUntil([LAST], () => transact(POLL));
    if (found.has(LATER)) return;
    throw this.trial.setback(
      `txn commits its offsets outside the transaction: after an abort, a new member did not get ${LATER} again`,
      COMMIT_OFFSETS,
    );
  }

  /** Polls until all of `values` have come, or else the `unwanted` one. Returns the offset of each record so far. */
  async #pollUntil(values: readonly number[], poll: () => Promise<readonly Result[]>, unwanted?: number) {
    const found = new Map<number | undefined, Offset>();
    const missing = (): number | undefined => values.find((value) => !found.has(value));
    const isDone = await this.trial.until(async () => {
      for (const [offset, value] of entriesIn(await poll())) found.set(value, offset);
      return missing() === undefined || found.has(unwanted);
    });
    if (isDone) return found;
    throw this.trial.setback(
      `the polls of txn never returned the record ${missing()}`,
      'txn must commit its sends. join must subscribe to all its partitions, and a new group starts at the beginning.',
    );
  }

  async #send(key: string, value: number): Promise<void> {
    await this.trial.withClient((call) => call('send', key, value));
  }

  /** The member leaves afterward. */
  #asMember(work: (transact: Transact) => Promise<void>): Promise<void> {
    const key = this.#key;
    const membership: Membership = { keys: [key, this.#other], group: `${key}-group` };
    return this.trial.withClient(async (call) => {
      await call(JOIN, key, membership);
      await work(async (...steps) => (await call('txn', key, steps)) as readonly Result[]);
    });
  }
}

function entriesIn(results: readonly Result[]): readonly Entry[] {
  return results.flatMap(([, found]) => (isRecord(found) ? (Object.values(found).flat() as Entry[]) : []));
}
