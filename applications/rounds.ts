import type { History } from '../src/history/history.js';
import type { Key, Operation } from '../src/history/op.js';
import { OUTCOME } from '../src/history/table/index.js';
import type { Test } from './file.js';
import { endOf, testNameOf } from './round.js';

type Round = readonly Operation[];

/** Where the calls of rounds are stored. */
export interface RoundStore {
  /** Builds the rounds with these keys, one after the other. */
  read(keys: readonly Key[]): Iterable<Round>;
  /** Whether every call of a round was answered, if that shows without building it. */
  isAllAnswered?(key: Key): boolean;
}

/**
 * Rounds in the order in which they began. A night has a million of them, so the list holds only their keys, and each
 * pass builds new objects for them. Compare rounds by their keys, never by identity.
 */
export class Rounds implements Iterable<Round> {
  constructor(
    readonly keys: readonly Key[],
    private readonly store: RoundStore,
  ) {}

  /** Those of `keys` that are rounds of this test. */
  static ofTest({ name }: Test, keys: Iterable<Key | undefined>, store: RoundStore): Rounds {
    const own = [...keys].filter((key): key is Key => key !== undefined && testNameOf(key) === name);
    return new Rounds(own, store);
  }

  static inHistory(test: Test, { clientsByKey, table }: History): Rounds {
    return Rounds.ofTest(test, clientsByKey.keys(), {
      *read(keys) {
        for (const key of keys) yield [...(clientsByKey.get(key) ?? [])];
      },
      isAllAnswered: (key) => clientsByKey.get(key)?.rows.every((row) => table.outcome[row] === OUTCOME.ok) === true,
    });
  }

  /** Of two rounds with the same key, the later one takes the place of the earlier. */
  static of(rounds: readonly Round[]): Rounds {
    const byKey = new Map(rounds.map((round) => [keyOfRound(round), round]));
    return new Rounds([...byKey.keys()], { read: (keys) => keys.map((key) => byKey.get(key) ?? []) });
  }

  get length(): number {
    return this.keys.length;
  }

  [Symbol.iterator](): Iterator<Round> {
    return this.store.read(this.keys)[Symbol.iterator]();
  }

  /** The calls of all rounds, round by round. */
  *calls(): Generator<Operation> {
    for (const round of this) yield* round;
  }

  /** A shorter list that has every round with a call that was not answered, and perhaps others. */
  get troubled(): Rounds {
    return this.where((key) => this.store.isAllAnswered?.(key) !== true);
  }

  /** The rounds as they were before this event. */
  before(event: number): Rounds {
    const { store } = this;
    const keys = this.filter(([first]) => first !== undefined && endOf(first) < event).keys;
    return new Rounds(keys, {
      *read(some) {
        for (const round of store.read(some)) yield round.filter((call) => endOf(call) < event);
      },
    });
  }

  /** `change` must keep the key of a round, and which of its calls were answered. */
  map(change: (round: Round) => Round): Rounds {
    const { store } = this;
    return new Rounds(this.keys, {
      *read(some) {
        for (const round of store.read(some)) yield change(round);
      },
      isAllAnswered: (key) => store.isAllAnswered?.(key) === true,
    });
  }

  /** The keys must be among its own. */
  withKeys(keys: readonly Key[]): Rounds {
    return new Rounds(keys, this.store);
  }

  /** Like `filter`, but it builds no round. */
  where(test: (key: Key) => boolean): Rounds {
    return new Rounds(this.keys.filter(test), this.store);
  }

  filter(test: (round: Round) => boolean): Rounds {
    const keys = this.collect((round) => (test(round) ? keyOfRound(round) : undefined));
    return new Rounds(keys, this.store);
  }

  /** The results that are not undefined. */
  collect<T>(pick: (round: Round) => T | undefined): T[] {
    const picked: T[] = [];
    for (const round of this) {
      const result = pick(round);
      if (result !== undefined) picked.push(result);
    }
    return picked;
  }

  some(test: (round: Round) => boolean): boolean {
    for (const round of this) if (test(round)) return true;
    return false;
  }

  /** Whether any round has such a call. */
  hasCall(test: (call: Operation) => boolean): boolean {
    return this.some((round) => round.some(test));
  }

  /** The number of such calls, and the first of them. */
  tally(test: (call: Operation) => boolean): Tally {
    let count = 0;
    let first: Operation | undefined;
    for (const call of this.calls()) {
      if (!test(call)) continue;
      count++;
      first ??= call;
    }
    return { count, first };
  }
}

export interface Tally {
  readonly count: number;
  readonly first: Operation | undefined;
}

export function keyOfRound([first]: Round): Key {
  return first?.invoke.key ?? '';
}
