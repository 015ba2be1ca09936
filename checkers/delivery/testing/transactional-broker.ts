/**
 * A simulated log with Kafka's transactions, correct except for the bugs that it is given. A record gets its offset
 * when it is sent, so transactions interleave, and readers stop before the first record that is not yet decided.
 */
import { Refusal, type Broker, type Call, type Conditions, type Dice, type Script } from './simulation.js';

export type TransactionBug =
  | 'tears'
  | 'shows-aborted'
  | 'shows-own'
  | 'shows-open'
  | 'forgets-offsets'
  | 'commits-after-a-rebalance'
  | 'goes-on-after-an-abort';

export interface TransactionOptions extends Conditions<TransactionBug> {
  readonly partitions: readonly number[];
  /** Which answers have offsets. */
  readonly offsets: 'all' | 'polls' | 'none';
  /** With `mixed`, assigned readers commit offsets for the group, as in Jepsen's tests. */
  readonly readers: 'assigned' | 'members' | 'mixed';
  /** Whether `fail` and `info` have the results of the steps that were done. */
  readonly hasPartialResults: boolean;
  /** Readers stay in place, and rebalances are rare. */
  readonly isSteady?: boolean;
}

interface Entry {
  readonly value: number;
  readonly transaction: Transaction;
  isDropped?: true;
}

interface Partition {
  readonly name: number;
  /** By offset. A gap is the marker of a commit or an abort. */
  readonly entries: (Entry | undefined)[];
  /** The next offset of the group, and the member that reads for it. */
  committed: number;
  owner?: Consumer | undefined;
}

interface Consumer {
  /** The next offset to read. A member fetches the group's where it has none. */
  readonly positions: Map<Partition, number>;
  transaction?: Transaction;
}

interface Transaction {
  readonly consumer: Consumer;
  state: 'open' | 'committed' | 'aborted';
  isInDoubt: boolean;
  readonly sent: Entry[];
  readonly sentTo: Set<Partition>;
  /** Where it began to read, and the offset after the last record that it got. */
  readonly polled: Map<Partition, { readonly from: number; readonly next: number }>;
  /** That of the group when it first got a record. */
  generation?: number;
}

interface Step {
  readonly asked: readonly unknown[];
  readonly perform: (transaction: Transaction) => readonly unknown[];
}

const ABORTED = new Refusal('aborted');

