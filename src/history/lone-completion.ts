/** Some histories record only how each operation ended, as the examples of Elle do. They have no real time. */
import type { Op } from './op.js';
import { STEP_NAMES } from './transactions/micro-ops.js';

const READS: readonly unknown[] = ['read', 'get', 'balances'];
const READING_STEPS: readonly unknown[] = [...STEP_NAMES.reads, 'rp', 'select', 'select-for-update'];

/** What must have been asked for, if an operation ended with this value. */
export function argumentOf({ f, value }: Pick<Op, 'f' | 'value'>): unknown {
  if (hasSteps(value)) return value.map((step) => (READING_STEPS.includes(step[0]) ? [step[0], step[1], null] : step));
  return READS.includes(f) ? null : value;
}

function hasSteps(value: unknown): value is readonly (readonly unknown[])[] {
  const isStep = (step: unknown): boolean => Array.isArray(step) && typeof step[0] === 'string';
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}
