/* Numbers, times and lists in English. This file also runs in browsers. It avoids Intl, whose first use takes 25 ms. */

/** 12345.6 -> `12,346`. */
export function showCount(count: number): string {
  return String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** `1 fault`, `2 faults`. */
export function plural(count: number, noun: string, nouns = `${noun}s`): string {
  return `${showCount(count)} ${count === 1 ? noun : nouns}`;
}

/** `a`, `a and b`, `a, b and c`. Items beyond `limit` are only counted: `a, b and 3 more`. */
export function andList(items: readonly string[], limit = Infinity): string {
  return joined(items.length > limit ? [...items.slice(0, limit), `${items.length - limit} more`] : items, 'and');
}

/** `a`, `a or b`, `a, b or c`. */
export function orList(items: readonly string[]): string {
  return joined(items, 'or');
}

function joined(items: readonly string[], conjunction: string): string {
  return items.length <= 1 ? items.join('') : `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`;
}

/** A duration in a sentence: `250 ms`, `1.5 s`, `30 s`, `2 min 5 s`, `8 h`. */
export function formatDuration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  const seconds = Math.round(ms / 100) / 10;
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes > 90)
    return minutes % 60 === 0 ? `${minutes / 60} h` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  const whole = Math.round(seconds);
  const rest = whole % 60;
  return rest === 0 ? `${Math.floor(whole / 60)} min` : `${Math.floor(whole / 60)} min ${rest} s`;
}

/** A measurement to about three significant digits (`0.42 ms`, `12.3 ms`, `1.24 s`), or a dash if there is none. */
export function showMs(ms: number | null): string {
  if (ms === null) return '–';
  if (ms < 9.995) return `${ms.toFixed(2)} ms`;
  if (ms < 99.95) return `${ms.toFixed(1)} ms`;
  if (ms < 999.5) return `${ms.toFixed(0)} ms`;
  return `${(ms / 1000).toFixed(ms < 9_995 ? 2 : 1)} s`;
}

/** A time on the run's clock, with a fixed number of decimals: `0.428 s`. */
export function showTime(ns: number, decimals = 3): string {
  return `${(ns / 1e9).toFixed(decimals)} s`;
}

/** Quotes a word for a POSIX shell if necessary. */
export function shellWord(text: string): string {
  return /^[\w./@:=+,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** The text with its first letter in upper case. */
export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
