/** Finds the records that a consumer group passed without getting them. */
import { orderOf, OUTCOME } from '../../src/internal.js';
import { countBelowNear } from '../shared/sorted.js';
import { above, type Known, type KnownOffsets } from './known.js';
import { NEVER, NONE, type Ledger, type Partition } from './ledger.js';
import type { MissedRewind } from './rewinds.js';
import { Spans, type Span } from './spans.js';

export class Group {
  /** The stretches of consecutive offsets that its members read, and those that they read in aborted transactions. */
  readonly read = new Map<Partition, Spans>();
  readonly aborted = new Map<Partition, Spans>();
  /** The polls of its members whose results are unknown. */
  readonly doubts: number[] = [];
  /** The seeks of its members, each as a span of the one offset that it went to. */
  readonly seeks = new Map<Partition, Spans>();
  /**
   * What each poll of an assigned reader with this group's ID returned, and those whose results are unknown. Such a
   * reader is no member, but it may commit offsets for the group. In Jepsen's tests, all consumers have the same ID.
   */
  readonly assignedReads = new Map<Partition, Spans>();
  readonly assignedDoubts: number[] = [];
  /** The transactions of its members that poll, in the order of their ends. */
  readonly transactions: number[] = [];
  /** Where a member went on after an abort, without a sign of a rebalance. */
  readonly missedRewinds: MissedRewind[] = [];
  /** Whether only its committed transactions move it, so that it must get the records of an aborted one again. */
  isTransactional = false;
  /** Whether its polls say which partitions were taken from their reader or given to it. */
  reportsRebalances = false;
  /** Whether it commits by an operation of its own. */
  commits = false;
  /** Whether a member got records outside a transaction. */
  hasPlainPolls = false;

  /** `name` is empty if the history gives none. */
  constructor(readonly name: string) {}
}

/** A gap between two stretches that a group read. It has `count` known records, from the slot `first` on. */
export interface GroupSkip {
  readonly name: string;
  readonly gap: Span;
  readonly first: number;
  readonly count: number;
  /** Set if the group is transactional, so that aborted transactions may have got the records. */
  readonly isTransactional: boolean;
  /** The member that left the first of them behind after an abort, if one did. */
  readonly missedRewind: MissedRewind | undefined;
}

/** The gaps in what a group read, each with the index of its first known offset and its number of known records. */
interface Gaps {
  readonly gaps: Spans;
  readonly firsts: number[];
  readonly counts: number[];
}

const NO_SPANS = new Spans();

export class GroupSearch {
  readonly skips: GroupSkip[] = [];
  /** How many records a group got again, and how many that it lacks may have gone to polls without an answer. */
  reread = 0;
  excused = 0;
  /** How many records a group passed after an assigned reader, or only an aborted transaction, had got them. */
  leftToAssigned = 0;
  leftToAborted = 0;
  readonly #ledger: Ledger;

  constructor(ledger: Ledger, known: KnownOffsets, groups: Iterable<Group>) {
    this.#ledger = ledger;
    for (const group of groups) {
      // Where commits are operations of their own, a mere poll cannot move the group.
      const mayMove = (row: number): boolean => !group.commits || ledger.isTransaction(row);
      const isUndone = (row: number): boolean => group.isTransactional && ledger.table.outcome[row] === OUTCOME.fail;
      const mayCommit = (row: number): boolean => mayMove(row) && !isUndone(row);
      const doubts = [...group.doubts, ...group.assignedDoubts].filter(mayCommit).sort((a, b) => a - b);
      for (const partition of new Set([...group.read.keys(), ...group.aborted.keys()]))
        this.#search(group, partition, known.in(partition), doubts);
    }
  }

  #search(group: Group, partition: Partition, known: Known, doubts: readonly number[]): void {
    const ledger = this.#ledger;
    const read = group.read.get(partition) ?? NO_SPANS;
    const { name, isTransactional } = group;
    const aborted = isTransactional ? NO_SPANS : (group.aborted.get(partition) ?? NO_SPANS);
    const rewinds = group.missedRewinds.filter((missed) => missed.partition === partition);
    const rewindsByOffset = new Map(rewinds.map((missed) => [missed.aborted.first, missed]));
    const assigned = group.assignedReads.get(partition);
    const { gaps, firsts, counts } = this.#gapsIn(known, read.with(aborted));
    const assignedSince = assigned && gaps.size > 0 ? this.#firstPolls(known, assigned) : [];
    const ends = new Float64Array(gaps.toRow.subarray(0, gaps.size)).map((row) => ledger.end(row));
    const { toRow, size } = group.seeks.get(partition) ?? NO_SPANS;
    const seeks = toRow.subarray(0, size);
    const began = (rows: ArrayLike<number>, n: number): number =>
      n < rows.length ? ledger.begin(rows[n] as number) : NEVER;
    let doubt = 0;
    let seek = 0;
    for (const gap of orderOf(ends)) {
      const first = firsts[gap] as number;
      const count = counts[gap] as number;
      const end = ends[gap] as number;
      // By committing the last record of a gap, an assigned reader moves the group past all of them.
      if ((assignedSince[first + count - 1] ?? NEVER) < end) {
        this.leftToAssigned += count;
        continue;
      }
      const missedRewind = rewindsByOffset.get(known.offsets[first] as number);
      // While one member kept the partition, no other can have got these records.
      const isInDoubt = missedRewind === undefined || !group.reportsRebalances;
      // A poll without an answer, or a seek, explains one gap if it began before the group had read on.
      if (isInDoubt && began(doubts, doubt) < end) doubt++;
      else if (began(seeks, seek) < end) seek++;
      else {
        const slot = known.slots[first] as number;
        this.skips.push({ name, gap: gaps.at(gap), first: slot, count, isTransactional, missedRewind });
        continue;
      }
      this.excused += count;
    }
    if (aborted.size > 0) this.#countLeftToAborted(known, read, aborted);
  }

  /** Finds the gaps between stretches that contain known records. */
  #gapsIn({ offsets }: Known, stretches: Spans): Gaps {
    const result: Gaps = { gaps: new Spans(), firsts: [], counts: [] };
    const ledger = this.#ledger;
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
        if (count > 0) {
          result.gaps.add(reached, from, reachedBy, row);
          result.firsts.push(first);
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

  #countLeftToAborted(known: Known, read: Spans, aborted: Spans): void {
    const readSince = this.#firstPolls(known, read);
    const abortedSince = this.#firstPolls(known, aborted);
    const last = readSince.findLastIndex((since) => since !== NEVER);
    for (let n = 0; n < last; n++) {
      if (readSince[n] === NEVER && abortedSince[n] !== NEVER) this.leftToAborted++;
    }
  }

  /** For each known offset, when the first of the stretches that have it began, or NEVER. */
  #firstPolls({ offsets }: Known, stretches: Spans): Int32Array {
    const since = new Int32Array(offsets.length).fill(NEVER);
    for (let stretch = 0, n = 0; stretch < stretches.size; stretch++) {
      const begin = this.#ledger.begin(stretches.fromRow[stretch] as number);
      const to = stretches.to[stretch] as number;
      n = countBelowNear(offsets, stretches.from[stretch] as number, n, offsets.length);
      for (; n < offsets.length && (offsets[n] as number) <= to; n++) since[n] = Math.min(since[n] as number, begin);
    }
    return since;
  }
}
