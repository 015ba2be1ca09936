/** Keeps a user's model from rounding large integers. */
import {
  ExactNumber,
  FaultlineError,
  isBigintError,
  isLargeDouble,
  LargeIntegers,
  mapLeaves,
  USE_BIGINT,
} from '../../src/internal.js';
import type { ModelOp } from '../linearizable/model.js';
import { findIn } from './structure.js';

type Fields = Readonly<Record<string, unknown>>;

const FEW = 8;
/** The key of a state that holds a large double most likely has this. */
const LONG_NUMBER = /\d{16}|\de\+/;

/** Converts the values that a model gets. Their large integers cannot be used as doubles by accident. */
export class ExactInputs {
  readonly #integers = new LargeIntegers();
  readonly #ops = new WeakMap<ModelOp, ModelOp>();

  value(value: unknown): unknown {
    return mapLeaves(value, this.#integers.of);
  }

  /** Returns the same object if it has no large integer. */
  op(op: ModelOp): ModelOp {
    if (isSmall(op.argument) && isSmall(op.result)) return op;
    return this.#ops.get(op) ?? this.#converted(op);
  }

  #converted(op: ModelOp): ModelOp {
    const argument = this.value(op.argument);
    const result = this.value(op.result);
    const converted = argument === op.argument && result === op.result ? op : { ...op, argument, result };
    this.#ops.set(op, converted);
    return converted;
  }
}

/** Whether a glance shows that a value has no large integer. For a few fields, that is cheaper than remembering it. */
function isSmall(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return isSmallLeaf(value);
  if (Array.isArray(value)) return value.length <= FEW && value.every(isSmallLeaf);
  if (value instanceof ExactNumber) return false;
  let count = 0;
  for (const name in value) if (++count > FEW || !isSmallLeaf((value as Fields)[name])) return false;
  return true;
}

function isSmallLeaf(value: unknown): boolean {
  return typeof value === 'object' ? value === null : !isLargeDouble(value);
}

/** A model gets no large doubles, so it has calculated any that its state has. Throws a usage error then. */
export function assertExactState(name: string, state: unknown, key: string): void {
  if (typeof state === 'object' ? LONG_NUMBER.test(key) : isLargeDouble(state)) assertExact(name, state);
}

export function assertExact(name: string, value: unknown): void {
  const rounded = findIn(value, isLargeDouble) as number | undefined;
  if (rounded !== undefined) throw inexact(`the model ${name} calculated ${rounded} as a number, not as a BigInt`);
}

/** Returns the error to throw in place of one that a model threw. */
export function explainedError(name: string, f: string, error: unknown): unknown {
  if (!isBigintError(error)) return error;
  return inexact(`the model ${name} used a large integer as a number in ${f}: ${error.message}`, error);
}

function inexact(message: string, cause?: unknown): FaultlineError {
  return new FaultlineError('bad-model', message, { kind: 'usage', hint: USE_BIGINT, cause });
}
