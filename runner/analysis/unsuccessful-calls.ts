/** The calls around a finding that did not succeed. A proof rarely needs them, but they often lead to the cause. */
import { callText, stepKey } from '../../src/history/call-text.js';
import { changesData } from '../../src/history/changes.js';
import type { Operation } from '../../src/history/op.js';
import { OUTCOME, type OpTable } from '../../src/history/table/index.js';
import { eventsNamed, isInWords, type Anomaly } from '../shared/findings.js';
import { andList, clip, plural } from '../shared/text.js';

/** How many calls of each sort are named, and the room for a call and for an error. */
const MAX_NAMED = 2;
const CALL_LENGTH = 40;
const ERROR_LENGTH = 100;
const SHORT_ERROR_LENGTH = 50;

const WHO_IS_WRONG =
  'If that error rules out an effect, the system is wrong. If not, the client must report the outcome as unknown.';

interface UnsuccessfulCalls {
  /** The failed operations of the proof, if they have an error. */
  readonly failed: readonly Operation[];
  /** The writes to the finding's key that ended with an unknown outcome during the proof. */
  readonly unknown: readonly Operation[];
}

export function unsuccessfulCalls(finding: Anomaly, table: OpTable): UnsuccessfulCalls {
  const { invoked, completed, outcome } = table;
  const events = new Set(eventsNamed(finding));
  const isNamed = (row: number): boolean => events.has(invoked[row] as number) || events.has(completed[row] as number);
  const proof = operationsWhere(table, isNamed);
  const failed = proof.filter(({ completion }) => completion?.type === 'fail' && completion.error !== undefined);
  const [first] = proof;
  // The key of a transaction or a message stands for many objects, and most of its calls are about others.
  if (first === undefined || isInWords(finding)) return { failed, unknown: [] };

  const key = finding.key ?? first.invoke.key;
  const end = proof.reduce((last, { invoke, completion = invoke }) => Math.max(last, completion.index), 0);
  const isMeanwhile = (row: number): boolean => {
    const completion = completed[row] as number;
    return (invoked[row] as number) < end && (completion < 0 || completion > first.invoke.index);
  };
  const meanwhile = operationsWhere(table, (row) => outcome[row] === OUTCOME.info && isMeanwhile(row));
  return { failed, unknown: meanwhile.filter(({ invoke }) => invoke.key === key && changesData(invoke)) };
}

function operationsWhere(table: OpTable, test: (row: number) => boolean): readonly Operation[] {
  const operations: Operation[] = [];
  for (let row = 0; row < table.size; row++) if (test(row)) operations.push(table.operation(row));
  return operations;
}

/** Describes the `unsuccessfulCalls` of a finding, except those that are `mentioned`. Undefined if none is left. */
export function callsText(finding: Anomaly, table: OpTable, mentioned: readonly Operation[] = []): string | undefined {
  const { failed, unknown: all } = unsuccessfulCalls(finding, table);
  const mentionedEvents = new Set(mentioned.map(({ invoke }) => invoke.index));
  const unknown = all.filter(({ invoke }) => !mentionedEvents.has(invoke.index));
  const sentences = failed.slice(0, MAX_NAMED).map(failureSentence);
  if (failed.length > 0 && finding.kind.startsWith('aborted-')) sentences.push(WHO_IS_WRONG);
  if (unknown.length > 0) sentences.push(unknownSentence(unknown, mentioned.length > 0 ? 'other write' : 'write'));
  return sentences.length === 0 ? undefined : sentences.join(' ');
}

function failureSentence(operation: Operation): string {
  const error = errorText(operation, ERROR_LENGTH);
  return `The ${named(operation)} (#${operation.invoke.index}) failed with "${error}".`;
}

/** Names the latest ones, which are nearest to the wrong answer. */
function unknownSentence(unknown: readonly Operation[], noun: string): string {
  const key = unknown[0]?.invoke.key;
  const writes = plural(unknown.length, noun) + (key === undefined ? '' : ` to ${stepKey(key)}`);
  const examples = unknown.slice(-MAX_NAMED).map((operation) => {
    const { invoke, completion } = operation;
    const end = completion === undefined ? 'never ended' : errorText(operation, SHORT_ERROR_LENGTH);
    const facts = end === '' ? `#${invoke.index}` : `#${invoke.index}, ${end}`;
    return `${named(operation)} (${facts})`;
  });
  const link = unknown.length > MAX_NAMED ? ', the last being' : ':';
  return `Meanwhile, ${writes} had an unknown outcome${link} ${andList(examples)}.`;
}

/** The first line of an operation's error, with its code if that adds something. Empty if it has none. */
function errorText({ completion }: Operation, room: number): string {
  const { code = '', message = code } = completion?.error ?? {};
  const [line = ''] = message.split('\n');
  const isCodeUseless = code === 'exception' || line.includes(code);
  return clip(isCodeUseless ? line : `${code}: ${line}`, room);
}

/** "write 7 at n2". */
export function named({ invoke }: Operation): string {
  const call = callText({ invoke }, CALL_LENGTH);
  return invoke.node === undefined || invoke.routed === true ? call : `${call} at ${invoke.node}`;
}
