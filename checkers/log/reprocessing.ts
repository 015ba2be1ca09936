/** Finds the records that two committed transactions of one consumer group consumed. */
import { orderOf, OUTCOME, Pairs } from '../../src/internal.js';
import { countBelow } from '../shared/sorted.js';
import type { Commits } from './commits.js';
import type { Group } from './groups.js';
import { NEVER, NONE, type Ledger, type Partition } from './ledger.js';
import { Spans } from './spans.js';
import { forEachPolled } from './walk.js';

/** If a group was moved more often than this between two transactions, any of the moves may explain a repeat. */
const MAX_MOVES = 256;

/** The transactions `first` and `second` both consumed a record. Its offset is NaN if it is unknown. */
export interface Repeat {
  readonly name: string;
  readonly record: number;
  readonly offset: number;
  readonly first: number;
  readonly second: number;
}

export class Reprocessing {
  readonly repeats: Repeat[] = [];
  /** How many repeats a seek or the commit of an assigned reader may have caused. */
  excused = 0;
  readonly #ledger: Ledger;

  constructor(ledger: Ledger, groups: Iterable<Group>, { proofs }: Commits) {
    this.#ledger = ledger;
    const hasCommitted = (row: number): boolean => ledger.table.outcome[row] === OUTCOME.ok || proofs.has(row);
    for (const group of groups) {
      // With commits of their own, the offsets are no part of the transactions.
      if (!group.commits) this.#search(group, group.transactions.filter(hasCommitted));
    }
  }

  #search(group: Group, committed: readonly number[]): void {
    if (committed.length < 2) return;
    const ledger = this.#ledger;
    const moves = new Moves(ledger, group);
    const copies = new Pairs();
    const lastConsumers: number[] = [];
    for (const second of committed) {
      forEachPolled(ledger, second, (partition, offset, value) => {
        const record = ledger.find(partition, value);
        if (record === NONE) return;
        const hasOffset = !Number.isNaN(offset);
        // Without offsets, the copies of a record look alike.
        if (!hasOffset && ledger.chances(record) > 1) return;
        const copy = copies.id(record, hasOffset ? offset : -1);
        const first = lastConsumers[copy] ?? second;
        lastConsumers[copy] = second;
        if (first === second) return;
        const since = Math.min(ledger.begin(first), ledger.begin(second));
        if (moves.mayLeadBackTo(partition, offset, since, ledger.end(second))) this.excused++;
        else this.repeats.push({ name: group.name, record, offset, first, second });
      });
    }
  }
}

/** The moves in one partition, in the order of their starts. `latestEnds` is the running maximum of `ends`. */
interface Timeline {
  readonly targets: Float64Array;
  readonly begins: Float64Array;
  readonly ends: Float64Array;
  readonly latestEnds: Float64Array;
}

/** What may have changed the offsets of a group, apart from the polls of its members. */
class Moves {
  readonly #ledger: Ledger;
  readonly #group: Group;
  /** From this event on, an assigned reader may have committed offsets that the history does not show. */
  readonly #unknownSince: number;
  readonly #timelines = new Map<Partition, Timeline>();

  constructor(ledger: Ledger, group: Group) {
    this.#ledger = ledger;
    this.#group = group;
    const unanswered = group.assignedDoubts.filter((row) => ledger.table.outcome[row] !== OUTCOME.fail);
    this.#unknownSince = unanswered.reduce((earliest, row) => Math.min(earliest, ledger.begin(row)), NEVER);
  }

  /** Whether the group may have been put at or before an offset between two events. */
  mayLeadBackTo(partition: Partition, offset: number, since: number, until: number): boolean {
    if (this.#unknownSince < until) return true;
    const { targets, begins, ends, latestEnds } = this.#timelineOf(partition);
    const last = countBelow(begins, until) - 1;
    for (let n = last; n >= 0 && (latestEnds[n] as number) > since; n--) {
      if (last - n === MAX_MOVES) return true;
      const isBeyond = (targets[n] as number) > offset;
      if (!isBeyond && (ends[n] as number) > since) return true;
    }
    return false;
  }

  #timelineOf(partition: Partition): Timeline {
    const timeline = this.#timelines.get(partition) ?? this.#build(partition);
    this.#timelines.set(partition, timeline);
    return timeline;
  }

  #build(partition: Partition): Timeline {
    const ledger = this.#ledger;
    const seeks = this.#group.seeks.get(partition) ?? new Spans();
    const moves = seeks.with(this.#group.assignedReads.get(partition) ?? new Spans());
    const order = Float64Array.from(orderOf(Float64Array.from(moves.toRow.subarray(0, moves.size))));
    const rows = order.map((n) => moves.toRow[n] as number);
    // A reader commits the offset after the last one that it got.
    const targets = order.map((n) => (moves.to[n] as number) + Number(n >= seeks.size));
    const ends = rows.map((row) => (ledger.table.outcome[row] === OUTCOME.info ? NEVER : ledger.end(row)));
    let latest = 0;
    const latestEnds = ends.map((end) => (latest = Math.max(latest, end)));
    return { targets, begins: rows.map((row) => ledger.begin(row)), ends, latestEnds };
  }
}
