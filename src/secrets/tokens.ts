/** Recognizes unknown tokens and keys by their form or by the name of their field. */
import { FIELD_HINT, isSecretField, looksRandom } from './fields.js';
import type { Span } from './span.js';

/** A token may also follow an escape such as %3D or \n. */
const START = String.raw`(?<=^|[^\w-]|%[\dA-F]{2}|\\[nrt])`;
/** The prefix of each kind of token, and what follows it. */
const KINDS: readonly (readonly [prefix: string, rest: RegExp])[] = [
  // A JSON Web Token, signed or encrypted, which may have been cut short.
  ['eyJ', /[\w-]{8,}(?:(?:\.[\w-]*){1,3}\.[\w-]+|(?:\.[\w-]*){0,4}(?=…)|\.eyJ[\w-]+)/],
  // The keys of Stripe, GitHub, GitLab, Slack, Google and Amazon.
  ['[sr]k_(?:live|test)_|whsec_', /\w{10,}/],
  ['gh[pousr]_|github_pat_', /\w{30,}/],
  ['glpat-|xox[abprs]-|AIza', /[\w-]{20,}/],
  ['A[KS]IA', /[A-Z\d]{16}\b/],
];
const PRIVATE_KEY = /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[\w\s+/=\\]*(?:-----END [A-Z ]{1,32}-----)?/;
const FORMS = new RegExp(
  [...KINDS.map(([prefix, rest]) => `${START}(?:${prefix})${rest.source}`), PRIVATE_KEY.source].join('|'),
  'g',
);
/** Most texts have no token, and this pattern shows that much sooner. */
const PREFIXES = new RegExp([...KINDS.map(([prefix]) => prefix), 'PRIVATE KEY'].join('|'));

/** In the maps that Ruby, PHP, Perl, Elixir and Erlang print. Without a quote or bracket, it may begin a function. */
const ARROW = String.raw`(?:\\?["'](?:\]|>>)?|\]|(?= ?=> ?\\?["'])) ?=>\s{0,20}(?:string\(\d+\) |<<)?`;
/** The end of a name that may be a secret's, up to its value, also in XML and multipart. The group is the name. */
const LABEL = new RegExp(
  String.raw`(?:${FIELD_HINT.source})[\w-]{0,40}(?<=([\w-]{1,60}))` +
    String.raw`(?:${ARROW}|(?:\]|%5D)?(?:=(?![=>])| = |>(?=[^<\s]{1,512}</)|\\?["']?: ?|"\r\n\r\n))`,
  'gi',
);
/** A string may have lost its closing quote. The last group is a value without quotes. */
const VALUE = /"((?:[^"\\\n]|\\.){0,4096})|\\"([^"\\\n]{0,4096})|'([^'\n]{0,4096})|([^\s"'\\&;,<>]{1,4096})/dy;

/** A bare `key` is usually data, so its value must look random: long, and with both letters and digits. */
const KEY_IN_CODE = /(?<=[?&]key=|\bkey = ["'`])(?=[\w-]*\d)(?=[\w-]*[a-z])[\w-]{16,}(?=["'`&])/gi;

/** The keys and tokens in a program's source that are not labeled as passwords. */
export function keysInCode(source: string): string[] {
  const strings = fieldsIn(source).filter(([start]) => /["']/.test(source[start - 1] ?? ''));
  const tokens = strings.map((span) => source.slice(...span)).filter(looksRandom);
  return [...tokens, ...(source.match(KEY_IN_CODE) ?? [])];
}

export function tokensIn(text: string): Span[] {
  if (!PREFIXES.test(text)) return [];
  return [...text.matchAll(FORMS)].map((match) => [match.index, match.index + match[0].length]);
}

/** The values of the secret fields in JSON, in a form, in a query, or in an object that a program has printed. */
export function fieldsIn(text: string): Span[] {
  const spans: Span[] = [];
  LABEL.lastIndex = 0;
  for (let label = LABEL.exec(text); label !== null; label = LABEL.exec(text)) {
    // This is by far the commonest label in the logs of a database.
    if (label[1] === 'key') continue;
    VALUE.lastIndex = LABEL.lastIndex;
    const value = VALUE.exec(text);
    const span = value?.indices?.slice(1).find(Boolean);
    if (span === undefined || !isSecretField(label[1] ?? '', text.slice(...span))) continue;
    // After a colon or a space, an unquoted word is more often prose or code.
    const bare = value?.[4];
    const mayBeProse = /[: ]$/.test(label[0]) && !label[0].endsWith('] => ');
    if (bare !== undefined && mayBeProse && !looksRandom(bare)) continue;
    spans.push(span);
    LABEL.lastIndex = span[1];
  }
  return spans;
}
