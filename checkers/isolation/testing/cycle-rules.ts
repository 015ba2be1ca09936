/** Which cycles each level forbids, and which cycles each kind of violation stands for. */
import type { CycleFault, Dependency } from '../decision.js';
import { implies, ISOLATION_LEVELS, type IsolationLevel } from '../levels.js';
import type { Facts } from './facts.js';
import { isWrite, writesTo, type Txn } from './steps.js';

type Why = Dependency['why'];

export class Cycle {
  /** The kinds of its dependencies, from its first `rw` on. A run of `so` counts as one. */
  readonly shape: string;
  readonly antis: readonly Dependency[];

  constructor(
    private readonly facts: Facts,
    private readonly edges: readonly Dependency[],
  ) {
    const whys = edges.map(({ why }) => why);
    const start = Math.max(0, whys.indexOf('rw'));
    this.shape = [...whys.slice(start), ...whys.slice(0, start)].join(' ').replace(/so( so)+/g, 'so');
    this.antis = edges.filter(({ why }) => why === 'rw');
  }

  has(...whys: Why[]): boolean {
    return this.edges.some(({ why }) => whys.includes(why));
  }

  /** The dependency that leads to another one. */
  before(edge: Dependency): Dependency {
    return this.edges.at(this.edges.indexOf(edge) - 1) as Dependency;
  }

  get isNonadjacent(): boolean {
    return this.antis.every((edge) => this.before(edge).why !== 'rw');
  }

  /** Whether its one `rw` starts at a later step than the one at which the cycle enters that transaction. */
  get goesBack(): boolean {
    return (
      this.antis.length === 1 && this.antis.every((rw) => (this.before(rw).toStep ?? Infinity) < (rw.fromStep ?? 0))
    );
  }

  get isOnOneKey(): boolean {
    const keys = this.edges.flatMap(({ why, fromStep }) =>
      fromStep === undefined ? [] : (why === 'rw' ? this.facts.read(fromStep) : this.facts.write(fromStep)).key,
    );
    return new Set(keys).size === 1;
  }

