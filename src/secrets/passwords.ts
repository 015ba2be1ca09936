import { unescape } from 'node:querystring';
import { isOrdinary, isSecretName } from './names.js';
import { evidentIn, secretsIn, standsAsPassword } from './search.js';
import type { Span } from './span.js';

export const HIDDEN = '***';
/** The values of switches such as ALLOW_EMPTY_PASSWORD, and the paths in variables such as TLS_KEY. */
export const NO_PASSWORD =
  /^(yes|no|true|false|on|off|\/(run|etc|var|opt|tmp)\/\S+|\.?\/\S+\.(pem|key|crt|json|txt)|)$/i;
/** A shorter password is hidden only as a whole word, because it may be part of many others. */
export const LONG_PASSWORD = 9;
/** A pattern for all of a longer one might be too large to compile. */
const PIECES = /.{1,400}(?:.{1,100}$)?/g;
/** A word may also begin after -p, or after an escape such as \n, %3A or that of a color. */
const WORD_START = String.raw`(?<=^|\W|-p|\\[nrt]|%[\dA-F]{2}|\[[\d;]{1,12}m)`;
/** A number may touch letters, but is no fraction. */
const AROUND_NUMBER = [String.raw`(?:${WORD_START}|(?<!\d))(?<!\d\.)`, String.raw`(?!\d)`] as const;
/** One character of an escaped quote or backslash. */
const QUOTE = String.raw`(?:["'\\]|%2[27]|%5[Cc]|(?<=\\)(?:u00|x)2[27]|&(?:quot|apos|#3[49]|#x2[27]);)`;
const NAME_VARIABLE = /(^|_|PG)(USER|USERNAME|DB|DATABASE|DBNAME|NAME|HOST|HOSTNAME|VHOST|SCOPE)$/i;

export interface Program {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly commands: readonly (readonly string[])[];
  /** Those of its service, host and image. */
  readonly names?: readonly string[];
}

/**
 * Returns a function that hides the passwords in these programs' environments and commands, and those in `more`. A
 * small number, a common word or the name of a user, database or program is hidden only where it stands as a password.
 */
export function redactor(programs: readonly Program[], more: readonly string[] = []): (text: string) => string {
  const find = finderOf([...programs.flatMap(secretsOf), ...more], programs.flatMap(namesOf));
  return (text) => replaceSpans(text, [...find(text), ...evidentIn(text)], () => HIDDEN);
}

/** Returns a function that finds these passwords in any form. `stands` decides about those that are also words. */
export function finderOf(passwords: readonly string[], knownNames: readonly string[], stands = standsAsPassword) {
  const names = new Set(knownNames.flatMap((name) => [name, ...name.split(/[^a-z\d]+/i)]));
  const secrets = passwords
    .flatMap((secret) => [secret, unescape(secret)])
    .flatMap((secret) => secret.split('\n'))
    .map((secret) => secret.trim())
    .filter((secret) => !NO_PASSWORD.test(secret))
    .flatMap((secret) => secret.match(PIECES) ?? []);
  const known = [...new Set(secrets)].map((secret) => {
    const isEverywhere = !isOrdinary(secret) && !names.has(secret);
    const isWord = !isEverywhere || secret.length < LONG_PASSWORD || /^\d+$/.test(secret);
    const [before, after] = isEverywhere && /^\d+$/.test(secret) ? AROUND_NUMBER : aroundWord(secret);
    const pattern = new RegExp(isWord ? before + formsOf(secret) + after : formsOf(secret), 'g');
    // No escaping changes letters and digits, and a search for them is much cheaper than the pattern.
    const [anchor = ''] = secret.split(/[^A-Za-z\d]+/).sort((a, b) => b.length - a.length);
    return { isEverywhere, pattern, anchor };
  });
  return (text: string): Span[] => {
    const spans: Span[] = [];
    for (const { anchor, pattern, isEverywhere } of known) {
      // `matchAll` copies its pattern, which costs more than the search.
      if (!text.includes(anchor) || text.search(pattern) < 0) continue;
      for (const { index, 0: found } of text.matchAll(pattern))
        if (isEverywhere || stands(text, index)) spans.push([index, index + found.length]);
    }
    return spans;
  };
}

