import type { Violation, ViolationGroup } from './decision.js';
import { implies, type IsolationLevel } from './levels.js';
import type { Steps } from './steps.js';

/** The code of a cycle without `rw` edges that needs real time or a session: `G0-process`, `G1c-realtime`. */
const G0_OR_G1_WITH_SUFFIX = /^G[01].*-/;

/** The kinds in the order of a report: the more basic the broken guarantee, the earlier. */
const KINDS: readonly Violation['kind'][] = [
  'never-written',
  'foreign-row',
  'duplicate',
  'aborted-read',
  'dirty-update',
  'torn-transaction',
  'future-read',
  'incompatible-order',
  'dirty-write',
  'circular-reads',
  'lost-update',
  'duplicate-row',
  'missed-row',
  'phantom',
  'internal',
  'fractured-read',
  'non-monotonic-view',
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
  'causality-violation',
  'read-skew',
  'long-fork',
  'conflicting-snapshots',
  'predicate-write-skew',
  'write-skew',
  'dependency-cycle',
  'stale-read',
];
const EXAMPLES = 10;

interface Group {
  readonly examples: Violation[];
  readonly keys: Set<number>;
  count: number;
  isComplete: boolean;
  firstRow: number;
}

/** Collects the violations of the promised level by kind, and remembers which levels any violation rules out. */
export class Tally {
  readonly ruledOut = new Set<IsolationLevel>();
  readonly #history: Steps;
  readonly #promise: IsolationLevel;
  readonly #groups = new Map<Violation['kind'], Group>();
  readonly #cycles = new Map<string, Violation>();

  constructor(history: Steps, promise: IsolationLevel) {
    this.#history = history;
    this.#promise = promise;
  }

  /**
   * Counts one of the violations that are all found. `broken` are the weakest levels that forbid it. `complete` is
   * called only for the first few.
   */
  add(
    broken: IsolationLevel | readonly IsolationLevel[],
    kind: Violation['kind'],
    steps: readonly number[],
    complete?: () => Partial<Violation>,
  ): void {
    const levels = typeof broken === 'string' ? [broken] : broken;
    for (const level of levels) this.ruledOut.add(level);
    if (!levels.some((level) => implies(this.#promise, level))) return;
    const { key, rowOf } = this.#history;
    const { examples } = this.#count(kind, [key[steps[0]!]!], rowOf[Math.max(...steps)]!);
    if (examples.length < EXAMPLES) examples.push({ kind, steps, cycle: [], ...complete?.() });
  }

  /** Adds a cycle from a sample. Of several through the same transactions, only the simplest counts. */
  addCycle(violation: Violation): void {
    const rows = violation.cycle.map(({ from }) => from).sort((a, b) => a - b);
    const known = this.#cycles.get(rows.join());
    if (known === undefined || this.#cost(violation) < this.#cost(known)) this.#cycles.set(rows.join(), violation);
  }

  /** Ends the collection. */
  groups(): readonly ViolationGroup[] {
    for (const violation of this.#cycles.values()) {
      const lastRow = violation.cycle.reduce((last, { from }) => Math.max(last, from), 0);
      const group = this.#count(violation.kind, this.#keysOf(violation), lastRow);
      group.examples.push(violation);
      group.isComplete = false;
    }
    const groups = [...this.#groups].map(([kind, { examples, keys, ...rest }]) => {
      const simplest = examples.map((example) => ({ example, cost: this.#cost(example) }));
      simplest.sort((a, b) => a.cost - b.cost);
      return { kind, examples: simplest.slice(0, EXAMPLES).map(({ example }) => example), keys: keys.size, ...rest };
    });
    const rank = ({ kind, examples: [first] }: ViolationGroup): number => {
      // To miss one's own write is a more basic fault than a read that changes.
      if (kind === 'internal' && first?.cycle.length === 0) return KINDS.indexOf('future-read') + 0.5;
      // G0 and G1c break only the strongest levels if they need real time or a session.
      return KINDS.indexOf(kind) + (G0_OR_G1_WITH_SUFFIX.test(first?.code ?? '') ? KINDS.length : 0);
    };
    return groups.sort((a, b) => rank(a) - rank(b));
  }

  #count(kind: Violation['kind'], keys: readonly number[], row: number): Group {
    const group = this.#groups.get(kind) ?? {
      examples: [],
      keys: new Set(),
      count: 0,
      isComplete: true,
      firstRow: row,
    };
    this.#groups.set(kind, group);
    group.count++;
    group.firstRow = Math.min(group.firstRow, row);
    for (const key of keys) group.keys.add(key);
    return group;
  }

  #keysOf({ cycle }: Violation): readonly number[] {
    return cycle.flatMap(({ fromStep }) => (fromStep === undefined ? [] : this.#history.key[fromStep]!));
  }

  /** Prefers fewer transactions, then observed orders, no real time, no sessions, and fewer keys. */
  #cost(violation: Violation): number {
    const { cycle } = violation;
    const keys = new Set(this.#keysOf(violation));
    const uses = (why: string): number => Number(cycle.some((edge) => edge.why === why));
    const infers = Number(cycle.some(({ order }) => order?.by === 'inference'));
    return 64 * cycle.length + 32 * infers + 16 * uses('rt') + 8 * uses('so') + Math.min(keys.size, 7);
  }
}
