import { FaultlineError } from '../../src/errors.js';
import { JsonReader, JsonStop } from '../../src/history/json.js';

const REMEDIES = [
  [/^(\/[/*]|#)/, 'JSON has no comments. Remove this one.'],
  [/^[“”„‘’«»']/, 'Use straight double quotes ("). A word processor may have replaced them.'],
  [/^[^\S \t\n]|^\p{Cf}/u, 'There is an invisible character here, such as a no-break space. Type the line again.'],
  [/^\\/, String.raw`Write each backslash twice, as in "C:\\data", or use forward slashes.`],
  [/^<{7}/, 'Resolve the merge conflict.'],
] as const;

/** Parses the text of a small JSON file. Throws a usage error with the line and, for a common mistake, its remedy. */
export function parseJsonFile(file: string, text: string, code: string, hint: string): unknown {
  const refusal = (what: string, remedy = hint) =>
    new FaultlineError(code, file + what, { kind: 'usage', hint: remedy });
  if (text.trim() === '') throw refusal(' is empty');
  try {
    return JSON.parse(text);
  } catch {
    const { offset, expected } = firstError(text);
    const before = text.slice(0, offset).trimEnd();
    const rest = text.slice(offset);
    if (rest.trim() === '') throw refusal(`:${lineAt(text, before.length)}: not JSON: the file ends too early`);
    if (before.endsWith(',') && /^[\]}]/.test(rest))
      throw refusal(`:${lineAt(text, before.length)}: not JSON: a comma follows the last item`, 'Remove that comma.');
    const remedy = REMEDIES.find(([pattern]) => pattern.test(rest))?.[1];
    throw refusal(`:${lineAt(text, offset)}: not JSON: expected ${expected.replace(/line$/, 'file')}`, remedy);
  }
}

/** Node's own messages vary by version, and often lack a position. */
function firstError(text: string): Pick<JsonStop, 'offset' | 'expected'> {
  try {
    new JsonReader(text).all();
  } catch (error) {
    if (error instanceof JsonStop) return error;
  }
  return { offset: 0, expected: 'a value' };
}

/** The number of the line that contains an offset, from 1. */
export function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
