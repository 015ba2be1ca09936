/** Lays out code within 120 columns, and keeps untrusted text from becoming code. */
import { printable, wrap } from '../../../../runner/index.js';

export const WIDTH = 120;
const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;
const UNPRINTABLE = /[\p{C}\p{Zl}\p{Zp}]/gu;

/** Text that stays on one line, several pieces in a row, or a list that may take a line for each item. */
export type Code = string | readonly Code[] | Group | Hanging;

/** Code that moves to a line of its own if it does not fit behind its head, as after `=`. */
interface Hanging {
  readonly head: string;
  readonly rest: Code;
}

interface Group {
  readonly open: string;
  readonly items: readonly Code[];
  readonly close: string;
}

export function group(open: string, items: readonly Code[], close: string): Code {
  return { open, items, close };
}

function isRow(code: Code): code is readonly Code[] {
  return Array.isArray(code);
}

export function flat(code: Code): string {
  if (typeof code === 'string') return code;
  if (isRow(code)) return code.map(flat).join('');
  if ('head' in code) return `${code.head} ${flat(code.rest)}`;
  const space = code.open === '{' && code.items.length > 0 ? ' ' : '';
  return code.open + space + code.items.map(flat).join(', ') + space + code.close;
}

/** The code after `indent`, on as few lines as it needs. */
export function layOut(code: Code, indent: string): string {
  return indent + broken(code, indent, indent.length, 0);
}

/** `used` and `following` are the columns before and after the code on its line. */
function broken(code: Code, indent: string, used: number, following: number): string {
  if (typeof code === 'string' || used + flat(code).length + following <= WIDTH) return flat(code);
  if ('head' in code) return `${code.head}\n${layOut(code.rest, `${indent}  `)}`;
  if (!isRow(code)) {
    const lines = code.items.map((item) => layOut([item, ','], `${indent}  `));
    return lines.length === 0 ? flat(code) : [code.open, ...lines, indent + code.close].join('\n');
  }
  // Only the last piece that can be broken is.
  const last = code.findLastIndex(canBreak);
  if (last < 0) return flat(code);
  const [head, tail] = [flat(code.slice(0, last)), flat(code.slice(last + 1))];
  return head + broken(code[last] ?? '', indent, used + head.length, following + tail.length) + tail;
}

function canBreak(code: Code): boolean {
  return typeof code !== 'string' && (!isRow(code) || code.some(canBreak));
}

function escaped(text: string, special: RegExp): string {
  return text.replace(special, '\\$&').replace(UNPRINTABLE, (char) => `\\u{${char.codePointAt(0)?.toString(16)}}`);
}

export function quoted(text: string): string {
  return `'${escaped(text, /['\\]/g)}'`;
}

/** The text as a part of a template literal. */
export function inTemplate(text: string): string {
  return escaped(text, /[`\\$]/g);
}

/** In an object literal, a plain `__proto__` would set the prototype instead of a field. */
export function keyCode(name: string): string {
  if (name === '__proto__') return `[${quoted(name)}]`;
  return IDENTIFIER.test(name) ? name : quoted(name);
}

export function accessCode(name: string | number): string {
  if (typeof name === 'number') return `[${name}]`;
  return IDENTIFIER.test(name) ? `.${name}` : `[${quoted(name)}]`;
}

/** Comment lines. Those after the first are indented by `hanging` more. */
export function comment(text: string, indent = '', hanging = ''): readonly string[] {
  const lines = wrap(printable(text), WIDTH - `// ${indent}${hanging}`.length);
  return lines.map((line, i) => `// ${indent}${i === 0 ? '' : hanging}${line}`);
}
