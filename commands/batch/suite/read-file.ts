import { extname, resolve } from 'node:path';
import { isMap, isPair, isScalar, isSeq, LineCounter, parseDocument, type Document } from 'yaml';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { MEBIBYTE, readTextFile, type TextFileOptions } from '../../../src/text-file.js';
import { importModule } from '../../../runner/registry/import-module.js';
import { lineAt, parseJsonFile } from '../../../runner/shared/json-file.js';
import { clip } from '../../../runner/shared/text.js';
import { excessIn, oddSpaceIn, textMistakeIn, type TextMistake } from './yaml-mistakes.js';

/** The contents of a suite file before validation. */
export interface SuiteSource {
  /** The path as the user typed it. */
  readonly file: string;
  readonly value: unknown;
  /** Returns the 1-based line of the value at a path, or of its nearest ancestor. Undefined for a module. */
  readonly line: (path: readonly PropertyKey[]) => number | undefined;
}

const MODULES = ['.js', '.mjs', '.ts', '.mts', '.cts'];

/**
 * Reads a suite file: YAML or JSON, or a module with a default export. Throws FaultlineError (usage) that names the
 * file, the line where there is one, and the remedy.
 */
export async function readSuiteFile(file: string): Promise<SuiteSource> {
  return MODULES.includes(extname(file))
    ? { file, value: await defaultExport(file), line: () => undefined }
    : fromText(file, textOf(file));
}

/** JSON is valid YAML, and parsing it as YAML provides line numbers. */
function fromText(file: string, text: string): SuiteSource {
  const refuse = (mistake: TextMistake | undefined): void => {
    if (mistake !== undefined)
      throw badSuite(`${file}:${lineAt(text, mistake.offset)}: ${clip(mistake.what, 200)}`, mistake.hint);
  };
  refuse(excessIn(text));
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, merge: true, prettyErrors: false, uniqueKeys: false });
  refuse(oddSpaceIn(text, document));
  // YAML would read a JavaScript-style comment as part of the next key.
  if (extname(file).toLowerCase() === '.json' && (document.errors.length > 0 || UNQUOTED_MISTAKE.test(unquoted(text))))
    parseJsonFile(file, text, 'bad-suite', 'Fix the JSON syntax at that line.');
  refuse(textMistakeIn(document));
  try {
    return { file, value: document.toJS({ maxAliasCount: -1 }), line: (path) => lineOf(document, lines, path) };
  } catch (error) {
    throw badSuite(`${file}: ${messageOf(error)}`, 'Write the suite without tags and nested aliases.');
  }
}

const UNQUOTED_MISTAKE = /\/[/*]|[“”„‘’]/;

function unquoted(json: string): string {
  return json.replace(/"(?:[^"\\\n]|\\.)*"?|'[^'\n]*'|#.*/g, '');
}

function lineOf(document: Document, lines: LineCounter, path: readonly PropertyKey[]): number | undefined {
  let node: unknown = document.contents;
  let start = isMap(node) || isSeq(node) ? node.range?.[0] : undefined;
  for (const step of path) {
    const next = childOf(node, step);
    if (next === undefined) break;
    const place = isPair(next) ? next.key : next;
    start = (place as { readonly range?: readonly number[] | null }).range?.[0] ?? start;
    node = isPair(next) ? next.value : next;
  }
  return start === undefined ? undefined : lines.linePos(start).line;
}

function textOf(file: string, options: TextFileOptions = {}): string {
  const hint = 'Pass the path of a suite file; faultline init writes one. To name the folder in results/, use --name.';
  return readTextFile(file, { label: '--suite ', code: 'bad-suite', hint, ...options });
}

async function defaultExport(file: string): Promise<unknown> {
  textOf(file, { maxBytes: 64 * MEBIBYTE });
  let module: { readonly default?: unknown };
  try {
    module = await importModule(resolve(file));
  } catch (error) {
    throw badSuite(
      `${file} cannot be loaded: ${messageOf(error)}`,
      'It must be a module that Node can import, with the suite as its default export.',
    );
  }
  if (module.default === undefined)
    throw badSuite(
      `${file} has no default export`,
      'Write: export default defineSuite({ name: ..., entries: [...] });',
    );
  return module.default;
}

function badSuite(message: string, hint: string): FaultlineError {
  return new FaultlineError('bad-suite', message, { kind: 'usage', hint });
}

/** The item of a sequence or the pair of a map, if there is one. */
function childOf(node: unknown, step: PropertyKey): unknown {
  if (isSeq(node)) return node.items[Number(step)];
  if (isMap(node)) return node.items.find(({ key }) => (isScalar(key) ? key.value : key) === step);
  return undefined;
}
