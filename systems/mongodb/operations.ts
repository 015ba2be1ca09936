import type { Document } from 'mongodb';
import { BANK, Failed, failed, messageOf, type Call, type Clock, type Key } from '../../src/internal.js';
import type { Concerns } from './concerns.js';
import { batchOf, type Send, type Session } from './connections.js';

const ABORT_MS = 1000;
export const ACCOUNTS = Array.from({ length: BANK.accounts }, (_, account) => String(account));

/** A collection with one document for each key, whose field `value` has the register, list, set or total. */
export class Documents {
  constructor(
    private readonly collection: string,
    private readonly send: Send,
    private readonly idOf: (key: string) => string = (key) => key,
    private readonly onWritten?: (key: string) => void,
  ) {}

  async read(key: string): Promise<unknown> {
    const _id = this.idOf(key);
    const reply = await this.send({ find: this.collection, filter: { _id }, limit: 1, singleBatch: true });
    return batchOf(reply)[0]?.['value'];
  }

  async update(key: string, operator: string, value: unknown): Promise<void> {
    const _id = this.idOf(key);
    await this.send({ update: this.collection, updates: [{ q: { _id }, u: { [operator]: { value } }, upsert: true }] });
    this.onWritten?.(key);
  }

  /**
   * Sets the value to an expression and returns the old one. It always changes the document, because a deposed primary
   * can acknowledge a write that changes nothing, whatever its concern.
   */
  async exchange(key: string, value: unknown): Promise<unknown> {
    const _id = this.idOf(key);
    const update = [{ $set: { value, turns: { $add: [{ $ifNull: ['$turns', 0] }, 1] } } }];
    const reply = await this.send({ findAndModify: this.collection, query: { _id }, update, upsert: true });
    this.onWritten?.(key);
    return (reply['value'] as Document | null)?.['value'];
  }
}

const EMPTY: Readonly<Record<string, unknown>> = { set: [], append: [], 'list-append': [], counter: 0 };

/** The key of the document for a step of a transaction, whose own key names a group of documents. */
export function stepKey(group: Key | undefined, name: Key): string {
  return `${group} ${name}`;
}

type Operation = (documents: Documents, call: Call & { readonly key: string }, workload: string) => Promise<unknown>;

/** A server without a replica set has no linearizable reads. A journaled write that returns the value is as good. */
export const readByWriting: Operation = async (documents, { key }, workload) =>
  (await documents.exchange(key, '$value')) ?? EMPTY[workload] ?? null;

export const OPERATIONS: Readonly<Record<string, Operation>> = {
  read: async (documents, { key }, workload) => (await documents.read(key)) ?? EMPTY[workload] ?? null,
  write: (documents, { key, value }) => documents.update(key, '$set', value),
  append: (documents, { key, value }) => documents.update(key, '$push', value),
  add: (documents, { key, value }, workload) => documents.update(key, workload === 'set' ? '$push' : '$inc', value),
  cas: async (documents, { key, value }) => {
    const [from, to] = value as readonly unknown[];
    const matches = { $eq: [{ $ifNull: ['$value', null] }, from] };
    return ((await documents.exchange(key, { $cond: [matches, to, '$value'] })) ?? null) === from;
  },
  txn: async (documents, call, workload) => {
    const done = [];
    for (const [f, name, value] of call.value as readonly (readonly [string, string, unknown])[]) {
      const id = stepKey(call.key, name);
      if (f !== 'r') await documents.update(id, f === 'append' ? '$push' : '$set', value);
      done.push([f, name, f === 'r' ? ((await documents.read(id)) ?? EMPTY[workload] ?? null) : value]);
    }
    return done;
  },
  transfer: async (documents, call) => {
    const { from, to, amount } = call.value as Readonly<Record<'from' | 'to' | 'amount', number>>;
    for (const account of [from, to]) {
      const balance = Number(await documents.read(String(account))) + (account === from ? -amount : amount);
      if (Number.isNaN(balance)) throw failed('missing-account', `there is no account ${account}`);
      if (balance < 0) throw failed('insufficient-funds');
      await documents.update(String(account), '$set', balance);
    }
  },
  balances: async (documents) => {
    const balances: Record<string, unknown> = {};
    for (const account of ACCOUNTS) {
      const balance = await documents.read(account);
      if (balance !== undefined) balances[account] = balance;
    }
    return balances;
  },
};

interface Timing {
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly pauseMs?: number | undefined;
}

/**
 * Runs a transaction with plain commands, because the driver would repeat a commit, and with another write concern.
 * With `pauseMs`, it waits that long before its second command.
 */
export async function transaction<T>(
  session: Session,
  { signal, clock, pauseMs }: Timing,
  { readConcern: level, write }: Pick<Concerns, 'readConcern' | 'write'>,
  work: (send: Send) => Promise<T>,
): Promise<T> {
  const inside = { txnNumber: session.nextNumber(), autocommit: false };
  const start = { startTransaction: true, readConcern: { level } };
  let sent = 0;
  const send: Send = async (command) => {
    if (sent === 1 && pauseMs !== undefined) await clock.sleep(pauseMs, signal);
    return session.until(signal)({ ...command, ...inside, ...(sent++ === 0 && start) });
  };
  const result = await work(send).catch(async (error: unknown) => {
    // Otherwise it would hold its documents for a minute.
    const abort = { abortTransaction: 1, ...inside, writeConcern: { w: 1 } };
    await session
      .until(clock.within(ABORT_MS))(abort, 'admin')
      .catch(() => undefined);
    throw error instanceof Failed ? error : failed('not-committed', messageOf(error));
  });
  await session.until(signal)({ commitTransaction: 1, ...inside, writeConcern: write }, 'admin');
  return result;
}
