/** Goes through the events once, fills in the ledger and follows each reader. */
import { isNumber, isRecord, OUTCOME, valueOf, wholeNumber } from '../../src/index.js';
import { isPartition, malformedLogOperation, Pairs, SEND, STEPPED } from '../../src/internal.js';
import { NEVER, NONE, type Ledger, type Partition } from './ledger.js';
import { Spans, type Span } from './spans.js';

/** Where an assigned reader is in a partition. */
interface Position {
  /** The offset before the next one to read, or NaN. */
  at: number;
  /** The operation that left it there, and whether that was a poll. */
  since: number;
  hasRead: boolean;
  /** The operation that put it at the beginning, if it has read on from there. */
  readonly start: number;
  sequence: Sequence | undefined;
}

/** Records without offsets, in the order in which they are in the log, and the operation that shows each. */
export interface Sequence {
  readonly records: number[];
  readonly rows: number[];
}

export interface Group {
  readonly name: string;
  /** The stretches of consecutive offsets that it read. */
  readonly read: Map<Partition, Spans>;
  /** Polls of its members that failed or are in doubt, and their seeks. */
  readonly doubts: number[];
  readonly seeks: Map<Partition, number[]>;
  commits: boolean;
}

interface Reader {
  group: Group | undefined;
  /** The partitions of its last `assign`. */
  assigned: ReadonlySet<Partition> | undefined;
  /** The partitions in which it has got furthest from the beginning since its last empty poll. */
  readonly leads: Partition[];
  hasSubscribed: boolean;
  readonly positions: Map<Partition, Position>;
}

/** The argument of an `assign` or a `subscribe`. */
interface Request {
  readonly partitions: readonly unknown[];
  readonly seek: 'beginning' | 'end' | null;
  /** Empty if it names no group. */
  readonly group: string;
}

