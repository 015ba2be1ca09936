/** Finds the anomalies of a log in its ledger. Takes the time to sort the offsets, and linear time otherwise. */
import { overtakings } from '../delivery/order.js';
import type { Order } from '../delivery/promises.js';
import type { Finding } from '../shared/brief.js';
import { countBelowNear, orderOf } from '../shared/sorted.js';
import { NEVER, NONE, type Ledger, type Partition, type Sighting } from './ledger.js';
import type { Group, Replay, Sequence } from './replay.js';
import { Spans, type Span } from './spans.js';
import type { Kind, Words } from './words.js';

/** All anomalies are counted, but only this many of a kind are described. */
const MAX_DESCRIBED = 5;

/** The offsets of a partition that are known to hold a record, ascending, and the slot of each. */
interface Known {
  readonly offsets: Float64Array;
  readonly slots: Int32Array;
}

interface Gaps {
  readonly gaps: Spans;
  readonly firsts: number[];
  readonly counts: number[];
}

export class Flaws {
  readonly counts = new Map<Kind, number>();
  readonly examples = new Map<Kind, (() => Finding)[]>();
  /** For each lost record, a poll that passed its place. */
  readonly lost = new Map<number, number>();
  /** The records that were read, and that no read after a later reader passed their place has. */
  readonly gone = new Set<number>();
  /** The confirmed records that no reader read or passed. */
  readonly unread: number[] = [];
  /** How many records a group got again, and how many that it lacks may have gone to polls without an answer. */
  reread = 0;
  excused = 0;
  /** How many records were overtaken only by those of other producers, if the promise allows just that. */
  byOthers = 0;
  readonly #ledger: Ledger;
  readonly #words: Words;
  /** Whether a record that should not be there has an offset. */
  readonly #hasUnreal: boolean = false;
  readonly #known = new Map<Partition, Known>();
  /** For each slot, a poll that jumped over it. */
  readonly #passedBy = new Map<number, number>();

  constructor(ledger: Ledger, replay: Replay, order: Order, words: Words) {
    this.#ledger = ledger;
    this.#words = words;
    for (let record = 0; record < ledger.size; record++)
      this.#hasUnreal ||= ledger.chances(record) === 0 && ledger.home[record] !== NONE;
    for (const partition of ledger.partitions) this.#jumps(partition);
    this.#slots();
    for (const rewind of replay.rewinds) this.#note('nonmonotonic-poll', 1, () => words.rewind(rewind, rewind.record));
    for (const group of replay.groups.values()) this.#group(group, replay);
    for (let record = 0; record < ledger.size; record++) this.#record(record);
    if (this.lost.size > 0) this.counts.set('lost-acknowledged', this.lost.size);
    this.#order(replay, order);
  }

