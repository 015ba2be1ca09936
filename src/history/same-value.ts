import { canonical } from './canonical.js';
import { ExactNumber } from './exact-number.js';

type Fields = Readonly<Record<string, unknown>>;

/** Whether two values have the same canonical JSON. It stops at the first difference, and seldom writes any text. */
export function isSameValue(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isSimple(a) && isSimple(b)) return false;
  if (Array.isArray(a) && Array.isArray(b)) return haveSameItems(a, b);
  if (hasFields(a) && hasFields(b)) return isPartOf(a, b) && sizeOf(a) === sizeOf(b);
  return canonical(a) === canonical(b);
}

/** Whether no other such value has the same JSON. */
function isSimple(value: unknown): boolean {
  return typeof value === 'string' || typeof value === 'boolean' || value === null || Number.isFinite(value);
}

function hasFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof ExactNumber);
}

function haveSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!isSameValue(a[i], b[i])) return false;
  return true;
}

/** A field that is undefined counts as absent. */
function isPartOf(a: Fields, b: Fields): boolean {
  for (const name in a) {
    if (a[name] === undefined) continue;
    if (b[name] === undefined || !isSameValue(a[name], b[name]) || !Object.hasOwn(b, name)) return false;
  }
  return true;
}

function sizeOf(fields: Fields): number {
  let size = 0;
  for (const name in fields) if (fields[name] !== undefined) size++;
  return size;
}
