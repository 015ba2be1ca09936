/** Builds the one-sentence form of a finding. */
import {
  answeredBy,
  asAnswered,
  callParts,
  canonical,
  capitalized,
  shorten,
  type Anomaly,
  type Key,
  type Operation,
} from '../../src/internal.js';

const MAX_LENGTH = 120;
/** The maximum length of one name or value, even if the sentence has room for more. */
const MAX_PART = 40;

const TAKES: readonly string[] = ['dequeue', 'pop', 'extract-min'];
/** `{for key}`, `{on key}` and the like, with the space before them. */
const KEY_PLACEHOLDER = / \{(\w+) key\}/g;
const PLACEHOLDER = /\{(\w+)\}/;
/** One word that is not an integer: `k1`, `db-2:5432`. */
const PLAIN_NAME = /^(?!-?\d+$)[\p{L}\p{N}_.:/@-]+$/u;

/** A sentence of at most 120 characters, and the invocation of the operation that it blames. */
export type Brief = Required<Pick<Anomaly, 'brief' | 'culprit'>>;

/** An anomaly of a built-in safety checker, which always has a brief. */
export interface Finding extends Anomaly {
  readonly brief: string;
}

/**
 * Fills in a sentence about the operation at fault. The longest names and values are shortened until it fits; the
 * words of the template never are, so it must not contain text from the history.
 *
 * - `{node}`: the node that is known to have answered, or "the system".
 * - `{for key}`, with any preposition: "for k1", or nothing if there is no key.
 * - `{f}`, `{argument}`, `{result}`: those of the operation; `{from}` and `{to}` of a cas.
 * - `{did}`: what the node did, with the key: "returned 7 for k1", "accepted cas 7 → 9 on k1".
 * - `{0}`, `{1}` ...: `values`, as JSON.
 */
export function brief(checked: MaybePacked, template: string, ...values: readonly unknown[]): Brief {
  const operation = checked.isPacked === true ? (checked.recorded ?? checked) : checked;
  const { invoke, completion, recorded = operation } = operation;
  const node = answeredBy(operation);
  const [from, to] = casOf(operation) ?? [];
  const names: Readonly<Record<string, string>> = {
    node: showName(node ?? ''),
    key: showName(invoke.key ?? ''),
    f: showName(recorded.invoke.f),
    ...(invoke.f === 'txn' && { steps: stepsOf(operation) }),
  };
  const named: Readonly<Record<string, unknown>> = {
    argument: invoke.value,
    result: completion?.value,
    answer: asAnswered(recorded).completion?.value,
    from,
    to,
  };
  const textOf = (name: string): string => names[name] ?? canonical(name in named ? named[name] : values[Number(name)]);
  const parts = wordedFor(operation, template)
    .split(PLACEHOLDER)
    .map((part, i) => (i % 2 === 0 ? part : textOf(part)));
  const sentence = fit(parts).replace(/^(the|node) /, (word) => capitalized(word));
  return { brief: sentence, culprit: invoke.index };
}

/** An operation whose argument may have been packed with its key for the search. It is then shown as recorded. */
export type MaybePacked = Operation & { readonly isPacked?: true };

/** Chooses the words of a template that depend on the operation. Only placeholders for names and values remain. */
function wordedFor(operation: Operation, template: string): string {
  const { invoke, recorded = operation } = operation;
  const node = answeredBy(operation);
  return template
    .replace('{did}', () => actionOf(operation))
    .replace('returned a total of {0} {for key}', (words) =>
      recorded.completion?.type === 'fail' ? 'answered {answer} {for key}, which is a total of {0}' : words,
    )
    .replace(KEY_PLACEHOLDER, keyPhrase(invoke.key))
    .replace('{node}', nodePhrase(node));
}

/** The replacement for `KEY_PLACEHOLDER`, whose first group is the preposition. */
function keyPhrase(key: Operation['invoke']['key']): string {
  if (key === undefined) return '';
  return isPlain(key) ? ' $1 {key}' : ' $1 key {key}';
}

function nodePhrase(node: string | undefined): string {
  if (node === undefined) return 'the system';
  return isPlain(node) ? '{node}' : 'node {node}';
}

