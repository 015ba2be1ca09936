import { isNumber, wholeNumber } from '../../../src/internal.js';
import type { Model } from '../model.js';
import { counterQuick, DIGITS } from '../quick/counter.js';

/** A counter's total. Integers too large for a double to hold exactly are bigints. */
export type Total = number | bigint;

/**
 * A counter with additions and reads. If an addition returns a total, that is checked too. Integer sums are exact.
 * Fractional sums are compared to 15 significant digits, because databases that use doubles and those that use decimals
 * disagree on 0.1 + 0.2.
 */
export const counterModel: Model<Total> = {
  name: 'counter',
  description: 'A counter: add changes the total, and read returns it.',
  operations: {
    read: 'null -> the total; null counts as 0',
    add: 'a number -> the new total, or anything else; results are ignored if every add returns its argument',
  },
  init: (initial) => (isNumber(initial) ? totalOf(initial) : 0),
  complaint: (op) => {
    if (op.f === 'add' && !isNumber(op.argument)) return 'the value of an add must be a number';
    return op.f === 'read' && op.known && !isNumber(op.result ?? 0)
      ? 'a read of a counter must return a number'
      : undefined;
  },
  step: (state, op) => {
    const answer = op.f === 'read' ? (op.result ?? 0) : op.result;
    const total = op.f === 'read' ? state : sumOf(state, totalOf(op.argument as number));
    return isNumber(answer) && totalOf(answer) !== total ? undefined : total;
  },
  key: String,
  observes: (op) => op.f === 'read',
  blind: (op) => op.f === 'add' && !isNumber(op.result),
  echoes: ['add'],
  grows: (ops) => ops.every(({ f, argument }) => f !== 'add' || (argument as number) >= 0),
  leadsTo: (total, { f, result }) => {
    const seen = f === 'read' ? (result ?? 0) : result;
    return !isNumber(seen) || total <= totalOf(seen);
  },
  quick: counterQuick,
};

/** Normalizes a number from a history so that equal totals compare equal. */
function totalOf(number: number): Total {
  return wholeNumber(number) ?? Number(Number(number).toPrecision(DIGITS));
}

export function sumOf(a: Total, b: Total): Total {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum) || !Number.isInteger(a) || !Number.isInteger(b)) return totalOf(sum);
  } else if (!isWhole(a) || !isWhole(b)) return totalOf(Number(a) + Number(b));
  const exact = BigInt(a) + BigInt(b);
  return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact;
}

function isWhole(total: Total): boolean {
  return typeof total === 'bigint' || Number.isInteger(total);
}

/** A grow-only counter (G-counter). Amounts are never negative, so the total never decreases. */
export const growOnlyCounter: Model<Total> = {
  ...counterModel,
  name: 'grow-only-counter',
  description: 'A counter that only grows: add takes a non-negative number, and read returns the total.',
  operations: {
    read: 'null -> the total; null counts as 0',
    add:
      'a non-negative number -> the new total, or anything else; results are ignored if every add returns its ' +
      'argument',
  },
  complaint: (op) =>
    counterModel.complaint?.(op) ??
    (op.f === 'add' && (op.argument as number) < 0
      ? 'a grow-only counter takes no negative numbers; use the counter model instead'
      : undefined),
};
