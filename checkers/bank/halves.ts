/** Explains a wrong total by transfers of which a read saw only one side. */
import { answeredBy } from '../../src/internal.js';
import { rounded, type Ledger, type Reading, type State, type Transfer } from './ledger.js';

/** The searches count steps, so that a history always gets the same explanation. */
const MAX_STEPS_PER_SEARCH = 20_000;
const MAX_STEPS_PER_HISTORY = 300_000;
const MAX_READS = 20;
const MAX_TRANSFERS = 200;
/** Among more transfers than this, some selection of those that may show, or some pair of halves, fits by chance. */
const MAX_OPTIONAL = 12;

/** A transfer of which only the withdrawal or only the deposit shows. */
export interface Half {
  readonly transfer: Transfer;
  readonly side: 'withdrawal' | 'deposit';
}

/** How much of a transfer shows in a read. */
type Share = 'whole' | 'none' | Half['side'];

/** A transfer, and how much of it a correct read may show, in the order in which that is tried. */
interface Candidate {
  readonly transfer: Transfer;
  readonly shares: readonly Share[];
}

const SIDES = ['withdrawal', 'deposit'] as const;

/** Finds the halves in the reads of one history, with one limit for all its banks. */
export class HalfFinder {
  #stepsLeft = MAX_STEPS_PER_HISTORY;

  /** Of the first reads with a wrong total, at least one, returns the one that the fewest halves explain. */
  simplestOf(wrong: readonly Reading[], ledger: Ledger): { reading: Reading; halves: readonly Half[] } {
    for (const count of [1, 2]) {
      for (const reading of wrong.slice(0, MAX_READS)) {
        const halves = this.#halvesIn(reading, ledger, count);
        if (halves !== undefined) return { reading, halves };
      }
    }
    return { reading: wrong[0] as Reading, halves: [] };
  }

  /**
   * Finds `count` halves that, together with whole transfers, lead from earlier correct balances to those of `wrong`,
   * account by account. An amount that merely equals the difference could be a coincidence.
   */
  #halvesIn(wrong: Reading, ledger: Ledger, count: number): readonly Half[] | undefined {
    if (this.#stepsLeft <= 0) return undefined;
    for (const start of startsOf(wrong, ledger)) {
      for (const candidates of candidatesBetween(start, wrong, ledger.transfers)) {
        if (count > 1 && candidates.length > MAX_OPTIONAL) continue;
        const search = new HalfSearch(candidates, start, wrong);
        const halves = search.find(count);
        this.#stepsLeft -= search.steps;
        if (halves !== undefined) return halves;
      }
    }
    return undefined;
  }
}

/** The correct balances from which a wrong read may have developed, the most likely first. */
function startsOf(wrong: Reading, { readings, opening }: Ledger): ReadonlySet<State> {
  const began = wrong.operation.invoke.index;
  const earlier = readings.filter(
    ({ total, operation }) => total === opening.total && (operation.completion?.index ?? 0) < began,
  );
  // Another node may be ahead of this one.
  const here = earlier.findLast(({ operation }) => answeredBy(operation) === answeredBy(wrong.operation));
  const first = opening.balances.size > 0 ? opening : undefined;
  return new Set([earlier.at(-1), here, first].filter((start) => start !== undefined));
}

/** The transfers between two reads, in up to two versions: for a read that is up to date, and for a stale one. */
function candidatesBetween(
  start: State,
  { operation: read }: Reading,
  transfers: readonly Transfer[],
): readonly (readonly Candidate[])[] {
  const startBegan = start.operation?.invoke.index ?? -1;
  const startEnded = start.operation?.completion?.index ?? -1;
  const readEnded = read.completion?.index ?? Infinity;
  const between = transfers.filter(
    ({ operation: { invoke, completion } }) => invoke.index < readEnded && (completion?.index ?? Infinity) > startBegan,
  );
  if (between.length > MAX_TRANSFERS) return [];
  const sharesOf = ({ operation: { invoke, completion } }: Transfer, isStale: boolean): readonly Share[] => {
    if (completion?.type === 'fail') return ['none'];
    const isInside = completion?.type === 'ok' && startEnded < invoke.index && completion.index < read.invoke.index;
    return isInside && !isStale ? ['whole'] : ['whole', 'none'];
  };
  return [false, true]
    .map((isStale) => between.map((transfer) => ({ transfer, shares: sharesOf(transfer, isStale) })))
    .filter((candidates) => candidates.filter(({ shares }) => shares.length > 1).length <= MAX_OPTIONAL);
}

/** Decides for one transfer after another how much of it shows, and backtracks, until they make the change. */
class HalfSearch {
  steps = 0;
  readonly #candidates: readonly Candidate[];
  /** By account, the part of the change that the decisions so far do not explain. */
  readonly #unexplained: Map<string, number>;
  /** The sum of these parts, which only halves can change. */
  #surplus: number;
  /** By account, the position of its last transfer. */
  readonly #lastUse: ReadonlyMap<string, number>;

  constructor(candidates: readonly Candidate[], start: State, end: State) {
    this.#candidates = candidates;
    this.#unexplained = new Map(end.balances);
    for (const [account, balance] of start.balances) this.#add(account, -balance);
    this.#surplus = end.total - start.total;
    this.#lastUse = new Map(
      candidates.flatMap(({ transfer: { from, to } }, i) => [[from, i] as const, [to, i] as const]),
    );
  }

  /** Returns exactly `count` halves, or undefined if none fit. */
  find(count: number): readonly Half[] | undefined {
    const isPossible = [...this.#unexplained.keys()].every((account) => this.#canBeExplained(account, 0));
    return isPossible ? this.#findFrom(0, count) : undefined;
  }

  #findFrom(position: number, count: number): readonly Half[] | undefined {
    if (count === 0 && rounded(this.#surplus) !== 0) return undefined;
    if (this.steps++ > MAX_STEPS_PER_SEARCH) return undefined;
    const candidate = this.#candidates[position];
    if (candidate === undefined) return count === 0 ? [] : undefined;
    const { transfer, shares } = candidate;
    const next = position + 1;
    for (const share of count > 0 ? [...shares, ...SIDES] : shares) {
      const isHalf = share === 'withdrawal' || share === 'deposit';
      this.#explain(transfer, share, transfer.amount);
      const isPossible = this.#canBeExplained(transfer.from, next) && this.#canBeExplained(transfer.to, next);
      const rest = isPossible ? this.#findFrom(next, count - Number(isHalf)) : undefined;
      this.#explain(transfer, share, -transfer.amount);
      if (rest !== undefined) return isHalf ? [{ transfer, side: share }, ...rest] : rest;
    }
    return undefined;
  }

  /** Whether the change of an account is explained, or it has a transfer from this position on. */
  #canBeExplained(account: string, position: number): boolean {
    return (this.#lastUse.get(account) ?? -1) >= position || rounded(this.#unexplained.get(account) ?? 0) === 0;
  }

  /** A negative amount takes the decision back. */
  #explain({ from, to }: Transfer, share: Share, amount: number): void {
    if (share === 'whole' || share === 'withdrawal') this.#add(from, amount);
    if (share === 'whole' || share === 'deposit') this.#add(to, -amount);
    if (share === 'withdrawal') this.#surplus += amount;
    if (share === 'deposit') this.#surplus -= amount;
  }

  #add(account: string, amount: number): void {
    this.#unexplained.set(account, (this.#unexplained.get(account) ?? 0) + amount);
  }
}
