/** Puts the needs that were not met into words. */
import {
  partWords,
  plural,
  servedInPart,
  type Anomaly,
  type Operation,
  type OperationList,
  type ServedInPart,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { outcomesOf, reasonOf } from '../shared/figures.js';
import { nameAt } from '../shared/rows.js';
import { placeName } from './needs.js';
import { endsWithin, type Progress, type Standard } from './progress.js';

/** Finds stuck operations that never succeeded at some nodes, even before the faults, but did succeed at others. */
export function partlyServed(
  operations: OperationList,
  stuck: readonly Progress[],
  { history: { table }, isServed }: Standard,
): readonly ServedInPart[] {
  if (stuck.length === 0) return [];
  const names = new Set(stuck.map(({ need }) => need.name));
  // One operation can stand for all that have its name, its node and its outcome.
  const alike = operations.groupBy((row) => `${isServed(row)} ${table.sentTo(row)} ${nameAt(table, row)}`);
  const examples = [...alike.values()].map(({ rows: [row = 0] }): Operation => {
    const { invoke } = table.operation(row);
    return isServed(row) ? { invoke, completion: { ...invoke, type: 'ok' } } : { invoke };
  });
  return servedInPart(examples).filter(({ f, never }) => never.some((node) => names.has(placeName(f, node))));
}

/** `isTotal` says that no operation at all succeeded after healing. */
export function briefOf({ need, phase }: Progress, isTotal: boolean, { boundMs }: Standard): string {
  const within = `within ${boundMs / 1000} s`;
  const { node = '', routed = false } = need.operations.at(0)?.invoke ?? {};
  const client = routed ? `that was given ${shorten(node, 16)}` : `of ${shorten(node, 28)}`;
  if (phase.quorum !== undefined)
    return `Stuck: a client ${client} was not served ${within}, although a quorum was healthy.`;
  const nameWidth = routed ? 40 : 28;
  const lack = isTotal ? 'no operation succeeded' : `${shorten(need.name, nameWidth)} had no success`;
  return `Stuck: ${lack} ${within} after all faults had ended.`;
}

export function anomalyOf(progress: Progress, partly: readonly ServedInPart[], standard: Standard): Anomaly {
  const { need, phase, lasting } = progress;
  const part = partly.find(({ f, never }) => never.some((node) => placeName(f, node) === need.name));
  const lastAttempts = [...need.operations.slice(-3)].map(({ invoke }) => invoke.index);
  return {
    kind: 'stuck',
    message:
      `${need.name}: no success for ${lasting / 1000} s after ${phase.what} (#${phase.startIndex}), ` +
      `in ${plural(need.operations.length, 'attempt')} ` +
      `(${showOutcomes(progress, standard)}).${part === undefined ? '' : ` In the whole run ${partWords(part)}`}`,
    ops: [phase.startIndex, ...lastAttempts].sort((a, b) => a - b),
    ...(need.key === undefined ? {} : { key: need.key }),
  };
}

function showOutcomes({ need: { operations }, phase }: Progress, { history, isServed }: Standard): string {
  const ended = operations.where((row) => endsWithin(row, phase, history));
  if (ended.rows.some(isServed)) return 'the first success came too late';
  const { fail, info } = outcomesOf(ended, history);
  const counts = `${fail} failed, ${info} unknown, ${operations.length - ended.length} never completed`;
  const reason = reasonOf(ended);
  return reason === undefined ? counts : `${counts}; ${reason}`;
}
