/** Formats operations for the console, the pages and the checkers' messages. */
import { canonical } from './canonical.js';
import { isReadStep, isTransaction, type TransactionStep } from './changes.js';
import { isLogCall, logCallParts } from './log/call-parts.js';
import type { Operation, OpError } from './op.js';
import { RANGE_TXN } from './ranges.js';

/** For these calls, unlike for a read, a null result carries no information. */
const WITHOUT_RESULT = ['acquire', 'release', 'enqueue', 'ack', 'nack', 'delete', 'del'];
/** The steps that identify a transaction, whatever its name. */
const STEP = /^(r|w|read|write|append)$/;
/** A transaction drops steps before it gives a value fewer characters than this. */
const STEP_VALUE = 16;
/** An error code that says little: a number, `error` or `exception`. */
const VAGUE_CODE = /^(\d+|error|exception)$/i;
/** The first item of a list of strings, as JSON: `timeout` in `["timeout","n1"]`. */
const FIRST_STRING = /^\["([^"]+)"/;
/** What a cut leaves of a surrogate pair, and of an item in a list. */
const HALF_PAIR_AT_END = /[\ud800-\udbff]$/;
const HALF_PAIR_AT_START = /^[\udc00-\udfff]/;
const HALF_ITEM_AT_END = /,[^,]*$/;
const HALF_ITEM_AT_START = /^[^,]*,/;
const EVENT_NUMBERS = /#\d+/g;

/** The parts of a call as text. A part that would say nothing is empty. */
export interface CallParts {
  /** `3`, `7 → 9` for a cas, or `r(x) append(y,3)` for a transaction. */
  readonly argument: string;
  /** Empty unless the call succeeded and returned more than its argument. Of a transaction, its reads: `r(x)=[1]`. */
  readonly result: string;
}

/** Formats the argument and the result in at most `limit` characters each. */
export function callParts(operation: Operation, limit: number, about = ''): CallParts {
  const ofLog = logCallParts(operation, limit, (value, room) => valueText(value, room, about));
  if (ofLog !== undefined) return ofLog;
  const answers = stepsOf(operation)?.filter((step) => step.result !== undefined);
  const result = answers ? stepsText(answers, limit, about) : valueText(resultOf(operation), limit, about);
  return { argument: argumentOf(operation.invoke, limit, about), result };
}

function argumentOf(invoke: Operation['invoke'], limit: number, about: string): string {
  const { f, value } = invoke;
  const steps = stepsOf({ invoke });
  if (steps !== undefined) return stepsText(steps, limit, about);
  if (f !== 'cas' || !Array.isArray(value) || value.length !== 2) return valueText(value ?? undefined, limit, about);
  const each = Math.max(3, Math.floor((limit - 3) / 2));
  return `${valueText(value[0], each, about)} → ${valueText(value[1], each, about)}`;
}

/**
 * A call and its result in about `room` characters: `write 3`, `read → [1,…,34,…,90]`, `txn r(x)=[] append(y,3)`.
 * Long lists and transactions keep the elements and steps that the text `about` mentions.
 */
export function callText(operation: Operation, room: number, about = ''): string {
  if (operation.recorded !== undefined) return callText(asAnswered(operation.recorded), room, about);
  const name = shorten(operation.invoke.f, Math.ceil(room / 2));
  const left = room - name.length - 1;
  const steps = stepsOf(operation);
  if (steps !== undefined) return `${name} ${stepsText(steps, left, about)}`;
  const ofLog = logCallParts(operation, left >> 1, (value, most) => valueText(value, most, about));
  if (ofLog !== undefined) return `${name} ${ofLog.argument}${ofLog.result === '' ? '' : ` → ${ofLog.result}`}`;
  const returned = resultOf(operation);
  const argument = argumentOf(operation.invoke, returned === undefined ? left : left >> 1, about);
  const call = argument === '' ? name : `${name} ${argument}`;
  return returned === undefined ? call : `${call} → ${valueText(returned, Math.max(4, room - call.length - 3), about)}`;
}

