/** Reads the balances and transfers of a bank from its operations. */
import { canonical, FaultlineError, groupBy, isNumber, isRecord, type Operation } from '../../src/internal.js';
import { showValue } from '../shared/words.js';

/** Balances by account. An account without a balance is left out. */
export type Balances = ReadonlyMap<string, number>;

/** The accounts at one time. */
export interface State {
  readonly balances: Balances;
  readonly total: number;
  /** The read that shows them, if they were not given. */
  readonly operation?: Operation;
}

export interface Reading extends State {
  readonly operation: Operation;
  /** The accounts that it lists with null for a balance. */
  readonly blank: readonly string[];
}

export interface Transfer {
  readonly operation: Operation;
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** What every read must agree with. There are no balances if no read shows the total. */
export interface Opening extends State {
  /** Where the balances come from. With `guess`, the total is only that of most reads, which may all be wrong. */
  readonly source: 'init' | 'read' | 'guess';
}

export interface Ledger {
  readonly readings: readonly Reading[];
  readonly transfers: readonly Transfer[];
  readonly opening: Opening;
}

/** `init` holds the first balances or their total. Throws a usage error for a value that no bank has. */
export function ledgerOf(operations: readonly Operation[], init: unknown): Ledger {
  const readings: Reading[] = [];
  const transfers: Transfer[] = [];
  for (const operation of operations) {
    const { invoke, completion } = operation;
    if (invoke.f === 'transfer') transfers.push(...transferOf(operation));
    else if (completion?.type === 'ok' && (invoke.f === 'balances' || invoke.f === 'read')) {
      const balances = balancesOf(completion.value, `event ${completion.index}`);
      readings.push({ operation, balances, total: totalOf(balances), blank: blankIn(completion.value) });
    }
  }
  return { readings, transfers, opening: openingOf(readings, transfers, init) };
}

function openingOf(readings: readonly Reading[], transfers: readonly Transfer[], init: unknown): Opening {
  if (init !== undefined && init !== null && typeof init !== 'number') {
    const balances = balancesOf(init, '--init');
    return { balances, total: totalOf(balances), source: 'init' };
  }
  const filled = readings.filter(({ balances }) => balances.size > 0);
  const known = init ?? totalBeforeTransfers(filled, transfers) ?? confirmedFirstTotal(filled);
  const total = known ?? commonestTotal(filled);
  const first = filled.find((reading) => reading.total === total) ?? { balances: new Map() };
  return { ...first, total, source: known === undefined ? 'guess' : 'read' };
}

/** The total of the reads that ended before any transfer began, if there are some and they agree. */
function totalBeforeTransfers(readings: readonly Reading[], transfers: readonly Transfer[]): number | undefined {
  const firstTransfer = transfers[0]?.operation.invoke.index ?? Infinity;
  const early = readings.filter(({ operation }) => (operation.completion?.index ?? Infinity) < firstTransfer);
  const total = early[0]?.total;
  return early.every((reading) => reading.total === total) ? total : undefined;
}

/**
 * The total of the first read, if more than half of the reads have it. Neither is enough alone: the first read may show
 * half a transfer, and a lost update changes the total for good.
 */
function confirmedFirstTotal(readings: readonly Reading[]): number | undefined {
  const total = readings[0]?.total;
  const agreeing = readings.filter((reading) => reading.total === total);
  return 2 * agreeing.length > readings.length ? total : undefined;
}

/** The earliest of the totals that most reads show. */
function commonestTotal(readings: readonly Reading[]): number {
  const groups = [...groupBy(readings, ({ total }) => total)];
  return groups.sort(([, a], [, b]) => b.length - a.length)[0]?.[0] ?? 0;
}

/** Removes the error of adding decimal fractions. */
export function rounded(money: number): number {
  return Number.isInteger(money) ? money : Number(money.toFixed(6));
}

function totalOf(balances: Balances): number {
  return rounded([...balances.values()].reduce((sum, balance) => sum + balance, 0));
}

/** Drivers return large and decimal numbers as text. */
function moneyOf(value: unknown): number {
  if (typeof value === 'string') return value.trim() === '' ? NaN : Number(value);
  if (typeof value === 'number') return value;
  return isNumber(value) ? Number(canonical(value)) : NaN;
}

function balancesOf(value: unknown, where: string): Balances {
  const entries = Object.entries<unknown>((value ?? {}) as Record<string, unknown>).filter(([, one]) => one !== null);
  const balances = new Map(entries.map(([account, balance]) => [account, moneyOf(balance)]));
  const size = [...balances.values()].reduce((sum, balance) => sum + Math.abs(balance), 0);
  if (size > Number.MAX_SAFE_INTEGER)
    throw new FaultlineError('model-operation', `${where}: ${showValue(value)} is too much to add up exactly`, {
      kind: 'usage',
      hint: 'Use balances whose total is below 2^53.',
    });
  if (typeof (value ?? {}) === 'object' && !Number.isNaN(size) && !isNumber(value)) return balances;
  throw misfit(`${where}: ${showValue(value)} is not a set of balances`, '[100, 100] or {"x": 100, "y": 100}');
}

function blankIn(value: unknown): readonly string[] {
  return Object.entries(value ?? {}).flatMap(([account, balance]) => (balance === null ? account : []));
}

function transferOf(operation: Operation): readonly Transfer[] {
  const { invoke, completion } = operation;
  // An adapter may answer a refusal with false, as it does for a compare-and-set.
  if (completion?.type === 'ok' && completion.value === false)
    return transferOf({ invoke, completion: { ...completion, type: 'fail' } });
  const { from, to, amount } = isRecord(invoke.value) ? invoke.value : ({} as Record<string, unknown>);
  const isAccount = (name: unknown) => typeof name === 'string' || typeof name === 'number';
  if (isAccount(from) && isAccount(to) && Number.isFinite(moneyOf(amount)))
    return [{ operation, from: String(from), to: String(to), amount: moneyOf(amount) }];
  if (completion?.type === 'fail') return [];
  throw misfit(
    `event ${invoke.index}: ${showValue(invoke.value)} is not a transfer`,
    '{"from": 0, "to": 1, "amount": 5}',
  );
}

function misfit(message: string, example: string): FaultlineError {
  const hint = `The model bank expects a value such as ${example}.`;
  return new FaultlineError('model-operation', message, { kind: 'usage', hint });
}