  /**
   * Whether a transaction writes a key although it missed an earlier write of it. With two `rw`, each overwrote what
   * the other read, so either order of the writes loses one.
   */
  get isLostUpdate(): boolean {
    const writesToo = ({ from, fromStep }: Dependency): boolean =>
      writesTo(this.#txn(from), this.facts.read(fromStep).key).length > 0;
    return this.isOnOneKey && /^rw( ww| wr)+$|^rw rw$/.test(this.shape) && this.antis.every(writesToo);
  }

  get readers(): number {
    return this.edges.filter(({ from }) => !this.#txn(from).steps.some(isWrite)).length;
  }

  /** Whether each `so` and `rt` passes a test. */
  timeBinds(test: (from: Txn, to: Txn) => boolean): boolean {
    return this.edges.every(({ why, from, to }) => !['so', 'rt'].includes(why) || test(this.#txn(from), this.#txn(to)));
  }

  /** Whether it shows that one transaction read two versions of a key. */
  get isChangedRead(): boolean {
    return this.isOnOneKey && /^rw( ww)* wr$/.test(this.shape);
  }

  /** Whether both ends of its `so` use the cycle's key, and write it or not as in `writes`. */
  isSession(...writes: [boolean, boolean]): boolean {
    const sessions = this.edges.filter(({ why }) => why === 'so');
    const [first, last] = [
      sessions.find((so) => this.before(so).why !== 'so'),
      this.edges.find((edge) => edge.why !== 'so' && this.before(edge).why === 'so'),
    ];
    if (first === undefined || last === undefined || this.has('rt')) return false;
    const entry = this.before(first);
    const { key } = entry.why === 'wr' ? this.facts.read(entry.toStep) : this.facts.write(entry.toStep);
    const wrote = entry.why !== 'wr' && writesTo(this.#txn(first.from), key).length > 0;
    return this.isOnOneKey && wrote === writes[0] && (last.why !== 'rw') === writes[1];
  }

  #txn(row: number): Txn {
    return this.facts.txns[row] as Txn;
  }
}

const isTimeless = (cycle: Cycle): boolean => !cycle.has('so', 'rt');

/** The cycles that a level forbids in addition to those of the levels that it implies. */
const FORBIDS: Record<IsolationLevel, (cycle: Cycle) => boolean> = {
  'read-uncommitted': (c) => !c.has('wr', 'rw', 'so', 'rt'),
  'strong-session-read-uncommitted': (c) => !c.has('wr', 'rw', 'rt'),
  'strong-read-uncommitted': (c) => !c.has('wr', 'rw'),
  'read-committed': (c) => !c.has('rw', 'so', 'rt'),
  'strong-session-read-committed': (c) => !c.has('rw', 'rt'),
  'strong-read-committed': (c) => !c.has('rw'),
  'cursor-stability': (c) => c.isLostUpdate,
  'monotonic-atomic-view': (c) => c.shape === 'rw wr' && c.goesBack,
  'monotonic-view': (c) => isTimeless(c) && c.goesBack,
  'read-atomic': (c) => !c.has('rw', 'rt') || c.shape === 'rw wr' || c.shape === 'rw so',
  causal: (c) => c.antis.length === 1 && !c.has('ww', 'rt'),
  'consistent-view': (c) => isTimeless(c) && c.antis.length === 1,
  'parallel-snapshot-isolation': (c) => !c.has('rt') && c.antis.length === 1,
  prefix: (c) => isTimeless(c) && c.antis.every((rw) => c.before(rw).why === 'wr'),
  'snapshot-isolation': (c) => isTimeless(c) && c.isNonadjacent,
  'strong-session-snapshot-isolation': (c) => !c.has('rt') && c.isNonadjacent,
  'strong-snapshot-isolation': (c) => c.isNonadjacent,
  'update-serializable': (c) => isTimeless(c) && c.readers <= 1,
  'repeatable-read': isTimeless,
  serializable: isTimeless,
  'serializable+external-reads': (c) => c.timeBinds((_, to) => to.steps.some(isWrite)),
  'serializable+linearizable-keys': (c) =>
    c.timeBinds((a, b) => a.steps.some((x) => b.steps.some((y) => x[1] === y[1]))),
  'strong-session-serializable': (c) => !c.has('rt'),
  'strict-serializable': () => true,
};

/** For each level, those that it implies. */
export const BELOW = Object.fromEntries(
  ISOLATION_LEVELS.map((level) => [level, ISOLATION_LEVELS.filter((other) => implies(level, other))]),
) as Record<IsolationLevel, IsolationLevel[]>;

export const forbids = (promise: IsolationLevel, cycle: Cycle): boolean =>
  BELOW[promise].some((level) => FORBIDS[level](cycle));

export const FITS: Record<
  Exclude<CycleFault, 'phantom' | 'predicate-write-skew'> | 'internal',
  (cycle: Cycle) => boolean
> = {
  'dirty-write': (c) => !c.has('wr', 'rw'),
  'circular-reads': (c) => c.has('wr') && !c.has('rw'),
  internal: (c) => c.isChangedRead,
  'lost-update': (c) => c.isLostUpdate,
  'fractured-read': (c) => c.shape === 'rw wr' && !c.isOnOneKey,
  'non-monotonic-view': (c) => c.goesBack,
  'causality-violation': (c) => c.antis.length === 1 && !c.has('ww', 'rt'),
  'read-skew': (c) => c.antis.length === 1,
  'long-fork': (c) => c.shape === 'rw wr rw wr',
  'conflicting-snapshots': (c) => c.antis.length > 1 && c.isNonadjacent,
  'write-skew': (c) => c.shape === 'rw rw' && !c.isLostUpdate,
  'dependency-cycle': (c) => !c.isNonadjacent && c.shape !== 'rw rw',
  'stale-read': (c) => c.antis.length === 1 && c.has('rt'),
  'read-your-writes': (c) => c.isSession(true, false),
  'monotonic-reads': (c) => c.isSession(false, false),
  'monotonic-writes': (c) => c.isSession(true, true),
  'writes-follow-reads': (c) => c.isSession(false, true),
};

/** The codes that a violation may have. The literature has none of its own for three kinds. */
export function codesOf(kind: keyof typeof FITS, cycle: Cycle): readonly (string | undefined)[] {
  if (kind === 'lost-update') return ['G-single'];
  if (kind === 'non-monotonic-view') return ['G-monotonic'];
  const many = cycle.isNonadjacent ? 'G-nonadjacent' : 'G2-item';
  const base = [cycle.has('wr') ? 'G1c' : 'G0', 'G-single'][cycle.antis.length] ?? many;
  const code = base + (cycle.has('rt') ? '-realtime' : cycle.has('so') ? '-process' : '');
  return ['internal', 'fractured-read', 'causality-violation'].includes(kind) ? [code, undefined] : [code];
}
