import {
  ifTimeAllows,
  isUsageError,
  OutOfTime,
  plural,
  showCount,
  type Anomaly,
  type Call,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type Operation,
} from '../../src/internal.js';
import { fewCommits } from '../shared/aborts.js';
import { unexplained } from '../shared/budget.js';
import { afterWaiting, finalPhaseOf, stillBehind, type FinalPhase } from '../shared/final-phase.js';
import { Accounts } from './accounts.js';
import { wrongEndOf } from './final-balances.js';
import { findingOf, flawsOf, type Bank, type Flaw } from './findings.js';
import { HalfFinder } from './halves.js';
import { ledgerOf, type Balances, type Ledger, type Reading } from './ledger.js';

export interface BankOptions {
  /** Whether a transfer must refuse to overdraw an account, which is the default. */
  readonly model?: 'bank' | 'bank-with-overdraft';
  /** The first balances as a list or an object, or their total. Default: the total of the first reads. */
  readonly init?: unknown;
}

interface Rules extends Pick<CheckContext, 'initial' | 'livenessBoundMs'> {
  readonly mayOverdraw: boolean;
}

/** What the check has found so far. It keeps its worth if the time limit interrupts the check. */
interface Progress {
  readonly ledgers: Ledger[];
  readonly anomalies: Anomaly[];
  readonly wrong: Set<Reading>;
  /** Whether the run ended while the nodes may only have been behind. */
  isBehind: boolean;
}

/** Checks transfers between accounts. Each key is a bank of its own. Snapshot isolation suffices to pass. */
export function bank({ model, init }: BankOptions = {}): Checker {
  return {
    name: 'bank',
    description:
      'Every read shows the same total, and no negative balance. It may leave out empty accounts. After a run, the ' +
      'balances fit the acknowledged transfers.',
    judges: 'safety',
    // Without `init`, later reads may change which total counts as the right one, but not that two reads differ.
    stands: ({ kind }) => kind !== 'wrong-balance',
    needsFinal: true,
    check: async (history, { initial, livenessBoundMs }) =>
      check(history, { initial: init ?? initial, livenessBoundMs, mayOverdraw: model === 'bank-with-overdraft' }),
    awaits: (history) => awaitedReads(history, init),
  };
}

/** A read of each bank whose last balances are those of an earlier time. */
function awaitedReads(history: History, init: unknown): readonly Call[] {
  const final = finalPhaseOf(history);
  return [...history.clientsByKey].flatMap(([key, operations]) => {
    const end = unlessMalformed(() => wrongEndOf(ledgerOf([...operations], init), final));
    if (end?.mayLag !== true) return [];
    return { f: end.readings[0].operation.invoke.f, value: null, ...(key !== undefined && { key }) };
  });
}

/** A malformed result must not end the run. The check reports it. */
function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (isUsageError(error)) return undefined;
    throw error;
  }
}

function check(history: History, rules: Rules): CheckResult {
  const { ledgers, anomalies, wrong, isBehind } = judgeInTime(history, rules);
  const reads = ledgers.reduce((sum, { readings }) => sum + readings.length, 0);
  const transfers = ledgers.flatMap((ledger) => ledger.transfers.map(({ operation }) => operation));
  const moved = transfers.filter(succeeded).length;
  // If the right total is unknown, more reads may be wrong.
  const isLowerBound = wrong.size > 0 && ledgers.some(({ opening }) => opening.source === 'guess');
  const facts = {
    anomalies,
    extent: { unit: 'read', ...(!isLowerBound && { total: reads }), affected: wrong.size, state: 'wrong' },
    details: { reads, wrong: wrong.size, transfers: moved },
  };
  if (anomalies.length > 0) {
    const count = `${isLowerBound ? 'at least ' : ''}${showCount(wrong.size)}`;
    const summary = `${count} of ${plural(reads, 'read')} showed impossible balances`;
    return { ...facts, valid: false, summary };
  }
  if (isBehind) {
    const reason = stillBehind('the last balances are those of an earlier time', rules.livenessBoundMs);
    return { ...facts, valid: 'unknown', summary: reason.message, reason };
  }
  const lack = lackOfEvidence(ledgers, transfers, history);
  if (lack !== undefined) {
    const advice = 'Check that transfer commits its changes, and that the balances are read from the same accounts.';
    const reason = { kind: 'too-little-evidence', brief: `Too little was tested: ${lack}.`, advice } as const;
    return { ...facts, valid: 'unknown', summary: `${lack}, so the total was hardly tested`, reason };
  }
  const summary = `the total was right in ${plural(reads, 'read')}; ${plural(moved, 'transfer')} succeeded`;
  return { ...facts, valid: true, summary };
}

