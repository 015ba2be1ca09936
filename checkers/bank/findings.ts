/** The findings of the bank checker. Each kind is reported once, for one read that shows it. */
import { plural, showCount, type Anomaly, type Operation } from '../../src/internal.js';
import { brief } from '../shared/brief.js';
import { eventsOf, listOf, showSpan, showValue } from '../shared/words.js';
import type { Accounts } from './accounts.js';
import type { Half, HalfFinder } from './halves.js';
import type { Ledger, Reading, Transfer } from './ledger.js';

export type Flaw = 'missing-account' | 'unexpected-account' | 'wrong-total' | 'negative-balance';

/** One bank, and what it takes to explain its reads. */
export interface Bank extends Ledger {
  readonly accounts: Accounts;
  readonly halves: HalfFinder;
}

/** The words of a finding about one read. */
interface Wording {
  readonly reading: Reading;
  /** For `brief`. */
  readonly template: string;
  readonly values: readonly unknown[];
  /** Follows the sentence that says what the read returned. */
  readonly why: string;
  /** The other operations that it names. */
  readonly others?: readonly Operation[];
  readonly advice?: string;
}

/** What is wrong with a read. A total says nothing if it is taken over the wrong accounts. */
export function flawsOf(reading: Reading, { opening, accounts }: Bank): readonly Flaw[] {
  const flaws: Flaw[] = [];
  if (accounts.missingIn(reading).length > 0) flaws.push('missing-account');
  if (accounts.unexpectedIn(reading).length > 0) flaws.push('unexpected-account');
  if (flaws.length === 0 && reading.total !== opening.total) flaws.push('wrong-total');
  if (overdrawn(reading) !== undefined) flaws.push('negative-balance');
  return flaws;
}

/** `readings` are all those with this flaw, at least one. */
export function findingOf(flaw: Flaw, readings: readonly Reading[], bank: Bank): Anomaly {
  const { reading, template, values, why, others = [], advice } = wordingOf(flaw, readings, bank);
  const { operation } = reading;
  return {
    kind: flaw,
    ...brief(operation, template, ...values),
    message: `A read (${showSpan(operation)}) returned ${showValue(operation.completion?.value)}. ${why}`,
    ops: eventsOf([...others, operation]),
    tally: plural(readings.length, 'read'),
    ...(advice !== undefined && { advice }),
    ...(operation.invoke.key !== undefined && { key: operation.invoke.key }),
  };
}

function wordingOf(flaw: Flaw, readings: readonly Reading[], bank: Bank): Wording {
  const first = readings[0] as Reading;
  if (flaw === 'negative-balance') return negativeBalance(first);
  if (flaw === 'missing-account') return missingAccount(first, bank);
  if (flaw === 'unexpected-account') return unexpectedAccount(first, bank);
  return bank.opening.source === 'guess' ? changedTotal(readings, bank) : wrongTotal(readings, bank);
}

/** Shows the first change of the total, without blaming either read. */
function changedTotal(wrong: readonly Reading[], { opening, readings }: Ledger): Wording {
  const isWrong = new Set(wrong);
  const compared = readings.filter((reading) => reading.total === opening.total || isWrong.has(reading));
  const at = compared.findIndex(({ total }) => total !== compared[0]?.total);
  const [before, reading] = compared.slice(at - 1) as [Reading, Reading];
  return {
    reading,
    template: 'The total of the accounts {of key} changed from {0} to {1}.',
    values: [before.total, reading.total],
    why:
      `That adds up to ${reading.total}, but an earlier read (${showSpan(before.operation)}) to ${before.total}, ` +
      'although transfers only move money. The history does not show which total the bank began with.',
    others: [before.operation],
    advice: 'To see which reads are wrong, give the first total with --init.',
  };
}

function wrongTotal(readings: readonly Reading[], bank: Bank): Wording {
  const { reading, halves } = bank.halves.simplestOf(readings, bank);
  const transfer = halves[0]?.transfer;
  const moved = transfer === undefined ? [] : [transfer.amount, nameOf(transfer.from), nameOf(transfer.to)];
  return {
    reading,
    template: `The accounts {of key} added up to {0} instead of {1}${halvesClause(halves)}.`,
    values: [reading.total, bank.opening.total, ...moved],
    why: totalWords(reading, readings, halves, bank),
    others: halves.map((half) => half.transfer.operation),
  };
}

