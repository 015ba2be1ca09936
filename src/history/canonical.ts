import { exactNumber, ExactNumber } from './exact-number.js';

type Fields = Readonly<Record<string, unknown>>;

/** JSON.stringify would change none of these characters. */
const NEEDS_NO_ESCAPE = /^[\w -]*$/;
/** How many levels `isCanonical` looks at. The limit keeps `canonical` linear, and ends a cycle. */
const LEVELS = 4;

/**
 * Returns canonical JSON, which is the same for two values if and only if they are deeply equal. Object keys are
 * sorted, undefined becomes null, and -0 becomes 0.
 */
export function canonical(value: unknown): string {
  if (value === undefined || value === null) return 'null';
  // The most common case. String gives the same text as JSON.stringify, several times faster.
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  if (typeof value === 'string') return quoted(value);
  if (typeof value === 'bigint') return canonical(exactNumber(String(value)));
  if (typeof value !== 'object') return JSON.stringify(value) ?? 'null';
  if (value instanceof ExactNumber) return value.text;
  if (isCanonical(value)) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  let fields = '';
  for (const name of sortedNames(value)) {
    const field = (value as Fields)[name];
    if (field !== undefined) fields += `${fields === '' ? '' : ','}${quoted(name)}:${canonical(field)}`;
  }
  return `{${fields}}`;
}

/** Whether a value is evidently plain JSON with sorted keys. JSON.stringify then gives its text much faster. */
export function isCanonical(value: unknown, levels = LEVELS): boolean {
  if (typeof value !== 'object')
    return typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value);
  if (value === null) return true;
  if (levels === 0 || 'toJSON' in value) return false;
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!isCanonical(value[i], levels - 1)) return false;
    return true;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  let last = '';
  for (const name in value) {
    if (name < last || !isCanonical((value as Fields)[name], levels - 1)) return false;
    last = name;
  }
  return true;
}

function quoted(text: string): string {
  return NEEDS_NO_ESCAPE.test(text) ? `"${text}"` : JSON.stringify(text);
}

/** Looking at the order costs much less than a call of `sort`. */
function sortedNames(value: object): readonly string[] {
  const names = Object.keys(value);
  for (let i = 1; i < names.length; i++) if ((names[i - 1] as string) > (names[i] as string)) return names.sort();
  return names;
}
