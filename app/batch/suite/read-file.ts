import { readFileSync } from 'node:fs';
import { extname, resolve } from 'node:path';
import { isMap, isPair, isScalar, isSeq, LineCounter, parseDocument, type Document } from 'yaml';
import { FaultlineError, messageOf } from '../../../src/errors.js';
import { importModule } from '../../registry/import-module.js';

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
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, merge: true });
  const [error] = document.errors;
  if (error !== undefined) {
    const [what = ''] = error.message.split(/ at line \d+|\n/);
    throw badSuite(
      `${file}:${error.linePos?.[0].line ?? 1}: ${what}`,
      extname(file) === '.json'
        ? 'Fix the JSON syntax at that line.'
        : 'This is not valid YAML. Check the indentation, and look for unclosed quotes or brackets.',
    );
  }
  return { file, value: document.toJS(), line: (path) => lineOf(document, lines, path) };
}

function lineOf(document: Document, lines: LineCounter, path: readonly PropertyKey[]): number | undefined {
  let node: unknown = document.contents;
  let start = isMap(node) || isSeq(node) ? node.range?.[0] : undefined;
  for (const step of path) {
    const next: unknown = isSeq(node)
      ? node.items[Number(step)]
      : isMap(node)
        ? node.items.find(({ key }) => (isScalar(key) ? key.value : key) === step)
        : undefined;
    if (next === undefined) break;
    const place = isPair(next) ? next.key : next;
    start = (place as { readonly range?: readonly number[] | null }).range?.[0] ?? start;
    node = isPair(next) ? next.value : next;
  }
  return start === undefined ? undefined : lines.linePos(start).line;
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw badSuite(
      `--suite ${file}: ${code === 'ENOENT' ? 'there is no such file' : messageOf(error)}`,
      'Pass the path of a suite file; faultline init writes one. To name the folder in results/, use --name.',
    );
  }
}

async function defaultExport(file: string): Promise<unknown> {
  textOf(file);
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
