/** Reads an OpenAPI 3 or Swagger 2 document. */
import { parse } from 'yaml';
import { Operations } from './operations.js';
import { basePathOf } from './paths.js';
import { recordOf, textOf } from './raw.js';
import { References } from './references.js';
import type { ApiDocument } from './types.js';

/** `text` is JSON or YAML. */
export function readDocument(text: string): ApiDocument {
  const root = recordOf(text.trimStart().startsWith('{') ? JSON.parse(text) : parse(text));
  return {
    title: textOf(recordOf(root['info'])['title']) ?? '',
    basePath: basePathOf(root, '/'),
    operations: new Operations(root, new References(root)).all(),
  };
}
