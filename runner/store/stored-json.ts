import type { z } from 'zod';
import { FaultlineError } from '../../src/errors.js';
import { isRecord } from '../../src/history/is-record.js';
import { MEBIBYTE, readTextFile } from '../../src/text-file.js';
import { parseJsonFile } from '../shared/json-file.js';
import { clip } from '../shared/text.js';
import { version } from '../shared/version.js';

const CODE = 'stored-file';
const FORMAT = 1;
export const MAX_BYTES = 256 * MEBIBYTE;

/**
 * Reads a JSON file that some version of faultline wrote, even if an editor or Git has saved it since. Throws a usage
 * error that says what is wrong with it. `instead` says what can be done without the file.
 */
export function readStored<T extends z.ZodType>(path: string, schema: T, instead = ''): z.infer<T> {
  const refusal = (problem: string, remedy: string) =>
    new FaultlineError(CODE, `${path}: ${problem}`, { kind: 'usage', hint: `${remedy} ${instead}`.trim() });
  const json = jsonIn(path, `The file is missing or damaged. ${instead}`.trim());
  const format = isRecord(json) ? json['format'] : undefined;
  if (typeof format === 'number' && format > FORMAT)
    throw refusal(
      `it has format ${format}, but this faultline (${version()}) reads format ${FORMAT}`,
      'Update faultline.',
    );
  const parsed = schema.safeParse(json, { error: ({ input }) => (input === undefined ? 'is missing' : undefined) });
  if (parsed.success) return parsed.data;
  const { path: field = [], message = '' } = parsed.error.issues[0] ?? {};
  const separator = message === 'is missing' ? ' ' : ': ';
  const problem = field.length === 0 ? message : field.join('.') + separator + message;
  throw refusal(clip(problem, 200), 'The file may have been edited, or written by another version of faultline.');
}

/** Returns the fields that are valid on their own, and drops the others. */
export function salvage<T extends z.ZodObject>(path: string, { shape }: T): Partial<z.infer<T>> {
  try {
    const fields = Object.entries(jsonIn(path, '') as object).flatMap(([key, value]) => {
      const parsed = Object.hasOwn(shape, key) ? (shape[key] as z.ZodType).safeParse(value) : undefined;
      return parsed?.success === true ? [[key, parsed.data]] : [];
    });
    return Object.fromEntries(fields) as Partial<z.infer<T>>;
  } catch {
    return {};
  }
}

function jsonIn(path: string, hint: string): unknown {
  return parseJsonFile(path, readTextFile(path, { code: CODE, hint, maxBytes: MAX_BYTES }), CODE, hint);
}
