import { exactNumber, ExactNumber } from './exact-number.js';

/** JSON.stringify would change none of these characters. */
const NEEDS_NO_ESCAPE = /^[\w -]*$/;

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
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  let fields = '';
  for (const name of sortedNames(value)) {
    const field = (value as Readonly<Record<string, unknown>>)[name];
    if (field !== undefined) fields += `${fields === '' ? '' : ','}${quoted(name)}:${canonical(field)}`;
  }
  return `{${fields}}`;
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
