/** The findings of the bank checker. Each kind is reported once, for one read that shows it. */
import type { Anomaly, Operation } from '../../src/index.js';
import { plural, showCount } from '../../src/internal.js';
import { brief } from '../shared/brief.js';
import type { FinalPhase } from '../shared/final-phase.js';
import { eventsOf, listOf, showSpan, showValue } from '../shared/words.js';
import { simplestOf, type Half } from './halves.js';
import { rounded, type Ledger, type Opening, type Reading, type Transfer } from './ledger.js';

export type Flaw = 'missing-account' | 'unexpected-account' | 'wrong-total' | 'negative-balance';

/** The words of a finding about one read. */
interface Wording {
  readonly reading: Reading;
  /** For `brief`. */
  readonly template: string;
  readonly values: readonly unknown[];
  /** Follows the sentence that says what the read returned. */
  readonly why: string;
  /** The transfers that it names. */
  readonly transfers?: readonly Operation[];
}

/** What is wrong with a read. A total says nothing if it is taken over the wrong accounts. */
export function flawsOf(reading: Reading, opening: Opening): readonly Flaw[] {
  const flaws: Flaw[] = [];
  if (lacking(reading, opening).length > 0) flaws.push('missing-account');
  if (lacking(opening, reading).length > 0) flaws.push('unexpected-account');
  if (flaws.length === 0 && reading.total !== opening.total) flaws.push('wrong-total');
  if (overdrawn(reading) !== undefined) flaws.push('negative-balance');
  return flaws;
}

/** `readings` are all those with this flaw, at least one. */
export function findingOf(flaw: Flaw, readings: readonly Reading[], ledger: Ledger): Anomaly {
  const { reading, template, values, why, transfers = [] } = wordingOf(flaw, readings, ledger);
  const { operation } = reading;
  return {
    kind: flaw,
    ...brief(operation, template, ...values),
    message: `A read (${showSpan(operation)}) returned ${showValue(operation.completion?.value)}. ${why}`,
    ops: eventsOf([...transfers, operation]),
    tally: plural(readings.length, 'read'),
    ...(operation.invoke.key !== undefined && { key: operation.invoke.key }),
  };
}

function wordingOf(flaw: Flaw, readings: readonly Reading[], ledger: Ledger): Wording {
  const first = readings[0] as Reading;
  if (flaw === 'wrong-total') return wrongTotal(readings, ledger);
  if (flaw === 'negative-balance') return negativeBalance(first);
  return wrongAccounts(first, ledger.opening, flaw === 'missing-account');
}

function wrongTotal(readings: readonly Reading[], ledger: Ledger): Wording {
  const { reading, halves } = simplestOf(readings, ledger);
  const transfer = halves[0]?.transfer;
  const moved = transfer === undefined ? [] : [transfer.amount, nameOf(transfer.from), nameOf(transfer.to)];
  return {
    reading,
    template: `The accounts {of key} added up to {0} instead of {1}${halvesClause(halves)}.`,
    values: [reading.total, ledger.opening.total, ...moved],
    why: totalWords(reading, readings, halves, ledger),
    transfers: halves.map((half) => half.transfer.operation),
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

function wrongAccounts(reading: Reading, opening: Opening, isMissing: boolean): Wording {
  const accounts = isMissing ? lacking(reading, opening) : lacking(opening, reading);
  const verb = isMissing ? 'lacks' : 'adds';
  const noun = accounts.length === 1 ? 'account' : 'the accounts';
  return {
    reading,
    template: isMissing
      ? '{node} showed no balance for account {0} {of key}.'
      : '{node} showed an account {0} {of key} that was never opened.',
    values: [nameOf(accounts[0] ?? '')],
    why:
      `It ${verb} ${noun} ${listOf(accounts)}. ` +
      `The bank has the accounts ${listOf([...opening.balances.keys()], 10)}, and no transfer changes that.`,
  };
}

/** A transfer that is lost or repeated as a whole keeps the total. It shows only in the final reads of a run. */
export function wrongBalance(finals: readonly Reading[], final: FinalPhase, ledger: Ledger): Anomaly | undefined {
  const [first] = finals;
  const isEveryNodeRead = final.isEveryNode(finals.map(({ operation }) => operation));
  const isOpeningKnown = ledger.opening.operation === undefined;
  if (first === undefined || !isEveryNodeRead || !isOpeningKnown) return undefined;
  for (const [account, opened] of ledger.opening.balances) {
    const { least, most, acknowledged } = possibleBalances(account, opened, ledger.transfers, final);
    const shown = finals.map(({ balances }) => balances.get(account) ?? 0);
    if (shown.some((balance) => least <= balance && balance <= most)) continue;
    const due = least === most ? `${least}` : `${least} to ${most}`;
    const transfers = plural(acknowledged, 'acknowledged transfer');
    const template = `Account {0} {of key} ended with {1}, but its acknowledged transfers leave it with ${due}.`;
    const message =
      `Account ${account} began with ${opened}. After its ${transfers} it must hold ` +
      `${due}, but the final read (${showSpan(first.operation)}) shows ${shown[0]}, and no node shows a possible ` +
      'balance. The total is right, so whole transfers were lost, applied twice, or applied although they failed.';
    const ops = eventsOf([first.operation]);
    return { kind: 'wrong-balance', ...brief(first.operation, template, nameOf(account), shown[0]), message, ops };
  }
  return undefined;
}

/** The range of an account's final balance. Transfers not acknowledged before the final phase may or may not count. */
function possibleBalances(
  account: string,
  opened: number,
  transfers: readonly Transfer[],
  final: FinalPhase,
): Record<'least' | 'most' | 'acknowledged', number> {
  let least = opened;
  let most = opened;
  let acknowledged = 0;
  for (const { operation, from, to, amount } of transfers) {
    const change = amount * (Number(to === account) - Number(from === account));
    if (change === 0 || operation.completion?.type === 'fail') continue;
    const isCertain = final.follows(operation);
    if (isCertain) acknowledged++;
    if (isCertain || change < 0) least = rounded(least + change);
    if (isCertain || change > 0) most = rounded(most + change);
  }
  return { least, most, acknowledged };
}

function showTransfer({ amount, from, to, operation }: Transfer): string {
  return `transfer of ${amount} from account ${from} to account ${to} (${showSpan(operation)})`;
}

/** Keeps the quotes off an account's number. */
function nameOf(account: string): number | string {
  return String(Number(account)) === account ? Number(account) : account;
}

/** The accounts of `other` that `one` does not have. */
function lacking(one: Opening, other: Opening): readonly string[] {
  return [...other.balances.keys()].filter((account) => !one.balances.has(account));
}

function overdrawn({ balances }: Reading): readonly [account: string, balance: number] | undefined {
  return [...balances].find(([, balance]) => balance < 0);
}
