import { canonical } from '../../../src/internal.js';
import type { Model } from '../model.js';
import { shortcutsOf } from '../quick/transactions.js';
import { answersWhatWasAsked, isRead, microOpsOf, type MicroOp } from '../micro-ops.js';

/** Maps keys to values, both as canonical text. Registers that hold the common initial value `first` are omitted. */
export interface Registers {
  readonly first: string;
  readonly values: Readonly<Record<string, string>>;
}

/**
 * Registers that atomic transactions read and write (strict serializability). The initial state is either an object
 * that maps keys to values, or one value for all keys.
 */
export const multiRegister: Model<Registers> = {
  name: 'multi-register',
  description: 'Registers that transactions read and write atomically.',
  operations: {
    txn:
      `a list of ["read" or "r", key, null] and ["write" or "w", key, value] -> the same steps, with each read's ` +
      'value filled in',
  },
  init: (initial) => {
    const byKey = initial !== null && typeof initial === 'object' && !Array.isArray(initial);
    const first = canonical(byKey ? null : initial);
    // Object keys are strings, but a register's name may be a number.
    const names = (key: string): readonly string[] =>
      canonical(Number(key)) === key ? [canonical(key), key] : [canonical(key)];
    const values = byKey
      ? Object.entries(initial).flatMap(([key, value]) => names(key).map((name) => [name, canonical(value)] as const))
      : [];
    return { first, values: Object.fromEntries(values.filter(([, value]) => value !== first)) };
  },
  complaint: ({ argument, result }) => {
    if (microOpsOf(argument) === undefined)
      return 'the value of a txn must be a list of ["read", key, null] and ["write", key, value]';
    return result === undefined || answersWhatWasAsked(argument, result)
      ? undefined
      : 'a txn must return the steps that it was given, with the reads filled in';
  },
  step: ({ first, values }, op) => {
    const known = op.result !== undefined;
    let next = values;
    for (const [f, name, value] of (known ? op.result : op.argument) as readonly MicroOp[]) {
      const key = canonical(name);
      if (!isRead(f)) next = { ...next, [key]: canonical(value) };
      else if (known && (next[key] ?? first) !== canonical(value)) return undefined;
    }
    return {
      first,
      values:
        next === values ? values : Object.fromEntries(Object.entries(next).filter(([, value]) => value !== first)),
    };
  },
  key: ({ values }) => canonical(values),
  show: ({ values }) =>
    `{${Object.entries(values)
      .map(([key, value]) => `${key}: ${value}`)
      .join(', ')}}`,
  observes: (op) => (microOpsOf(op.argument) ?? []).every(([f]) => isRead(f)),
  blind: (op) => !(microOpsOf(op.argument) ?? []).some(([f]) => isRead(f)),
  ...shortcutsOf(false),
};
