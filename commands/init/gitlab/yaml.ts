/** Reads one file of a pipeline as GitLab does. */
import { isAlias, isMap, isScalar, isSeq, LineCounter, parseAllDocuments, type Document } from 'yaml';
import { isRecord } from '../../../src/history/is-record.js';
import { usageError } from '../../../src/options/option-spec.js';
import { readTextFile } from '../../../src/text-file.js';

export type Mapping = Readonly<Record<string, unknown>>;

/** Far more than GitLab allows. It ends anchors, references and `extends` that lead to themselves. */
export const MAX_DEPTH = 100;

const HINT = 'init reads the pipeline to keep its jobs out of the nightly schedule. Correct the file, and try again.';

/** The value of the tag `!reference`. */
export class Reference {
  constructor(readonly path: readonly string[]) {}
}

/** Throws a usage error if the file is no YAML mapping. */
export function readPipelineFile(path: string): Mapping {
  const lineCounter = new LineCounter();
  const options = { lineCounter, uniqueKeys: false, prettyErrors: false };
  const documents = parseAllDocuments(readTextFile(path, { hint: HINT }), options);
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error !== undefined)
    throw usageError(`${path}:${lineCounter.linePos(error.pos[0]).line}: ${error.message}`, HINT);
  const [first, second] = documents.map((document) => valueOf(document.contents, document, path));
  const content = (isRecord(first) && 'spec' in first ? second : first) ?? {};
  if (!isRecord(content)) throw usageError(`${path} is not a mapping of jobs and keywords`, HINT);
  return content;
}

/** GitLab takes a single value for a list, and flattens nested ones. */
export function listOf(value: unknown): readonly unknown[] {
  return [value ?? []].flat(MAX_DEPTH);
}

/** Unlike the standard, Ruby's parser lets `<<` replace the keys above it. */
function valueOf(root: unknown, document: Document, path: string): unknown {
  const convert = (node: unknown, depth: number): unknown => {
    if (depth > MAX_DEPTH) throw usageError(`${path} has an anchor that contains itself`, HINT);
    const inner = (child: unknown): unknown => convert(child, depth + 1);
    if (isAlias(node)) {
      const anchored = node.resolve(document);
      if (anchored === undefined) throw usageError(`${path} has no anchor for *${node.source}`, HINT);
      return inner(anchored);
    }
    if (isSeq(node)) {
      const items = node.items.map(inner);
      return node.tag === '!reference' ? new Reference(items.map(String)) : items;
    }
    if (!isMap(node)) return isScalar(node) ? node.value : null;
    const entries = node.items.flatMap(({ key, value }) => {
      const name = String(inner(key));
      if (name !== '<<') return [[name, inner(value)] as const];
      return listOf(inner(value))
        .filter(isRecord)
        .toReversed()
        .flatMap(Object.entries<unknown>);
    });
    return Object.fromEntries(entries);
  };
  return convert(root, 0);
}