function aroundWord(secret: string): readonly [before: string, after: string] {
  return [/^\w/.test(secret) ? WORD_START : '', /\w$/.test(secret) ? '(?!\\w)' : ''];
}

/** A pattern for a text, however its punctuation is escaped: as in URLs, JSON, SQL, HTML or a shell. */
function formsOf(secret: string): string {
  return secret.replace(/(["'\\]+)|[^A-Za-z\d]/gu, (found, quotes: string | undefined, at: number) => {
    if (quotes !== undefined) {
      const run = `${QUOTE}{${quotes.length},${6 * quotes.length}}`;
      // At either end of the password, the longest match would take the quotes around it too.
      if (at === 0) return String.raw`\\{0,7}${QUOTE}{${quotes.length}}`;
      if (at + quotes.length < secret.length) return run;
      return quotes.endsWith('\\') ? String.raw`${run}?\\{0,7}` : String.raw`${run}?(?<!\\)`;
    }
    const units = found.split('').map((unit) => unit.charCodeAt(0).toString(16).padStart(4, '0'));
    const bytes = [...Buffer.from(found)].map((byte) => byte.toString(16).padStart(2, '0'));
    const anyCase = (hex: string): string => hex.replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
    const forms = [
      String.raw`\\{0,2}` + units.map((unit) => `\\u${unit}`).join(''),
      units.map((unit) => String.raw`\\{1,2}u${anyCase(unit)}`).join(''),
      bytes.map((byte) => String.raw`(?:%|\\{1,2}x)${anyCase(byte)}`).join(''),
    ];
    // A message may have been wrapped at a space.
    const other = { ' ': '\\+|\\n {0,40}', '&': '&amp;', '<': '&lt;', '>': '&gt;', $: '\\$\\$' }[found];
    return `(?:${[other ?? [], forms].flat().join('|')})`;
  });
}

/** Spans that touch or overlap are replaced as one. */
export function replaceSpans(text: string, spans: Span[], replace: (secret: string) => string): string {
  if (spans.length === 0) return text;
  let result = '';
  let done = 0;
  for (const [start, end] of merged(spans)) {
    result += text.slice(done, start) + replace(text.slice(start, end));
    done = end;
  }
  return result + text.slice(done);
}

export function merged(spans: Span[]): Span[] {
  const all: [number, number][] = [];
  for (const [start, end] of spans.sort(([a], [b]) => a - b)) {
    const last = all.at(-1);
    if (last === undefined || start > last[1]) all.push([start, end]);
    else last[1] = Math.max(last[1], end);
  }
  return all;
}

export function namesOf({ env, commands, names = [] }: Program): string[] {
  return [
    ...names,
    ...commands.flatMap(([program = '']) => /^[\w./-]+$/.exec(program) ?? []),
    ...Object.entries(env).flatMap(([name, value = '']) =>
      NAME_VARIABLE.test(name) && !isSecretName(name) && /^[\w.-]+$/.test(value) ? value : [],
    ),
  ];
}

export function secretsOf({ env, commands }: Program): string[] {
  // The quotes keep a password with spaces or punctuation whole if it is an argument of its own.
  const quoted = (word: string): string =>
    word.replace(
      /^(--?[\w.-]+=|-p|-.*|>|)(.*)$/s,
      (_, flag: string, rest: string) => flag + (rest && JSON.stringify(rest)),
    );
  const inCommands = commands
    .flatMap((argv) => [...argv, argv.join(' '), argv.map(quoted).join(' ')])
    .flatMap(secretsIn)
    // A script may only refer to its password.
    .flatMap((secret) => env[/^\$\{?(\w+)\}?$/.exec(secret)?.[1] ?? ''] ?? (/^\$[({]/.test(secret) ? [] : secret));
  const inVariables = Object.entries(env).flatMap(([name, value = '']) => {
    if (!isSecretName(name)) return secretsIn(value);
    // Such as NEO4J_AUTH=user/password.
    const afterUser = /(AUTH|CREDENTIALS)$/.test(name) ? /^[\w.@-]+[:/](.+)/.exec(value)?.[1] : undefined;
    return [value, afterUser ?? '', ...secretsIn(value)];
  });
  return [...inVariables, ...inCommands];
}
