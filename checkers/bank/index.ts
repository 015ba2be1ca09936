import type { Anomaly, Checker, CheckResult, History, Operation } from '../../src/index.js';
import { ifTimeAllows, OutOfTime, plural, showCount } from '../../src/internal.js';
import { fewCommits } from '../shared/aborts.js';
import { unexplained } from '../shared/budget.js';
import { finalPhaseOf, type FinalPhase } from '../shared/final-phase.js';
import { findingOf, flawsOf, wrongBalance, type Flaw } from './findings.js';
import { ledgerOf, type Ledger, type Reading } from './ledger.js';

export interface BankOptions {
  /** Whether a transfer must refuse to overdraw an account, which is the default. */
  readonly model?: 'bank' | 'bank-with-overdraft';
  /** The first balances as a list or an object, or their total. Default: the total that most reads show. */
  readonly init?: unknown;
}

/** What the check has found so far. It keeps its worth if the time limit interrupts the check. */
interface Progress {
  readonly ledgers: Ledger[];
  readonly anomalies: Anomaly[];
  readonly wrong: Set<Reading>;
}

/** Checks transfers between accounts. Each key is a bank of its own. Snapshot isolation suffices to pass. */
export function bank({ model, init }: BankOptions = {}): Checker {
  return {
    name: 'bank',
    description:
      'Every read shows the same accounts with the same total, and no negative balance. After a run, the balances ' +
      'fit the acknowledged transfers.',
    judges: 'safety',
    // Without `init`, later reads may change which total counts as the right one, but not that two reads differ.
    stands: ({ kind }) => kind !== 'wrong-balance',
    needsFinal: true,
    check: async (history, { initial }) => check(history, init ?? initial, model === 'bank-with-overdraft'),
  };
}

function check(history: History, init: unknown, mayOverdraw: boolean): CheckResult {
  const { ledgers, anomalies, wrong } = judgeInTime(history, init, mayOverdraw);
  const reads = ledgers.reduce((sum, { readings }) => sum + readings.length, 0);
  const transfers = ledgers.flatMap((ledger) => ledger.transfers.map(({ operation }) => operation));
  const moved = transfers.filter(succeeded).length;
  const facts = {
    anomalies,
    extent: { unit: 'read', total: reads, affected: wrong.size, state: 'wrong' },
    details: { reads, wrong: wrong.size, transfers: moved },
  };
  if (anomalies.length > 0) {
    const summary = `${showCount(wrong.size)} of ${plural(reads, 'read')} showed impossible balances`;
    return { ...facts, valid: false, summary };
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
function judgeInTime(history: History, init: unknown, mayOverdraw: boolean): Progress {
  const progress: Progress = { ledgers: [], anomalies: [], wrong: new Set() };
  const final = finalPhaseOf(history);
  const isComplete = ifTimeAllows(() => {
    for (const operations of history.byKey().values()) {
      const ledger = ledgerOf(operations, init);
      progress.ledgers.push(ledger);
      const areReadsRight = judgeReads(ledger, mayOverdraw, progress);
      if (areReadsRight) judgeFinalBalances(ledger, final, progress);
    }
    return true;
  });
  if (isComplete) return progress;
  if (progress.wrong.size === 0) throw new OutOfTime();
  if (progress.anomalies.length === 0) progress.anomalies.push(unexplained('A read showed impossible balances.'));
  return progress;
}

/** Reports each flaw that any read has. Returns whether there is none. */
function judgeReads(ledger: Ledger, mayOverdraw: boolean, { anomalies, wrong }: Progress): boolean {
  const readingsByFlaw = new Map<Flaw, Reading[]>();
  for (const reading of ledger.readings) {
    for (const flaw of flawsOf(reading, ledger.opening)) {
      if (mayOverdraw && flaw === 'negative-balance') continue;
      if (!readingsByFlaw.has(flaw)) readingsByFlaw.set(flaw, []);
      readingsByFlaw.get(flaw)?.push(reading);
      wrong.add(reading);
    }
  }
  for (const [flaw, readings] of readingsByFlaw) anomalies.push(findingOf(flaw, readings, ledger));
  return readingsByFlaw.size === 0;
}

function judgeFinalBalances(ledger: Ledger, final: FinalPhase, { anomalies, wrong }: Progress): void {
  const finals = ledger.readings.filter(({ operation }) => final.includes(operation));
  const finding = wrongBalance(finals, final, ledger);
  if (finding === undefined) return;
  anomalies.push(finding);
  for (const reading of finals) wrong.add(reading);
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
  return readings.some(({ balances }) => [...balances].some(([name, now]) => now !== opening.balances.get(name)));
}
