import { readFileSync, statSync } from 'node:fs';
import { isSecretName } from '../../../shared/secret-names.js';

/** A setting of `.env` or an `env_file`. */
export interface Entry {
  readonly line: number;
  /** Empty if the line does not begin with a name. */
  readonly key: string;
  readonly value: string;
  /** Whether Compose replaces the variables in the value. */
  readonly isExpanded: boolean;
  /** Why Compose cannot read it, and the remedy. Neither quotes the value. */
  readonly mistake?: readonly [what: string, remedy: string] | undefined;
}

const QUOTED = String.raw`"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'`;
const ENTRY = new RegExp(
  String.raw`^[ \t]*(?:(?:export[ \t]+)?([\w.[\]-]+)[ \t]*[=:][ \t]*(${QUOTED})?(.*)|([^#\s].*))`,
  'gm',
);
export const QUOTE_IT = 'Put the value in single quotes, so that Compose takes every character as it is.';

/** Returns nothing for a file that cannot be read, and leaves that error to Compose. */
export function textOf(path: string): string {
  try {
    // Reading a pipe would take its text away from Compose.
    if (!statSync(path).isFile()) return '';
    const bytes = readFileSync(path);
    return new TextDecoder({ fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)]).decode(bytes);
  } catch {
    return '';
  }
}

export function entriesIn(text: string): Entry[] {
  let [line, counted] = [1, 0];
  return [...text.matchAll(ENTRY)].map(({ 1: key, 2: quoted, 3: rest = '', 4: other = '', index }) => {
    line += text.slice(counted, index).split('\n').length - 1;
    counted = index;
    if (key === undefined) return { line, key: '', value: other, isExpanded: false, mistake: strayLine(other) };
    const value = quoted?.slice(1, -1) ?? rest.replace(/(^|\s)#.*/, '').trim();
    const isExpanded = quoted?.startsWith("'") !== true;
    return { line, key, value, isExpanded, mistake: mistakeIn(key, quoted, rest, isExpanded ? value : '') };
  });
}

function mistakeIn(key: string, quoted: string | undefined, rest: string, expanded: string): Entry['mistake'] {
  const hasRest = !/^\s*(#|$)/.test(rest);
  // An open quote ends at the next one, which usually opens a later value.
  if (quoted === undefined ? /^["']/.test(rest) : hasRest && quoted.includes('\n'))
    return [`the value of ${key} has no closing quote`, 'Add the quote at the end of the value.'];
  if (quoted !== undefined && hasRest)
    return [`the value of ${key} goes on after its closing quote`, 'Enclose the value in the other kind of quotes.'];
  if (/\$\{(?![A-Za-z_]\w*(\}|:?[-+?].*\}))/.test(expanded.replace(/\$\$|\\\$/g, '')))
    return [`the value of ${key} has a \${ that does not form a variable`, QUOTE_IT];
  return undefined;
}

/** The line may be the rest of a password, so only a word that is clearly a name is repeated. */
function strayLine(text: string): Entry['mistake'] {
  if (/^(export\s+)?[\w.[\]-]+\s*$/.test(text)) return undefined;
  const name = /^(?:set |\$env:|- |\{? ?")?([A-Z][A-Z\d]*(?:_[A-Z\d]+)+)\b/i.exec(text)?.[1] ?? '';
  const what = isSecretName(name) ? `the setting of ${name}` : 'it';
  return [`${what} does not have the form NAME=value`, 'Keep each setting on one line, and begin comments with #.'];
}
