import { JsonReader, JsonStop } from '../../src/history/json.js';

/** Where a text stops being JSON, and what would have been possible there. */
export interface JsonError {
  /** Offset in UTF-16 units, from 0. */
  readonly offset: number;
  readonly expected: string;
}

/**
 * The first error of a text that is not JSON, the same on every version of Node (whose messages differ and often name
 * no position); undefined if there is none.
 */
export function locateJsonError(text: string): JsonError | undefined {
  try {
    new JsonReader(text).all();
    return undefined;
  } catch (error) {
    if (error instanceof JsonStop) return { offset: error.offset, expected: error.expected };
    throw error;
  }
}
