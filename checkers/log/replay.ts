/** Goes through the events once, fills in the ledger and follows each reader. */
import {
  isNumber,
  isPartition,
  isRecord,
  JOIN,
  malformedLogOperation,
  OUTCOME,
  Pairs,
  SEND,
  STEPPED,
  valueOf,
  wholeNumber,
} from '../../src/internal.js';
import { sendsEchoRecords } from './echoes.js';
import { Group } from './groups.js';
import { NEVER, NONE, type Ledger, type Partition } from './ledger.js';
import type { MissedRewind, Stretch } from './rewinds.js';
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
  /** What its last poll got beyond here, if that operation did not succeed. */
  ahead: Stretch | undefined;
}

/** An operation that did not succeed moves only a copy of its reader's position. `first` is the first offset it got. */
interface Attempt {
  readonly kept: Position;
  readonly moved: Position;
  readonly first: number;
}

/** Records without offsets, in the order in which they are in the log, and the operation that shows each. */
export interface Sequence {
  readonly records: number[];
  readonly rows: number[];
}

interface Reader {
  group: Group | undefined;
  /** While it is assigned, the group for which it may commit offsets. */
  commitsFor: Group | undefined;
  /** The partitions of its last `assign`. */
  assigned: ReadonlySet<Partition> | undefined;
  /** The partitions in which it has got furthest from the beginning since its last empty poll. */
  readonly leads: Partition[];
  readonly positions: Map<Partition, Position>;
  /** For a member, what its last transaction with records of a partition got there, if that was aborted. */
  readonly aborted: Map<Partition, Stretch>;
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
  readonly missedRewinds: MissedRewind[] = [];
  /** The operations of unknown outcome that have several steps, or got an offset. */
  readonly inDoubt: number[] = [];
  /** The transactions that both send and poll and did not fail, in the order of their ends. */
  readonly relays: number[] = [];
  /** How many transactions poll, how many of them did not succeed, and how many of those show records. */
  readonly polling = { all: 0, unsuccessful: 0, unsuccessfulWithRecords: 0 };
  hasTransactions = false;
  readonly ignoresSendResults: boolean;
  readonly #hasGroups: boolean;
  readonly #ledger: Ledger;
  readonly #readers = new Map<number, Reader>();
  readonly #keyedReaders: Reader[] = [];
  readonly #keyedIds = new Pairs();
  /** By partition, the last record that was confirmed. */
  readonly #lastSent: number[] = [];
  /** By row, the group for which an operation got records. */
  #groupsByRow: (Group | undefined)[] | undefined;
  /** A reader counts as assigned until it subscribes. */
  readonly #newReader = (): Reader => ({ ...newReader(), commitsFor: this.#hasGroups ? this.#groupOf('') : undefined });

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
    const { names, f, events, completed, outcome } = ledger.table;
    this.ignoresSendResults = sendsEchoRecords(ledger);
    this.#hasGroups = names.includes('subscribe') || names.includes(JOIN);
    const isStepped = names.map((name) => STEPPED.includes(name) || name === 'consume');
    for (let n = 0; n < events.length; n++) {
      const event = events[n] as number;
      const row = event >> 1;
      const isEnd = (event & 1) === 1;
      if (isStepped[f[row] as number] !== true) {
        if (!isEnd) this.#move(row, names[f[row] as number] as string);
      } else if (!isEnd) this.#begin(row);
      else if (outcome[row] === OUTCOME.ok) this.#succeed(row);
      else this.#abandon(row);
    }
    for (let row = completed.indexOf(NONE); row >= 0; row = completed.indexOf(NONE, row + 1)) this.#abandon(row);
  }

  /** The group for which an operation got records, if any. */
  groupAt(row: number): Group | undefined {
    return this.#groupsByRow?.[row];
  }

  #readerOf(row: number): Reader {
    const { table, steps } = this.#ledger;
    const process = table.process[row] as number;
    return steps.isKeyed(row) ? this.#keyedReader(row, process) : entry(this.#readers, process, this.#newReader);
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
      reader.positions.set(partition, positionAt(ledger.offsetOf(ledger.steps.codeOf(asked)), row));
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
    return entry(this.groups, `${key} ${name}`, () => new Group(name));
  }

  #begin(row: number): void {
    const ledger = this.#ledger;
    const { steps } = ledger;
    const { tape } = steps;
    const start = steps.startOf(2 * row);
    for (let n = tape[start] as number, at = start + 1; n > 0; n--, at = steps.after(at)) {
      if (tape[at] !== SEND) continue;
      ledger.reserve(1);
      this.#send(row, ledger.recordOf(ledger.partitionOf(row, tape[at + 1] as number), tape[at + 3] as number));
    }
  }

  #succeed(row: number): void {
    const ledger = this.#ledger;
    const { steps } = ledger;
    const { tape } = steps;
    const start = steps.startOf(2 * row + 1);
    const isRecorded = steps.unrecorded.size === 0 || !steps.unrecorded.has(row);
    const hasOffsets = !this.ignoresSendResults || !steps.isKeyed(row);
    let polls = 0;
    for (let n = tape[start] as number, at = start + 1; n > 0; n--) {
      if (tape[at] === SEND) {
        const offset = hasOffsets ? ledger.offsetOf(tape[at + 2] as number) : NaN;
        this.#confirm(row, ledger.partitionOf(row, tape[at + 1] as number), offset, tape[at + 3] as number);
      } else {
        polls++;
        if (isRecorded) this.#poll(row, at);
        else this.#doubt(row);
      }
      if (n > 1) at = steps.after(at);
    }
    if (ledger.isTransaction(row)) this.#noteTransaction(row, polls);
  }

  /**
   * Ends an operation that failed or is in doubt. An abort takes back the sends of a transaction and the progress of
   * its reader, but what the broker showed it still counts.
   */
  #abandon(row: number): void {
    const ledger = this.#ledger;
    const { steps } = ledger;
    const { tape } = steps;
    const result = steps.startOf(2 * row + 1);
    const start = result || steps.startOf(2 * row);
    const attempts = new Map<Partition, Attempt>();
    let polls = 0;
    let unknown = 0;
    for (let n = tape[start] as number, at = start + 1; n > 0; n--, at = steps.after(at)) {
      if (tape[at] === SEND) continue;
      polls++;
      // A poll that shows no records here may have lost its answer.
      if (result === 0 || !this.#poll(row, at, attempts)) unknown++;
    }
    for (let n = 0; n < unknown; n++) this.#doubt(row);
    if (attempts.size > 0) this.#takeBack(row, attempts);
    const isTransaction = ledger.isTransaction(row);
    if (ledger.table.outcome[row] === OUTCOME.info && (isTransaction || result > 0)) this.inDoubt.push(row);
    if (!isTransaction) return;
    this.#noteTransaction(row, polls);
    if (polls > 0) this.polling.unsuccessful++;
    if (polls > unknown) this.polling.unsuccessfulWithRecords++;
  }

  #noteTransaction(row: number, polls: number): void {
    const { steps, table } = this.#ledger;
    this.hasTransactions = true;
    if (polls === 0) return;
    this.polling.all++;
    this.#readerOf(row).group?.transactions.push(row);
    if (polls < steps.countOf(row) && table.outcome[row] !== OUTCOME.fail) this.relays.push(row);
  }

  /** Leaves a reader where it was before an operation that did not succeed, and notes how far that got. */
  #takeBack(row: number, attempts: ReadonlyMap<Partition, Attempt>): void {
    const reader = this.#readerOf(row);
    for (const [partition, { kept, moved, first }] of attempts) {
      const wentBack = moved.at <= kept.at;
      kept.ahead = wentBack ? undefined : { first, last: moved.at, row };
      reader.positions.set(partition, kept);
    }
    this.#rebalance(row, reader.positions);
  }

  #send(row: number, record: number): void {
    const ledger = this.#ledger;
    if (ledger.tries[record] === 0) {
      ledger.sent[record] = ledger.begin(row);
      ledger.send[record] = row;
      ledger.producer[record] = ledger.table.process[row] as number;
    }
    ledger.tries[record] = (ledger.tries[record] as number) + 1;
    if (ledger.table.outcome[row] === OUTCOME.fail) ledger.refusals[record] = (ledger.refusals[record] as number) + 1;
  }

  #confirm(row: number, partition: Partition, offset: number, value: number): void {
    const ledger = this.#ledger;
    ledger.reserve(1);
    const record = ledger.see(partition, offset, value, row, false);
    if (ledger.confirmed[record] !== NEVER) return;
    ledger.confirmed[record] = ledger.end(row);
    ledger.send[record] = row;
    const before = this.#lastSent[partition.id];
    if (before !== undefined && ledger.send[before] === row) this.batched.push([before, record]);
    this.#lastSent[partition.id] = record;
  }

  #doubt(row: number): void {
    const { group, commitsFor, positions, aborted } = this.#readerOf(row);
    aborted.clear();
    if (!this.#ledger.steps.isKeyed(row) || this.#argument(row) === null) positions.clear();
    (group?.doubts ?? commitsFor?.assignedDoubts)?.push(row);
  }

  /** Returns whether the poll got any records. `attempts` is given if its operation did not succeed. */
  #poll(row: number, step: number, attempts?: Map<Partition, Attempt>): boolean {
    const ledger = this.#ledger;
    const { steps } = ledger;
    const { tape } = steps;
    const reader = this.#readerOf(row);
    let isEmpty = true;
    if (steps.rebalanced.size > 0) this.#rebalance(row, reader.positions);
    if (attempts !== undefined) this.#rebalance(row, attempts);
    if (reader.group !== undefined && steps.rebalanced.has(row)) this.#rebalanceMember(row, reader, reader.group);
    for (let n = tape[step] as number, at = step + 1; n > 0; n--) {
      const from = at + 2;
      const code = tape[at] as number;
      at = from + 2 * ((tape[at + 1] as number) | 0);
      if (at === from) continue;
      isEmpty = false;
      const partition = ledger.partitionOf(row, code);
      // The system may move the members of a group at any time, so they have no positions.
      if (reader.group !== undefined) {
        this.#read(row, partition, from, at, undefined, this.#stretchesOf(reader.group, partition, row));
        if (reader.group.isTransactional) this.#followMember(reader, partition, from, at, row);
        continue;
      }
      const first = ledger.offsetOf(tape[from] as number);
      const { start, isEnd } = partition.reach;
      this.#read(row, partition, from, at, this.#positionOf(reader, partition, first, row, attempts));
      if (partition.reach.start !== start || partition.reach.isEnd !== isEnd) reader.leads.push(partition);
      if (reader.commitsFor === undefined) continue;
      const last = ledger.offsetOf(tape[at - 2] as number);
      entry(reader.commitsFor.assignedReads, partition, noStretches).add(first, last, row, row);
    }
    if (isEmpty && attempts === undefined && reader.leads.length > 0) reachEnds(reader);
    return !isEmpty;
  }

  #rebalanceMember(row: number, { aborted }: Reader, group: Group): void {
    group.reportsRebalances = true;
    this.#rebalance(row, aborted);
  }

  /** Notes if a member goes on after an abort. That is a flaw only if no other member has got those records. */
  #followMember({ group, aborted }: Reader, partition: Partition, from: number, to: number, row: number): void {
    const ledger = this.#ledger;
    const next = ledger.offsetOf(ledger.steps.tape[from] as number);
    const last = ledger.offsetOf(ledger.steps.tape[to - 2] as number);
    const before = aborted.get(partition);
    const isSameTransaction = before?.row === row;
    if (before !== undefined && !isSameTransaction && next > before.last)
      group?.missedRewinds.push({ partition, aborted: before, next, row });
    if (ledger.table.outcome[row] !== OUTCOME.fail) aborted.delete(partition);
    else aborted.set(partition, { first: isSameTransaction ? before.first : next, last, row });
  }

  /** Where to note what the operation `row` read for a group. */
  #stretchesOf(group: Group, partition: Partition, row: number): Spans {
    const ledger = this.#ledger;
    (this.#groupsByRow ??= new Array<Group | undefined>(ledger.table.size))[row] = group;
    group.hasPlainPolls ||= !ledger.isTransaction(row);
    return entry(ledger.table.outcome[row] === OUTCOME.fail ? group.aborted : group.read, partition, noStretches);
  }

  /** The position that a poll moves, whose first offset is `first`. */
  #positionOf(
    reader: Reader,
    partition: Partition,
    first: number,
    row: number,
    attempts?: Map<Partition, Attempt>,
  ): Position {
    const attempt = attempts?.get(partition);
    if (attempt !== undefined) return attempt.moved;
    const kept = entry(reader.positions, partition, unknownPosition);
    if (kept.ahead !== undefined) this.#resume(kept, kept.ahead, partition, first, row);
    if (attempts === undefined) return kept;
    const moved = { ...kept, sequence: undefined };
    attempts.set(partition, { kept, moved, first });
    return moved;
  }

  /** After an abort, a reader must get the same records again. After an unknown outcome, it may also go on. */
  #resume(position: Position, ahead: Stretch, partition: Partition, next: number, row: number): void {
    position.ahead = undefined;
    const wentOn = next > ahead.last;
    if (!wentOn) return;
    const wasAborted = this.#ledger.table.outcome[ahead.row] === OUTCOME.fail;
    if (wasAborted) this.missedRewinds.push({ partition, aborted: ahead, next, row });
    position.at = ahead.last;
    position.since = ahead.row;
    position.hasRead = false;
  }

  /** Forgets the partitions that the system took from a reader or gave to it during an operation. */
  #rebalance(row: number, byPartition: Map<Partition, unknown>): void {
    for (const name of this.#ledger.steps.rebalanced.get(row) ?? []) byPartition.delete(this.#partition(row, name));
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
    else if (f === 'assign' || f === 'subscribe' || f === JOIN) {
      const key = table.keys[table.key[row] as number];
      const value = this.#argument(row);
      // An offset or a group for one partition is repeated by the polls.
      if (key === undefined || !isPartition(value)) this.#join(row, reader, f, value);
    }
  }

  #join(row: number, reader: Reader, f: string, value: unknown): void {
    const outcome = this.#ledger.table.outcome[row];
    const isMember = f !== 'assign';
    if (outcome !== OUTCOME.ok || isMember) reader.positions.clear();
    reader.aborted.clear();
    if (outcome === OUTCOME.fail) return;
    const request = this.#requestOf(row, value);
    const group = this.#hasGroups ? this.#groupOf(request.group) : undefined;
    reader.group = isMember ? group : undefined;
    reader.commitsFor = isMember ? undefined : group;
    if (f === JOIN && group !== undefined) group.isTransactional = true;
    if (f === 'assign' && outcome === OUTCOME.ok) this.#assign(row, reader, request);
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
      const isExact = Number.isSafeInteger(offset);
      const target = isExact ? (offset as number) : NaN;
      if (group !== undefined) entry(group.seeks, partition, noStretches).add(target, target, row, row);
      else if (outcome !== OUTCOME.ok || !isExact || assigned?.has(partition) === false) positions.delete(partition);
      else positions.set(partition, positionAt(target, row));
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
  commitsFor: undefined,
  assigned: undefined,
  leads: [],
  positions: new Map(),
  aborted: new Map(),
});
const noStretches = (): Spans => new Spans();
const unknownPosition = (): Position => positionAt(NaN, NONE);

/** An empty poll shows that a reader has come to the end wherever it still is the one that got furthest. */
function reachEnds({ leads, positions }: Reader): void {
  for (const partition of leads.splice(0))
    partition.reach.isEnd ||= partition.reach.start === positions.get(partition)?.start;
}

function positionAt(next: number, since: number): Position {
  const start = next === 0 ? since : NONE;
  // Doubles above 2^53 are two apart.
  const at = next > 2 ** 53 ? next - 2 : next - 1;
  return { at, since, hasRead: false, start, sequence: undefined, ahead: undefined };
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
