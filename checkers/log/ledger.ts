import { doubled, OWN_KEY, Pairs, wholeNumber, type Key, type LogSteps, type OpTable } from '../../src/internal.js';
import { NumberMap } from './number-map.js';
import { Spans } from './spans.js';

/** In a column of rows, records or slots. */
export const NONE = -1;
/** An event after all others. */
export const NEVER = 2 ** 31 - 1;

/** Partitions whose codes are this close to 0 are found without hashing. */
const FEW = 4096;

const COLUMNS = [
  'tries',
  'refusals',
  'producer',
  'sent',
  'confirmed',
  'send',
  'firstRead',
  'lastRead',
  'home',
  'homeWitness',
  'copies',
  'holder',
  'witness',
  'slotRead',
] as const;

/** A natural number without leading zeros, short enough to be exact as a double. */
const NUMERAL = /^(0|[1-9]\d{0,14})$/;

export interface Partition {
  readonly id: number;
  readonly name: Key;
  /** Its records and its slots. */
  readonly byValue: NumberMap;
  readonly byOffset: NumberMap;
  /** Where a reader went from one offset to another in one step, and passed what lies between them. */
  readonly jumps: Spans;
  /**
   * The latest-sent record that a reader from the beginning got, with its poll and the operation that began there.
   * `isEnd` if that reader then found nothing more.
   */
  readonly reach: { sent: number; record: number; row: number; start: number; isEnd: boolean };
  /** Whether two records have had the same offset. */
  hasRivals: boolean;
}

/** The operation `row` saw `record` in a slot. */
export interface Sighting {
  readonly slot: number;
  readonly record: number;
  readonly row: number;
}

/**
 * What is known about a log, in columns. A record is a value in a partition, and a slot is an offset in a partition.
 * Operations are rows of the table, and times are indices of events.
 */
export class Ledger {
  readonly partitions: Partition[] = [];
  /** The number of records. */
  size = 0;
  #partitionIds: Int32Array;
  #values: Float64Array;
  tries: Int32Array;
  refusals: Int32Array;
  producer: Int32Array;
  sent: Int32Array;
  confirmed: Int32Array;
  /** The send that was confirmed, or else the first. */
  send: Int32Array;
  firstRead: Int32Array;
  lastRead: Int32Array;
  /** The first slot of each record, who saw it there, and in how many more slots it was seen. */
  home: Int32Array;
  homeWitness: Int32Array;
  copies: Int32Array;

  #slots = 0;
  #offsets: Float64Array;
  /** The first record that was seen in each slot, who saw it, and the first poll that returned anything from there. */
  holder: Int32Array;
  witness: Int32Array;
  slotRead: Int32Array;
  /** The first sighting of each record in a slot that another holds, and of each in a slot besides its first. */
  readonly rivals: Sighting[] = [];
  readonly doubles: Sighting[] = [];

  readonly table: OpTable;
  readonly steps: LogSteps;
  readonly #rivalries = new Pairs();
  readonly #names = new Pairs();
  readonly #usual = new Array<Partition | undefined>(2 * FEW);
  readonly #byKey: Partition[] = [];
  readonly #byCode: Partition[] = [];
  readonly #byName = new Map<string, Partition>();
  /** The offsets that are too large for a double, ascending, and the double that stands for each code of one. */
  readonly #huge: readonly bigint[];
  readonly #standIns: ReadonlyMap<number, number>;

