import {
  andList,
  answeredBy,
  asAnswered,
  callText,
  canonical,
  groupNoun,
  needsNoNoun,
  type Operation,
} from '../../src/internal.js';

/** The maximum length of a value and of a call in a message, in characters. */
const VALUE_LENGTH = 60;
const CALL_LENGTH = 100;
/** The maximum length of a quoted error. */
const ERROR_LENGTH = 200;

/** Formats a value as JSON, shortened in the middle if necessary. */
export function showValue(value: unknown): string {
  const text = canonical(value);
  return text.length <= VALUE_LENGTH ? text : `${text.slice(0, VALUE_LENGTH / 2)}…${text.slice(-VALUE_LENGTH / 3)}`;
}

/** Formats a call for a sentence, in which `read 7` and `write 9` read better than `read → 7` and `write 9 → null`. */
export function showCall(operation: Operation): string {
  const { invoke, completion, recorded } = operation;
  if (recorded !== undefined) return showCall(asAnswered(recorded));
  if ((invoke.value ?? null) === null) return callText(operation, CALL_LENGTH).replace(' → ', ' ');
  return callText(completion?.value === null ? { invoke } : operation, CALL_LENGTH);
}

/** `process 1 at n2`, or `process 1 that was given n2` if it is not known which node answered. */
export function showProcess(operation: Operation): string {
  const { process, node: home } = operation.invoke;
  const node = answeredBy(operation);
  if (node !== undefined) return `process ${process} at ${node}`;
  return home === undefined ? `process ${process}` : `process ${process} that was given ${home}`;
}

/** Formats an operation's events and process, such as `#80–#95, process 1`, and any outcome other than ok. */
export function showSpan(operation: Operation): string {
  const { invoke, completion } = operation.recorded ?? operation;
  const who = showProcess(operation);
  if (completion === undefined) return `#${invoke.index}, ${who}, never completed`;
  if (completion.type === 'info') return `#${invoke.index}–#${completion.index}, ${who}, outcome unknown`;
  return `#${invoke.index}–#${completion.index}, ${who}${completion.type === 'fail' ? ', failed' : ''}`;
}

/** `write 9 (#80–#95, process 1)`. */
export function showOperation(operation: Operation): string {
  return `${showCall(operation)} (${showSpan(operation)})`;
}

/** Completes a sentence about a failed operation whose effect was seen: `had failed with "deadlock", so ...`. */
export function showRefusal({ completion }: Operation): string {
  const error = completion?.error;
  const why = error === undefined ? '' : ` with "${(error.message ?? error.code).slice(0, ERROR_LENGTH)}"`;
  return (
    `had failed${why}, so it should have had no effect. Either the system applied it anyway, ` +
    `or the client wrongly reported it as failed (check \`failed\` or \`isDefinite\` in the adapter)`
  );
}

/** Returns the distinct event indexes of the operations in ascending order, for `Anomaly.ops`. */
export function eventsOf(operations: Iterable<Operation>): readonly number[] {
  const indices = new Set<number>();
  for (const { invoke, completion } of operations) {
    indices.add(invoke.index);
    if (completion !== undefined) indices.add(completion.index);
  }
  return [...indices].sort((a, b) => a - b);
}

/** A list that is short enough for a finding. */
export const listOf = (items: readonly string[], limit = 8): string => andList(items, limit);

/** `shards a and b`, or `rs0 and rs1` if the names speak for themselves. */
export function showShards(names: readonly string[], limit?: number): string {
  const list = listOf(names, limit);
  if (names.every(needsNoNoun)) return list;
  const noun = groupNoun(names[0] ?? '');
  return names.length > 1 ? `${noun}s ${list}` : `${noun} ${list}`;
}
