import { exactNumber, ExactNumber } from './exact-number.js';

/**
 * Returns canonical JSON, which is the same for two values if and only if they are deeply equal. Object keys are
 * sorted, undefined becomes null, and -0 becomes 0.
 */
export function canonical(value: unknown): string {
  if (value === undefined || value === null) return 'null';
  // The most common case. String gives the same text as JSON.stringify, several times faster.
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  if (typeof value === 'bigint') return canonical(exactNumber(String(value)));
  if (typeof value !== 'object') return JSON.stringify(value) ?? 'null';
  if (value instanceof ExactNumber) return value.text;
  if (Array.isArray(value)) return `[${value.map(canonical).join(',')}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  // No two names are equal.
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${canonical(field)}`).join(',')}}`;
}