/** Accepts a finished sentence as a brief, shortening it if necessary. */
export function givenBrief(sentence: string): Pick<Brief, 'brief'> {
  return { brief: shorten(sentence, MAX_LENGTH) };
}

/** The brief of operations (at least one) that cannot all be right. It names the last of them to succeed. */
export function noOrder(operations: readonly Operation[]): Brief {
  // A plain write only echoes its argument, which cannot be wrong.
  const answers = operations.filter(
    ({ invoke: { value }, completion }) =>
      completion?.type === 'ok' && (typeof value === 'object' || value !== completion.value),
  );
  const culprit = lastToSucceed(answers.length > 0 ? answers : operations).invoke.index;
  return { ...brief(lastToSucceed(operations), 'No order of the operations explains why {node} {did}.'), culprit };
}

export function lastToSucceed(operations: readonly Operation[]): Operation {
  const end = ({ completion }: Operation): number => (completion?.type === 'ok' ? completion.index : -1);
  return operations.reduce((a, b) => (end(b) > end(a) ? b : a));
}

/** The template for `{did}`. */
function actionOf(operation: Operation): string {
  const { invoke, completion, recorded = operation } = operation;
  const isOk = completion?.type === 'ok';
  // A proof names an operation of unknown outcome only if its effect was seen.
  const verb = isOk ? 'accepted' : 'applied';
  if (invoke.f !== 'txn' && wasReinterpreted(operation)) {
    const hasAnswer = isOk && callParts(asAnswered(recorded), MAX_PART).result !== '';
    return hasAnswer ? 'answered {f} {on key} with {answer}' : `${verb} {f} {on key}`;
  }
  if (casOf(operation) !== undefined) return `${verb} cas {from} → {to} {on key}`;
  return isOk ? answerOf(operation, completion.value) : `${verb} ${callOf(operation)} {on key}`;
}

/** Whether an operation is checked under another name than it was recorded with, or as a success although it failed. */
function wasReinterpreted({ invoke, completion, recorded }: Operation): boolean {
  if (recorded === undefined) return false;
  return recorded.invoke.f !== invoke.f || (completion?.type === 'ok' && recorded.completion?.type === 'fail');
}

/** The template for what a node did in a successful operation. */
function answerOf(operation: Operation, result: unknown): string {
  const { f, value: argument } = operation.invoke;
  const isRead = f === 'read' || (f === 'get' && (argument ?? null) === null);
  if (isRead) return 'returned {result} {for key}';
  if (TAKES.includes(f)) return result === null ? 'found nothing {in key}' : 'returned {result} {from key}';
  if (f === 'txn') {
    const hasReads = callParts(operation, MAX_PART).result !== '';
    return hasReads ? 'answered a transaction {on key} with {steps}' : 'committed {steps} {on key}';
  }
  const call = callOf(operation);
  const isEcho = (result ?? null) === null || canonical(result) === canonical(argument);
  return isEcho ? `accepted ${call} {on key}` : `answered ${call} {on key} with {result}`;
}

function callOf({ invoke: { f, value } }: Operation): string {
  if ((value ?? null) === null) return '{f}';
  return f === 'txn' ? '{f} {steps}' : '{f} {argument}';
}

/** The reads of a transaction, which are the only steps that can be wrong, or else its writes. */
function stepsOf(operation: Operation): string {
  const { argument, result } = callParts(operation, MAX_PART);
  return result || argument;
}

function casOf({ invoke: { f, value } }: Operation): readonly unknown[] | undefined {
  return f === 'cas' && Array.isArray(value) && value.length === 2 ? value : undefined;
}

/** A name that could be mistaken for a value or for part of the sentence gets a label: `key 3`, `key "a b"`. */
function isPlain(name: Key): boolean {
  return PLAIN_NAME.test(String(name));
}

function showName(name: Key): string {
  return isPlain(name) ? String(name) : canonical(name);
}

/** Joins fixed words (at even positions) and texts that may be shortened (at odd ones). */
function fit(parts: readonly string[]): string {
  for (let width = MAX_PART; ; width--) {
    const sentence = parts.map((part, i) => (i % 2 === 0 ? part : shorten(part, width))).join('');
    if (sentence.length <= MAX_LENGTH || width === 1) return sentence;
  }
}

export { shorten };
