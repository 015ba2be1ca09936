import type { Op } from '../../src/internal.js';
import { checkOperations } from '../linearizable/index.js';
import { operationsOf } from './arbitrary.js';

/** The last event of the first prefix that has no linearization, or -1, by checking every prefix from scratch. */
export function firstInvalid(ops: readonly Op[], model: string): number {
  return ops.findIndex((op, i) => op.type !== 'invoke' && isInvalid(ops.slice(0, i + 1), model));
}

function isInvalid(ops: readonly Op[], model: string): boolean {
  return checkOperations(operationsOf(ops), model, { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 29 }).valid === false;
}
