import {
  History,
  lastAuditEnd,
  phaseStart,
  plural,
  withoutAuditMark,
  type Call,
  type Checker,
  type CheckResult,
  type Operation,
  type OpTable,
} from '../../src/internal.js';
import { interpretedWithLag } from '../meaning/index.js';
import { explainedInTime } from '../shared/budget.js';
import { listOf } from '../shared/words.js';
import { settingOf, type Context } from './final-reads.js';
import { doubtOf, extentOf, findingsOf, IMPOSSIBLE, tallyOf } from './findings.js';
import { judgePart, partsOf } from './keys.js';
import type { EventualModel } from './promise.js';
import { refusalOf } from './refusal.js';
import { reviewOf } from './review.js';
import { byLinearizability } from './stronger.js';

/** Checks that the nodes agree in the end. docs/guide/guarantees.md has the rules. */
export function eventual({ model, init }: { readonly model: EventualModel; readonly init?: unknown }): Checker {
  return {
    name: 'eventual',
    description:
      'Reads of a set, list or counter may lag, but the final reads of all nodes agree and have every acknowledged ' +
      'write. No read has anything that failed or was never written.',
    judges: 'safety',
    stands: ({ rank }) => rank === IMPOSSIBLE,
    independentKeys: true,
    needsFinal: true,
    check: async (history, context) => {
      const isRun = context.nodes.length > 0 || phaseStart(history.notes, 'load') !== undefined;
      const options = { ...context, initial: init ?? context.initial, isRun };
      return interpretedWithLag(history, model, options, (table) => {
        const meant = asMeant(history, table);
        const result = checkEventual(meant, model, options);
        if (result.valid !== 'unknown') return result;
        return byLinearizability(meant, model, options) ?? result;
      });
    },
    awaits: (history, { nodes }) => awaitedReads(history, model, init, nodes),
  };
}

/** The history with the operations of an interpreted table, and without the marks of the reads of earlier audits. */
function asMeant(history: History, table: OpTable): History {
  const end = lastAuditEnd(history.notes);
  if (end < 0 && table === history.table) return history;
  const operation = (row: number): Operation => {
    const { invoke, completion } = table.operation(row);
    return {
      invoke: withoutAuditMark(invoke, end),
      ...(completion && { completion: withoutAuditMark(completion, end) }),
    };
  };
  return History.ofTable({ ...history.table, ...table, operation });
}

/** A read of each key whose last reads do not yet show that the nodes agree. */
function awaitedReads(history: History, model: EventualModel, initial: unknown, nodes: readonly string[]): Call[] {
  if (refusalOf(history.clients, model) !== undefined) return [];
  const run = { from: 0, bound: Infinity };
  const setting = { ...settingOf(history, { nodes, livenessBoundMs: Infinity }), nodes, hasMarks: true, run };
  const reads: Call[] = [];
  for (const part of partsOf(history, model, initial, setting)) {
    const { key } = part;
    const isOpen = judgePart(part, setting, Infinity).doubt !== undefined;
    if (isOpen) reads.push({ f: 'read', value: null, ...(key !== undefined && { key }) });
  }
  return reads;
}

/** Checks a history whose operations have been interpreted. */
export function checkEventual(history: History, model: EventualModel, context: Context): CheckResult {
  const refusal = refusalOf(history.clients, model);
  if (refusal !== undefined) return { valid: 'unknown', summary: refusal.message, anomalies: [], reason: refusal };

  const review = reviewOf(history, model, context);
  const { acknowledged, broken: brokenKeys, lost } = review;
  const isViolated = brokenKeys.length > 0 || lost.length > 0;
  const anomalies = isViolated
    ? explainedInTime('The history is not eventually consistent.', () => findingsOf(review, history, context.initial))
    : [];
  const tally = tallyOf(review);
  const { partial, readers, unread, visibleMs } = tally;
  const facts = {
    anomalies,
    extent: extentOf(review, tally, isViolated),
    details: { acknowledged, lost: lost.length, partial, readers, unread, ...(visibleMs && { visibleMs }) },
  };

  if (isViolated) {
    const kinds = listOf([...new Set(anomalies.map(({ kind }) => kind))]);
    return { valid: false, summary: `not eventually consistent: ${kinds}`, ...facts };
  }
  const reason = doubtOf(review);
  if (reason !== undefined) return { valid: 'unknown', summary: reason.message, reason, ...facts };
  return { valid: true, summary: `the last reads of ${plural(readers, 'reader')} agree and are complete`, ...facts };
}
