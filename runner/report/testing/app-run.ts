import type { Op } from '../../../src/history/op.js';
import { APP_WORKLOAD, type TestResult, type TestStep } from '../../store/app-tests.js';
import type { StoredChecker } from '../../store/schema.js';
import type { Explained, Traced } from '../../store/stepping.js';
import { syntheticRun, type StoredParts } from './synthetic-run.js';

const ROUNDS = { rounds: 9, calmRounds: 9, failedRounds: 0 };
export const PASSED: TestResult = { ...ROUNDS, name: 'orders', verdict: 'valid', text: '90 answers in 9 rounds' };

/** Two calls overlap, one of them is repeated, and the read after them is wrong. */
const EVENTS = [
  [0, 'invoke', 'buy'],
  [1, 'invoke', 'buy'],
  [0, 'ok', 'buy'],
  [1, 'ok', 'buy'],
  [0, 'invoke', 'read'],
  [0, 'ok', 'read'],
] as const;

/** A run of an application in which the test `stock` failed and `orders` passed. `extra` is added to users' texts. */
export function failedAppRun(extra = ''): StoredParts {
  const { plan, run, results } = syntheticRun({ seed: 1, operations: 10 });
  const ops = EVENTS.map(([process, type, f], index): Op => ({ index, time: index, process, type, f, value: null }));
  const buy = { call: 'buy', group: 0, request: `POST /buy${extra}`, answer: '200' };
  const steps: readonly TestStep[] = [
    { ...buy, event: 0, startNs: 0, endNs: 2 },
    { ...buy, event: 1, startNs: 1, endNs: 3, answer: '503' },
    { ...buy, event: 1, startNs: 1, endNs: 3, isRepeat: true },
    { call: 'read', group: 1, event: 4, startNs: 4, request: 'GET /stock', answer: `200 -1${extra}`, isWrong: true },
  ];
  const name = `stock${extra}`;
  const text = `read returned -1${extra}`;
  const notes = { cause: `Two calls of buy ran at the same time.${extra}`, advice: `Lock it.${extra}` };
  const failed: TestResult = { ...ROUNDS, ...notes, name, verdict: 'invalid', text, failedRounds: 2, steps };
  const headline = `${name}: ${text}`;
  const anomalies = [{ kind: name, message: headline, ops: ops.map(({ index }) => index), culprit: 4 }];
  const checkers: StoredChecker[] = [{ name: APP_WORKLOAD, judges: 'safety', valid: false, summary: '', anomalies }];
  const tests = [PASSED, failed];
  const verdict = { verdict: 'invalid', kind: 'safety', headline, checkers, tests } as const;
  return { plan: { ...plan, app: 'shop.mjs' }, run, ops, results: { ...results, ...verdict, faults: [] } };
}

/** Two calls read the stock, and then both change it. `extra` is added to the application's texts. */
export function stockTrace(extra = ''): Explained {
  const place = { database: `db${extra}`, protocol: 'postgres', tables: ['products'] } as const;
  const read = { ...place, verb: 'select', writes: [], text: 'SELECT stock FROM products WHERE id = <a>' } as const;
  const text = `UPDATE products SET stock = stock - 1, sold = sold + 1 WHERE id = <a>${extra}`;
  const write = { ...place, verb: 'update', writes: ['products'], text, result: `1 row${extra}` } as const;
  const statements: readonly Traced[] = [
    { ...read, by: 'first', result: '1', mark: 'held' },
    { ...read, by: 'second', result: '1' },
    { ...write, by: 'second' },
    { ...write, by: 'first' },
  ];
  const buy = { f: `buy${extra}`, value: 1 };
  const hold = {
    test: 'stock',
    kind: 'hold',
    prefix: [],
    first: buy,
    second: buy,
    shape: '0a',
    occurrence: 0,
  } as const;
  return { hold, statements, total: 9, story: `Both read it.${extra}`, cure: `Lock the row.${extra}` };
}
