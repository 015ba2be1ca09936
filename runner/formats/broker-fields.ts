import { isRecord } from '../../src/history/is-record.js';
import { STEPPED } from '../../src/history/log/steps.js';
import type { OpError } from '../../src/history/op.js';

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);

/** The value of an event, with what Jepsen's Kafka tests say about it in fields of their own. */
export function withKafkaFields(fields: Readonly<Record<string, unknown>>): unknown {
  const { f, value = null } = fields;
  const seeksToBeginning = f === 'assign' && fields['seek-to-beginning?'] === true;
  if (seeksToBeginning && isList(value)) return { keys: value, seek: 'beginning' };
  const log = fields['rebalance-log'];
  const wasRebalanced = isList(log) && log.length > 0;
  if (!wasRebalanced || !isList(value) || !STEPPED.includes(f as string)) return value;
  const rebalanced = log.flatMap((change) => (isRecord(change) && isList(change.keys) ? change.keys : []));
  return value.map((step) => (isList(step) && step[0] === 'poll' ? ['poll', step[1] ?? null, { rebalanced }] : step));
}

/** Whether a result has sends or polls. Those of a log's transaction count even if it did not succeed. */
export function hasSendsOrPolls(result: unknown): boolean {
  return isList(result) && result.some((step) => isList(step) && (step[0] === 'send' || step[0] === 'poll'));
}

export const READS: readonly unknown[] = ['read', 'get'];
/** The operations that were refused if their result is `false`. */
export const REFUSED_IF_FALSE: readonly unknown[] = [
  'write',
  'put',
  'cas',
  'append',
  'enqueue',
  'push',
  'acquire',
  'release',
];
/** The operations that may find nothing. */
export const MAY_FIND_NOTHING: readonly unknown[] = ['read', 'get', 'dequeue', 'pop', 'extract-min', 'cas', 'delete'];

/** The error of an event. Many tests give the reason why an operation failed as its value: `:exhausted`. */
export function errorIn({ type, f, value, error }: Readonly<Record<string, unknown>>): unknown {
  const isReason = type === 'fail' && typeof value === 'string' && (MAY_FIND_NOTHING.includes(f) || isTimeout(value));
  return error ?? (isReason ? value : undefined);
}

const TIMEOUT = /timed?[\W_]*out|deadline/i;

/** Whether the value of a failed change says that no answer came. Any other text is taken for its argument. */
export const isTimeout = (value: unknown): boolean => typeof value === 'string' && TIMEOUT.test(value);

/**
 * Converts an error to {code, message}. It may be a keyword, a string, a number, [code "message"] or such an object.
 * Any other value is kept as JSON text in `code`.
 */
export function errorOf(error: unknown): OpError | undefined {
  if (error === undefined || error === null || error === '') return undefined;
  if (typeof error === 'string') return { code: error };
  if (isList(error) && error.length === 2) {
    const [code, message] = error;
    if (isCode(code) && typeof message === 'string') return { code: String(code), message };
  } else if (isRecord(error) && isCode(error.code)) {
    const code = String(error.code);
    const message = error.message ?? error.text;
    return typeof message === 'string' ? { code, message } : { code };
  }
  return { code: JSON.stringify(error) };
}

const isCode = (code: unknown): code is string | number => typeof code === 'string' || typeof code === 'number';
