import { END_OF_LINE, JsonReader, JsonStop } from '../../src/history/json.js';
import type { Line } from './lines.js';

/** The position of a JSON syntax error, and the input expected there. */
export interface JsonError {
  /** Offset in UTF-16 units, from 0. */
  readonly offset: number;
  readonly expected: string;
}

/** Locates the first JSON syntax error, if any. Node's own messages vary by version and often lack a position. */
export function locateJsonError(text: string): JsonError | undefined {
  try {
    new JsonReader(text).all();
    return undefined;
  } catch (error) {
    if (error instanceof JsonStop) return { offset: error.offset, expected: error.expected };
    throw error;
  }
}

/** What is left of a word, a number or an escape that was cut off. */
const PART_OF_TOKEN = /^(t|tr|tru|f|fa|fal|fals|n|nu|nul|-|\.|[eE][+-]?|\\(u[\da-fA-F]{0,3})?)?$/;

/** Describes a last line that is an object which ends early, as after a crash. Returns undefined for other lines. */
export function tornLine({ text, number, terminated }: Line): { line: number; text: string } | undefined {
  if (terminated) return undefined;
  // After a power failure, zeros may stand for what was not written.
  let end = text.length;
  while (text.charCodeAt(end - 1) === 0) end--;
  const hasZeros = end < text.length;
  const written = text.slice(0, end).trimStart();
  const error = locateJsonError(written);
  const isTorn = error === undefined ? hasZeros : isStartOfObject(written, error);
  if (!isTorn) return undefined;
  return { line: number, text: text.length > 200 ? `${text.slice(0, 200)} ...` : text };
}

/** Whether the only fault of a text is that it ends before its object does. */
function isStartOfObject(text: string, { expected, offset }: JsonError): boolean {
  if (text !== '' && !text.startsWith('{')) return false;
  return expected !== END_OF_LINE && PART_OF_TOKEN.test(text.slice(offset));
}
