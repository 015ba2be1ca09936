/** Explains a wrong total by transfers of which a read saw only one side. */
import { answeredBy } from '../../src/index.js';
import { rounded, type Ledger, type Opening, type Reading, type Transfer } from './ledger.js';

/** The search counts steps, so that a history always gets the same explanation. */
const MAX_STEPS = 50_000;
const MAX_READS = 20;
const MAX_TRANSFERS = 200;

/** A transfer of which only the withdrawal or only the deposit shows. */
export interface Half {
  readonly transfer: Transfer;
  readonly side: 'withdrawal' | 'deposit';
}

/** How much of a transfer shows in a read. */
type Share = 'whole' | 'none' | Half['side'];

/** Of the first reads with a wrong total, at least one, returns the one that the fewest halves explain. */
export function simplestOf(wrong: readonly Reading[], ledger: Ledger): { reading: Reading; halves: readonly Half[] } {
  let best = { reading: wrong[0] as Reading, halves: [] as readonly Half[] };
  for (const reading of wrong.slice(0, MAX_READS)) {
    const halves = halvesIn(reading, ledger);
    if (halves.length === 1) return { reading, halves };
    if (halves.length > best.halves.length) best = { reading, halves };
  }
  return best;
}

/**
 * Finds the one or two halves that, together with whole transfers, lead from the last correct balances to those of
 * `wrong`, account by account. An amount that merely equals the difference could be a coincidence.
 */
function halvesIn(wrong: Reading, { readings, transfers, opening }: Ledger): readonly Half[] {
  const { invoke, completion = invoke } = wrong.operation;
  const earlier = readings.filter(
    ({ total, operation }) => total === opening.total && (operation.completion?.index ?? 0) < invoke.index,
  );
  // Another node may be ahead of this one.
  const here = earlier.findLast(({ operation }) => answeredBy(operation) === answeredBy(wrong.operation));
  const starts: readonly (Opening | undefined)[] = [earlier.at(-1), here, opening];
  for (const start of new Set(starts)) {
    if (start === undefined) continue;
    const since = start.operation?.invoke.index ?? -1;
    const between = transfers.filter(
      ({ operation }) => operation.invoke.index < completion.index && (operation.completion?.index ?? Infinity) > since,
    );
    if (between.length > MAX_TRANSFERS) continue;
    const change = new Map([...wrong.balances].map(([name, now]) => [name, now - (start.balances.get(name) ?? 0)]));
    const halves = new HalfSearch(between, change).find(1) ?? new HalfSearch(between, change).find(2);
    if (halves !== undefined && halves.length > 0) return halves;
  }
  return [];
}

/** Decides for one transfer after another how much of it shows, and backtracks, until they make the `change`. */
class HalfSearch {
  readonly #transfers: readonly Transfer[];
  /** By account, the part of the change that the decisions so far do not explain. */
  readonly #unexplained: Map<string, number>;
  /** By account, the position of its last transfer. */
  readonly #lastUse: ReadonlyMap<string, number>;
  #steps = 0;

  constructor(transfers: readonly Transfer[], change: ReadonlyMap<string, number>) {
    this.#transfers = transfers;
    this.#unexplained = new Map(change);
    this.#lastUse = new Map(transfers.flatMap(({ from, to }, i) => [[from, i] as const, [to, i] as const]));
  }

  /** Returns at most `maxHalves` halves among the transfers from `position` on, or undefined if none fit. */
  find(maxHalves: number, position = 0): readonly Half[] | undefined {
    if (this.#isHopeless(position) || this.#steps > MAX_STEPS) return undefined;
    this.#steps++;
    const transfer = this.#transfers[position];
    if (transfer === undefined) return [];
    for (const share of sharesOf(transfer, maxHalves)) {
      const isHalf = share === 'withdrawal' || share === 'deposit';
      this.#explain(transfer, share, transfer.amount);
      const rest = this.find(isHalf ? maxHalves - 1 : maxHalves, position + 1);
      this.#explain(transfer, share, -transfer.amount);
      if (rest !== undefined) return isHalf ? [{ transfer, side: share }, ...rest] : rest;
    }
    return undefined;
  }

  /** Whether an account has an unexplained change, but no transfer left. */
  #isHopeless(position: number): boolean {
    return [...this.#unexplained].some(
      ([account, rest]) => rounded(rest) !== 0 && (this.#lastUse.get(account) ?? -1) < position,
    );
  }

  /** A negative amount takes the decision back. */
  #explain({ from, to }: Transfer, share: Share, amount: number): void {
    const unexplained = this.#unexplained;
    if (share === 'whole' || share === 'withdrawal') unexplained.set(from, (unexplained.get(from) ?? 0) + amount);
    if (share === 'whole' || share === 'deposit') unexplained.set(to, (unexplained.get(to) ?? 0) - amount);
  }
}

/** In the order in which they are tried. */
function sharesOf({ operation }: Transfer, maxHalves: number): readonly Share[] {
  const shares: Share[] = operation.completion?.type === 'fail' ? ['none'] : ['whole', 'none'];
  if (maxHalves > 0) shares.push('withdrawal', 'deposit');
  return shares;
}
