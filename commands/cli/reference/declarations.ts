/** Reads the type declarations that the package ships, so that a type's doc comments can describe it in the manual. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageFolder } from '../../../runner/shared/package-folder.js';

/**
 * The members of an exported interface with their doc comments: those in `names`, or else all. `module` is a path such
 * as `src/plugin/system`. Throws if it has no such interface.
 */
export function membersOf(module: string, name: string, names?: readonly string[]): Readonly<Record<string, string>> {
  const body = new RegExp(`^export interface ${name}\\b.*?\\{\\n(.*?)^\\}`, 'ms').exec(declarationsIn(module))?.[1];
  if (body === undefined) throw new Error(`${module} has no interface ${name}`);
  // A member is one line, or continues on lines that are indented further or start with a brace.
  const members = body.matchAll(/^ {4}(?:\/\*\*([^]*?)\*\/\s+)?(\w.*(?:\n {4}[ }].*)*)/gm);
  const rows = [...members].map(
    ([, doc = '', member = '']) => [oneLine(member.replace(/\/\*[^]*?\*\/|readonly |;$/g, '')), oneLine(doc)] as const,
  );
  return Object.fromEntries(rows.filter(([member]) => names?.includes(nameOf(member)) ?? true));
}

/** The names of the fields of an exported interface, with those that it inherits. Any other type has none. */
export function fieldsOf(module: string, name: string): readonly string[] {
  const head = new RegExp(`^export interface ${name}(?: extends (\\w+))? `, 'm').exec(declarationsIn(module));
  if (head === null) return [];
  const inherited = head[1] === undefined ? [] : fieldsOf(module, head[1]);
  return [...inherited, ...Object.keys(membersOf(module, name)).map(nameOf)];
}

/** Looks up the doc comments of the rows of a module's table. The lookup throws for a row that has none. */
export function rowDocsOf(module: string): (name: string) => string {
  const rows = declarationsIn(module).matchAll(/^ {4}\/\*\*([^]*?)\*\/\s+(\w+):/gm);
  const docs = new Map([...rows].map(([, doc = '', name]) => [name, oneLine(doc)]));
  return (name) => {
    const doc = docs.get(name);
    if (doc === undefined) throw new Error(`${module} does not describe ${name}`);
    return doc;
  };
}

/** The doc comment of an exported type or constant. Throws if it has none. */
export function docOf(module: string, name: string): string {
  const comment = String.raw`/\*\*((?:(?!\*/)[^])*)\*/`;
  const doc = new RegExp(String.raw`^${comment}\nexport [a-z ]+ ${name}\b`, 'm').exec(declarationsIn(module))?.[1];
  if (doc === undefined) throw new Error(`${module} does not describe ${name}`);
  return oneLine(doc);
}

function declarationsIn(module: string): string {
  return readFileSync(join(packageFolder(), 'dist', `${module}.d.ts`), 'utf8');
}

function nameOf(member: string): string {
  return member.replace(/\W.*/, '');
}

function oneLine(lines: string): string {
  return lines
    .replace(/^\s*\*/gm, '')
    .replace(/\s+/g, ' ')
    .trim();
}
