import {
  defineClient,
  failed,
  FaultlineError,
  isRecord,
  messageOf,
  waitUntil,
  type ClientAdapter,
  type Key,
  type Node,
  type Run,
} from '../../src/internal.js';
import { NatsConnection, type Target } from './connection.js';
import { messagesUpTo, notRead } from './consumer.js';
import { NatsLog } from './log.js';
import { natsOptions, replicasOf, type NatsOptions } from './nats-options.js';
import { OwnCopy } from './own-copy.js';
import { NatsQueue } from './queue.js';
import {
  ask,
  isMissing,
  lastAnywhere,
  lastAtLeader,
  publish,
  publishTombstone,
  purge,
  STREAM,
  subjectOf,
  type Entry,
} from './stream.js';

/**
 * Time allowed for the stream to be created and all replicas to catch up, in milliseconds. Elections take up to nine
 * seconds.
 */
const SETUP_MS = 60_000;
const ATTEMPT_MS = 5000;
/** How long the stream must be missing to count as lost. A server that has just started may not have loaded it yet. */
const MISSING_NS = 3e9;
/** A cluster without a leader does not say whether the stream exists, and must not delay a failure for long. */
const INFO_MS = 500;

/** A client's connection to its node. */
interface Connection {
  readonly nats: NatsConnection;
  readonly log: NatsLog;
  readonly queue: NatsQueue;
  readonly ownCopy: OwnCopy;
  readonly reads: NatsOptions['reads'];
  readonly workload: string;
  readonly run: Run;
  /** Since when the server has denied that the stream exists, without any other answer in between. */
  missingSince?: number | undefined;
}

/** Workloads in which a key's value consists of all its messages. In the others, it is the last message. */
const LOGS: ReadonlySet<string> = new Set(['set', 'append', 'log', 'queue']);

/**
 * Clients that stay with their node and never retry. A register, counter or lock is the last message of a subject, and
 * is updated by a publish that succeeds only if that message is still the last. Each element of a set, list, log or
 * queue is a separate message.
 */