  constructor(table: OpTable, steps: LogSteps) {
    this.table = table;
    this.steps = steps;
    // Memory that is never touched costs nothing. Few histories have more records than operations.
    const column = (): Int32Array => new Int32Array(table.size + 1);
    this.tries = column();
    this.refusals = column();
    this.producer = column();
    this.sent = column();
    this.confirmed = column();
    this.send = column();
    this.firstRead = column();
    this.lastRead = column();
    this.home = column();
    this.homeWitness = column();
    this.copies = column();
    this.#partitionIds = column();
    this.holder = column();
    this.witness = column();
    this.slotRead = column();
    this.#values = new Float64Array(table.size + 1);
    this.#offsets = new Float64Array(table.size + 1);
    const codes = new Map(
      [...steps.hugeOffsets].map((code) => [code, BigInt(wholeNumber(steps.decode(code) as number) ?? 0)]),
    );
    // A reader that asks for an offset is at the one before it.
    const needed = new Set(codes.values().flatMap((offset) => (offset > 2 ** 53 ? [offset - 1n, offset] : [offset])));
    this.#huge = [...needed].sort((a, b) => (a < b ? -1 : 1));
    const standIns = new Map(this.#huge.map((offset, rank) => [offset, 2 ** 53 + 2 * rank]));
    this.#standIns = new Map(codes.entries().map(([code, offset]) => [code, standIns.get(offset) as number]));
  }

  /** Makes room for this many more records and slots. The columns may be replaced. */
  reserve(count: number): void {
    while (Math.max(this.size, this.#slots) + count >= this.tries.length) this.#grow();
  }

  #grow(): void {
    for (const name of COLUMNS) this[name] = doubled(this[name]);
    this.#partitionIds = doubled(this.#partitionIds);
    this.#values = doubled(this.#values);
    this.#offsets = doubled(this.#offsets);
  }

  /** Returns a double that is ordered like the offset with this code, or NaN if the offset is unknown. */
  offsetOf(code: number): number {
    return code >= 0 ? code : (this.#standIns.get(code) ?? NaN);
  }

  showOffset(offset: number): string {
    return String(offset < 2 ** 53 ? offset : this.#huge[(offset - 2 ** 53) / 2]);
  }

  /** The partition that an operation names by this code. The keys of a poll are text, so 3 and "3" are the same. */
  partitionOf(row: number, code: number): Partition {
    const key = this.table.key[row] as number;
    if (code === this.steps.own) return (this.#byKey[key] ??= this.#lookUp(key, code));
    if (key !== this.table.key[0] || Math.abs(code) >= FEW) return this.#lookUp(key, code);
    return (this.#usual[(code + FEW) | 0] ??= this.#lookUp(key, code));
  }

  #lookUp(key: number, code: number): Partition {
    return (this.#byCode[this.#names.id(key, code)] ??= this.#named(key, String(this.steps.decode(code))));
  }

  /** A step of an operation without a key may name the partition that another operation has as its key. */
  #identityOf(key: number, text: string): string {
    const scope = this.table.keys[key];
    if (scope === undefined) return `- ${text}`;
    return text === OWN_KEY && typeof scope === 'string' ? `- ${scope}` : `${key} ${text}`;
  }

  #named(key: number, text: string): Partition {
    const id = this.#identityOf(key, text);
    const known = this.#byName.get(id);
    if (known !== undefined) return known;
    const reach = { sent: NONE, record: NONE, row: NONE, start: NONE, isEnd: false };
    const partition = {
      id: this.partitions.length,
      name: partitionName(this.table.keys[key], text),
      byValue: new NumberMap(),
      byOffset: new NumberMap(),
      jumps: new Spans(),
      reach,
      hasRivals: false,
    };
    this.partitions.push(partition);
    this.#byName.set(id, partition);
    return partition;
  }

  /** The record of the value with this code, or NONE. `fresh` is the ID for a new one. */
  find({ byValue }: Partition, value: number, fresh = NONE): number {
    // The codes of values other than natural numbers count downward.
    return byValue.idOf(value < 0 ? 0.5 - value : value, fresh);
  }

  recordOf(partition: Partition, value: number): number {
    const record = this.find(partition, value, this.size);
    if (record < this.size) return record;
    this.size++;
    this.#partitionIds[record] = partition.id;
    this.#values[record] = value;
    this.sent[record] = this.confirmed[record] = NEVER;
    this.send[record] = this.firstRead[record] = this.lastRead[record] = this.home[record] = NONE;
    return record;
  }

  /** Notes that an operation saw a value at an offset, and returns its record. */
  see(partition: Partition, offset: number, value: number, row: number, isRead: boolean): number {
    if (Number.isNaN(offset)) return this.recordOf(partition, value);
    const known = this.#slots;
    const slot = partition.byOffset.idOf(offset, known);
    if (slot === known) this.slotRead[slot] = NONE;
    if (isRead && this.slotRead[slot] === NONE) this.slotRead[slot] = row;
    const holder = this.holder[slot] as number;
    if (slot < known && this.#values[holder] === value) return holder;
    const record = this.recordOf(partition, value);
    if (slot < known) {
      if (this.#rivalries.id(slot, record) < this.rivals.length) return record;
      partition.hasRivals = true;
      this.rivals.push({ slot, record, row });
    } else {
      this.#offsets[this.#slots++] = offset;
      this.holder[slot] = record;
      this.witness[slot] = row;
    }
    if (this.home[record] === NONE) {
      this.home[record] = slot;
      this.homeWitness[record] = row;
    } else {
      this.copies[record] = (this.copies[record] as number) + 1;
      this.doubles.push({ slot, record, row });
    }
    return record;
  }

  /** How many sends of a record may have taken effect. */
  chances(record: number): number {
    return (this.tries[record] as number) - (this.refusals[record] as number);
  }

  value(record: number): unknown {
    return this.steps.decode(this.#values[record] as number);
  }

  offsetAt(slot: number): number {
    return this.#offsets[slot] as number;
  }

  /** The first offset of a record, or NaN. */
  firstOffset(record: number): number {
    const slot = this.home[record] ?? NONE;
    return slot === NONE ? NaN : this.offsetAt(slot);
  }

  /** The first sighting of a record at an offset. */
  homeOf(record: number): Sighting {
    return { record, slot: this.home[record] as number, row: this.homeWitness[record] as number };
  }

  partitionAt(record: number): Partition {
    return this.partitions[this.#partitionIds[record] as number] as Partition;
  }

  /** Jepsen calls a transaction `send` or `poll` if all its steps are of that kind. */
  isTransaction(row: number): boolean {
    const { names, f } = this.table;
    return this.steps.countOf(row) > 1 || names[f[row] as number] === 'txn';
  }

  begin(row: number): number {
    return this.table.invoked[row] as number;
  }

  end(row: number): number {
    return this.table.completed[row] as number;
  }
}

/** `key` is that of the operation, which may be the partition itself or the log that it belongs to. */
function partitionName(key: Key | undefined, text: string): Key {
  if (key === undefined) return NUMERAL.test(text) ? Number(text) : text;
  return text === OWN_KEY ? key : `${key}/${text}`;
}
