/** Lets the linearizable models of queues judge the histories of brokers, which end with a drain. */
import { OUTCOME, tableOf, type CheckResult, type Operation, type OpTable } from '../../src/internal.js';
import { inTime, type Limits } from '../shared/budget.js';
import { drainsInBatches } from './index.js';
import { Findings } from './findings.js';
import { drained, Messages } from './messages.js';
import { reorderedIn } from './reordered.js';

/** The kinds of finding in which an element came out twice. */
const REPEATED = /^(duplicate-delivery|\w+-twice)$/;
const AGAIN = 'A broker may deliver a message again. To count that and still find losses, use --model queue.';

/** `check` judges enqueues and dequeues. */
export async function checkExactQueue(
  table: OpTable,
  isFifo: boolean,
  options: Limits & { readonly initial?: unknown },
  check: (table: OpTable) => Promise<CheckResult>,
): Promise<CheckResult> {
  const hasDrains = table.names.includes('drain');
  const initial = Array.isArray(options.initial) ? options.initial.length : 0;
  const result = await (hasDrains ? inTime(options, () => check(withoutDrains(table, initial))) : check(table));
  const anomalies = result.anomalies.map((anomaly) =>
    REPEATED.test(anomaly.kind) ? { ...anomaly, advice: AGAIN } : anomaly,
  );
  if (!hasDrains || !isFifo || result.valid === false) return { ...result, anomalies };
  // The dequeues of a drain overlap, so their order has not been checked yet.
  return inTime(options, () => {
    const messages = new Messages(table);
    const reordered = new Findings(table, messages, 'fifo').reordered(reorderedIn(table, messages, 'fifo', false));
    if (reordered.length === 0) return result;
    return { valid: false, summary: 'a drain returned messages out of order', anomalies: reordered };
  });
}

/** A drain stands for a dequeue of each of its messages and one that finds nothing, each at some time during it. */
function withoutDrains(table: OpTable, initial: number): OpTable {
  const inBatches = drainsInBatches(table);
  const operations = Array.from({ length: table.size }, (_, row) => table.operation(row));
  // By key, how many messages no answer accounts for. The first drain in doubt may take them at any later time.
  const unaccounted = table.keys.map(() => initial);
  for (const [row, operation] of operations.entries()) {
    (unaccounted[table.key[row] as number] as number) += growthBy(table, row, operation);
  }
  return tableOf(
    operations.flatMap((operation, row): readonly Operation[] => {
      if (table.names[table.f[row] as number] !== 'drain') return [operation];
      const { completion } = operation;
      const invoke = { ...operation.invoke, f: 'dequeue', value: null };
      if (completion?.type === 'ok') {
        const taken = drained(table, row);
        const results = inBatches && taken.length > 0 ? taken : [...taken, null];
        return results.map((value) => ({ invoke, completion: { ...completion, f: 'dequeue', value } }));
      }
      if (inBatches && completion?.type === 'fail') return [];
      const key = table.key[row] as number;
      const count = unaccounted[key] ?? 0;
      unaccounted[key] = 0;
      return Array.from({ length: count }, () => ({ invoke }));
    }),
  );
}

/** The most by which an operation can have made its queue longer. It is negative if it surely took messages. */
function growthBy(table: OpTable, row: number, { invoke, completion }: Operation): number {
  const outcome = table.outcome[row];
  if (invoke.f === 'enqueue') return outcome === OUTCOME.fail ? 0 : 1;
  if (outcome !== OUTCOME.ok) return 0;
  if (invoke.f === 'drain') return -drained(table, row).length;
  const foundNothing = invoke.f === 'dequeue' && completion?.value === null;
  return foundNothing ? 0 : -1;
}