  #note(kind: Kind, count: number, describe: () => Finding): void {
    this.counts.set(kind, (this.counts.get(kind) ?? 0) + count);
    const examples = this.examples.get(kind) ?? [];
    if (examples.length < MAX_DESCRIBED) this.examples.set(kind, [...examples, describe]);
  }

  #knownIn(partition: Partition): Known {
    const cached = this.#known.get(partition);
    if (cached !== undefined) return cached;
    const ledger = this.#ledger;
    let { keys: offsets, ids: slots } = partition.byOffset.sorted();
    // To pass a record that should not be there is right.
    const isReal = (slot: number): boolean => ledger.chances(ledger.holder[slot] as number) > 0;
    if (this.#hasUnreal)
      [offsets, slots] = [offsets.filter((_, n) => isReal(slots[n] as number)), slots.filter(isReal)];
    this.#known.set(partition, { offsets, slots });
    return { offsets, slots };
  }

  /** Judges each record inside a jump once, by the latest reader that passed it, and then crosses it off. */
  #jumps(partition: Partition): void {
    const { jumps } = partition;
    if (jumps.size === 0) return;
    const ledger = this.#ledger;
    const { offsets, slots } = this.#knownIn(partition);
    // For a slot that is crossed off, a later one that may not be.
    const next = new Int32Array(slots.length + 1);
    const open = (from: number): number => {
      let n = from;
      while (next[n] !== 0) n = next[n] = next[next[n] as number] || (next[n] as number);
      return n;
    };
    const order = orderOf(new Float64Array(jumps.toRow.subarray(0, jumps.size)));
    for (let rank = order.length - 1, near = 0; rank >= 0; rank--) {
      const jump = order[rank] as number;
      const row = jumps.toRow[jump] as number;
      const to = jumps.to[jump] as number;
      let skipped: number[] | undefined;
      let vanished: number[] | undefined;
      near = above(offsets, jumps.from[jump] as number, near);
      for (let n = open(near); n < offsets.length && (offsets[n] as number) < to; n = open(n)) {
        next[n] = n + 1;
        const slot = slots[n] as number;
        const record = ledger.holder[slot] as number;
        const read = ledger.lastRead[record] as number;
        if (ledger.rivals.length > 0) this.#passedBy.set(slot, row);
        if (read === NONE) this.lost.set(record, row);
        else if (ledger.end(read) > ledger.begin(row)) (skipped ??= []).push(slot);
        else {
          (vanished ??= []).push(slot);
          this.gone.add(record);
        }
      }
      if (vanished !== undefined) this.#noteJump('vanished', jumps.at(jump), vanished);
      if (skipped !== undefined) this.#noteJump('poll-skip', jumps.at(jump), skipped);
    }
  }

  #noteJump(kind: 'vanished' | 'poll-skip', jump: Span, slots: readonly number[]): void {
    this.#note(kind, slots.length, () => this.#words.jump(kind, jump, slots));
  }

  #slots(): void {
    const ledger = this.#ledger;
    for (const rival of ledger.rivals) {
      const { slot } = rival;
      this.#note('inconsistent-offsets', 1, () => this.#words.rivalry(rival));
      const passer = ledger.slotRead[slot] === NONE ? this.#passedBy.get(slot) : ledger.slotRead[slot];
      for (const record of [rival.record, ledger.holder[slot] as number])
        if (passer !== undefined && ledger.firstRead[record] === NONE) this.lost.set(record, passer);
    }
    const copies = new Map<number, number>();
    for (const { record, slot, row } of ledger.doubles) {
      const copy = (copies.get(record) ?? 0) + 1;
      copies.set(record, copy);
      if (this.#isTooMany(record, copy))
        this.#note('duplicate', 1, () => this.#words.duplicate(this.#home(record), { record, slot, row }));
    }
  }

  /** Each send that did not fail may leave one record. */
  #isTooMany(record: number, copies: number): boolean {
    return copies >= Math.max(1, this.#ledger.chances(record));
  }

  #home(record: number): Sighting {
    return { record, slot: this.#ledger.home[record] as number, row: this.#ledger.homeWitness[record] as number };
  }

  /** Its first offset, or NaN. */
  #offsetOf(record: number): number {
    const slot = this.#ledger.home[record] ?? NONE;
    return slot === NONE ? NaN : this.#ledger.offsetAt(slot);
  }

  #record(record: number): void {
    const ledger = this.#ledger;
    const [first, confirmed] = [ledger.firstRead[record] as number, ledger.confirmed[record] as number];
    if (first !== NONE && (ledger.chances(record) === 0 || ledger.end(first) < (ledger.sent[record] as number)))
      this.#note('unexpected-element', 1, () => this.#words.unexpected(record));
    if (confirmed === NEVER) return;
    const { reach, hasRivals } = ledger.partitionAt(record);
    // A reader from the beginning can only have missed it if no poll has returned it since that reader began.
    if (
      first !== NONE &&
      (reach.start === NONE || ledger.end(ledger.lastRead[record] as number) > ledger.begin(reach.start))
    )
      return;
    // If a log was cut back, a poll may have passed the place before the record was sent. A later one is better proof.
    const passer = this.lost.get(record);
    if (passer !== undefined && ledger.end(passer) > (ledger.sent[record] as number)) return;
    // A record that was confirmed before another was sent lies below it, whatever is known of their offsets.
    // Unless the other was only put ahead of it: nothing shows that the log was cut back, and the reader stopped early.
    const isAhead = !hasRivals && !reach.isEnd && this.#offsetOf(record) > this.#offsetOf(reach.record);
    if (confirmed > reach.sent || isAhead) {
      if (first === NONE && passer === undefined) this.unread.push(record);
    } else if (first === NONE) this.lost.set(record, reach.row);
    else if (!this.gone.has(record)) {
      this.gone.add(record);
      this.#note('vanished', 1, () => this.#words.vanishedWithoutOffset(record));
    }
  }

  #group(group: Group, { isShared, doubts: others }: Replay): void {
    const ledger = this.#ledger;
    const isMixed = isShared && group.name === '' && !group.commits;
    const doubts = group.commits ? [] : [...group.doubts, ...(isMixed ? others : [])].sort((a, b) => a - b);
    for (const [partition, stretches] of group.read) {
      const { gaps, firsts, counts } = this.#gapsIn(partition, stretches, isMixed);
      const ends = new Float64Array(gaps.toRow.subarray(0, gaps.size)).map((row) => ledger.end(row));
      const seeks = group.seeks.get(partition) ?? [];
      const began = (rows: readonly number[], n: number): number =>
        n < rows.length ? ledger.begin(rows[n] as number) : NEVER;
      let [doubt, seek] = [0, 0];
      // A poll without an answer, or a seek, explains one gap if it began before the group had read on.
      for (const gap of orderOf(ends)) {
        const count = counts[gap] as number;
        if (began(doubts, doubt) < (ends[gap] as number)) doubt++;
        else if (began(seeks, seek) < (ends[gap] as number)) seek++;
        else {
          const describe = (): Finding => this.#words.groupSkip(group.name, gaps.at(gap), firsts[gap] as number, count);
          this.#note('group-skip', count, describe);
          continue;
        }
        this.excused += count;
      }
    }
  }

  /** Finds the gaps between stretches that contain known records, each with its first slot and its record count. */
  #gapsIn(partition: Partition, stretches: Spans, isMixed: boolean): Gaps {
    const found: Gaps = { gaps: new Spans(), firsts: [], counts: [] };
    const ledger = this.#ledger;
    const { offsets, slots } = this.#knownIn(partition);
    const order = orderOf(stretches.from.subarray(0, stretches.size));
    let [reached, reachedBy, earliest, next] = [NaN, NONE, NEVER, 0];
    for (let rank = 0; rank < order.length; rank++) {
      const n = order[rank] as number;
      const from = stretches.from[n] as number;
      const to = stretches.to[n] as number;
      const row = stretches.fromRow[n] as number;
      if (from <= reached) this.reread += Math.min(reached, to) - from + 1;
      // A group that began above the gap and went back later has not read past it.
      else if (from > reached + 1 && earliest < ledger.end(row)) {
        const first = (next = above(offsets, reached, next));
        const count = countBelowNear(offsets, from, first, offsets.length) - first;
        const read = count > 0 ? (ledger.slotRead[slots[first + count - 1] as number] as number) : NONE;
        if (count > 0 && (!isMixed || read === NONE || ledger.begin(read) > ledger.end(row))) {
          found.gaps.add(reached, from, reachedBy, row);
          found.firsts.push(slots[first] as number);
          found.counts.push(count);
        }
      }
      if (!(to <= reached)) {
        reached = to;
        reachedBy = stretches.toRow[n] as number;
      }
      earliest = Math.min(earliest, ledger.begin(row));
    }
    return found;
  }

  #order({ batched, sequences }: Replay, order: Order): void {
    const ledger = this.#ledger;
    const { producer, sent, confirmed, tries, copies, home } = ledger;
    const place = new Float64Array(ledger.size);
    // A log that was cut back gives lower offsets to later records. That is a loss, and no change of order.
    const isThere = (record: number): boolean => !this.lost.has(record) && !this.gone.has(record);
    const isSingle = (record: number): boolean => tries[record] === 1 && copies[record] === 0 && isThere(record);
    const isLate = new Uint8Array(place.length);
    const overtaken = new Set<number>();
    const report = (late: number, early: number, placeOf: (record: number) => Sighting): void => {
      if (isLate[late] === 0)
        this.#note('nonmonotonic-send', 1, () => this.#words.overtaken(placeOf(late), placeOf(early)));
      isLate[late] = 1;
    };
    const sweep = (records: readonly number[], placeOf: (record: number) => Sighting): void => {
      const arrivals = { producer, sent, confirmed, from: place, to: place };
      const singles = records.filter(isSingle);
      // An order that is not promised is still counted.
      const all = overtakings(singles, arrivals, 'fifo');
      const found = order === 'fifo-per-producer' && all.length > 0 ? overtakings(singles, arrivals, order) : all;
      for (const { late, early } of found) report(late, early, placeOf);
      for (const { late } of all) overtaken.add(late);
    };
    const atHome = (record: number): Sighting => this.#home(record);
    const firstRows = sequences.map((sequence) => this.#firstRows(sequence));
    for (const partition of ledger.partitions) {
      if (this.#isInOrder(partition)) continue;
      const records = [...partition.byValue.sorted().ids].filter((record) => home[record] !== NONE);
      for (const record of records) place[record] = this.#offsetOf(record);
      sweep(records, atHome);
    }
    for (const [late, early] of batched)
      if (this.#offsetOf(early) < this.#offsetOf(late) && isSingle(late) && isSingle(early))
        report(late, early, atHome);
    for (const rows of firstRows) {
      const records = [...rows.keys()];
      records.forEach((record, n) => (place[record] = n));
      sweep(records, (record) => ({ record, slot: NONE, row: rows.get(record) as number }));
    }
    for (const late of overtaken) if (isLate[late] === 0) this.byOthers++;
  }

  /** Whether no record is behind one that was sent after its confirmation, which spares the search for such pairs. */
  #isInOrder({ byOffset, hasRivals }: Partition): boolean {
    const { holder, sent, confirmed, tries } = this.#ledger;
    const { ids: slots } = byOffset.sorted();
    for (let n = 0, latest = NONE; n < slots.length; n++) {
      const record = holder[slots[n] as number] as number;
      if (tries[record] !== 1) continue;
      if ((confirmed[record] as number) < latest) return false;
      latest = Math.max(latest, sent[record] as number);
    }
    return !hasRivals;
  }

  /** The records of a sequence in their order, each with its first poll. Notes those that come more than once. */
  #firstRows({ records, rows }: Sequence): ReadonlyMap<number, number> {
    const { copies } = this.#ledger;
    const firsts = new Map<number, number>();
    const repeats = new Map<number, number>();
    records.forEach((record, n) => {
      const [first, row] = [firsts.get(record), rows[n] as number];
      if (first === undefined) return void firsts.set(record, row);
      const copy = (repeats.get(record) ?? 0) + 1;
      repeats.set(record, copy);
      if (copy <= (copies[record] as number)) return;
      copies[record] = copy;
      if (this.#isTooMany(record, copy))
        this.#note('duplicate', 1, () =>
          this.#words.duplicate({ record, slot: NONE, row: first }, { record, slot: NONE, row }),
        );
    });
    return firsts;
  }
}

/** The index of the first offset above this one. */
function above(offsets: Float64Array, offset: number, near: number): number {
  const n = countBelowNear(offsets, offset, near, offsets.length);
  return n < offsets.length && offsets[n] === offset ? n + 1 : n;
}