/** Puts the error of an operation that failed in the place of its result, for errors that are answers. */
export function asAnswered({ invoke, completion }: Operation): Operation {
  if (completion === undefined) return { invoke };
  const { error } = completion;
  const isAnswer = completion.type === 'fail' && error !== undefined;
  if (!isAnswer) return { invoke, completion };
  const value = answerIn(error);
  return { invoke, completion: { ...completion, type: 'ok', value } };
}

function answerIn({ code, message }: OpError): string {
  // A list has its JSON text as its code.
  const firstItem = FIRST_STRING.exec(code)?.[1];
  if (firstItem !== undefined) return firstItem;
  return VAGUE_CODE.test(code) && message ? message : code;
}

/** Whether `callText` shows only the request, because the completion adds nothing to it. */
export function isOnlyRequest(operation: Operation): boolean {
  return !isTransaction(operation.invoke.f) && !isLogCall(operation) && resultOf(operation) === undefined;
}

/** A value as JSON of at most `room` characters, or nothing for undefined. */
function valueText(value: unknown, room: number, about: string): string {
  if (value === undefined) return '';
  if (!Array.isArray(value) || room < 10) return shorten(canonical(value), room);
  const whole = 2 * value.length < room ? canonical(value) : undefined;
  if (whole !== undefined && whole.length <= room) return whole;
  const item = (i: number): string => shorten(canonical(value[i]), room - 6);
  const words = wordsOf(about);
  const mentioned = words.size === 0 ? [] : [...value.keys()].filter((i) => isAmong(words, value[i])).reverse();
  const last = Array.from({ length: Math.min(room, value.length) }, (_, i) => value.length - 1 - i);
  return `[${some(value.length, [...mentioned, value.length - 1, 0, ...last], item, ',', room - 2)}]`;
}

/** Shortens a text in the middle, because long values often differ only at one end. Never splits a surrogate pair. */
export function shorten(text: string, room: number): string {
  if (text.length <= room) return text;
  if (room < 2) return '…';
  const head = text.slice(0, room >> 1).replace(HALF_PAIR_AT_END, '');
  const tail = text.slice(text.length - ((room - 1) >> 1)).replace(HALF_PAIR_AT_START, '');
  if (!text.startsWith('[')) return `${head}…${tail}`;
  // Part of a number in a list would read as another element.
  return `${head.replace(HALF_ITEM_AT_END, ',')}…${tail.replace(HALF_ITEM_AT_START, ',')}`;
}

/** The result of a successful call, unless it only echoes the argument. */
function resultOf({ invoke: { f, value = null }, completion }: Operation): unknown {
  if (completion?.type !== 'ok') return undefined;
  if ((completion.value ?? null) === null && WITHOUT_RESULT.includes(f)) return undefined;
  const isEcho = value !== null && (completion.value === value || canonical(completion.value) === canonical(value));
  return isEcho ? undefined : (completion.value ?? null);
}

/** One micro-operation of a transaction. A read has no argument, and a write that is only echoed has no result. */
interface Step {
  readonly f: string;
  readonly key: unknown;
  readonly argument: unknown;
  readonly result: unknown;
  /** How long a long reader waited after it. */
  readonly pauseMs?: number | undefined;
}

function isSteps(value: unknown): value is readonly TransactionStep[] {
  const isStep = (step: unknown): boolean =>
    Array.isArray(step) && typeof step[0] === 'string' && (step.length === 2 || step.length === 3);
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}

/** The steps of a transaction. Undefined for other calls, and if the result does not answer the steps one by one. */
function stepsOf({ invoke: { f: name, value: asked, pauseMs }, completion }: Operation): readonly Step[] | undefined {
  if (!isSteps(asked) || (!isTransaction(name) && !asked.every((step) => step.length === 3 && STEP.test(step[0]))))
    return undefined;
  const isOk = completion?.type === 'ok';
  const answered = isOk ? completion.value : asked;
  if (!isSteps(answered) || answered.length !== asked.length) return undefined;
  if (answered.some(([, key], i) => canonical(key) !== canonical(asked[i]?.[1]))) return undefined;
  return asked.map((step, i) => {
    const [f, key, value] = step;
    const result = answered[i]?.[2] ?? null;
    const pause = i === 0 ? pauseMs : undefined;
    if (name === RANGE_TXN && Array.isArray(key))
      return { ...queryOf(f, key, isOk ? result : undefined), pauseMs: pause };
    if (name === RANGE_TXN) return { f, key, argument: value ?? undefined, result: undefined };
    if (isReadStep(step)) return { f, key, argument: undefined, result: isOk ? result : undefined, pauseMs: pause };
    return { f, key, argument: value, result: canonical(result) === canonical(value) ? undefined : result };
  });
}

