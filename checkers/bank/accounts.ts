import type { Ledger, Opening, Reading } from './ledger.js';

/**
 * Knows which accounts a read must show, and which it may. A bank may delete an account that is empty, and create it
 * again with the next transfer, so an account that a read leaves out counts as empty.
 */
export class Accounts {
  readonly #opening: Opening;
  /** The accounts that a transfer names. All others keep their first balance. */
  readonly #named: ReadonlySet<string>;
  /** The accounts that ever had a balance. */
  readonly #known: ReadonlySet<string>;
  /** Whether every read with the right total shows the same accounts. */
  readonly #areFixed: boolean;

  constructor({ opening, readings, transfers }: Ledger) {
    this.#opening = opening;
    this.#named = new Set(transfers.flatMap(({ from, to }) => [from, to]));
    const known = new Set(opening.balances.keys());
    for (const { balances } of readings) balances.forEach((_, account) => known.add(account));
    this.#known = known;
    this.#areFixed = readings.every((reading) => reading.total !== opening.total || haveSameAccounts(reading, opening));
  }

  /** The accounts for which a read has no balance, although it must. */
  missingIn({ balances, blank, total }: Reading): readonly string[] {
    const explainsTotal = this.#areFixed && total !== this.#opening.total;
    const omitted = lacking(balances, this.#opening.balances).filter(
      (account) => explainsTotal || this.#keepsMoney(account, this.#opening),
    );
    return [...new Set([...omitted, ...blank.filter((account) => this.#known.has(account))])];
  }

  /** The accounts of a read that the bank does not have. */
  unexpectedIn(reading: Reading): readonly string[] {
    const { balances, source } = this.#opening;
    if (balances.size === 0) return [];
    const added = lacking(balances, reading.balances);
    // Only `init` lists the empty accounts for certain.
    if (source === 'init') return added.filter((account) => !this.#named.has(account));
    return added.filter((account) => this.#keepsMoney(account, reading));
  }

  /** Whether an account has money that no transfer moves. */
  #keepsMoney(account: string, { balances }: Pick<Reading, 'balances'>): boolean {
    return balances.get(account) !== 0 && !this.#named.has(account);
  }
}

function haveSameAccounts({ balances }: Reading, opening: Opening): boolean {
  return balances.size === opening.balances.size && lacking(balances, opening.balances).length === 0;
}

/** The accounts of `other` that `one` does not have. */
function lacking(one: Reading['balances'], other: Reading['balances']): readonly string[] {
  return [...other.keys()].filter((account) => !one.has(account));
}