export const natsClientsWith = (targetOf: (node: Node, run: Run) => Target): ClientAdapter =>
  defineClient({
    routes: false,
    connect: ({ node, process }, run): Connection => {
      const { reads, bugs } = natsOptions.parse(run.systemOptions);
      const nats = new NatsConnection(targetOf(node, run), `${run.id}-${process}`, run.clock);
      return {
        nats,
        log: new NatsLog(nats, run.clock),
        queue: new NatsQueue(nats, run.clock),
        ownCopy: new OwnCopy(nats, run.clock),
        reads: bugs.includes('direct-reads') ? 'direct' : reads,
        workload: run.workload,
        run,
      };
    },
    setup: (run, signal) => createStream(targetOf(run.cluster.nodes[0] ?? missing(), run), run, signal),
    operations: {
      read: (connection, { key }, signal) =>
        watching(connection, read(connection, key, signal), signal, () => (LOGS.has(connection.workload) ? [] : null)),
      write: (connection, { key, value }, signal) =>
        watching(connection, publish(connection.nats, key, value, signal), signal),
      cas: async ({ nats }, { key, value: [from, to] }, signal) => {
        const { sequence, value } = await seen(nats, key, signal);
        if (value !== from) throw failed('cas-mismatch');
        await publish(nats, key, to, signal, sequence);
      },
      append: async (connection, { key, value }, signal) =>
        void (await watching(connection, publish(connection.nats, key, value, signal), signal)),
      add: (connection, { key, value }, signal) => watching(connection, add(connection, key, value, signal), signal),
      deleteKey: (connection, { key }, signal) => deleteKey(connection, key, signal),
      readReplica: async ({ ownCopy, workload }, { key }, signal) => {
        const values = await ownCopy.valuesOf(key, signal);
        return LOGS.has(workload) ? values.filter((value) => value !== null) : (values.at(-1) ?? null);
      },
      acquire: async ({ nats }, { key, value }, signal) => {
        const last = await seen(nats, key, signal);
        if (last.value !== null) throw failed('held', 'another client holds the lock');
        return publish(nats, key, value, signal, last.sequence);
      },
      release: async ({ nats }, { key, value }, signal) => {
        const last = await seen(nats, key, signal);
        if (last.value === value) {
          await publish(nats, key, null, signal, last.sequence);
          return;
        }
        // The read may have been stale, so confirm it with a conditional publish.
        await publish(nats, key, last.value, signal, last.sequence);
        throw failed('not-held', 'that grant does not hold the lock');
      },
      send: (connection, { key, value }, signal) =>
        watching(connection, publish(connection.nats, key, value, signal), signal),
      tombstone: (connection, { key, value }, signal) =>
        watching(connection, publishTombstone(connection.nats, key, value, signal), signal),
      poll: (connection, { key, value }, signal) =>
        watching(connection, connection.log.poll(key, Number(value), signal), signal, () => []),
      trim: ({ log }, { key, value }, signal) => log.trim(key, Number(value), signal),
      subscribe: ({ log }, { key, value }, signal) =>
        log
          .group(key, value as string)
          .join(signal)
          .then(() => null),
      consume: ({ log }, { key, value }, signal) => log.consume(key, value as string, signal),
      enqueue: async (connection, { value }, signal) =>
        void (await watching(connection, connection.queue.enqueue(value, signal), signal)),
      dequeue: ({ queue }, _, signal) => queue.dequeue(signal),
      ack: ({ queue }, { value }, signal) => queue.settle(value, '+ACK', signal),
      nack: ({ queue }, { value }, signal) => queue.settle(value, '-NAK', signal),
      drain: ({ queue }, _, signal) => queue.drain(signal),
    },
    close: ({ nats }) => nats[Symbol.dispose](),
  });

export const natsClients = natsClientsWith((node) => ({ stream: STREAM, endpoint: () => node.endpoint('client') }));

async function read({ nats, reads, workload }: Connection, key: Key, signal: AbortSignal): Promise<unknown> {
  // An empty message marks the end of the stream at the start of the read.
  if (LOGS.has(workload)) return messagesUpTo(nats, key, await publish(nats, key, undefined, signal), signal);
  if (reads === 'direct') return lastAnywhere(nats, key, signal);
  return (await (reads === 'leader' ? lastAtLeader : confirmed)(nats, key, signal)).value;
}

/** As in the key-value store of NATS, an empty message displaces a value. It would not displace a list. */
async function deleteKey({ nats, workload }: Connection, key: Key | undefined, signal: AbortSignal): Promise<void> {
  await (LOGS.has(workload) ? purge(nats, key, signal) : publish(nats, key, undefined, signal));
}

async function add({ nats, workload }: Connection, key: Key, value: number, signal: AbortSignal): Promise<unknown> {
  if (workload === 'set') {
    await publish(nats, key, value, signal);
    return undefined;
  }
  const last = await seen(nats, key, signal);
  const total = ((last.value ?? 0) as number) + value;
  await publish(nats, key, total, signal, last.sequence);
  return total;
}

/**
 * Awaits an operation, and creates the stream again if a power failure has destroyed it, so that the run reports lost
 * writes instead of being stuck. A read then returns `empty`. Writes wait longer, so that none hides the loss from it.
 */