/** A range query shows its buckets and the ids that it found: `select([1,2])=[1,2,5]`. */
function queryOf(f: string, range: readonly unknown[], result: unknown): Step {
  const [from, to] = range;
  const found = Array.isArray(result)
    ? result.map((row: unknown) => (Array.isArray(row) ? (row[0] as unknown) : row))
    : result;
  return { f, key: from === to ? from : [from, to], argument: undefined, result: found };
}

/** The key of a transaction's step. It has quotes only if it could be mistaken for something else. */
export function stepKey(key: unknown, room = 40): string {
  const plainName = /^\p{L}[\w.:/-]*$/u;
  return shorten(typeof key === 'string' && plainName.test(key) ? key : canonical(key), room);
}

/** Shortens the values first. If that is not enough, keeps the steps whose keys and values are mentioned. */
function stepsText(steps: readonly Step[], room: number, about: string): string {
  const text = ({ f, key, argument, result, pauseMs }: Step, each: number): string => {
    const argumentText = argument === undefined ? '' : `,${valueText(argument, each, about)}`;
    const resultText = result === undefined ? '' : `=${valueText(result, each, about)}`;
    const pauseText = pauseMs === undefined ? '' : ` pause(${(pauseMs / 1000).toFixed(1)}s)`;
    return `${f}(${stepKey(key, each)}${argumentText})${resultText}${pauseText}`;
  };
  for (let each = room; each >= STEP_VALUE && 4 * steps.length < room; each = Math.floor(each * 0.8)) {
    const whole = steps.map((step) => text(step, each)).join(' ');
    if (whole.length <= room) return whole;
  }
  const words = wordsOf(about);
  const hit = (values: readonly unknown[]): number => Number(values.some((value) => isAmong(words, value)));
  const weights = steps.map(({ key, argument, result }) => 2 * hit([key]) + hit([argument, result].flat()));
  const order = [...steps.keys()].sort((a, b) => (weights[b] ?? 0) - (weights[a] ?? 0));
  const item = (i: number): string => shorten(text(steps[i] as Step, STEP_VALUE), room - 4);
  return steps.length === 0 ? '' : some(steps.length, order, item, ' ', room);
}

/** Joins as many of `count` items as fit, chosen in the order of `preferred`. An ellipsis stands for each gap. */
function some(
  count: number,
  preferred: readonly number[],
  item: (i: number) => string,
  separator: string,
  room: number,
): string {
  const kept = new Map<number, string>();
  // The length is counted, not measured: a report shortens hundreds of thousands of lists.
  let length = 1;
  for (const position of preferred) {
    if (kept.has(position)) continue;
    const isGap = (i: number): number => Number(i >= 0 && i < count && !kept.has(i));
    const text = item(position);
    const newGaps = isGap(position - 1) + isGap(position + 1) - 1;
    length += text.length + separator.length + newGaps * (1 + separator.length);
    if (length > room) break;
    kept.set(position, text);
  }
  const positions = [...kept.keys()].sort((a, b) => a - b);
  const parts = positions.map((i) => (i === 0 || kept.has(i - 1) ? kept.get(i) : `…${separator}${kept.get(i)}`));
  return [...parts, ...(kept.has(count - 1) ? [] : ['…'])].join(separator);
}

/** The words and numbers of a text, without event numbers such as `#12`. */
function wordsOf(text: string): ReadonlySet<string> {
  // A word may have dots, colons and slashes inside, as in `1.5` or `k1/a`.
  const words = /[\p{L}\p{N}_-]+(?:[.:/][\p{L}\p{N}_-]+)*/gu;
  return new Set(text.replace(EVENT_NUMBERS, '').match(words));
}

function isAmong(words: ReadonlySet<string>, value: unknown): boolean {
  return words.has(typeof value === 'string' ? value : canonical(value));
}
