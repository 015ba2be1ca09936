import { SpanIndex } from '../../../src/history/spans.js';
import type { Summary } from '../browser/viewer/format.js';
import type { Stretch } from '../charts/shares.js';
import { distance, nearest } from '../messages/nearest.js';
import type { Room } from './room.js';

/** What the page of a long run shows: the whole run in summary, and some stretches of it in full. */
export class Abridgement {
  readonly summary: Summary;
  /** In order of time and without overlap, in nanoseconds. */
  readonly stretches: readonly Stretch[];
  readonly room: Room;
  readonly #index: SpanIndex<Stretch>;
  readonly #mainTimes: readonly number[];

  /** If the stretches have more of something than there is room for, what is nearest to `mainTimes` is kept. */
  constructor(summary: Summary, stretches: readonly Stretch[], mainTimes: readonly number[], room: Room) {
    this.summary = summary;
    this.stretches = stretches;
    this.room = room;
    this.#index = new SpanIndex(stretches, ({ from, to }) => [from, to]);
    this.#mainTimes = mainTimes;
  }

  /** At most `most` of the items that touch a stretch, in their original order. */
  near<Item>(items: readonly Item[], most: number, timeOf: (item: Item) => Stretch): readonly Item[] {
    const touching = items.filter((item) => {
      const { from, to } = timeOf(item);
      return this.#index.any(from, to);
    });
    return nearest(touching, most, (item) => this.#distanceTo(timeOf(item)));
  }

  /** The rows of a table: all of them if there is room, and otherwise those near the stretches. */
  rows<Item>(items: readonly Item[], timeOf: (item: Item) => Stretch): readonly Item[] {
    return items.length <= this.room.rows ? items : this.near(items, this.room.rows, timeOf);
  }

  #distanceTo({ from, to }: Stretch): number {
    const times = this.#mainTimes;
    if (times.some((time) => from <= time && time <= to)) return 0;
    return Math.min(distance(from, times), distance(to, times));
  }
}
