import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { StoredAnomaly } from '../../store/schema.js';
import { runWithProof } from './proofs.js';
import type { StoredParts } from './synthetic-run.js';

/** A transaction of a finding. By default it commits. */
export interface Transaction {
  readonly ms: readonly [begin: number, end: number];
  readonly steps: readonly string[];
  readonly type?: 'fail' | 'info';
}

/** An edge between positions in the list of transactions, with the positions of their steps. */
type Link = readonly [from: number, to: number, reason: string, fromStep?: number, toStep?: number];

const DETAILS = {
  level: 'snapshot-isolation',
  levels: { serializable: false, 'snapshot-isolation': false, causal: 'unknown', 'read-committed': true },
  strongest: ['read-committed'],
};

/** An invalid run whose only finding consists of these transactions, named T1 and so on, during a fault. */
export function runWithCast(
  transactions: readonly Transaction[],
  links: readonly Link[],
  overrides: Partial<StoredAnomaly> = {},
): StoredParts {
  const base = runWithProof([]);
  const events = transactions.flatMap(({ ms: [begin, end], type }, process): Omit<Op, 'index'>[] => {
    const common = { f: 'txn', process, node: `n${(process % 3) + 1}`, value: [['r', 'x', null]] };
    return [
      { ...common, type: 'invoke', time: begin * NS_PER_MS },
      { ...common, type: type ?? 'ok', time: end * NS_PER_MS },
    ];
  });
  const ops = [...base.ops, ...events].sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  const event = (i: number): number => ops.findIndex(({ process }) => process === i);
  const anomaly: StoredAnomaly = {
    kind: 'lost-update',
    code: 'G-single',
    message: 'T2 came between the read and the write of T1.',
    rule: 'Under snapshot isolation, one of two concurrent transactions that write the same row must fail.',
    ops: transactions.map((_, i) => event(i)),
    cast: transactions.map(({ steps, type }, i) => ({
      event: event(i),
      name: `T${i + 1}`,
      steps,
      outcome:
        type === undefined ? 'committed' : type === 'fail' ? 'failed' : 'outcome unknown, but its write was read',
    })),
    edges: links.map(([from, to, reason, fromStep, toStep = 0]) => ({
      from: event(from),
      to: event(to),
      reason,
      ...(fromStep === undefined ? {} : { fromStep, toStep }),
    })),
    ...overrides,
  };
  const checkers = base.results.checkers.map((checker) => ({ ...checker, anomalies: [anomaly], details: DETAILS }));
  return { ...base, ops, results: { ...base.results, checkers } };
}

/** Two transactions of a few milliseconds, and seconds later the read that shows the order of their writes. */
export function lostUpdate(overrides: Partial<StoredAnomaly> = {}): StoredParts {
  const transactions: readonly Transaction[] = [
    { ms: [1000, 1006], steps: ['read x = [2 3 5]', 'appended 6 to x'] },
    { ms: [1001, 1003], steps: ['appended 10 to x'] },
    { ms: [9000, 9002], steps: ['read x = [2 3 5 10 6]'] },
  ];
  const links: readonly Link[] = [
    [0, 1, 'T1 read x without the 10 that T2 appended', 0, 0],
    [1, 0, 'T3 read x with 10 before 6', 0, 1],
  ];
  return runWithCast(transactions, links, overrides);
}

/** A cycle of transactions that lie seconds apart, with every outcome. Every third edge is one of real time. */
export function longCycle(count: number, text = ''): StoredParts {
  const transactions = Array.from({ length: count }, (_, i): Transaction => ({
    ms: [1000 * (i + 1), 1000 * (i + 1) + 3],
    steps: [`read k${i} = [1 2 3]${text}`, `appended 4 to k${i + 1}`],
    ...(i % 5 === 1 ? { type: 'info' } : {}),
  }));
  const links = transactions.map((_, i): Link => {
    const next = (i + 1) % count;
    return i % 3 === 2 ? [i, next, 'it ended before the other began'] : [i, next, `it wrote the 4${text}`, 1, 0];
  });
  return runWithCast(transactions, links);
}
