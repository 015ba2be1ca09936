/** Lets pairs of calls take turns, so that the holds of one slow pair do not use up the time of all. */
import { NS_PER_MS, type Clock } from '../../src/time/clock.js';

/** This is enough for all holds of a quick pair, and for one or two of a slow one. */
const TURN_NS = 2000 * NS_PER_MS;

/** Each value is the time that the next round will spend waiting for a lease, in milliseconds. */
export type Work = AsyncGenerator<number, void>;

export class Rota {
  readonly #postponed: Work[] = [];

  constructor(private readonly clock: Clock) {}

  /** Gives some work one turn, and postpones the rest. The time between its rounds is that of other tests. */
  async *turn(work: Work): Work {
    for (let spentNs = 0; spentNs < TURN_NS;) {
      const beganNs = this.clock.now();
      const next = await work.next();
      if (next.done === true) return;
      spentNs += this.clock.now() - beganNs;
      yield next.value;
    }
    this.#postponed.push(work);
  }

  /** Gives turns to the postponed work until all of it is done. */
  async *finish(): Work {
    for (let work = this.#postponed.shift(); work !== undefined; work = this.#postponed.shift()) yield* this.turn(work);
  }
}
