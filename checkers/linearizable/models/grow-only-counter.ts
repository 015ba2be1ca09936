import type { Model } from '../model.js';
import { counterModel, type Total } from './counter.js';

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
