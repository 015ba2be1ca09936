import { shorten } from './call-text.js';
import { canonical } from './canonical.js';
import { isNumber } from './exact-number.js';
import { isRecord } from './is-record.js';
import { jsonOf } from './json.js';
import type { Key, OpType } from './op.js';

/** What an invocation asked for. */
export interface Invoked {
  readonly f: string;
  readonly key?: Key | undefined;
  readonly value: unknown;
}

/** `message` follows the name of the process. */
export interface Contradiction {
  readonly field: 'f' | 'key';
  readonly message: string;
  readonly hint: string;
}

/** Another value than its invocation's, with which a write of unknown outcome completes. */
export interface Discrepancy {
  /** The position in the file, the process and both values. */
  readonly message: string;
  readonly lacksArgument: boolean;
}

type Completed = Invoked & { readonly type: OpType; readonly error?: unknown };
type Fields = Readonly<Record<string, unknown>>;

/** The operations whose argument is what they write. */
const WRITING = new Set(['write', 'put', 'cas', 'add', 'remove', 'append', 'enqueue', 'push', 'insert', 'transfer']);
const WRITING_STEPS: readonly unknown[] = ['w', 'write', 'append', 'send'];
const MIXED_UP = 'Check that the client does not mix up its answers, and that each thread has its own process number.';

/**
 * The checkers take the name and key of an operation from its invocation. Returns what is wrong if a completion says
 * something else about them.
 */
export function contradictionOf(invoked: Invoked, { type, f, key }: Completed): Contradiction | undefined {
  if (f !== invoked.f) {
    return {
      field: 'f',
      message: `completes ${f}, but it invoked ${invoked.f}`,
      hint: `Give a completion the same f as its invocation. ${MIXED_UP}`,
    };
  }
  // Go writes the zero value of each field of an answer that never came.
  const isPlaceholder = type !== 'ok' && (key === '' || key === 0);
  if (key !== undefined && key !== invoked.key && !isPlaceholder) {
    if (invoked.key === undefined) {
      return {
        field: 'key',
        message: `completes ${f} with key ${shown(key)}, but its invocation has no key`,
        hint: 'Put the key into the invocation too: an operation that never completes needs it as well.',
      };
    }
    if (canonical(key) !== canonical(invoked.key)) {
      return {
        field: 'key',
        message: `completes ${f} of key ${shown(invoked.key)} with key ${shown(key)}`,
        hint: MIXED_UP,
      };
    }
  }
  return undefined;
}

/** The checkers take the argument from the invocation. `subject` gives the position and the process for the message. */
export function discrepancyOf(invoked: Invoked, completed: Completed, subject: () => string): Discrepancy | undefined {
  const { type, f, value, error } = completed;
  if (type !== 'info') return undefined;
  const argument = invoked.value;
  if (!writesOther(f, argument, value, error !== undefined)) return undefined;
  const conflict = `invoked ${f} with ${shown(argument)}, but reports an unknown outcome for ${shown(value)}`;
  return { message: `${subject()} ${conflict}`, lacksArgument: hasNull(f, argument) };
}

/** Whether an invocation leaves open what it writes. */
function hasNull(f: string, argument: unknown): boolean {
  if (!isList(argument)) return argument === null;
  if (WRITING.has(f)) return argument.at(-1) === null;
  return argument.some((step) => isList(step) && WRITING_STEPS.includes(step[0]) && step.at(-1) === null);
}

function writesOther(f: string, argument: unknown, value: unknown, hasError: boolean): boolean {
  if (!isList(value) || !isList(argument) || !value.every(isList))
    return WRITING.has(f) && differs(argument, value, hasError);
  const differsAt = (step: readonly unknown[], n: number): boolean =>
    WRITING_STEPS.includes(step[0]) && isList(argument[n]) && differs(argument[n].slice(1), step.slice(1), true);
  return value.some(differsAt);
}

/** Many clients put the reason in place of the value, so only what has the shape of the argument counts. */
function differs(argument: unknown, value: unknown, textCounts: boolean): boolean {
  if (argument === null) return looksLikeData(value, textCounts);
  if (isNumber(value)) return isNumber(argument) && canonical(argument) !== canonical(value);
  if (typeof value === 'string') return textCounts && typeof argument === 'string' && argument !== value;
  if (isList(value) && isList(argument)) return itemsDiffer(argument, value, textCounts);
  if (isRecord(value) && isRecord(argument) && !isNumber(argument)) return fieldsDiffer(argument, value, textCounts);
  return false;
}

/** Without an argument to compare it with, a value counts if it is a number or a list of numbers. */
function looksLikeData(value: unknown, textCounts: boolean): boolean {
  if (typeof value === 'string') return textCounts;
  if (isList(value)) return value.length > 0 && value.every(isNumber);
  return isNumber(value);
}

function itemsDiffer(argument: readonly unknown[], value: readonly unknown[], textCounts: boolean): boolean {
  return value.length === argument.length && value.some((item, n) => differs(argument[n], item, textCounts));
}

function fieldsDiffer(argument: Fields, value: Fields, textCounts: boolean): boolean {
  const shared = Object.keys(value).filter((name) => Object.hasOwn(argument, name));
  return shared.some((name) => differs(argument[name], value[name], textCounts));
}

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);
const shown = (value: unknown): string => shorten(jsonOf(value), 60);
