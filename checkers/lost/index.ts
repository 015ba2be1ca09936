import {
  faultsOf,
  isAddition,
  phaseStart,
  plural,
  showCount,
  until,
  type Anomaly,
  type CheckContext,
  type Checker,
  type CheckResult,
  type History,
} from '../../src/internal.js';
import { explainedOperation, type Explained } from '../linearizable/explanation.js';
import type { Finding } from '../shared/brief.js';
import { explainedInTime } from '../shared/budget.js';
import { afterWaiting, stillBehind } from '../shared/final-phase.js';
import { tooLittleEvidence, type StatedReason } from '../shared/reasons.js';
import { isOkAt, nameAt } from '../shared/rows.js';
import { typeSlips } from '../shared/type-slips.js';
import { lostElements } from './elements.js';
import { missingInRegisters } from './lagging-registers.js';
import { FOR_GOOD, groupShares, lossBrief, lossesOf, MAYBE_LATE, tellLoss, type Loss } from './losses.js';
import type { LostElement } from './lost-element.js';
import { lostInRegisters } from './registers.js';
import { lostInRestarts } from './restarts.js';
import { awaitedInTransactions, lostInTransactions, type Survival } from './transactions.js';

const LOST = 'lost-acknowledged';

/**
 * Reports acknowledged additions that are permanently lost, across all keys, along with the node that acknowledged
 * them, the time, and the active fault. It checks less than linearizability does, but explains how much was lost and
 * how. Each element must be added once and never removed. It also judges the writes of transactions, whose loss breaks
 * no isolation level without real time.
 */
export const lost: Checker = {
  name: 'lost',
  description:
    'The final reads include every acknowledged element of a grow-only set or list, and no committed write of a ' +
    'transaction is lost. For each loss, reports the node that acknowledged it, the time, and the active fault.',
  judges: 'safety',
  // Until the final reads, a write that is missing may only be late.
  stands: () => false,
  independentKeys: true,
  needsFinal: true,
  check: async (history, context) => check(history, context),
  awaits: awaitedInTransactions,
};

/** Adds the lost elements to the violations of a checker of lists. */
export function withLostElements(checker: Checker): Checker {
  return withLosses(checker, lostElements);
}

/** Adds the lost writes to the violations of a checker of registers. `init` is the state before the first write. */
export function withLostWrites(checker: Checker, init: unknown): Checker {
  return withLosses(checker, (history, context) => {
    const initial = init === undefined ? context.initial : init;
    const atTheEnd = lostInRegisters(history, initial);
    const known = new Set(atTheEnd.map(({ add }) => add.invoke.index));
    const atRestarts = lostInRestarts(history, initial, context);
    return [...atTheEnd, ...atRestarts.filter(({ add }) => !known.has(add.invoke.index))];
  });
}

/** A lost write need not break a promise that ignores real time, but no promise excuses it. */
export function withDurableWrites(checker: Checker, init: unknown): Checker {
  return {
    ...checker,
    stands: (finding) => finding.kind !== LOST && checker.stands?.(finding) === true,
    awaits: (history) =>
      missingInRegisters(history, init).behind.map((key) => ({
        f: 'read',
        value: null,
        ...(key !== undefined && { key }),
      })),
    check: async (history, context) => {
      const result = await checker.check(history, context);
      const { livenessBoundMs } = context;
      const { lost: writes, behind } = missingInRegisters(history, init ?? context.initial, livenessBoundMs);
      if (writes.length > 0) {
        const describe = (): readonly Anomaly[] =>
          explain(writes, history, context).findings.map((finding) => afterWaiting(finding, livenessBoundMs));
        const anomalies = [...result.anomalies, ...explainedInTime('An acknowledged write was lost.', describe)];
        const summary = `${plural(writes.length, 'acknowledged write')} lost`;
        return result.valid === false ? { ...result, anomalies } : { valid: false, summary, anomalies };
      }
      if (result.valid !== true || behind.length === 0) return result;
      const reason = stillBehind(`the final reads of ${plural(behind.length, 'key')} lack writes`, livenessBoundMs);
      return { ...result, valid: 'unknown', summary: reason.message, reason };
    },
  };
}

/** A checker of linearizability finds a lost write too, but cannot tell it from a stale read. */
function withLosses(checker: Checker, find: (history: History, context: CheckContext) => readonly LostElement[]) {
  return {
    ...checker,
    stands: (finding) => finding.kind !== LOST && checker.stands?.(finding) === true,
    check: async (history, context) => {
      const result = await checker.check(history, context);
      if (result.valid !== false || phaseStart(history.notes, 'final') === undefined) return result;
      const losses = until(context.deadline, () => {
        const elements = find(history, context);
        const shares = groupShares(elements, history);
        return { count: elements.length, shares, findings: explain(elements, history, context).findings };
      });
      if (losses === undefined) return result;
      const anomalies = [...result.anomalies, ...losses.findings];
      if (!losses.findings.some(({ rank }) => rank === FOR_GOOD)) return { ...result, anomalies };
      // Promises that ignore real time survive a loss, and naming them would make it sound like lag.
      const summary = `not linearizable: ${plural(losses.count, 'acknowledged write')} lost`;
      return withRemarks({ ...result, summary, anomalies }, losses.shares);
    },
  } satisfies Checker;
}

