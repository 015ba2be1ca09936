/** Reads an OpenAPI 3 or Swagger 2 document. */
import { Operations } from './operations.js';
import { parseDocument } from './parse.js';
import { basePathOf } from './paths.js';
import { BadDocument, recordOf, textOf } from './raw.js';
import { References } from './references.js';
import { surveyDocument } from './survey.js';
import type { ApiDocument } from './types.js';

export interface ReadDocument extends ApiDocument {
  /** One for each path that could not be read. */
  readonly warnings: readonly string[];
}

/** `text` is JSON or YAML, and `documentPath` is where the server offers it. Throws BadDocument. */
export function readDocument(text: string, documentPath = '/'): ReadDocument {
  const root = parseDocument(text);
  const references = new References(root);
  const sizeOf = surveyDocument(root, references);
  const basePath = basePathOf(root, documentPath);
  const { operations, warnings } = new Operations({ root, basePath, documentPath, sizeOf }, references).read();
  if (operations.length === 0) throw noOperations(warnings);
  return { title: textOf(recordOf(root['info'])['title']) ?? '', basePath, operations, warnings };
}

function noOperations([warning]: readonly string[]): BadDocument {
  if (warning === undefined) return new BadDocument('it describes no operations', 'Check that it has paths.');
  return new BadDocument(
    `none of its paths can be read. ${warning}`,
    'faultline follows no reference to another file. Bundle the document into one file first.',
  );
}
