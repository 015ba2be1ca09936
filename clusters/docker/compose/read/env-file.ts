import { readFileSync, statSync } from 'node:fs';
import { decodeLeniently, isSecretName } from '../../../../src/internal.js';

/** A setting of `.env` or an `env_file`. */
export interface Entry {
  readonly line: number;
  /** Empty if the line does not begin with a name. */
  readonly key: string;
  /** As it is written, without its quotes. */
  readonly value: string;
  readonly quote?: string | undefined;
  /** Whether Compose replaces the variables in the value. */
  readonly isExpanded: boolean;
  /** Why Compose cannot read it, and the remedy. Neither quotes the value. */
  readonly mistake?: readonly [what: string, remedy: string] | undefined;
}

const QUOTED = String.raw`"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'`;
const KEY = String.raw`[\w.[\]-]+`;
/** Another setting may follow a quoted value in the same line. Only a line feed ends a line. */
const REST = String.raw`(?:(?<=["'])(?=[ \t]+${KEY}=)|([^\n]*))`;
/** Matches a comment, or captures the key, the quoted value and the rest of the line, or a line that is no setting. */
const ENTRY = new RegExp(
  String.raw`#[^\n]*|(?:export[ \t]+)?(${KEY})[ \t]*[=:](?:[ \t]*(${QUOTED}))?${REST}|(\S[^\n]*)`,
  'g',
);
/** A `#` belongs to the value if it comes first, or follows anything but a space. */
const COMMENT = / #.*/s;
const BLANK_OR_COMMENT = /^\s*(#|$)/;
/** A `${` that is not followed by a name and a closing brace. */
const BROKEN_VARIABLE = /\$\{(?![A-Za-z_]\w*(\}|:?[-+?].*\}))/;
const ESCAPED_DOLLAR = /\$\$|\\\$/g;
/** A name without a value takes that of the environment. */
const ONLY_NAME = /^(export\s+)?[\w.[\]-]+\s*$/;
/** A name such as DB_PASSWORD in the syntax of cmd, PowerShell, YAML or JSON. */
const FOREIGN_SETTING = /^(?:set |\$env:|- |\{? ?")?([A-Z][A-Z\d]*(?:_[A-Z\d]+)+)\b/i;
export const QUOTE_IT = 'Put the value in single quotes, so that Compose takes every character as it is.';

/** Returns nothing for a file that cannot be read, and leaves that error to Compose. */
export function textOf(path: string): string {
  try {
    // Reading a pipe would take its text away from Compose.
    if (!statSync(path).isFile()) return '';
    return decodeLeniently(readFileSync(path));
  } catch {
    return '';
  }
}

export function entriesIn(text: string): Entry[] {
  let line = 1;
  let counted = 0;
  const matches = [...text.matchAll(ENTRY)].filter(([match]) => !match.startsWith('#'));
  return matches.map(({ 1: key, 2: quoted, 3: rest = '', 4: other = '', index }) => {
    line += text.slice(counted, index).split('\n').length - 1;
    counted = index;
    if (key === undefined)
      return { line, key: '', value: other.trimEnd(), isExpanded: false, mistake: strayLine(other) };
    const value = quoted?.slice(1, -1) ?? rest.trimStart().replace(COMMENT, '').trimEnd();
    const quote = quoted?.[0];
    const isExpanded = quote !== "'";
    return { line, key, value, quote, isExpanded, mistake: mistakeIn(key, quoted, rest, isExpanded ? value : '') };
  });
}

function mistakeIn(key: string, quoted: string | undefined, rest: string, expanded: string): Entry['mistake'] {
  const hasRest = !BLANK_OR_COMMENT.test(rest);
  // An open quote ends at the next one, which usually opens a later value.
  const isUnclosed = quoted === undefined ? /^\s*["']/.test(rest) : hasRest && quoted.includes('\n');
  if (isUnclosed) return [`the value of ${key} has no closing quote`, 'Add the quote at the end of the value.'];
  if (quoted !== undefined && hasRest)
    return [`the value of ${key} goes on after its closing quote`, 'Enclose the value in the other kind of quotes.'];
  if (BROKEN_VARIABLE.test(expanded.replace(ESCAPED_DOLLAR, '')))
    return [`the value of ${key} has a \${ that does not form a variable`, QUOTE_IT];
  return undefined;
}

/** The line may be the rest of a password, so only a word that is clearly a name is repeated. */
function strayLine(text: string): Entry['mistake'] {
  if (ONLY_NAME.test(text)) return undefined;
  const name = FOREIGN_SETTING.exec(text)?.[1] ?? '';
  const what = isSecretName(name) ? `the setting of ${name}` : 'it';
  return [`${what} does not have the form NAME=value`, 'Keep each setting on one line, and begin comments with #.'];
}

/** The values that an env file sets, by name and as they are written. Empty if the file cannot be read. */
export function valuesIn(path: string): ReadonlyMap<string, string> {
  const settings = entriesIn(textOf(path)).filter(({ key }) => key !== '');
  return new Map(settings.map(({ key, value }) => [key, value]));
}
