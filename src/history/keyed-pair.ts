import { isNumber } from './exact-number.js';

const STEPS: readonly unknown[] = ['r', 'read', 'w', 'write', 'append', 'send', 'poll'];

/** Splits a value into a key and the rest, as `--keyed` does. Returns undefined if it is not such a pair. */
export function keyedPair(f: string, value: unknown): readonly [key: unknown, value: unknown] | undefined {
  if (!Array.isArray(value) || !isKey(value[0])) return undefined;
  // Programs that do without jepsen.independent often write a cas as [key from to].
  if (f === 'cas' && value.length === 3) return [value[0], value.slice(1)];
  return value.length === 2 ? [value[0], value[1]] : undefined;
}

/** A key may be a tuple such as [table, row], but not the first step of a transaction. */
function isKey(key: unknown): boolean {
  if (!Array.isArray(key)) return typeof key === 'string' || isNumber(key);
  return key.length > 0 && key.every(isKey) && !STEPS.includes(key[0]);
}
