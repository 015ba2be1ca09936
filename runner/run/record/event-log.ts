import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { jsonOf, parseJson } from '../../../src/history/json.js';
import { isClientOp, type Key, type Op } from '../../../src/history/op.js';

/** Packing a block holds up the clients for a few milliseconds. */
const BLOCK_EVENTS = 1000;
/** Most runs and all searches are shorter, and so never pack anything. */
const UNPACKED_EVENTS = 100_000;
const FASTEST = { params: { [constants.BROTLI_PARAM_QUALITY]: 1 } };

/** The clients' events of a stretch of the run, as objects or as compressed lines. See `packed`. */
type Block = Op[] | Uint8Array;

/** Where the events of a key are. */
interface Whereabouts {
  readonly blocks: number[];
  events: number;
}

/**
 * The events of a run in progress, for those who must look back at some of its keys. The older events of the clients
 * are compressed. The journal cannot serve, because it hides secrets, and simulations and trials have none.
 */
export class EventLog {
  /** The events of the nemeses, the monitor and the runner. */
  readonly notes: Op[] = [];
  /** The number of the clients' events. */
  size = 0;
  readonly #blocks: Block[] = [];
  readonly #byKey = new Map<Key | undefined, Whereabouts>();
  readonly #unpackedBlocks: number;

  /** The latest `unpackedEvents` stay as they are. */
  constructor(unpackedEvents = UNPACKED_EVENTS) {
    this.#unpackedBlocks = Math.max(1, Math.ceil(unpackedEvents / BLOCK_EVENTS));
  }

  /** In order of first use. Undefined stands for the operations without a key. */
  get keys(): readonly (Key | undefined)[] {
    return [...this.#byKey.keys()];
  }

  add(op: Op): void {
    if (isClientOp(op)) this.#addOfClient(op);
    else this.notes.push(op);
  }

  /** The clients' events that have come since the log had this `size`. */
  *since(size: number): Generator<Op> {
    const first = Math.floor(size / BLOCK_EVENTS);
    for (let block = first; block < this.#blocks.length; block++)
      yield* this.#eventsIn(block).slice(block === first ? size % BLOCK_EVENTS : 0);
  }

  /** The clients' events on these keys, in order. */
  *eventsOn(keys: Iterable<Key | undefined>): Generator<Op> {
    const wanted = new Set(keys);
    const blocks = new Set([...wanted].flatMap((key) => this.#byKey.get(key)?.blocks ?? []));
    const labels = new Set([...wanted].map(labelOf));
    for (const number of [...blocks].sort((a, b) => a - b)) {
      const block = this.#blocks[number] as Block;
      yield* Array.isArray(block) ? block.filter(({ key }) => wanted.has(key)) : unpacked(block, labels);
    }
  }

  /** The history with all its notes, but without the operations on other keys. */
  excerpt(keys: Iterable<Key | undefined>): Op[] {
    return [...this.notes, ...this.eventsOn(keys)].sort((a, b) => a.index - b.index);
  }

  /** The whole history. After a long run, it takes gigabytes. */
  all(): Op[] {
    return this.excerpt(this.#byKey.keys());
  }

  /** Divides keys into batches of at most this many events. A key that has more gets a batch of its own. */
  *batches(keys: Iterable<Key | undefined>, mostEvents: number): Generator<readonly (Key | undefined)[], undefined> {
    let batch: (Key | undefined)[] = [];
    let room = mostEvents;
    for (const key of keys) {
      const events = this.#byKey.get(key)?.events ?? 0;
      if (events > room && batch.length > 0) {
        yield batch;
        batch = [];
        room = mostEvents;
      }
      batch.push(key);
      room -= events;
    }
    if (batch.length > 0) yield batch;
  }

  #addOfClient(op: Op): void {
    if (this.size % BLOCK_EVENTS === 0) this.#beginBlock();
    this.size++;
    const last = this.#blocks.length - 1;
    (this.#blocks[last] as Op[]).push(op);
    const where = this.#byKey.get(op.key);
    if (where === undefined) this.#byKey.set(op.key, { blocks: [last], events: 1 });
    else {
      where.events++;
      if (where.blocks.at(-1) !== last) where.blocks.push(last);
    }
  }

  #beginBlock(): void {
    const old = this.#blocks.length - this.#unpackedBlocks;
    if (old >= 0) this.#blocks[old] = packed(this.#eventsIn(old));
    this.#blocks.push([]);
  }

  #eventsIn(number: number): readonly Op[] {
    const block = this.#blocks[number] as Block;
    return Array.isArray(block) ? block : unpacked(block);
  }
}

function labelOf(key: Key | undefined): string {
  return jsonOf(key ?? null);
}

/** Each line has the label of a key, a tab, and the event as JSON. A reader can then skip the other keys unparsed. */
function packed(events: readonly Op[]): Uint8Array {
  const lines = events.map((op) => `${labelOf(op.key)}\t${jsonOf(op)}`);
  // The copy lets go of the larger buffer that zlib has written into.
  return new Uint8Array(brotliCompressSync(lines.join('\n'), FASTEST));
}

/** Returns the events of the keys with these labels, by default all. */
function unpacked(block: Uint8Array, labels?: ReadonlySet<string>): readonly Op[] {
  const lines = brotliDecompressSync(block).toString().split('\n');
  const wanted = lines.filter((line) => labels?.has(line.slice(0, line.indexOf('\t'))) !== false);
  return wanted.map((line) => parseJson(line.slice(line.indexOf('\t') + 1)) as Op);
}
