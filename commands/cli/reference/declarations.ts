/** Reads the type declarations that the package ships, so that a type's doc comments can describe it in the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../../runner/shared/package-folder.js';

/**
 * The members of an exported interface with their doc comments: those in `names`, or else all. `module` is a path such
 * as `src/plugin/system`. Throws if it has no such interface.
 */
export function membersOf(module: string, name: string, names?: readonly string[]): Readonly<Record<string, string>> {
  const text = readFileSync(join(packageFolder(), 'dist', `${module}.d.ts`), 'utf8');
  const body = new RegExp(`^export interface ${name}\\b.*?\\{\\n(.*?)^\\}`, 'ms').exec(text)?.[1];
  if (body === undefined) throw new Error(`${module} has no interface ${name}`);
  // A member is one line, or continues on lines that are indented further or start with a brace.
  const members = body.matchAll(/^ {4}(?:\/\*\*([^]*?)\*\/\s+)?(\w.*(?:\n {4}[ }].*)*)/gm);
  const rows = [...members].map(
    ([, doc = '', member = '']) => [oneLine(member.replace(/\/\*[^]*?\*\/|readonly |;$/g, '')), oneLine(doc)] as const,
  );
  return Object.fromEntries(rows.filter(([member]) => names?.includes(member.replace(/\W.*/, '')) ?? true));
}

function oneLine(lines: string): string {
  return lines
    .replace(/^\s*\*/gm, '')
    .replace(/\s+/g, ' ')
    .trim();
}
