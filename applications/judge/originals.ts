/** The history has stand-ins for secrets, but rules and models must see what the application has really answered. */
import { isNumber } from '../../src/history/exact-number.js';
import { originalOf } from '../../src/secrets/stand-ins.js';
import { asTestsSeeIt } from '../requests/large-integers.js';

/** Thrown if a rule or a model needs a secret of a stored run. */
export class SecretNeeded extends Error {}

/** Calls `judge` with a copy of the data that has its secrets again. Throws SecretNeeded if it reads a lost one. */
export function withOriginals<Data extends object, Result>(data: Data, judge: (original: Data) => Result): Result {
  let hasReadLost = false;
  const original = restored(data, () => void (hasReadLost = true)) as Data;
  try {
    const result = judge(original);
    if (!hasReadLost) return result;
  } catch (error) {
    if (!hasReadLost) throw error;
  }
  throw new SecretNeeded();
}

const LOST = Symbol('lost');

function restored(value: unknown, onLostRead: () => void): unknown {
  if (typeof value === 'string') return originalOf(value) ?? LOST;
  if (isNumber(value)) return asTestsSeeIt(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Object.keys(value).some((name) => originalOf(name) === undefined)) return LOST;
  const fields = Object.entries(value).map(
    ([name, part]) => [String(originalOf(name)), restored(part, onLostRead)] as const,
  );
  const copy = Array.isArray(value) ? fields.map(([, item]) => item) : Object.fromEntries(fields);
  for (const [name, part] of fields)
    if (part === LOST) Object.defineProperty(copy, name, { get: onLostRead, set: onLostRead });
  return copy;
}
