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
  readonly field: 'f' | 'key' | 'value';
  readonly message: string;
  readonly hint: string;
}

type Fields = Readonly<Record<string, unknown>>;

/** The operations whose argument is what they write. */
const WRITING = new Set(['write', 'put', 'cas', 'add', 'remove', 'append', 'enqueue', 'push', 'insert', 'transfer']);
const WRITING_STEPS: readonly unknown[] = ['w', 'write', 'append', 'send'];
const MIXED_UP = 'Check that the client does not mix up its answers, and that each thread has its own process number.';

/**
 * The checkers take the name and key of an operation from its invocation, and the argument too unless it succeeded.
 * Returns what is wrong if a completion says something else about them.
 */
export function contradictionOf(
  invoked: Invoked,
  { type, f, key, value, error }: Invoked & { readonly type: OpType; readonly error?: unknown },
): Contradiction | undefined {
  if (f !== invoked.f) {
    return {
      field: 'f',
      message: `completes ${f}, but it invoked ${invoked.f}`,
      hint: `Give a completion the same f as its invocation. ${MIXED_UP}`,
    };
  }
  if (key !== undefined && key !== invoked.key) {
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
  if (type !== 'info' || !writesOther(f, invoked.value, value, error !== undefined)) return undefined;
  return {
    field: 'value',
    message: `invoked ${f} with ${shown(invoked.value)}, but reports an unknown outcome for ${shown(value)}`,
    hint: 'Put the value that may have been written into the invocation, and the reason into the field error.',
  };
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
