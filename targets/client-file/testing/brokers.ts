/** Brokers in memory, with the functions of a client file. A bug hits the first message after the trial. */
import type { Endpoint } from '../../../src/internal.js';

export type Bug = 'loss' | 'duplicate' | 'reordering';
export type Entry = readonly [offset: bigint, value: number];

export interface Db {
  readonly port: number;
  readonly held: Map<number, () => void>;
  position: bigint;
  isClosed: boolean;
}

const connect = ({ port }: Endpoint): Db => ({ port, held: new Map(), position: 0n, isClosed: false });

function requireOpen({ isClosed }: Db): void {
  if (isClosed) throw new Error('the connection is closed');
}

/** Returns how many messages of the load have come before this one, or Infinity during the trial. */
function counter(): (key: string) => number {
  const counts = new Map<string, number>();
  return (key) =>
    /trial|probe/.test(key) ? Infinity : (counts.set(key, (counts.get(key) ?? -1) + 1).get(key) as number);
}

/** A log whose topics must be created. It returns two records at a time. */
export function logBroker({ bug, first = 0n, step = 1n }: { bug?: Bug; first?: bigint; step?: bigint } = {}) {
  const topics = new Map<string, { entries: Entry[]; next: bigint }>();
  const groups = new Map<string, bigint>();
  const count = counter();
  const topic = (db: Db, key: string) => {
    requireOpen(db);
    const found = topics.get(key);
    if (found === undefined) throw new Error(`unknown topic ${key}`);
    return found;
  };
  const poll = (db: Db, key: string, offset: number | bigint): Entry[] => {
    const { entries } = topic(db, key);
    // The place before the first record is still open.
    if (bug === 'reordering' && entries.length === 1 && entries[0]?.[0] !== first) return [];
    return entries.filter(([at]) => at >= BigInt(offset)).slice(0, 2);
  };
  const send = (db: Db, key: string, value: number): bigint => {
    const [log, n] = [topic(db, key), count(key)];
    const take = (): bigint => (log.next += step) - step;
    const offset = take() + (bug === 'reordering' ? ([step, -step][n] ?? 0n) : 0n);
    if (bug !== 'loss' || n > 0) log.entries.push([offset, value]);
    if (bug === 'duplicate' && n === 0) log.entries.push([take(), value]);
    log.entries.sort(([a], [b]) => Number(a - b));
    return offset;
  };
  const functions = {
    connect,
    close: (db: Db) => (db.isClosed = true),
    create: (_db: Db, key: string) => void topics.set(key, topics.get(key) ?? { entries: [], next: first }),
    remove: (_db: Db, key: string) => void topics.delete(key),
    send,
    poll,
    subscribe: (_db: Db, key: string, group: string) =>
      void groups.set(`${group} ${key}`, groups.get(`${group} ${key}`) ?? 0n),
    consume: (db: Db, key: string, group: string): Entry[] => {
      const batch = poll(db, key, groups.get(`${group} ${key}`) as bigint);
      for (const [offset] of batch) groups.set(`${group} ${key}`, offset + 1n);
      return batch;
    },
  };
  return { functions, topics, groups };
}

/** A queue that redelivers when a connection is closed, or else only after `leaseMs`. */
export function queueBroker({ bug, leaseMs }: { bug?: Bug; leaseMs?: number } = {}) {
  const queues = new Map<string, { value: number; from: number }[]>();
  const count = counter();
  const messagesOf = (db: Db, key: string) => (requireOpen(db), queues.set(key, queues.get(key) ?? []).get(key) ?? []);
  const leases = new WeakMap<Db, Map<number, { from: number }>>();
  const dequeue = (db: Db, key: string): number | undefined => {
    const messages = messagesOf(db, key);
    const message = messages.find(({ from }) => from <= performance.now());
    if (message === undefined) return undefined;
    for (const other of messages) if (Number.isNaN(other.from)) other.from = 0;
    message.from = performance.now() + (leaseMs ?? Infinity);
    db.held.set(message.value, () => messages.includes(message) && messages.splice(messages.indexOf(message), 1));
    leases.set(db, (leases.get(db) ?? new Map<number, { from: number }>()).set(message.value, message));
    return message.value;
  };
  const ack = (db: Db, _key: string, value: number): void => {
    requireOpen(db);
    (db.held.get(value) as () => void)();
    leases.get(db)?.delete(value);
  };
  const nack = (db: Db, _key: string, value: number): void => {
    Object.assign(leases.get(db)?.get(value) ?? {}, { from: 0 });
    leases.get(db)?.delete(value);
  };
  return {
    connect,
    close: (db: Db) => {
      if (leaseMs === undefined) for (const value of leases.get(db)?.keys() ?? []) nack(db, '', value);
      db.isClosed = true;
    },
    enqueue: (db: Db, key: string, value: number): void => {
      const [messages, isHit] = [messagesOf(db, key), count(key) === 0];
      // NaN hides a message until another has been delivered.
      if (!isHit || bug !== 'loss') messages.push({ value, from: isHit && bug === 'reordering' ? NaN : 0 });
      if (isHit && bug === 'duplicate') messages.push({ value, from: 0 });
    },
    dequeue,
    ack,
    nack,
    drain: (db: Db, key: string): number[] => {
      const value = dequeue(db, key);
      return value === undefined ? [] : (ack(db, key, value), [value]);
    },
  };
}
