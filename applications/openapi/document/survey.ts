/** Walks once through a parsed document, so that no later step can run away. */
import { isRecord } from '../../../src/history/is-record.js';
import { MAX_DEPTH, MAX_VALUES, tooDeep, tooMany } from './limits.js';
import type { Raw } from './raw.js';
import type { References } from './references.js';

/** Throws if the document is too deep or too large, or if its references form a loop. Returns the size of its parts. */
export function surveyDocument(root: Raw, references: References): (part: Raw) => number {
  const sizes = new Map<object, number>();
  const followed = new Set<unknown>();
  let count = 0;
  const visit = (value: unknown, depth: number): void => {
    const before = count++;
    if (count > MAX_VALUES) throw tooMany(MAX_VALUES, 'values');
    if (typeof value !== 'object' || value === null) return;
    if (depth > MAX_DEPTH) throw tooDeep();
    if (isRecord(value) && !followed.has(value['$ref'])) {
      followed.add(value['$ref']);
      references.follow(value);
    }
    for (const inner of Object.values(value)) visit(inner, depth + 1);
    sizes.set(value, count - before);
  };
  visit(root, 1);
  return (part) => sizes.get(part) ?? 0;
}