async function watching(
  connection: Connection,
  operation: Promise<unknown>,
  signal: AbortSignal,
  empty?: () => unknown,
): Promise<unknown> {
  const { nats, run, missingSince } = connection;
  connection.missingSince = undefined;
  try {
    return await operation;
  } catch (error) {
    if (!run.needs.includes('power-loss') || !(await isMissing(nats, run.clock.within(INFO_MS, signal)))) throw error;
    connection.missingSince = missingSince ?? run.clock.now();
    if (run.clock.now() - connection.missingSince < MISSING_NS * (empty === undefined ? 3 : 1)) throw error;
    run.log(`the stream ${nats.stream} is gone, so it is created again`);
    const creation = ask(nats, `STREAM.CREATE.${nats.stream}`, streamConfig(nats, run), signal);
    const state = (await creation.catch(() => undefined))?.['state'];
    connection.missingSince = undefined;
    // Creating a stream that exists succeeds too, so only its state shows that the data is gone.
    if (empty === undefined || !isRecord(state) || state['last_seq'] !== 0) throw error;
    return empty();
  }
}

/** Reads the last message linearizably, by republishing it on the condition that it is still the last. */
async function confirmed(nats: NatsConnection, key: Key | undefined, signal: AbortSignal): Promise<Entry> {
  const { sequence, value } = await lastAtLeader(nats, key, signal);
  return { sequence: await publish(nats, key, value, signal, sequence), value };
}

/** Reads the last message before a conditional publish. If this read fails, the operation has had no effect. */
async function seen(nats: NatsConnection, key: Key | undefined, signal: AbortSignal): Promise<Entry> {
  return lastAtLeader(nats, key, signal).catch(notRead);
}

function streamConfig(nats: NatsConnection, run: Run) {
  const options = natsOptions.parse(run.systemOptions);
  return {
    name: nats.stream,
    subjects: [subjectOf(nats, '*')],
    storage: options.storage,
    retention: run.workload === 'queue' ? 'workqueue' : 'limits',
    num_replicas: replicasOf(options, run.cluster.nodes.length),
    max_msgs_per_subject: LOGS.has(run.workload) ? -1 : 1,
    allow_direct: true,
    // Clients never retry, so deduplication is not needed.
    duplicate_window: 100_000_000,
  };
}

/** Creates the stream and waits until all its replicas are up to date. */
async function createStream(target: Target, run: Run, signal: AbortSignal): Promise<void> {
  using nats = new NatsConnection(target, `${run.id}-setup`, run.clock);
  const config = streamConfig(nats, run);
  let problem = 'its replicas are not up to date';
  const current = async (): Promise<boolean> => {
    const { cluster, created } = await ask(
      nats,
      `STREAM.CREATE.${nats.stream}`,
      config,
      run.clock.within(ATTEMPT_MS, signal),
    ).catch((error: unknown) => {
      problem = messageOf(error);
      run.log(`the stream does not exist yet: ${problem}`);
      return { cluster: undefined, created: undefined };
    });
    // A standalone server reports no cluster.
    if (!isRecord(cluster)) return created !== undefined && config.num_replicas === 1;
    if (typeof cluster['leader'] !== 'string') return false;
    const replicas = Array.isArray(cluster['replicas']) ? (cluster['replicas'] as readonly unknown[]) : [];
    return (
      replicas.length === config.num_replicas - 1 &&
      replicas.every((replica) => isRecord(replica) && replica['current'] === true)
    );
  };
  // Otherwise the first dequeues would time out while the new consumer elects a leader.
  const hasConsumer = (): Promise<boolean> =>
    new NatsQueue(nats, run.clock).consumer.join(run.clock.within(ATTEMPT_MS, signal)).then(
      () => true,
      (error: unknown) => {
        problem = messageOf(error);
        return false;
      },
    );
  const ready = async (): Promise<boolean> => (await current()) && (run.workload !== 'queue' || hasConsumer());
  await waitUntil('up-to-date stream replicas', ready, {
    clock: run.clock,
    timeoutMs: SETUP_MS,
    intervalMs: 200,
    signal,
  }).catch((cause: unknown) => {
    throw new Error(`the stream ${nats.stream} is not ready: ${problem}`, { cause });
  });
}

function missing(): never {
  throw new FaultlineError('no-such-node', 'the cluster has no nodes');
}
