import { asRefusal } from '../../src/history/answered.js';
import { isReadStep, stepsOf, type TransactionStep } from '../../src/history/changes.js';
import { notData } from '../../src/history/data.js';
import { isRecord } from '../../src/history/is-record.js';
import { SCAN, type ScanRange } from '../../src/history/key-value.js';
import { JOIN, type Membership } from '../../src/history/log/transactions.js';
import { rangeStepsOf } from '../../src/history/ranges.js';
import type { Call, Outcome } from '../../src/plugin/client.js';
import { logResult } from '../../src/plugin/log-results.js';
import { isLogTransaction, transactionOutcome } from '../../src/plugin/log-transactions.js';
import type { OperationForm } from '../../src/plugin/operation.js';
import { mistake, show } from './mistake.js';
import { withoutPauseResult } from './pause-step.js';
import { completedRanges } from './range-results.js';
import { pairsOf } from './ranges.js';
import { numberInText } from './value-text.js';

type Named = Map<string, unknown> | Readonly<Record<string, unknown>>;
/** Converts one stored value, or throws a usage error. */
type ToNumber = (f: string, result: unknown) => number | null;

/** A decimal number, which may be in double quotes as in JSON. The second group has the number. */
const NUMBER = /^("?)(-?\d+(?:\.\d+)?)\1$/;
/** What separates or encloses the items in `1 2`, `[1,2]` or `{1;2}`. */
const LIST_PUNCTUATION = /[\s,;[\]{}]+/;
/** Where drivers report whether a conditional update was applied. */
const APPLIED = ['rowCount', 'affectedRows', 'matchedCount', 'changes', 'count', 'succeeded', 'ok'];

export const TRUE_OR_FALSE = 'Return true if it took effect, and false if it was refused.';

const ABORTED: Outcome = { type: 'fail', error: { code: 'aborted' } };

/** Whether an operation's result is converted to a number or a list. */
export function isConverted({ result = 'ignored' }: OperationForm = {}): boolean {
  return result !== 'ignored';
}

/** Renames the keys of a call. A call without a key gets `fallback`, so that its data has a name too. */
export function withKeys(call: Call, fallback: string, rename: (key: string) => string): Call {
  const steps = stepsOf(call);
  // The file may fill in the steps that it gets, which must not change the history.
  const value = rangeStepsOf(call) === undefined ? call.value : structuredClone(call.value);
  if (steps === undefined) return { ...call, value, key: rename(String(call.key ?? fallback)) };
  const scope = call.key === undefined ? '' : `${call.key}-`;
  return { f: call.f, value: steps.map(([f, key, written]) => [f, rename(`${scope}${key}`), written]) };
}

/** The arguments between the connection and the signal. */
export function argumentsOf(form: OperationForm, { f, key, value }: Call): readonly unknown[] {
  const { parameters = [], spansPartitions = false } = form;
  if (spansPartitions && f === JOIN) return [(value as Membership).keys, (value as Membership).group];
  if (f === SCAN && form.result === 'pairs')
    return parameters.map((name) => (value as ScanRange)[name as keyof ScanRange]);
  if (key === undefined) return value === null ? [] : [value];
  if (parameters.length > 2 && Array.isArray(value)) return [key, ...(value as unknown[])];
  return value === null ? [key] : [key, value];
}

/** Interprets what a function returned. Throws a usage error if it makes no sense, and an Error if it reports one. */
export function outcomeOf(form: OperationForm, call: Call, result: unknown, toNumber: ToNumber = numberOf): Outcome {
  const { f } = call;
  if (isLogTransaction(form, call)) return result === false ? ABORTED : transactionOutcome(f, call, result);
  const steps = stepsOf(call);
  if (steps !== undefined) {
    if (result === false) return ABORTED;
    return { type: 'ok', value: completedSteps(form, f, steps, withoutPauseResult(call, result), toNumber) };
  }
  const ranges = rangeStepsOf(call);
  if (ranges !== undefined) {
    if (result === false) return ABORTED;
    return { type: 'ok', value: completedRanges(f, ranges, withoutPauseResult(call, result)) };
  }
  if (form.refusal !== undefined) {
    if (wasApplied(f, result)) return { type: 'ok', value: call.value };
    return { type: 'fail', error: asRefusal(f, { code: form.refusal }) };
  }
  // Data without a key always exists, so an empty result means that the read was aborted or went wrong.
  const mustExist = form.keyless === true && isStoredData(form);
  if (mustExist && isNothing(textOf(result)))
    return { type: 'fail', error: { code: 'aborted', message: `${f} returned ${show(result)}` } };
  return { type: 'ok', value: valueOf(form, call, result, toNumber) };
}

function isStoredData({ result }: OperationForm): boolean {
  return result === 'number' || result === 'list' || result === 'unordered';
}

/** Converts the result of a successful call to the value that the history records. */
function valueOf(form: OperationForm, { f, value }: Call, result: unknown, toNumber: ToNumber): unknown {
  if (form.result === undefined) {
    requirePlainData(f, result);
    return result === undefined ? value : result;
  }
  switch (form.result) {
    case 'ignored':
      if (result === false) throw new Error(`${f} returned false`);
      return value;
    case 'identifier':
      return identifierOf(f, result);
    case 'offset':
    case 'records':
      return logResult(form.result, f, result);
    case 'pairs':
      return pairsOf(f, result, toNumber);
    case 'number':
      return toNumber(f, result);
    case 'list':
      // Data without a key may name its own parts, as a bank names its accounts.
      return form.keyless === true && isNamed(result) ? numbersByName(f, result) : listOf(f, result);
    case 'unordered':
      return listOf(f, result);
  }
}

function requirePlainData(f: string, result: unknown): void {
  const problem = notData(result ?? null);
  if (problem !== undefined) throw mistake(`${f} returned ${problem}`, 'Return plain JSON data, or nothing.');
}

/** Accepts the steps with their reads filled in, one result for each step, or one for each read. */
function completedSteps(
  form: OperationForm,
  f: string,
  steps: readonly TransactionStep[],
  result: unknown,
  toNumber: ToNumber,
): unknown {
  const hasLists = form.result === 'list' || form.result === 'unordered';
  const reads = steps.filter(isReadStep);
  if (reads.length === 0) return steps;
  const answered = [steps, reads].find(({ length }) => Array.isArray(result) && result.length === length);
  if (answered === undefined)
    throw mistake(`${f} returned ${show(result)}`, 'Return an array with one result for each step.');
  return steps.map((step) => {
    if (!reads.includes(step)) return step;
    const [kind, key] = step;
    const item = (result as readonly unknown[])[answered.indexOf(step)];
    const isWholeStep = Array.isArray(item) && item[0] === kind;
    const value: unknown = isWholeStep ? item[2] : item;
    const isList = hasLists || (Array.isArray(value) && value.length > 0);
    return [kind, key, isList ? listOf(f, value, toNumber) : toNumber(f, value)];
  });
}

function numbersByName(f: string, result: Named): Record<string, number | null> {
  const entries = result instanceof Map ? [...result] : Object.entries(result);
  return Object.fromEntries(entries.map(([name, item]) => [name, numberOf(f, item)]));
}

function isNamed(result: unknown): result is Named {
  return result instanceof Map || (isRecord(result) && Object.keys(result).length > 0 && textOf(result) === undefined);
}

function textOf(result: unknown): string | undefined {
  if (result instanceof ArrayBuffer || result instanceof Uint8Array) return new TextDecoder().decode(result).trim();
  if (result === undefined || result === null) return '';
  if (typeof result === 'string') return result.trim();
  return ['number', 'bigint', 'boolean'].includes(typeof result) ? `${result as number}` : undefined;
}

function isNothing(text: string | undefined): boolean {
  // NaN comes from Number(undefined), and false from `found && value`.
  return text !== undefined && ['', 'null', 'NaN', 'false'].includes(text);
}

export function numberOf(f: string, result: unknown): number | null {
  if (Array.isArray(result) && result.length <= 1) return numberOf(f, result[0]);
  const text = textOf(result);
  if (isNothing(text)) return null;
  const digits = NUMBER.exec(text ?? '')?.[2];
  if (digits !== undefined) return Number(digits);
  throw mistake(`${f} returned ${show(result)} instead of a number`, adviceFor(result));
}

/** The same for a file that gets text instead of numbers. */
export function numberOfText(f: string, result: unknown): number | null {
  if (Array.isArray(result) && result.length <= 1) return numberOfText(f, result[0]);
  const text = textOf(result);
  if (text === undefined) throw mistake(`${f} returned ${show(result)} instead of text`, adviceFor(result));
  return isNothing(text) ? null : numberInText(f, text);
}

function listOf(f: string, result: unknown, toNumber: ToNumber = numberOf): readonly number[] {
  const text = textOf(result);
  const items: unknown = result instanceof Set ? [...result] : (text?.split(LIST_PUNCTUATION) ?? result);
  if (!Array.isArray(items)) throw mistake(`${f} returned ${show(result)} instead of an array`, adviceFor(result));
  return items.flatMap((item) => toNumber(f, item) ?? []);
}

/** Refuses results that would make different identifiers look equal. */
function identifierOf(f: string, result: unknown): unknown {
  if (typeof result === 'number' && Math.abs(result) > Number.MAX_SAFE_INTEGER)
    throw mistake(`${f} returned ${result}, which has lost its last digits`, 'Return it as a bigint or a string.');
  const id = plainIdentifier(result);
  if (isUsableIdentifier(id)) return id;
  throw mistake(
    `${f} returned ${show(result)} instead of an identifier`,
    'Return a number, a bigint, a string, bytes or a plain object, and throw if the server gives none.',
  );
}

/** Turns bytes and class instances into text, which is empty if the class has no text form. */
function plainIdentifier(result: unknown): unknown {
  if (result instanceof ArrayBuffer || result instanceof Uint8Array)
    return Buffer.from(new Uint8Array(result)).toString('hex');
  // A driver's class for identifiers, such as ObjectId or Long, has a text form. That of a Date is too coarse.
  const isInstance = isRecord(result) && !(result instanceof Date) && notData(result) !== undefined;
  if (!isInstance) return result;
  const instance: { toString(): string } = result;
  return instance.toString().replace(/^\[object .*/, '');
}

function isUsableIdentifier(id: unknown): boolean {
  if (typeof id === 'boolean' || isNothing(textOf(id))) return false;
  const isEmpty = typeof id === 'object' && Object.keys(id ?? {}).length === 0;
  return !isEmpty && notData(id) === undefined;
}

function adviceFor(result: unknown): string {
  if (result instanceof Promise) return 'Add the missing await, or use Promise.all for an array.';
  if (result instanceof Response) return 'Return its body: return response.text();';
  return textOf(result) === undefined
    ? 'Return only what was stored, such as rows[0]?.value, or rows.map((row) => row.value) for a list.'
    : 'Decode the stored number, return null for a missing key, and throw if the server reports an error.';
}

/** Throws a usage error if the result says neither yes nor no. */
function wasApplied(f: string, result: unknown): boolean {
  const answer = yesOrNo(result);
  if (answer !== undefined) return answer;
  throw mistake(`${f} returned ${show(result)}`, TRUE_OR_FALSE);
}

/** Whether a result says yes or no. Undefined if it says neither. */
export function yesOrNo(result: unknown): boolean | undefined {
  const first: unknown = Array.isArray(result) && !('count' in result) ? result[0] : result;
  const fields = Object(first) as Readonly<Record<string, unknown>>;
  const text = textOf(APPLIED.map((field) => fields[field]).find((field) => field !== undefined) ?? first);
  if (isNothing(text) || text === '0') return false;
  return /^(true|1|ok)$/i.test(text ?? '') ? true : undefined;
}

/** Throws the error that a function returned instead of throwing it. */
export function throwIfError(result: unknown): void {
  if (result instanceof Error) throw result;
  const error = isRecord(result) ? result['error'] : undefined;
  const message = isRecord(error) ? error['message'] : error;
  if (typeof message === 'string' && message !== '') throw new Error(message);
}
