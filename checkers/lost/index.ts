import {
  canonical,
  tableOf,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
  type Key,
  type Operation,
  faultsOf,
} from '../../src/index.js';
import { typeSlips } from '../shared/type-slips.js';
import { count } from '../shared/words.js';
import { lossBrief, lossesOf, tellLoss } from './losses.js';

/** An acknowledged addition whose element is gone: none of the last reads has it. */
export interface LostElement {
  readonly add: Operation;
  readonly key: Key | undefined;
  /** One of the last reads, which lacks it. */
  readonly read: Operation;
  /** Whether an earlier read had it. */
  readonly wasRead: boolean;
}

/**
 * What became of acknowledged additions, over all keys: those that are gone for good, and who had acknowledged them
 * when, under which fault. It judges less than linearizability does, and tells more: how much was lost, and how it came
 * to that. Elements must be added once each, and never removed.
 */
export const lost: Checker = {
  name: 'lost',
  description:
    'Sets and lists that only grow: no acknowledged element is missing in the end. ' +
    'Says who had acknowledged what is lost, when, and under which fault.',
  judges: 'safety',
  check: async (history, context) => check(history, context),
};

function check(history: History, { nemesisTraits }: CheckContext): CheckResult {
  const additions = history
    .clientOperations()
    .filter(isAddition)
    .filter(({ completion }) => completion?.type === 'ok');
  const elements = lostElements(history);
  const losses = lossesOf(elements, faultsOf(history, nemesisTraits).faults, history);
  const slips = typeSlips(tableOf(history.clientOperations()), undefined);
  const anomalies = losses.map((loss) =>
    slips({ kind: 'lost-acknowledged', message: tellLoss(loss), brief: lossBrief(loss), ops: loss.ops }),
  );
  return {
    valid: elements.length === 0,
    summary:
      elements.length === 0
        ? `no acknowledged element was lost (${count(additions.length, 'element')})`
        : `${elements.length} of ${count(additions.length, 'acknowledged element')} ` +
          `${elements.length === 1 ? 'is' : 'are'} gone in the end`,
    anomalies,
    details: { acknowledged: additions.length, lost: elements.length },
  };
}

/** In order of their acknowledgement. In time linear in the operations and the sizes of the reads. */
function lostElements(history: History): readonly LostElement[] {
  return [...history.byKey()]
    .flatMap(([key, operations]) => lostOf(key, operations))
    .sort((a, b) => (a.add.completion?.index ?? 0) - (b.add.completion?.index ?? 0));
}

function lostOf(key: Key | undefined, operations: readonly Operation[]): readonly LostElement[] {
  const reads = operations.filter(({ invoke, completion }) => invoke.f === 'read' && completion?.type === 'ok');
  // A read that lacks an element may only be stale. It is gone if it is nowhere in the end: in none of the last reads
  // of the clients of each node.
  const last = [...new Map(reads.map((read) => [read.invoke.node, read])).values()].map((read) => ({
    read,
    elements: elementsOf(read),
  }));
  const everRead = new Set(reads.flatMap((read) => [...elementsOf(read)]));
  return operations.flatMap((add): readonly LostElement[] => {
    if (!isAddition(add) || add.completion?.type !== 'ok') return [];
    const [element, acknowledged] = [canonical(add.invoke.value), add.completion.index];
    const later = last.filter(({ read }) => read.invoke.index > acknowledged);
    const [first] = later;
    return first === undefined || later.some(({ elements }) => elements.has(element))
      ? []
      : [{ add, key, read: first.read, wasRead: everRead.has(element) }];
  });
}

function isAddition({ invoke: { f } }: Operation): boolean {
  return f === 'add' || f === 'append';
}

function elementsOf({ completion }: Operation): ReadonlySet<string> {
  return new Set(Array.isArray(completion?.value) ? (completion.value as readonly unknown[]).map(canonical) : []);
}