/** {2} is the amount of the first half, {3} its source and {4} its destination. */
function halvesClause(halves: readonly Half[]): string {
  if (halves.length === 0) return '';
  if (halves.length > 1) return ': only one side of two transfers shows';
  return halves[0]?.side === 'withdrawal'
    ? ': {2} left account {3}, but did not arrive in account {4}'
    : ': {2} arrived in account {4}, but did not leave account {3}';
}

function totalWords(
  shown: Reading,
  wrong: readonly Reading[],
  halves: readonly Half[],
  { opening, readings }: Ledger,
): string {
  const sentences = [
    `That adds up to ${shown.total}, but transfers only move money, so the total must stay ${opening.total}.`,
    ...halves.map(({ transfer, side }) => `Of the ${showTransfer(transfer)}, it shows only the ${side}.`),
  ];
  const totals = wrong.map(({ total }) => total);
  if (wrong.length > 1) {
    const least = totals.reduce((a, b) => Math.min(a, b));
    const most = totals.reduce((a, b) => Math.max(a, b));
    const range = least === most ? '' : `, from ${least} to ${most}`;
    sentences.push(`${showCount(wrong.length)} reads had a wrong total${range}.`);
  }
  const isLastWrong = wrong.at(-1) === readings.at(-1);
  if (!isLastWrong) sentences.push('The last read was right, so the money was only seen in transit.');
  if (isLastWrong && wrong.length > 1) {
    const last = totals.at(-1);
    sentences.push(`The last read still shows ${last}, as happens if transfers overwrite each other's changes.`);
  }
  return sentences.join(' ');
}

function negativeBalance(reading: Reading): Wording {
  const [account = '', balance] = overdrawn(reading) ?? [];
  return {
    reading,
    template: '{node} showed a balance of {0} in account {1} {of key}, although no transfer may overdraw an account.',
    values: [balance, nameOf(account)],
    why:
      `Account ${account} is overdrawn. Either two transfers spent the same money, or the client does not check ` +
      'the balance in the transaction that changes it. If overdrafts are allowed, use the model bank-with-overdraft.',
  };
}

function missingAccount(reading: Reading, { accounts, opening }: Bank): Wording {
  const missing = accounts.missingIn(reading);
  const isTotalRight = reading.total === opening.total;
  const isBlank = missing.every((account) => reading.blank.includes(account));
  const total = isTotalRight ? '' : ` The rest adds up to ${reading.total} instead of ${opening.total}.`;
  return {
    reading,
    template: '{node} showed no balance for account {0} {of key}.',
    values: [nameOf(missing[0] ?? '')],
    why: `It has no balance for ${showAccounts(missing)}.${total}`,
    ...(isTotalRight &&
      isBlank && { advice: 'If null stands for an empty account, record 0 or leave the account out.' }),
  };
}

function unexpectedAccount(reading: Reading, { accounts, opening }: Bank): Wording {
  const added = accounts.unexpectedIn(reading);
  const opened = [...opening.balances.keys()];
  return {
    reading,
    template: '{node} showed an account {0} {of key} that was never opened.',
    values: [nameOf(added[0] ?? '')],
    why: `The bank began with ${showAccounts(opened)}, and no transfer names ${showAccounts(added)}.`,
  };
}

function showAccounts(accounts: readonly string[]): string {
  return `${accounts.length === 1 ? 'account' : 'the accounts'} ${listOf(accounts, 10)}`;
}

function showTransfer({ amount, from, to, operation }: Transfer): string {
  return `transfer of ${amount} from account ${from} to account ${to} (${showSpan(operation)})`;
}

/** Keeps the quotes off an account's number. */
export function nameOf(account: string): number | string {
  return String(Number(account)) === account ? Number(account) : account;
}

function overdrawn({ balances }: Reading): readonly [account: string, balance: number] | undefined {
  return [...balances].find(([, balance]) => balance < 0);
}