export function transactionalBroker(options: TransactionOptions, dice: Dice<TransactionBug>): Broker {
  const { offsets, readers, hasPartialResults, isSteady = false } = options;
  const partitions = options.partitions.map((name): Partition => ({ name, entries: [], committed: 0 }));
  const consumers = new Map<number, Consumer>();
  const members = new Set<Consumer>();
  let generation = 0;
  let serial = 0;
  let readsUncommitted = false;

  function send(partition: Partition): Step {
    const value = serial++;
    const perform = (transaction: Transaction): readonly unknown[] => {
      const entry = { value, transaction };
      transaction.sent.push(entry);
      transaction.sentTo.add(partition);
      const offset = partition.entries.push(entry) - 1;
      return ['send', partition.name, [offsets === 'all' ? offset : null, value]];
    };
    return { asked: ['send', partition.name, value], perform };
  }

  function poll(most: number): Step {
    const perform = (transaction: Transaction): readonly unknown[] => {
      const { consumer } = transaction;
      if (members.has(consumer) && dice.chance(isSteady ? 0.001 : 0.1)) rebalance();
      const found: Record<string, readonly unknown[]> = {};
      for (const partition of partitions) {
        const isOwn = members.has(consumer) ? partition.owner === consumer : consumer.positions.has(partition);
        // The node that serves a partition may lag.
        if (!isOwn || dice.chance(0.2)) continue;
        const pairs = read(transaction, partition, most);
        if (pairs.length > 0) found[partition.name] = pairs;
      }
      return ['poll', found];
    };
    return { asked: ['poll'], perform };
  }

  function read(transaction: Transaction, partition: Partition, most: number): readonly unknown[] {
    const { consumer, polled } = transaction;
    const start = consumer.positions.get(partition) ?? partition.committed;
    const pairs: unknown[] = [];
    let next = start;
    for (; next < partition.entries.length && pairs.length < most; next++) {
      const entry = partition.entries[next];
      if (entry === undefined || entry.isDropped) continue;
      const { state } = entry.transaction;
      if (state === 'open' && !showsOpen(entry, transaction)) break;
      if (state === 'aborted' && !dice.strikes('shows-aborted')) continue;
      pairs.push([offsets === 'none' ? null : next, entry.value]);
      polled.set(partition, { from: polled.get(partition)?.from ?? start, next: next + 1 });
      transaction.generation ??= generation;
    }
    consumer.positions.set(partition, next);
    return pairs;
  }

  /** A cycle takes two such reads, so that bug stays once it has struck. */
  function showsOpen(entry: Entry, reader: Transaction): boolean {
    if (entry.transaction === reader) return dice.strikes('shows-own');
    return (readsUncommitted ||= dice.strikes('shows-open'));
  }

  /** Commits the sends and the offsets, unless the reader may have lost its partitions since it polled. */
  function commit(transaction: Transaction): void {
    const { consumer, sent, polled } = transaction;
    const isMember = members.has(consumer);
    const isFenced = isMember && (transaction.generation ?? generation) !== generation;
    if (isFenced && !dice.strikes('commits-after-a-rebalance')) return abort(transaction);
    end(transaction, 'committed');
    if (transaction.isInDoubt && sent.length > 1 && dice.strikes('tears')) dice.random.pick(sent).isDropped = true;
    if (isMember && polled.size > 0 && dice.strikes('forgets-offsets')) return consumer.positions.clear();
    if (!isMember && readers !== 'mixed') return;
    for (const [partition, { next }] of polled) partition.committed = next;
  }

  /** A member goes back to the offsets of its group, and an assigned reader to where the transaction began. */
  function abort(transaction: Transaction): void {
    const { consumer, polled } = transaction;
    end(transaction, 'aborted');
    if (members.has(consumer)) return consumer.positions.clear();
    if (polled.size > 0 && dice.strikes('goes-on-after-an-abort')) return;
    for (const [partition, { from }] of polled) consumer.positions.set(partition, from);
  }

  function end(transaction: Transaction, state: Transaction['state']): void {
    transaction.state = state;
    for (const { entries } of transaction.sentTo) entries.push(undefined);
  }

  function callOf(consumer: Consumer, steps: readonly Step[], abortShare: number): Call {
    const transaction: Transaction = {
      consumer,
      state: 'open',
      isInDoubt: false,
      sent: [],
      sentTo: new Set(),
      polled: new Map(),
    };
    consumer.transaction = transaction;
    const asked = steps.map((step) => step.asked);
    const results: (readonly unknown[])[] = [];
    const advance = (): boolean => {
      const step = steps[results.length];
      if (step === undefined || dice.chance(abortShare)) return false;
      results.push(step.perform(transaction));
      return true;
    };
    const effect = (): unknown => {
      if (results.length < steps.length || dice.chance(abortShare)) abort(transaction);
      else commit(transaction);
      return transaction.state === 'committed' ? results : ABORTED;
    };
    const kinds = new Set(asked.map(([kind]) => kind as string));
    return {
      f: kinds.size > 1 ? 'txn' : [...kinds].join(),
      value: asked,
      advance,
      effect,
      onDoubt: () => (transaction.isInDoubt = true),
      partialResult: () => (hasPartialResults ? [...results, ...asked.slice(results.length)] : asked),
    };
  }

  function rebalance(): void {
    generation++;
    for (const { positions } of members) positions.clear();
    for (const partition of partitions) partition.owner = members.size > 0 ? dice.random.pick([...members]) : undefined;
  }

  function leave(consumer: Consumer): void {
    if (!members.delete(consumer)) return;
    consumer.positions.clear();
    rebalance();
  }

  function subscribe(consumer: Consumer): Call {
    const effect = (): unknown => {
      members.add(consumer);
      rebalance();
      return options.partitions;
    };
    return { f: 'subscribe', value: options.partitions, effect };
  }

  function assign(consumer: Consumer, fromBeginning: boolean): Call {
    const value = fromBeginning ? { keys: options.partitions, seek: 'beginning' } : options.partitions;
    const effect = (): unknown => {
      leave(consumer);
      for (const partition of partitions) {
        const start = isSteady ? partition.entries.length : partition.committed;
        consumer.positions.set(partition, fromBeginning ? 0 : (consumer.positions.get(partition) ?? start));
      }
      return value;
    };
    return { f: 'assign', value, effect };
  }

  function join(consumer: Consumer): Call {
    const isMember = readers === 'mixed' ? dice.chance(0.6) : readers === 'members';
    return isMember ? subscribe(consumer) : assign(consumer, !isSteady && dice.chance(0.4));
  }

  function connect(process: number): Consumer {
    const consumer: Consumer = { positions: new Map() };
    consumers.set(process, consumer);
    return consumer;
  }

  function* load(process: number): Script {
    const consumer = connect(process);
    const step = (): Step => (dice.chance(0.5) ? send(dice.random.pick(partitions)) : poll(1 + dice.random.int(4)));
    yield join(consumer);
    for (;;) {
      if (!isSteady && dice.chance(0.05)) yield join(consumer);
      yield callOf(consumer, Array.from({ length: 1 + dice.random.int(4) }, step), 0.05);
    }
  }

  /** Sends a marker to each partition, and reads from the beginning to the end. */
  function* readAll(process: number): Script {
    const consumer = connect(process);
    for (const partition of partitions) yield callOf(consumer, [send(partition)], 0);
    yield assign(consumer, true);
    while ([...consumer.positions].some(([{ entries }, next]) => next < entries.length))
      yield callOf(consumer, [poll(isSteady ? 500 : 10)], 0);
  }

  return {
    phases: [
      { name: 'load', clients: 2 + dice.random.int(4), script: load },
      { name: 'final', clients: 1, script: readAll },
    ],
    disconnect: (process) => {
      const consumer = consumers.get(process);
      if (consumer === undefined) return;
      if (consumer.transaction?.state === 'open') abort(consumer.transaction);
      leave(consumer);
      consumers.delete(process);
    },
  };
}
