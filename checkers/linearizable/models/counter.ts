import { isNumber, wholeNumber } from '../../../src/index.js';
import type { Model } from '../model.js';
import { counterQuick, DIGITS } from '../quick/counter.js';

/** A total: a whole number beyond those that a double holds exactly is a bigint. */
export type Total = number | bigint;

/**
 * A counter: numbers are added, the total is read. A total that an addition answers is judged too.
 * Sums of whole numbers are exact; sums of fractions are compared by their first 15 digits, as databases that
 * reckon with doubles and those that reckon with decimals answer 0.1 + 0.2 differently.
 */
export const counterModel: Model<Total> = {
  name: 'counter',
  description: 'A counter: additions of numbers, reads of the total.',
  operations: {
    read: 'null -> the total; null counts as 0',
    add: 'a number -> the new total, or anything else; not judged if every add only repeats its number',
  },
  init: (initial) => (isNumber(initial) ? totalOf(initial) : 0),
  complaint: (op) => {
    if (op.f === 'add' && !isNumber(op.argument)) return 'the value of an add is a number';
    return op.f === 'read' && op.known && !isNumber(op.result ?? 0) ? 'a read of a counter gives a number' : undefined;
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

/** The total that a number of a history stands for: equal ones are the same. */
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

/** A counter that only grows (a G-counter): nothing negative is added, so that totals never go down. */
export const growOnlyCounter: Model<Total> = {
  ...counterModel,
  name: 'grow-only-counter',
  description: 'A counter that only grows: additions of numbers that are not negative, reads of the total.',
  operations: {
    read: 'null -> the total; null counts as 0',
    add:
      'a number that is not negative -> the new total, or anything else; ' +
      'not judged if every add only repeats its number',
  },
  complaint: (op) =>
    counterModel.complaint?.(op) ??
    (op.f === 'add' && (op.argument as number) < 0
      ? 'a counter that only grows takes no negative numbers; the model counter does'
      : undefined),
};
