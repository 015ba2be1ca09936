/** Finds a function as the user wrote it. The loader has removed its types, and may have renamed its variables. */
import { existsSync, readFileSync } from 'node:fs';
import { findSourceMap } from 'node:module';
import { fileURLToPath } from 'node:url';
import type { Node } from '@babel/types';
import type { Place } from '../../../src/plugin/client-errors.js';
import { closureOf, type AnyFunction } from './closure.js';
import { isFunction, nodesIn, parsed, parsedFunction, type Parsed } from './syntax.js';

const sources = new WeakMap<AnyFunction, string>();
const files = new Map<string, Parsed | undefined>();

/** The source of a function on one line, without its comments. */
export function sourceOf(f: AnyFunction): string {
  const known = sources.get(f);
  if (known !== undefined) return known;
  const found = inOriginalFile(f) ?? parsedFunction(f);
  const source = found === undefined ? String(f) : oneLineOf(found, found.node);
  sources.set(f, source);
  return source;
}

/** The source of the call that a frame of a stack trace points to. */
export function callAt({ file, line, column }: Place): string | undefined {
  const path = file.startsWith('file:') ? fileURLToPath(file) : file;
  if (!files.has(path) && existsSync(path)) files.set(path, parsed(readFileSync(path, 'utf8'), path));
  const whole = files.get(path);
  const call = whole && nodesAt(whole, line - 1, column - 1).findLast(({ type }) => type === 'CallExpression');
  return whole && call && oneLineOf(whole, call);
}

function inOriginalFile(f: AnyFunction): (Parsed & { readonly node: Node }) | undefined {
  const closure = closureOf(f);
  const map = closure && findSourceMap(closure.url);
  if (closure === undefined || map === undefined) return undefined;
  const entry = map.findEntry(closure.line, closure.column);
  if (!('originalSource' in entry)) return undefined;
  const { sources: names, sourcesContent = [] } = map.payload;
  const code = sourcesContent[names.indexOf(entry.originalSource)];
  const whole = typeof code === 'string' ? parsed(code, entry.originalSource) : undefined;
  if (whole === undefined) return undefined;
  const node = nodesAt(whole, entry.originalLine, entry.originalColumn).findLast(isFunction);
  return node && { ...whole, node };
}

/** The nodes around a position, outer ones first. Lines and columns count from 0. */
function nodesAt({ code, file }: Parsed, line: number, column: number): readonly Node[] {
  const lineBreak = [...code.matchAll(/\r\n|[\r\n\u2028\u2029]/g)][line - 1];
  const offset = (lineBreak === undefined ? 0 : lineBreak.index + lineBreak[0].length) + column;
  return nodesIn(file.program, ({ start, end }) => offset < Number(start) || offset >= Number(end));
}

function oneLineOf({ code, file }: Parsed, node: Node): string {
  let text = '';
  let from = Number(node.start);
  for (const { start = 0, end = 0 } of file.comments ?? []) {
    if (start < from || end > Number(node.end)) continue;
    text += `${code.slice(from, start)} `;
    from = end;
  }
  return (text + code.slice(from, Number(node.end))).replace(/\s+/g, ' ');
}
