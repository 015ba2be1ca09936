import {
  canonical,
  tableOf,
  type CheckContext,
  type Anomaly,
  type Checker,
  type CheckResult,
  type History,
  type Key,
  type Operation,
  faultsOf,
} from '../../src/index.js';
import { phaseStart, plural, until } from '../../src/internal.js';
import { explainedOperation, type Explained } from '../linearizable/explanation.js';
import type { Finding } from '../shared/brief.js';
import { explainedInTime } from '../shared/budget.js';
import { typeSlips } from '../shared/type-slips.js';
import { lossBrief, lossesOf, tellLoss, type Loss, type LostElement } from './losses.js';
import { lostInTransactions } from './transactions.js';

/**
 * Reports acknowledged additions that are permanently lost, across all keys, along with the node that acknowledged
 * them, the time, and the active fault. It checks less than linearizability does, but explains how much was lost and
 * how. Each element must be added once and never removed. It also judges the writes of transactions, whose loss breaks
 * no isolation level without real time.
 */
export const lost: Checker = {
  name: 'lost',
  description:
    'No acknowledged element is missing from the final reads of a grow-only set or list, and no committed ' +
    'write of a transaction. For each loss, reports the node that acknowledged it, the time, and the active fault.',
  judges: 'safety',
  // Until the final reads, a write that is missing may only be late.
  stands: () => false,
  needsFinal: true,
  check: async (history, context) => check(history, context),
};

/** Adds the lost elements to a checker's violations. Without them, a loss of elements once read looks like a lag. */
export function withLosses(checker: Checker): Checker {
  return {
    ...checker,
    stands: (finding) => finding.kind !== 'lost-acknowledged' && checker.stands?.(finding) === true,
    check: async (history, context) => {
      const result = await checker.check(history, context);
      if (result.valid !== false || phaseStart(history.ops, 'final') === undefined) return result;
      const losses = until(context.deadline, () => check(history, context).anomalies) ?? [];
      return { ...result, anomalies: [...result.anomalies, ...losses] };
    },
  };
}

function check(history: History, { nemesisTraits }: CheckContext): CheckResult {
  const additions = history
    .clientOperations()
    .filter(isAddition)
    .filter(({ completion }) => completion?.type === 'ok');
  const transactions = lostInTransactions(history);
  const total = additions.length + transactions.acknowledged;
  const noun = transactions.acknowledged > 0 ? 'write' : 'element';
  const elements = [...(additions.length > 0 ? lostElements(history) : []), ...transactions.elements].sort(
    (a, b) => (a.add.completion?.index ?? 0) - (b.add.completion?.index ?? 0),
  );
  let explained: Explained | undefined;
  const explain = (): readonly Anomaly[] => {
    const losses = lossesOf(elements, faultsOf(history, nemesisTraits).faults, history);
    const withTypeHint = typeSlips(tableOf(additions.length > 0 ? history.clientOperations() : []), undefined);
    const anomalies = losses.map((loss) => withTypeHint(findingOf(loss, elements.length)));
    const [largest] = losses;
    explained = largest && explanationOf(largest, anomalies[0]?.message ?? '', history);
    return anomalies;
  };
  const anomalies = elements.length === 0 ? [] : explainedInTime(`An acknowledged ${noun} was lost.`, explain);
  return {
    valid: elements.length === 0,
    summary: summaryOf(elements.length, total, noun),
    anomalies,
    extent: { unit: 'write', total, affected: elements.length, state: 'lost' },
    details: { acknowledged: total, lost: elements.length, ...(explained && { explained }) },
  };
}

function summaryOf(missing: number, total: number, noun: string): string {
  if (missing === 0) return `no acknowledged ${noun} was lost (${plural(total, noun)})`;
  const are = missing === 1 ? 'is' : 'are';
  return `${missing} of ${plural(total, `acknowledged ${noun}`)} ${are} missing from the final reads`;
}

/** `total` counts the elements of all losses. */
function findingOf(loss: Loss, total: number): Finding {
  return {
    kind: 'lost-acknowledged',
    message: tellLoss(loss),
    brief: lossBrief(loss).brief,
    ops: loss.ops,
    culprit: loss.example.read.invoke.index,
    ...(loss.example.step && { title: 'lost write', tally: plural(total, 'write') }),
  };
}

/** The proof of a loss, so that the page of explanations can lead with the same finding as the verdict. */
function explanationOf({ example }: Loss, message: string, history: History): Explained {
  const { add, read, key } = example;
  return {
    ...(key === undefined ? {} : { key }),
    model: modelNameOf(example),
    message,
    operations: [add, read].map(explainedOperation),
    hidden: (history.byKey().get(key)?.length ?? 2) - 2,
    core: [add.invoke.index, read.invoke.index],
    minimal: false,
    blocked: read.invoke.index,
    without: [],
  };
}

function modelNameOf({ add, step }: LostElement): string {
  if (step !== undefined) return step.isList ? 'list-append' : 'multi-register';
  return add.invoke.f === 'add' ? 'set' : 'append-list';
}

/** Lists the lost elements. Linear in the number of operations and the size of the reads. */
function lostElements(history: History): readonly LostElement[] {
  return [...history.byKey()].flatMap(([key, operations]) => lostOf(key, operations));
}

function lostOf(key: Key | undefined, operations: readonly Operation[]): readonly LostElement[] {
  const reads = operations.filter(({ invoke, completion }) => invoke.f === 'read' && completion?.type === 'ok');
  // A read that misses an element may just be stale. The element is lost only if every node's final read misses it.
  const last = [...new Map(reads.map((read) => [read.invoke.node, read])).values()].map((read) => ({
    read,
    elements: elementsOf(read),
  }));
  const everRead = new Set(reads.flatMap((read) => [...elementsOf(read)]));
  return operations.flatMap((add): readonly LostElement[] => {
    if (!isAddition(add) || add.completion?.type !== 'ok') return [];
    const element = canonical(add.invoke.value);
    const acknowledged = add.completion.index;
    const later = last.filter(({ read }) => read.invoke.index > acknowledged);
    const [first] = later;
    if (first === undefined || later.some(({ elements }) => elements.has(element))) return [];
    return [{ add, key, read: first.read, wasRead: everRead.has(element) }];
  });
}

function isAddition({ invoke: { f } }: Operation): boolean {
  return f === 'add' || f === 'append';
}

function elementsOf({ completion }: Operation): ReadonlySet<string> {
  return new Set(Array.isArray(completion?.value) ? (completion.value as readonly unknown[]).map(canonical) : []);
}
