/** Finds the anomalies of a log in its ledger. Takes the time to sort the offsets, and linear time otherwise. */
import type { Order } from '../delivery/promises.js';
import type { Finding } from '../shared/brief.js';
import { countBelowNear, orderOf } from '../shared/sorted.js';
import { NEVER, NONE, type Ledger, type Partition } from './ledger.js';
import { OrderSearch } from './order-search.js';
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

/** The gaps in what a group read, each with its first slot and its number of known records. */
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
    for (const partition of ledger.partitions) this.#judgeJumps(partition);
    this.#judgeRivals();
    this.#judgeDoubles();
    for (const rewind of replay.rewinds) this.#note('nonmonotonic-poll', 1, () => words.rewind(rewind, rewind.record));
    for (const group of replay.groups.values()) this.#judgeGroup(group, replay);
    for (let record = 0; record < ledger.size; record++) {
      if (this.#isUnexpected(record)) this.#noteUnexpected(record);
      if (this.#mayBeMissing(record)) this.#judgeMissing(record);
    }
    if (this.lost.size > 0) this.counts.set('lost-acknowledged', this.lost.size);
    this.#judgeOrder(replay, order);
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
    if (this.#hasUnreal) {
      offsets = offsets.filter((_, n) => isReal(slots[n] as number));
      slots = slots.filter(isReal);
    }
    this.#known.set(partition, { offsets, slots });
    return { offsets, slots };
  }

  /** Judges each record inside a jump once, by the latest reader that passed it, and then crosses it off. */
  #judgeJumps(partition: Partition): void {
    const { jumps } = partition;
    if (jumps.size === 0) return;
    const ledger = this.#ledger;
    const { offsets, slots } = this.#knownIn(partition);
    // For a slot that is crossed off, a later one that may not be.
    const next = new Int32Array(slots.length + 1);
    const order = orderOf(new Float64Array(jumps.toRow.subarray(0, jumps.size)));
    for (let rank = order.length - 1, near = 0; rank >= 0; rank--) {
      const jump = order[rank] as number;
      const row = jumps.toRow[jump] as number;
      const to = jumps.to[jump] as number;
      let skipped: number[] | undefined;
      let vanished: number[] | undefined;
      near = above(offsets, jumps.from[jump] as number, near);
      for (let n = firstOpen(next, near); n < offsets.length && (offsets[n] as number) < to; n = firstOpen(next, n)) {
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

  /** Of two records at one offset, one that was never read is lost once a poll has got there. */
  #judgeRivals(): void {
    const ledger = this.#ledger;
    for (const rival of ledger.rivals) {
      const { slot } = rival;
      this.#note('inconsistent-offsets', 1, () => this.#words.rivalry(rival));
      const passer = ledger.slotRead[slot] === NONE ? this.#passedBy.get(slot) : ledger.slotRead[slot];
      if (passer === undefined) continue;
      for (const record of [rival.record, ledger.holder[slot] as number]) {
        if (ledger.firstRead[record] === NONE) this.lost.set(record, passer);
      }
    }
  }

  #judgeDoubles(): void {
    const ledger = this.#ledger;
    const copies = new Map<number, number>();
    for (const { record, slot, row } of ledger.doubles) {
      const copy = (copies.get(record) ?? 0) + 1;
      copies.set(record, copy);
      if (this.#isTooMany(record, copy))
        this.#note('duplicate', 1, () => this.#words.duplicate(ledger.homeOf(record), { record, slot, row }));
    }
  }

  /** Each send that did not fail may leave one record. */
  #isTooMany(record: number, copies: number): boolean {
    return copies >= Math.max(1, this.#ledger.chances(record));
  }

  /** Whether a record was read although no send of it can have taken effect by then. */
  #isUnexpected(record: number): boolean {
    const ledger = this.#ledger;
    const firstRead = ledger.firstRead[record] as number;
    if (firstRead === NONE) return false;
    return ledger.chances(record) === 0 || ledger.end(firstRead) < (ledger.sent[record] as number);
  }

  #noteUnexpected(record: number): void {
    this.#note('unexpected-element', 1, () => this.#words.unexpected(record));
  }

  /** A reader from the beginning can only have missed a record if no poll has returned it since that reader began. */
  #mayBeMissing(record: number): boolean {
    const ledger = this.#ledger;
    if (ledger.confirmed[record] === NEVER) return false;
    if (ledger.firstRead[record] === NONE) return true;
    const { start } = ledger.partitionAt(record).reach;
    return start !== NONE && ledger.end(ledger.lastRead[record] as number) <= ledger.begin(start);
  }

  /** Decides whether a confirmed record that the furthest reader did not get is lost, gone or only unread. */
  #judgeMissing(record: number): void {
    const ledger = this.#ledger;
    // If a log was cut back, a poll may have passed the place before the record was sent. A later one is better proof.
    const passer = this.lost.get(record);
    if (passer !== undefined && ledger.end(passer) > (ledger.sent[record] as number)) return;
    const wasRead = ledger.firstRead[record] !== NONE;
    if (!this.#isWithinReach(record)) {
      if (!wasRead && passer === undefined) this.unread.push(record);
    } else if (!wasRead) {
      this.lost.set(record, ledger.partitionAt(record).reach.row);
    } else if (!this.gone.has(record)) {
      this.gone.add(record);
      this.#note('vanished', 1, () => this.#words.vanishedWithoutOffset(record));
    }
  }

  /** Whether the reader that got furthest from the beginning has passed the place of a record. */
  #isWithinReach(record: number): boolean {
    const ledger = this.#ledger;
    const { reach, hasRivals } = ledger.partitionAt(record);
    // A record that was confirmed before another was sent lies below it, whatever is known of their offsets.
    if ((ledger.confirmed[record] as number) > reach.sent) return false;
    // Unless the other was only put ahead of it: nothing shows that the log was cut back, and the reader stopped early.
    const wasOvertaken = !hasRivals && !reach.isEnd && ledger.firstOffset(record) > ledger.firstOffset(reach.record);
    return !wasOvertaken;
  }

  #judgeGroup(group: Group, { isShared, doubts: others }: Replay): void {
    const ledger = this.#ledger;
    // Assigned readers then commit offsets for this group too.
    const isMixed = isShared && group.name === '' && !group.commits;
    const doubts = group.commits ? [] : [...group.doubts, ...(isMixed ? others : [])].sort((a, b) => a - b);
    for (const [partition, stretches] of group.read) {
      const { gaps, firsts, counts } = this.#gapsIn(partition, stretches, isMixed);
      const ends = new Float64Array(gaps.toRow.subarray(0, gaps.size)).map((row) => ledger.end(row));
      const seeks = group.seeks.get(partition) ?? [];
      const began = (rows: readonly number[], n: number): number =>
        n < rows.length ? ledger.begin(rows[n] as number) : NEVER;
      let doubt = 0;
      let seek = 0;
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

  /** Finds the gaps between stretches that contain known records. */
  #gapsIn(partition: Partition, stretches: Spans, isMixed: boolean): Gaps {
    const result: Gaps = { gaps: new Spans(), firsts: [], counts: [] };
    const ledger = this.#ledger;
    const { offsets, slots } = this.#knownIn(partition);
    const order = orderOf(stretches.from.subarray(0, stretches.size));
    // Of the stretches so far: the highest offset, the poll that got it, and the earliest start of a poll.
    let reached = NaN;
    let reachedBy = NONE;
    let earliest = NEVER;
    let first = 0;
    for (let rank = 0; rank < order.length; rank++) {
      const n = order[rank] as number;
      const from = stretches.from[n] as number;
      const to = stretches.to[n] as number;
      const row = stretches.fromRow[n] as number;
      if (from <= reached) this.reread += Math.min(reached, to) - from + 1;
      // A group that began above the gap and went back later has not read past it.
      else if (from > reached + 1 && earliest < ledger.end(row)) {
        first = above(offsets, reached, first);
        const count = countBelowNear(offsets, from, first, offsets.length) - first;
        const isExcused = count > 0 && isMixed && this.#wasReadBy(slots[first + count - 1] as number, ledger.end(row));
        if (count > 0 && !isExcused) {
          result.gaps.add(reached, from, reachedBy, row);
          result.firsts.push(slots[first] as number);
          result.counts.push(count);
        }
      }
      if (!(to <= reached)) {
        reached = to;
        reachedBy = stretches.toRow[n] as number;
      }
      earliest = Math.min(earliest, ledger.begin(row));
    }
    return result;
  }

  /** Whether the first poll that returned anything from a slot had begun by this event. */
  #wasReadBy(slot: number, event: number): boolean {
    const read = this.#ledger.slotRead[slot] as number;
    return read !== NONE && this.#ledger.begin(read) <= event;
  }

  #judgeOrder({ batched, sequences }: Replay, order: Order): void {
    // This counts the copies of records without offsets, so it must come before the search.
    const firstRows = sequences.map((sequence) => this.#firstRows(sequence));
    const search = new OrderSearch(this.#ledger, {
      order,
      isThere: (record) => !this.lost.has(record) && !this.gone.has(record),
      onLate: (late, early, locate) =>
        this.#note('nonmonotonic-send', 1, () => this.#words.overtaken(locate(late), locate(early))),
    });
    for (const partition of this.#ledger.partitions) search.inPartition(partition);
    for (const [first, second] of batched) search.inBatch(first, second);
    for (const rows of firstRows) search.inSequence(rows);
    this.byOthers = search.byOthers;
  }

  /** The records of a sequence in their order, each with its first poll. Notes those that come more than once. */
  #firstRows({ records, rows }: Sequence): ReadonlyMap<number, number> {
    const { copies } = this.#ledger;
    const firsts = new Map<number, number>();
    const repeats = new Map<number, number>();
    records.forEach((record, n) => {
      const first = firsts.get(record);
      const row = rows[n] as number;
      if (first === undefined) {
        firsts.set(record, row);
        return;
      }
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

/** The first index from `from` on that is not crossed off. It shortens the chains in `next` on its way. */
function firstOpen(next: Int32Array, from: number): number {
  let n = from;
  while (next[n] !== 0) {
    const later = next[n] as number;
    const further = (next[later] as number) || later;
    next[n] = further;
    n = further;
  }
  return n;
}

/** The index of the first offset above this one. */
function above(offsets: Float64Array, offset: number, near: number): number {
  const n = countBelowNear(offsets, offset, near, offsets.length);
  return n < offsets.length && offsets[n] === offset ? n + 1 : n;
}
