import { evidentLoginsIn, webhooksIn } from './addresses.js';
import { isSecretName } from './names.js';
import type { Span } from './span.js';

// Every repetition that can fail has a limit, which keeps the time linear.
const QUOTED = String.raw`"((?:[^"\\\n]|\\.){1,512})"|'((?:[^'\\\n]|''|\\.){1,512})'|\\"([^"\\\n]{1,512})\\"`;
const VALUE = String.raw`(?:${QUOTED}|["']?([^\s"'\\&;,]{1,512}))`;
/** What says that the next word is a password, other than a name. */
const PREFIXES = [
  /auth-pass \S{1,80} /,
  /-cli\b.{0,200} -a /,
  /\b(?:mysql|mariadb).{0,200} -p/,
  /\bmongo.{0,200} -p /,
  /\s(?:-u|--user)[ =]["']?[\w.@-]{1,80}:/,
  /\bon\b.{0,100} ["']?>(?![\s/&>])/,
  /(?:add_user|change_password) \S{1,80} /,
  /\buser (?:add|passwd) [\w.@-]{1,80}:/,
]
  .map(({ source }) => source)
  .join('|');
const LABELS = [
  /passw(?:or)?d(?:\\?["']?(?::|=(?!>[\s"'\\])) {0,80}| {1,80}(?='))/,
  /identified (?:with \w{1,40} )?by {1,80}/,
  /(?:requirepass|masterauth)["']? (?=["'])|--(?:requirepass|masterauth) /,
]
  .map(({ source }) => source)
  .join('|');
/** A switch, the start of a sentence, the next flag or a variable. */
const NO_VALUE = String.raw`(?:yes|no|true|false|null|undefined)\b|(?<=: )[a-z]{1,16} [a-z]|--|\$\{`;

/** A server tells the password that it has made up, at the end of a sentence such as "The password for root is". */
const ANNOUNCEMENT =
  String.raw`\b[Pp]assword (?:(?:is |was |has been )?(?:generated|created|set) )?` +
  String.raw`(?:(?:for|of) [^\n:]{1,60}(?::| is:?)|is:?|to:) `;
/** The last word of a line, if it has both cases and is no plain word. */
const GENERATED = String.raw`(?=\S{0,64}[a-z])(?=\S{0,64}[A-Z])(?=\S{1,64}[^a-z\s])(\S{8,64})(?=\r?$)`;
/** The header with any scheme, up to its credentials, which may have a name as in `Token token="…"`. */
const ANY_SCHEME = String.raw`\bauthorization\\?["']?(?::|=| ?=>) ?\\?["']?[a-z][\w-]{1,30} (?:\w{1,20}=\\?["']?)?`;
/** Only a digit tells a token from the next word of a sentence. */
const TOKEN = String.raw`(?=[\w+/.~:-]{0,80}\d)([\w+/.~:-]{12,}=*)`;

/** Passwords that can be recognized in any text, including those that a server generates and prints. */
const EVIDENT = [
  /:\/\/[^\s:/@]{0,256}:(?!\d+[/?,"'])([^\s/]{1,512}|[^\s@"',]{1,256})@/dg,
  /\bBasic (?![A-Z]?[a-z]+\b)([\w+/]{12,}=*)/dg,
  /\bBearer (?![A-Z]?[a-z]+\b)([\w+/.~-]{12,}=*)/dg,
  new RegExp(ANY_SCHEME + TOKEN, 'dgi'),
  new RegExp(ANNOUNCEMENT + GENERATED, 'dgm'),
  new RegExp(`(?:${LABELS})(?!${NO_VALUE})${VALUE}`, 'dgi'),
];
/** Each of those needs one of these. Most texts have none, and the patterns take milliseconds to compile. */
const EVIDENT_HINT = /@|basic |bearer |authorization|passw|identified |requirepass|masterauth/i;
const NAME = /(?<![\w$.-])(?<!\$\{)([\w.-]{1,80})\\?["']?([ \t]{0,9}[:=][ \t]{0,9}|[ \t]{1,9})/g;
const AFTER_PREFIX = new RegExp(`(?:${PREFIXES})`, 'g');
const VALUE_HERE = new RegExp(`(?!-)${VALUE}`, 'dy');
const WORD_HERE = /[^\s"']\S{0,512}/y;
const NAME_BEFORE = /(?<=([\w.-]{1,80})\\?["']?( is:? |[ \t]{0,9}(?:=>|[:=,])[ \t]{0,9}|[ \t]{1,9})\\?["'`<[(]?)/y;
const PREFIX_BEFORE = new RegExp(
  String.raw`(?<=(?:${PREFIXES}|\bAUTH"? \S{1,80} |'AUTH', with args beginning with: |://(?=[^\s/@]{1,512}@))\\?["']?)`,
  'y',
);
/** A number that follows in the same line as a word about logins, and is neither a port nor part of a date or time. */
const PIN_HERE =
  /(?=\d{4,8}(?![:.-]?\d))(?<![\w\]][:.-]|port )(?<=\b(?:pin|pass|pwd|secret|auth|log ?in|credential).{0,60})/iy;

export function evidentIn(text: string): Span[] {
  // A search is much cheaper than `matchAll`, which copies its pattern.
  const present = EVIDENT_HINT.test(text) ? EVIDENT.filter((pattern) => text.search(pattern) >= 0) : [];
  const labeled = present.flatMap((pattern) => [...text.matchAll(pattern)].map(groupOf));
  return [...labeled, ...evidentLoginsIn(text), ...webhooksIn(text)];
}

/** The passwords in a command line, script or configuration file. */
export function secretsIn(text: string): string[] {
  const named = [...text.matchAll(NAME)].filter(namesPassword);
  // Each prefix has white space.
  const prefixed = /\s/.test(text) ? text.matchAll(AFTER_PREFIX) : [];
  const starts = [...named, ...prefixed].map((match) => match.index + match[0].length);
  const values = starts.flatMap((start) => {
    const value = matchAt(VALUE_HERE, text, start);
    if (value === null) return [];
    // Whether punctuation ends an unquoted password depends on the file's syntax.
    return [text.slice(...groupOf(value)), matchAt(WORD_HERE, text, start)?.[0] ?? []].flat();
  });
  return [...evidentIn(text).map((span) => text.slice(...span)), ...values].flatMap((value) => [
    ...new Set([value, value.replace(/\\(.)|'(')/g, '$1$2')]),
  ]);
}

function namesPassword({ 1: name = '', 2: separator = '', 0: all, index, input }: RegExpExecArray): boolean {
  if (!isPasswordLabel(name) || /^-*(no|skip|ask)-|^auth-pass$/.test(name)) return false;
  // In a sentence, the word after "password" is none.
  return (
    /[:=]/.test(separator) ||
    /^-|[a-z_.-](pass|auth)|^(REQUIREPASS|MASTERAUTH)$/.test(name) ||
    /["']/.test(input[index + all.length] ?? '') ||
    /(^|\n)[ \t]*$/.test(input.slice(Math.max(0, index - 20), index))
  );
}

/** In the log of a database, a key is data. */
export function isPasswordLabel(name: string): boolean {
  return !/^(keys?|--keys)$/i.test(name) && isSecretName(name);
}

/** Whether the text before this position says that a password follows. */
export function standsAsPassword(text: string, position: number): boolean {
  const [, name = '', separator = ''] = matchAt(NAME_BEFORE, text, position) ?? [];
  if (isPasswordLabel(name) && (/[:=]/.test(separator) || /^-|pass|pwd|secret|auth/i.test(name)))
    return !separator.includes(',') || name.startsWith('-') || name === 'AUTH';
  return [PREFIX_BEFORE, PIN_HERE].some((pattern) => matchAt(pattern, text, position) !== null);
}

function matchAt(sticky: RegExp, text: string, position: number): RegExpExecArray | null {
  sticky.lastIndex = position;
  return sticky.exec(text);
}

/** The span of the group that matched. */
function groupOf({ indices }: RegExpExecArray): Span {
  return indices?.slice(1).find(Boolean) ?? [0, 0];
}
