/** Finds secrets that a log or an encoder has broken into lines. */
import type { Span } from './span.js';

const WRAP = /\r?\n[ \t]*/g;

export function unwrapped(text: string): string {
  return text.includes('\n') ? text.replace(WRAP, '') : text;
}

/** Searches a text without its line breaks and indentation. The spans are those in the original. */
export function findAcrossLines(text: string, find: (joined: string) => Span[]): Span[] {
  const joined = unwrapped(text);
  const spans = find(joined);
  if (spans.length === 0 || joined.length === text.length) return spans;
  const origins = new Uint32Array(joined.length);
  let [from, to] = [0, 0];
  for (const { index, 0: wrap } of `${text}\n`.matchAll(WRAP)) {
    while (from < index) origins[to++] = from++;
    from += wrap.length;
  }
  return spans.map(([start, end]) => [origins[start] ?? 0, (origins[end - 1] ?? text.length - 1) + 1]);
}
