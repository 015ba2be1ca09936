/** Decides how often the serial orders of a misfit must agree before chance is ruled out. */
import { groupBy } from '../../../../src/history/group-by.js';
import type { Fit, Misfit } from './fit.js';
import { nameOf } from './orders.js';
import { lateReadsOf, type References } from './references.js';

/** The accepted chance that a random value shows only in the concurrent rounds of a scenario. */
const CHANCE = 0.001;
const LEAST = { inAll: 8, ofEach: 2 };
/**
 * A race that shows only once would need thousands of repeats. Few will do if it has left what races usually leave:
 * an old value, or a wrong count. Any other value may simply be one that the application draws now and then.
 */
const MOST = { ifTypical: 24, otherwise: 300 };
/** Matches the text for a number, or for the length of a list. */
const COUNT = /^[-\d[]/;

export class Repeats {
  readonly #byOrders: ReadonlyMap<string, readonly Fit[]>;
  readonly #needed = new Map<string, number>();

  constructor(
    fits: readonly Fit[],
    private readonly references: References,
  ) {
    this.#byOrders = groupBy(fits, ordersNameOf);
  }

  /** The number of rounds that each of its sequences needs. */
  neededFor(misfit: Misfit): number {
    const name = ordersNameOf(misfit) + misfit.fields.join();
    const needed = this.#needed.get(name) ?? Math.ceil(this.#inAll(misfit) / misfit.sequences.length);
    this.#needed.set(name, needed);
    return Math.max(LEAST.ofEach, needed);
  }

  /** If k of m concurrent rounds are odd and none of s serial ones, chance does that with about (m / (m + s))^k. */
  #inAll(misfit: Misfit): number {
    const concurrent = this.#byOrders.get(ordersNameOf(misfit)) ?? [];
    const odd = concurrent.filter((fit) => fit.verdict === 'misfit' && fit.fields.join() === misfit.fields.join());
    const serial = concurrent.length * (CHANCE ** (-1 / odd.length) - 1);
    const isTypical = misfit.objection !== undefined || misfit.fields.some((field) => this.#isTypical(misfit, field));
    const most = isTypical ? MOST.ifTypical : MOST.otherwise;
    return Math.max(LEAST.inAll, Math.min(most, serial));
  }

  #isTypical(misfit: Misfit, field: string): boolean {
    const { references } = this;
    const wrong = references.valueAt(misfit.read, field);
    const ofEach = references.all.map(({ round, read }) =>
      [lateReadsOf(round)[0] ?? read, read].map((one) => references.valueAt(one, field)),
    );
    if (ofEach.filter((values) => values.includes(wrong)).length > 1) return true;
    const usual = new Set(ofEach.flat().filter((value) => value !== undefined));
    return COUNT.test(wrong ?? '') && usual.size > 1;
  }
}

function ordersNameOf({ sequences }: Fit): string {
  return sequences.map(nameOf).sort().join();
}