export class Replay {
  readonly groups = new Map<string, Group>();
  /** The steps of assigned readers that led backward, each with the record that it led to. */
  readonly rewinds: (Span & { readonly record: number })[] = [];
  readonly sequences: Sequence[] = [];
  /** Records that one operation sent to one partition, each with the next. */
  readonly batched: (readonly [number, number])[] = [];
  /** Polls of readers outside any group that failed or are in doubt. */
  readonly doubts: number[] = [];
  /**
   * Whether a consumer both assigns and subscribes to a group without a name, as in Jepsen's tests. There, all
   * consumers have the same group ID, so those that are assigned commit offsets for the group too.
   */
  isShared = false;
  readonly #ledger: Ledger;
  readonly #readers = new Map<number, Reader>();
  readonly #keyedReaders: Reader[] = [];
  readonly #keyedIds = new Pairs();
  /** By partition, the last record that was confirmed. */
  readonly #lastSent: number[] = [];

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    const { names, f, events, completed, outcome } = ledger.table;
    const isStepped = names.map((name) => STEPPED.includes(name) || name === 'consume');
    for (let n = 0; n < events.length; n++) {
      const event = events[n] as number;
      const row = event >> 1;
      if (isStepped[f[row] as number] === true) this.#steps(row, event, outcome[row] as number);
      else if ((event & 1) === 0) this.#move(row, names[f[row] as number] as string);
    }
    for (let row = completed.indexOf(NONE); row >= 0; row = completed.indexOf(NONE, row + 1))
      this.#steps(row, 2 * row + 1, OUTCOME.info);
  }

  #readerOf(row: number): Reader {
    const { table, steps } = this.#ledger;
    const process = table.process[row] as number;
    return steps.isKeyed(row) ? this.#keyedReader(row, process) : entry(this.#readers, process, newReader);
  }

  /** With the partition as its key, each operation says where it reads: from an offset, or for a group. */
  #keyedReader(row: number, process: number): Reader {
    const ledger = this.#ledger;
    const { names, f, key } = ledger.table;
    const isGroup = names[f[row] as number] === 'consume';
    const asked = this.#argument(row);
    const partition = ledger.partitionOf(row, ledger.steps.own);
    const id = this.#keyedIds.id(2 * partition.id + Number(isGroup), process);
    const reader = (this.#keyedReaders[id] ??= newReader());
    if (isGroup) {
      if (reader.group?.name !== asked) reader.group = this.#groupOf(String(asked), key[row]);
    } else if (asked !== null && !this.#readsOn(reader.positions.get(partition), asked)) {
      reader.positions.set(partition, positionAt(Number.isSafeInteger(asked) ? (asked as number) : NaN, row));
    }
    return reader;
  }

  /** Whether a poll asks for the offset that follows the last one that its reader got. */
  #readsOn(position: Position | undefined, offset: unknown): boolean {
    const at = position?.at ?? NaN;
    if (Number.isSafeInteger(offset)) return at + 1 === offset;
    return at >= 0 && BigInt(this.#ledger.showOffset(at)) + 1n === wholeNumber(offset as number);
  }

  #groupOf(name: string, key = NONE): Group {
    const made = (): Group => ({ name, read: new Map(), doubts: [], seeks: new Map(), commits: false });
    return entry(this.groups, `${key} ${name}`, made);
  }

  #steps(row: number, event: number, outcome: number): void {
    const ledger = this.#ledger;
    const { steps } = ledger;
    const { tape } = steps;
    const isEnd = (event & 1) === 1;
    const isOk = isEnd && outcome === OUTCOME.ok;
    const start = steps.startOf(isOk ? event : 2 * row);
    for (let n = tape[start] as number, at = start + 1; n > 0; n--) {
      if (tape[at] === SEND) {
        const partition = ledger.partitionOf(row, tape[at + 1] as number);
        const value = tape[at + 3] as number;
        ledger.reserve(1);
        if (isOk) this.#confirm(row, partition, ledger.offsetOf(tape[at + 2] as number), value);
        else if (!isEnd) this.#send(row, ledger.recordOf(partition, value), outcome);
      } else if (isOk && (steps.unrecorded.size === 0 || !steps.unrecorded.has(row))) this.#poll(row, at);
      else if (isEnd) this.#doubt(row);
      if (n > 1) at = steps.after(at);
    }
  }

  #send(row: number, record: number, outcome: number): void {
    const ledger = this.#ledger;
    if (ledger.tries[record] === 0) {
      ledger.sent[record] = ledger.begin(row);
      ledger.send[record] = row;
      ledger.producer[record] = ledger.table.process[row] as number;
    }
    ledger.tries[record] = (ledger.tries[record] as number) + 1;
    if (outcome === OUTCOME.fail) ledger.refusals[record] = (ledger.refusals[record] as number) + 1;
  }

  #confirm(row: number, partition: Partition, offset: number, value: number): void {
    const ledger = this.#ledger;
    const record = ledger.see(partition, offset, value, row, false);
    if (ledger.confirmed[record] !== NEVER) return;
    ledger.confirmed[record] = ledger.end(row);
    ledger.send[record] = row;
    const before = this.#lastSent[partition.id];
    if (before !== undefined && ledger.send[before] === row) this.batched.push([before, record]);
    this.#lastSent[partition.id] = record;
  }

  #doubt(row: number): void {
    const { group, positions } = this.#readerOf(row);
    if (!this.#ledger.steps.isKeyed(row) || this.#argument(row) === null) positions.clear();
    (group ?? this).doubts.push(row);
  }

  #poll(row: number, step: number): void {
    const ledger = this.#ledger;
    const { steps } = ledger;
    const { tape } = steps;
    const reader = this.#readerOf(row);
    const { group, positions } = reader;
    let isEmpty = true;
    if (steps.rebalanced.size > 0) this.#rebalance(row, reader);
    for (let n = tape[step] as number, at = step + 1; n > 0; n--) {
      const from = at + 2;
      const code = tape[at] as number;
      at = from + 2 * ((tape[at + 1] as number) | 0);
      if (at === from) continue;
      isEmpty = false;
      const partition = ledger.partitionOf(row, code);
      // Between the polls of a member, the system may move it. Within one, the records are in order.
      const position = group ? undefined : entry(positions, partition, unknownPosition);
      const { start, isEnd } = partition.reach;
      this.#read(row, partition, from, at, position, group && entry(group.read, partition, noStretches));
      if (partition.reach.start !== start || partition.reach.isEnd !== isEnd) reader.leads.push(partition);
    }
    if (isEmpty && reader.leads.length > 0) reachEnds(reader);
  }

  #rebalance(row: number, { positions }: Reader): void {
    for (const name of this.#ledger.steps.rebalanced.get(row) ?? []) positions.delete(this.#partition(row, name));
  }

  /** Notes the records of one partition at tape[from, to), for an assigned reader or for a group. */
  #read(row: number, partition: Partition, from: number, to: number, position?: Position, read?: Spans): void {
    const ledger = this.#ledger;
    ledger.reserve((to - from) >> 1);
    const { firstRead, lastRead, sent } = ledger;
    const { tape } = ledger.steps;
    const { reach } = partition;
    let sequence = position?.sequence;
    for (let at = from; at < to; at += 2) {
      const offset = ledger.offsetOf(tape[at] as number);
      const record = ledger.see(partition, offset, tape[at + 1] as number, row, true);
      if (firstRead[record] === NONE) firstRead[record] = row;
      lastRead[record] = row;
      if (Number.isNaN(offset)) sequence = this.#follow(sequence, record, row);
      else if (read !== undefined) extend(read, offset, row);
      if (position === undefined) continue;
      if (offset - position.at !== 1) this.#jump(position, partition, offset, record, row);
      position.at = offset;
      position.since = row;
      position.hasRead = true;
      position.sequence = sequence;
      const isFurthest = position.start !== NONE && (sent[record] as number) >= reach.sent && sent[record] !== NEVER;
      if (!isFurthest) continue;
      reach.sent = sent[record] as number;
      reach.record = record;
      reach.row = row;
      reach.start = position.start;
      reach.isEnd = false;
    }
  }

  #follow(known: Sequence | undefined, record: number, row: number): Sequence {
    const sequence = known ?? { records: [], rows: [] };
    if (known === undefined) this.sequences.push(sequence);
    sequence.records.push(record);
    sequence.rows.push(row);
    return sequence;
  }

  #jump({ at: from, since, hasRead }: Position, partition: Partition, to: number, record: number, row: number): void {
    if (to > from + 1) partition.jumps.add(from, to, since, row);
    else if (to <= from && hasRead) this.rewinds.push({ from, to, fromRow: since, toRow: row, record });
  }

  /** Applies an operation that changes what its process reads. */
  #move(row: number, f: string): void {
    const { table } = this.#ledger;
    const reader = this.#readerOf(row);
    if (f === 'commit' && reader.group !== undefined) reader.group.commits = true;
    else if (f === 'crash') reader.positions.clear();
    else if (f === 'seek') this.#seek(row, reader, this.#argument(row));
    else if (f === 'assign' || f === 'subscribe') {
      const key = table.keys[table.key[row] as number];
      const value = this.#argument(row);
      // An offset or a group for one partition is repeated by the polls.
      if (key === undefined || !isPartition(value)) this.#join(row, reader, f, value);
    }
  }

  #join(row: number, reader: Reader, f: string, value: unknown): void {
    const outcome = this.#ledger.table.outcome[row];
    if (outcome !== OUTCOME.ok || f === 'subscribe') reader.positions.clear();
    if (outcome === OUTCOME.fail) return;
    const request = this.#requestOf(row, value);
    if (f === 'subscribe') {
      reader.group = this.#groupOf(request.group);
      reader.hasSubscribed ||= request.group === '';
    } else {
      reader.group = undefined;
      if (outcome === OUTCOME.ok) this.#assign(row, reader, request);
    }
    this.isShared ||= reader.assigned !== undefined && reader.hasSubscribed;
  }

  /** Takes a list of partitions, or an object with `keys`, `seek` and `group`. Throws a usage error otherwise. */
  #requestOf(row: number, value: unknown): Request {
    const { keys, seek = null, group = null } = isObject(value) ? value : { keys: value ?? [] };
    if (!Array.isArray(keys) || !keys.every(isPartition)) throw this.#refusal(row, 'it names no list of partitions');
    if (seek !== null && seek !== 'beginning' && seek !== 'end')
      throw this.#refusal(row, 'its "seek" is neither "beginning" nor "end"');
    if (group !== null && !isPartition(group)) throw this.#refusal(row, 'its group is neither a string nor a number');
    return { partitions: keys, seek, group: `${(group as string | null) ?? ''}` };
  }

  /** Without a seek, a reader keeps its position in the partitions that it had before. */
  #assign(row: number, reader: Reader, { partitions, seek }: Request): void {
    const { positions } = reader;
    const assigned = new Set(partitions.map((name) => this.#partition(row, name)));
    for (const partition of positions.keys()) {
      if (seek !== null || !assigned.has(partition)) positions.delete(partition);
    }
    if (seek === 'beginning') {
      for (const partition of assigned) positions.set(partition, positionAt(0, row));
    }
    reader.assigned = assigned;
  }

  #seek(row: number, { group, assigned, positions }: Reader, value: unknown): void {
    const outcome = this.#ledger.table.outcome[row];
    if (!isObject(value) || !Object.values(value).every((offset) => isNumber(offset) && offset >= 0)) {
      if (outcome === OUTCOME.fail) return;
      throw this.#refusal(row, 'it does not give an offset for each partition');
    }
    for (const [name, offset] of Object.entries(value)) {
      const partition = this.#partition(row, name);
      if (group !== undefined) entry(group.seeks, partition, () => []).push(row);
      else if (outcome !== OUTCOME.ok || !Number.isSafeInteger(offset) || assigned?.has(partition) === false)
        positions.delete(partition);
      else positions.set(partition, positionAt(offset as number, row));
    }
  }

  #argument(row: number): unknown {
    const { values, argument, argument2 } = this.#ledger.table;
    return valueOf(values, argument[row] as number, argument2[row] as number);
  }

  #partition(row: number, name: unknown): Partition {
    return this.#ledger.partitionOf(row, this.#ledger.steps.codeOf(name));
  }

  #refusal(row: number, complaint: string): Error {
    return malformedLogOperation(this.#ledger.table.operation(row).invoke, complaint);
  }
}

const newReader = (): Reader => ({
  group: undefined,
  assigned: undefined,
  leads: [],
  hasSubscribed: false,
  positions: new Map(),
});
const noStretches = (): Spans => new Spans();
const unknownPosition = (): Position => positionAt(NaN, NONE);

/** An empty poll shows that a reader has come to the end wherever it still is the one that got furthest. */
function reachEnds({ leads, positions }: Reader): void {
  for (const partition of leads.splice(0))
    partition.reach.isEnd ||= partition.reach.start === positions.get(partition)?.start;
}

function positionAt(next: number, since: number): Position {
  return { at: next - 1, since, hasRead: false, start: next === 0 ? since : NONE, sequence: undefined };
}

function extend(stretches: Spans, offset: number, row: number): void {
  const last = stretches.size - 1;
  if (last >= 0 && offset - (stretches.to[last] as number) === 1) {
    stretches.to[last] = offset;
    stretches.toRow[last] = row;
  } else stretches.add(offset, offset, row, row);
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return isRecord(value) && !isNumber(value);
}

function entry<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}
