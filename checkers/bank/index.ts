import type { Anomaly, Checker, CheckResult, History, Operation } from '../../src/index.js';
import { ifTimeAllows, OutOfTime, plural, showCount } from '../../src/internal.js';
import { fewCommits } from '../shared/aborts.js';
import { unexplained } from '../shared/budget.js';
import { finalPhaseOf } from '../shared/final-phase.js';
import { findingOf, flawsOf, wrongBalance, type Flaw } from './findings.js';
import { ledgerOf, type Ledger, type Reading } from './ledger.js';

export interface BankOptions {
  /** Whether a transfer must refuse to overdraw an account, which is the default. */
  readonly model?: 'bank' | 'bank-with-overdraft';
  /** The first balances as a list or an object, or their total. Default: the total that most reads show. */
  readonly init?: unknown;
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
  const ledgers: Ledger[] = [];
  const final = finalPhaseOf(history);
  const anomalies: Anomaly[] = [];
  const wrong = new Set<Reading>();
  const judge = (operations: readonly Operation[]): void => {
    const ledger = ledgerOf(operations, init);
    ledgers.push(ledger);
    const flawed = new Map<Flaw, Reading[]>();
    for (const reading of ledger.readings)
      for (const flaw of flawsOf(reading, ledger.opening)) {
        if (mayOverdraw && flaw === 'negative-balance') continue;
        if (flawed.get(flaw)?.push(reading) === undefined) flawed.set(flaw, [reading]);
        wrong.add(reading);
      }
    for (const [flaw, readings] of flawed) anomalies.push(findingOf(flaw, readings, ledger));
    if (flawed.size > 0) return;
    const finals = ledger.readings.filter(({ operation }) => final.includes(operation));
    const found = wrongBalance(finals, final, ledger);
    anomalies.push(...found);
    if (found.length > 0) for (const reading of finals) wrong.add(reading);
  };
  if (ifTimeAllows(() => [...history.byKey().values()].map(judge)) === undefined) {
    if (wrong.size === 0) throw new OutOfTime();
    if (anomalies.length === 0) anomalies.push(unexplained('A read showed impossible balances.'));
  }
  const reads = ledgers.flatMap(({ readings }) => readings).length;
  const transfers = ledgers.flatMap((ledger) => ledger.transfers.map(({ operation }) => operation));
  const moved = transfers.filter(({ completion }) => completion?.type === 'ok').length;
  const facts = {
    anomalies,
    extent: { unit: 'read', total: reads, affected: wrong.size, state: 'wrong' },
    details: { reads, wrong: wrong.size, transfers: moved },
  };
  if (anomalies.length > 0)
    return {
      ...facts,
      valid: false,
      summary: `${showCount(wrong.size)} of ${plural(reads, 'read')} showed impossible balances`,
    };
  const lack =
    reads === 0
      ? 'no balances were read'
      : transfers.length === 0 || (moved > 0 && ledgers.some(hasChanged))
        ? fewCommits(transfers, 'transfer', history)
        : moved === 0
          ? 'no transfer succeeded'
          : 'no read saw a transfer';
  const summary = `the total was right in ${plural(reads, 'read')}; ${plural(moved, 'transfer')} succeeded`;
  if (lack === undefined) return { ...facts, valid: true, summary };
  const advice = 'Check that transfer commits its changes, and that the balances are read from the same accounts.';
  const reason = { kind: 'too-little-evidence', brief: `Too little was tested: ${lack}.`, advice } as const;
  return { ...facts, valid: 'unknown', summary: `${lack}, so the total was hardly tested`, reason };
}

function hasChanged({ readings, opening }: Ledger): boolean {
  return readings.some(({ balances }) => [...balances].some(([name, now]) => now !== opening.balances.get(name)));
}
