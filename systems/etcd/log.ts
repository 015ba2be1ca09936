/** etcd as a log: a record is a change of a key, its offset is the revision, and a reader is a watch. */
import {
  COMPACTED,
  defineClient,
  failed,
  hasDisposableData,
  messageOf,
  type Call,
  type ClientAdapter,
  type Exchanger,
  type Node,
  type Run,
} from '../../src/internal.js';
import { namespaceOf } from '../deployed.js';
import { Gateway } from './gateway.js';
import { exchangerAt, loginHeadersAt } from './login.js';
import { get, put } from './store.js';
import { Watch, type WatchEvent } from './watch.js';

type LogRecord = readonly [offset: number, value: number];

/** Adds the operations of a log to a client. */
export function withLog(client: ClientAdapter): ClientAdapter {
  const logs = defineClient({
    routes: false,
    connect: ({ node }, run) => new EtcdLog(node, run, namespaceOf(run)),
    operations: {
      send: (log, call, signal) => log.send(call, signal),
      tombstone: (log, call, signal) => log.tombstone(call, signal),
      poll: (log, call, signal) => log.poll(call, signal),
      oldest: (log) => log.oldest,
      trim: (log, call, signal) => log.trim(call, signal),
    },
    close: (log) => log[Symbol.dispose](),
  });
  const { operations: ofLog = [] } = logs;
  return {
    ...client,
    operations: [...(client.operations ?? []), ...ofLog],
    followsByDefault: true,
    open: async (context, run, signal) => {
      const usual = await client.open(context, run, signal);
      const log = await logs.open(context, run, signal);
      return {
        invoke: (call, limit) => (ofLog.includes(call.f) ? log : usual).invoke(call, limit),
        [Symbol.asyncDispose]: async () => {
          await log[Symbol.asyncDispose]();
          await usual[Symbol.asyncDispose]();
        },
      };
    },
  };
}

/** A watch that has delivered the records of a partition below `next`. */
interface Reader {
  readonly watch: Watch;
  readonly key: Call['key'];
  next: number;
}

/** The event of a delete has no value, so each key names its record, and the type of the event that stands for it. */
class EtcdLog implements Disposable {
  /** The oldest revision that remained when the node last refused a watch. */
  oldest = 0;
  readonly #http: Exchanger;
  readonly #gateway: Gateway;
  #reader: Reader | undefined;

  constructor(
    private readonly node: Node,
    private readonly run: Run,
    private readonly prefix: string,
  ) {
    this.#http = exchangerAt(node, run.cluster.nodes);
    this.#gateway = new Gateway(this.#http, node.endpoint('client'));
  }

  send(call: Call, signal: AbortSignal): Promise<number> {
    return put(this.#gateway, this.#placeOf(call, 'PUT'), call.value, signal);
  }

  /** Creates a key and deletes it. Only the delete is a record. */
  async tombstone(call: Call, signal: AbortSignal): Promise<number> {
    const place = this.#placeOf(call, 'DELETE');
    await put(this.#gateway, place, call.value, signal);
    const { header, body } = await this.#gateway.ask('/v3/kv/deleterange', { key: btoa(place) }, signal);
    if (Number(body['deleted']) !== 1) throw failed('not-found', 'the key was gone before its delete');
    return header.revision;
  }

  async poll({ key, value }: Call, signal: AbortSignal): Promise<readonly LogRecord[]> {
    const reader = await this.#readerAt(key, Number(value), signal);
    const records = reader.watch.take().flatMap(recordsOf);
    const [last] = records.at(-1) ?? [];
    if (last !== undefined) reader.next = last + 1;
    const { end } = reader.watch;
    if (last !== undefined || end === undefined) return records;
    this.#dropReader();
    if (!end.oldest) throw failed('watch-ended', end.message);
    this.oldest = end.oldest;
    throw failed(COMPACTED, `the oldest revision is ${end.oldest}`);
  }

  /** Discards the revisions below an offset. etcd can do that only for all keys at once. */
  async trim({ value: revision }: Call, signal: AbortSignal): Promise<void> {
    if (revision === 0) return;
    if (!hasDisposableData(this.run.cluster)) throw failed('not-private', 'only a private cluster is compacted');
    await this.#gateway.post('/v3/kv/compaction', { revision, physical: true }, signal).catch((error: unknown) => {
      if (!messageOf(error).includes('has been compacted')) throw error;
    });
  }

  [Symbol.dispose](): void {
    this.#dropReader();
    this.#http[Symbol.dispose]();
  }

  /** Keeps the watch for as long as the polls read on. */
  async #readerAt(key: Call['key'], next: number, signal: AbortSignal): Promise<Reader> {
    if (this.#reader?.next === next && this.#reader.key === key) return this.#reader;
    this.#dropReader();
    const folder = `${this.prefix}/${key}`;
    // This read logs in if the node demands it, and fails if the node is down.
    await get(this.#gateway, folder, true, signal);
    const headers = await loginHeadersAt(this.node);
    signal.throwIfAborted();
    // To etcd, the revision 0 means the present.
    this.#reader = { watch: new Watch(this.node.endpoint('client'), headers, folder, Math.max(1, next)), key, next };
    return this.#reader;
  }

  #dropReader(): void {
    this.#reader?.watch[Symbol.dispose]();
    this.#reader = undefined;
  }

  #placeOf({ key, value }: Call, type: 'PUT' | 'DELETE'): string {
    return `${this.prefix}/${key}/${type}/${Number(value)}`;
  }
}

function recordsOf({ type, kv }: WatchEvent): readonly LogRecord[] {
  const [meant, value] = kv.key.split('/').slice(-2);
  return type === meant ? [[kv.mod_revision, Number(value)]] : [];
}