/** Judges the bank of each key. Throws OutOfTime if the time limit comes before any wrong read. */
function judgeInTime(history: History, rules: Rules): Progress {
  const progress: Progress = { ledgers: [], anomalies: [], wrong: new Set(), isBehind: false };
  const halves = new HalfFinder();
  const final = finalPhaseOf(history);
  const isComplete = ifTimeAllows(() => {
    for (const operations of history.clientsByKey.values()) {
      const ledger = ledgerOf([...operations], rules.initial);
      progress.ledgers.push(ledger);
      const areReadsRight = judgeReads({ ...ledger, accounts: new Accounts(ledger), halves }, rules, progress);
      if (areReadsRight) judgeFinalBalances(ledger, final, rules, progress);
    }
    return true;
  });
  if (isComplete) return progress;
  if (progress.wrong.size === 0) throw new OutOfTime();
  if (progress.anomalies.length === 0) progress.anomalies.push(unexplained('A read showed impossible balances.'));
  return progress;
}

/** Reports each flaw that any read has. Returns whether there is none. */
function judgeReads(bank: Bank, { mayOverdraw }: Rules, { anomalies, wrong }: Progress): boolean {
  const readingsByFlaw = new Map<Flaw, Reading[]>();
  for (const reading of bank.readings) {
    for (const flaw of flawsOf(reading, bank)) {
      if (mayOverdraw && flaw === 'negative-balance') continue;
      if (!readingsByFlaw.has(flaw)) readingsByFlaw.set(flaw, []);
      readingsByFlaw.get(flaw)?.push(reading);
      wrong.add(reading);
    }
  }
  for (const [flaw, readings] of readingsByFlaw) anomalies.push(findingOf(flaw, readings, bank));
  return readingsByFlaw.size === 0;
}

function judgeFinalBalances(ledger: Ledger, final: FinalPhase, { livenessBoundMs }: Rules, progress: Progress): void {
  const end = wrongEndOf(ledger, final);
  if (end === undefined) return;
  const { finding, readings, mayLag } = end;
  const hasWaited = readings.some(({ operation }) => final.beginsAfter(operation, livenessBoundMs));
  if (mayLag && !hasWaited) {
    progress.isBehind = true;
    return;
  }
  progress.anomalies.push(mayLag ? afterWaiting(finding, livenessBoundMs) : finding);
  for (const reading of readings) progress.wrong.add(reading);
}

/** Why a history without a wrong read proves little. Undefined if it proves enough. */
function lackOfEvidence(
  ledgers: readonly Ledger[],
  transfers: readonly Operation[],
  history: History,
): string | undefined {
  if (ledgers.every(({ readings }) => readings.length === 0)) return 'no balances were read';
  if (transfers.length === 0) return undefined;
  if (!transfers.some(succeeded)) return 'no transfer succeeded';
  if (!ledgers.some(hasChanged)) return 'no read saw a transfer';
  return fewCommits(transfers, 'transfer', history);
}

function succeeded({ completion }: Operation): boolean {
  return completion?.type === 'ok';
}

function hasChanged({ readings, opening }: Ledger): boolean {
  return readings.some(({ balances }) => differs(balances, opening.balances) || differs(opening.balances, balances));
}

/** Whether an account of `one` has another balance in `other`. An account that is left out is empty. */
function differs(one: Balances, other: Balances): boolean {
  return [...one].some(([name, balance]) => balance !== (other.get(name) ?? 0));
}
