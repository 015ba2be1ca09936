import { JsonReader, JsonStop } from '../../src/history/json.js';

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
