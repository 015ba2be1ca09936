/** The lines of JSON that faultline and a client program exchange. docs/guide/other-languages.md describes them. */
import { withExactIntegers, withoutBigints } from '../../../src/history/data.js';
import { isRecord } from '../../../src/history/is-record.js';
import { jsonOf, parseJson } from '../../../src/history/json.js';
import { failed } from '../../../src/plugin/client-errors.js';

export interface Request {
  readonly f: string;
  readonly args?: readonly unknown[];
  /** The connection that the call uses, or that `connect` opens. */
  readonly connection?: number;
  /** With `close`: further calls may come for this connection, to see whether the program hides their errors. */
  readonly keep?: true;
}

export interface Answer {
  /** The number of the call. */
  readonly call: number;
  readonly value: unknown;
  /** Set if the call has not succeeded. */
  readonly error: Error | undefined;
}

/** The answer to `hello`. The name of an export in a group has a dot, as in `append.read`. */
export interface Description {
  /** The number of parameters of each function, including its connection. Null if that varies. */
  readonly functions: Readonly<Record<string, number | null>>;
  readonly settings: Readonly<Record<string, unknown>>;
}

export const HELLO: Request = { f: 'hello' };

const ANSWER_FIELDS = ['answer', 'value', 'error', 'failed', 'partial'];

export function requestLine(call: number, request: Request): string {
  return `${jsonOf(withoutBigints({ call, ...request }))}\n`;
}

export function cancelLine(call: number): string {
  return `{"cancel":${call}}\n`;
}

/** Any other line is stray output. */
export function isMeantAsAnswer(line: string): boolean {
  return line.startsWith('{') && line.includes('"answer"');
}

/** Returns undefined if the line is malformed. A misspelled `error` must not pass for a success. */
export function answerIn(line: string): Answer | undefined {
  const fields = parsed(line);
  if (!isRecord(fields) || !Object.keys(fields).every((name) => ANSWER_FIELDS.includes(name))) return undefined;
  const { answer: call, value, error, failed: code, partial } = fields;
  if (typeof call !== 'number' || !isOptionalText(error) || !isOptionalText(code)) return undefined;
  if (code === undefined && error === undefined) return { call, value: withExactIntegers(value), error: undefined };
  const thrown = code === undefined ? new Error(error) : failed(code, error);
  if (partial !== undefined) Object.assign(thrown, { partial: withExactIntegers(partial) });
  return { call, value: undefined, error: thrown };
}

/** Returns undefined if the value is malformed. */
export function descriptionIn(value: unknown): Description | undefined {
  const { functions, settings = {} } = isRecord(value) ? value : {};
  if (!isRecord(functions) || !isRecord(settings)) return undefined;
  const hasCounts = Object.values(functions).every((count) => count === null || Number.isInteger(count));
  return hasCounts ? { functions: functions as Description['functions'], settings } : undefined;
}

function parsed(line: string): unknown {
  try {
    return parseJson(line);
  } catch {
    return undefined;
  }
}

function isOptionalText(value: unknown): value is string | undefined {
  return value === undefined || typeof value === 'string';
}