function withRemarks(result: CheckResult, more: readonly string[]): CheckResult {
  if (more.length === 0) return result;
  const remarks = [...more, ...(result.extent?.remarks ?? [])];
  return { ...result, extent: { unit: 'key', ...result.extent, remarks } };
}

function check(history: History, context: CheckContext): CheckResult {
  const { livenessBoundMs } = context;
  const { table, clients } = history;
  const additions = clients.where((row) => isOkAt(table, row) && isAddition({ f: nameAt(table, row) }));
  const transactions = lostInTransactions(history, livenessBoundMs);
  const total = additions.length + transactions.acknowledged;
  const noun = transactions.acknowledged > 0 ? 'write' : 'element';
  const elements = [...(additions.length > 0 ? lostElements(history) : []), ...transactions.elements];
  let explained: Explained | undefined;
  const describe = (): readonly Anomaly[] => {
    const { findings, largest } = explain(elements, history, context);
    explained = largest && explanationOf(largest, findings[0]?.message ?? '', history);
    return transactions.isOverdue ? findings.map((finding) => afterWaiting(finding, livenessBoundMs)) : findings;
  };
  const anomalies = elements.length === 0 ? [] : explainedInTime(`An acknowledged ${noun} was lost.`, describe);
  const unread = transactions.unread.size > 0 ? [`${unreadShare(transactions)} not read in the end`] : [];
  const remarks = [...groupShares(elements, history), ...unread];
  const facts = {
    anomalies,
    extent: { unit: 'write', total, affected: elements.length, state: 'lost', ...(remarks.length > 0 && { remarks }) },
    details: { acknowledged: total, lost: elements.length, ...(explained && { explained }) },
  };
  const reason = elements.length === 0 ? doubtOf(transactions, livenessBoundMs) : undefined;
  if (reason !== undefined) return { valid: 'unknown', summary: reason.message, reason, ...facts };
  return { valid: elements.length === 0, summary: summaryOf(elements.length, total, noun), ...facts };
}

/** Why transactions without a lost write do not show that all writes survived. Undefined if they do. */
function doubtOf(survival: Survival, boundMs: number): StatedReason | undefined {
  const { unread, behind } = survival;
  if (unread.size > 0) {
    return tooLittleEvidence(
      'Not every key was read in the end, so a lost write may have gone unnoticed.',
      `the final phase ended with ${unreadShare(survival)} still unread at one node or more`,
      'Raise --liveness-bound, which gives the final reads more time.',
    );
  }
  if (behind.size === 0) return undefined;
  return stillBehind(`the final reads of ${plural(behind.size, 'key')} lack writes`, boundMs);
}

function unreadShare({ unread, keys }: Survival): string {
  return `${showCount(unread.size)} of ${plural(keys, 'key')}`;
}

/** Returns a finding for each loss. The first is about the largest. */
function explain(
  elements: readonly LostElement[],
  history: History,
  { nemesisTraits, tiers }: CheckContext,
): { readonly findings: readonly Finding[]; readonly largest: Loss | undefined } {
  const inOrder = elements.toSorted((a, b) => (a.add.completion?.index ?? 0) - (b.add.completion?.index ?? 0));
  const losses = lossesOf(inOrder, faultsOf(history, nemesisTraits).faults, history, tiers);
  const hasAdditions = elements.some(({ add }) => isAddition(add.invoke));
  const withTypeHint = hasAdditions ? typeSlips(history.table, undefined) : undefined;
  const findings = losses.map((loss) => {
    const finding = findingOf(loss, elements.length);
    const hinted = withTypeHint?.(finding) ?? finding;
    // A client that returns another type makes every write look lost.
    if (hinted !== finding) return hinted;
    return { ...finding, rank: loss.elements.every(({ mayBeLate }) => mayBeLate) ? MAYBE_LATE : FOR_GOOD };
  });
  return { findings, largest: losses[0] };
}

function summaryOf(missing: number, total: number, noun: string): string {
  if (missing === 0) return `no acknowledged ${noun} was lost (${plural(total, noun)})`;
  const are = missing === 1 ? 'is' : 'are';
  return `${missing} of ${plural(total, `acknowledged ${noun}`)} ${are} missing from the final reads`;
}

/** `total` counts the elements of all losses. */
function findingOf(loss: Loss, total: number): Finding {
  return {
    kind: LOST,
    message: tellLoss(loss, loss.example.register?.atRestart ? 'no read after the restart returned' : undefined),
    brief: lossBrief(loss).brief,
    ops: loss.ops,
    culprit: loss.example.read.invoke.index,
    title: 'lost write',
    tally: plural(total, 'write'),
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
    hidden: (history.clientsByKey.get(key)?.length ?? 2) - 2,
    core: [add.invoke.index, read.invoke.index],
    minimal: false,
    blocked: read.invoke.index,
    without: [],
  };
}

function modelNameOf({ add, step }: LostElement): string {
  if (step?.isTable === true) return 'predicates';
  if (step !== undefined) return step.isList ? 'list-append' : 'multi-register';
  return add.invoke.f === 'add' ? 'set' : 'append-list';
}
