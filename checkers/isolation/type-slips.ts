/** Recognizes a client that changes the types of values, which would otherwise look like a violation or a bad file. */
import {
  MalformedTransaction,
  tableOf,
  type CheckResult,
  type Operation,
  type Transactions,
} from '../../src/internal.js';
import { checkOperations } from '../linearizable/check.js';
import type { CheckOptions } from '../linearizable/judge.js';
import { mistypedResult } from '../linearizable/validate.js';
import { givenBrief } from '../shared/brief.js';
import { typeSlips } from '../shared/type-slips.js';

/** An unknown verdict if `error` is about a result that would fit the model as another type. Otherwise throws it. */
export function asTypeSlip(error: unknown, model: string, options: CheckOptions): CheckResult {
  if (!(error instanceof MalformedTransaction)) throw error;
  try {
    checkOperations([error.operation], model, options);
  } catch (refusal) {
    const result = mistypedResult(refusal);
    if (result !== undefined) return result;
  }
  throw error;
}

/** Adds a hint to each finding about a value that was written only as another type. */
export function withTypeSlips(result: CheckResult, transactions: Transactions, initial: unknown): CheckResult {
  const events = new Set(result.anomalies.flatMap(({ kind, ops }) => (kind === 'never-written' ? ops : [])));
  if (events.size === 0) return result;
  const withSlip = typeSlips(tableOf(withWriters(transactions, events)), initial);
  const anomalies = result.anomalies.map((anomaly) =>
    anomaly.kind === 'never-written' ? withSlip({ ...anomaly, ...givenBrief(anomaly.brief ?? '') }) : anomaly,
  );
  return { ...result, anomalies };
}

/** The transactions invoked by these events, and those that write their keys. A table of all would take too long. */
function withWriters(transactions: Transactions, events: ReadonlySet<number>): readonly Operation[] {
  const { size, invoked, firstStep, key, isWrite } = transactions;
  const isUsed = new Uint8Array(transactions.keys);
  for (let row = 0; row < size; row++) {
    if (events.has(invoked[row] as number))
      for (const used of key.subarray(firstStep[row], firstStep[row + 1])) isUsed[used] = 1;
  }
  const found: Operation[] = [];
  for (let row = 0; row < size; row++) {
    let matters = events.has(invoked[row] as number);
    for (let step = firstStep[row] as number; step < (firstStep[row + 1] as number); step++)
      matters ||= isWrite[step] === 1 && isUsed[key[step] as number] === 1;
    if (matters) found.push(transactions.operation(row));
  }
  return found;
}
