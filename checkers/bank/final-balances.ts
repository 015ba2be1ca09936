/** A transfer that is lost or repeated as a whole keeps the total. It shows only in the final reads of a run. */
import { plural, type Anomaly } from '../../src/internal.js';
import { brief } from '../shared/brief.js';
import type { FinalPhase } from '../shared/final-phase.js';
import { eventsOf, showSpan } from '../shared/words.js';
import { nameOf } from './findings.js';
import { rounded, type Balances, type Ledger, type Reading, type Transfer } from './ledger.js';

/** Final balances that the transfers do not explain. */
export interface WrongEnd {
  readonly finding: Anomaly;
  /** The last read of each node. */
  readonly readings: readonly [Reading, ...Reading[]];
  /** Whether every node may only be behind: it lacks even the final transfers, and shows earlier balances. */
  readonly mayLag: boolean;
}

/** Undefined if the balances can be right, or if the first balances or the last ones of a node are unknown. */
export function wrongEndOf(ledger: Ledger, final: FinalPhase): WrongEnd | undefined {
  const finals = ledger.readings.filter(({ operation }) => final.includes(operation));
  const [first, ...others] = new Map(finals.map((reading) => [reading.operation.invoke.node, reading])).values();
  const isEveryNodeRead = final.isEveryNode(finals.map(({ operation }) => operation));
  if (first === undefined || !isEveryNodeRead || ledger.opening.source !== 'init') return undefined;

  // Transfers that were not acknowledged before the final phase may or may not count.
  const possible = new PossibleBalances(ledger.opening.balances);
  for (const transfer of ledger.transfers.filter(mayApply)) {
    possible.allow(transfer);
    if (final.follows(transfer.operation)) possible.require(transfer);
  }
  const readings = [first, ...others] as const;
  const account = possible.accounts.find((name) => !readings.some((reading) => possible.fits(name, reading)));
  if (account === undefined || finals.some((reading) => possible.fitsAll(reading))) return undefined;
  const isProbed = ledger.transfers.some(
    ({ operation }) => final.includes(operation) && operation.completion?.type === 'ok',
  );
  const mayLag = isProbed && readings.every((reading) => isEarlierState(reading, ledger));
  return { finding: wrongBalance(account, first, possible, ledger), readings, mayLag };
}

function mayApply({ operation }: Transfer): boolean {
  return operation.completion?.type !== 'fail';
}

/** Whether there was a time at which a read that is up to date could have shown these balances. */
function isEarlierState(reading: Reading, { opening, transfers }: Ledger): boolean {
  const possible = new PossibleBalances(opening.balances);
  const changes = transfers.filter(mayApply).flatMap((transfer) => {
    const { invoke, completion } = transfer.operation;
    const beginning = { index: invoke.index, apply: () => possible.allow(transfer) };
    if (completion?.type !== 'ok') return [beginning];
    return [beginning, { index: completion.index, apply: () => possible.require(transfer) }];
  });
  for (const { apply } of changes.sort((a, b) => a.index - b.index)) {
    if (possible.fitsAll(reading)) return true;
    apply();
  }
  return false;
}

interface Range {
  least: number;
  most: number;
  /** The number of transfers that must count. */
  required: number;
}

/** The range of each account's balance, after some transfers that may count and some that must. */
class PossibleBalances {
  readonly accounts: readonly string[];
  readonly #ranges = new Map<string, Range>();

  constructor(opening: Balances) {
    this.accounts = [...opening.keys()];
    for (const [account, balance] of opening) this.#ranges.set(account, { least: balance, most: balance, required: 0 });
  }

  allow(transfer: Transfer): void {
    for (const [account, change] of changesOf(transfer)) {
      const range = this.rangeOf(account);
      if (change < 0) range.least = rounded(range.least + change);
      else range.most = rounded(range.most + change);
    }
  }

  /** The transfer must have been allowed. */
  require(transfer: Transfer): void {
    for (const [account, change] of changesOf(transfer)) {
      const range = this.rangeOf(account);
      range.required++;
      if (change < 0) range.most = rounded(range.most + change);
      else range.least = rounded(range.least + change);
    }
  }

  fits(account: string, { balances }: Reading): boolean {
    const { least, most } = this.rangeOf(account);
    const balance = balances.get(account) ?? 0;
    return least <= balance && balance <= most;
  }

  fitsAll(reading: Reading): boolean {
    return this.accounts.every((account) => this.fits(account, reading));
  }

  /** Only the accounts of the opening are followed. */
  rangeOf(account: string): Range {
    return this.#ranges.get(account) ?? { least: -Infinity, most: Infinity, required: 0 };
  }
}

function changesOf({ from, to, amount }: Transfer): readonly (readonly [account: string, change: number])[] {
  if (from === to) return [];
  return [
    [from, -amount],
    [to, amount],
  ];
}

function wrongBalance(account: string, reading: Reading, possible: PossibleBalances, { opening }: Ledger): Anomaly {
  const { least, most, required } = possible.rangeOf(account);
  const { operation } = reading;
  const shown = reading.balances.get(account) ?? 0;
  const due = least === most ? `${least}` : `${least} to ${most}`;
  const transfers = plural(required, 'acknowledged transfer');
  const template = `Account {0} {of key} ended with {1}, but its acknowledged transfers leave it with ${due}.`;
  const message =
    `Account ${account} began with ${opening.balances.get(account)}. After its ${transfers} it must hold ` +
    `${due}, but the final read (${showSpan(operation)}) shows ${shown}, and no node shows a possible ` +
    'balance. The total is right, so whole transfers were lost, applied twice, or applied although they failed.';
  const ops = eventsOf([operation]);
  return { kind: 'wrong-balance', ...brief(operation, template, nameOf(account), shown), message, ops };
}
