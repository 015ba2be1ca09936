import { clip } from '../../shared/text.js';

/** Shortens a text in the middle, because long values often differ only at their end. */
export function shorten(text: string, maxChars: number): string {
  if (text.length <= maxChars || maxChars < 12) return clip(text, Math.floor(maxChars));
  const tail = Math.floor(maxChars / 3);
  return clip(text, Math.floor(maxChars) - tail) + text.slice(-tail);
}
