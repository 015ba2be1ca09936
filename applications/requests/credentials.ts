/** Learns the secrets that a test and its application exchange, so that they are hidden wherever they appear again. */
import { knownSecrets } from '../../src/secrets/known.js';
import { leavesOf } from '../../src/secrets/map-data.js';
import { isSecretLeaf, LEAST_TOKEN_LENGTH } from '../../src/secrets/fields.js';
import { ROUND_ID } from '../../src/secrets/possible-tokens.js';
import { evidentIn } from '../../src/secrets/search.js';
import { fieldsIn, tokensIn } from '../../src/secrets/tokens.js';

/** The names of the headers whose values are secrets. */
const CREDENTIAL = /auth|token|key|secret|sess|sid\b|jwt|csrf|xsrf|remember|pass|credential|signature/i;
const NO_CREDENTIAL = /idempoten|cache|surrogate|authenticate|^access-control-/i;
/** The parameter is either an API key or the key of some data. The latter has the id of its round. */
const KEY_PARAMETER = /(?<=[?&]key=)[^&#\s…]{12,}/gi;
const ARGUMENT = /\b(\w+)\s*:\s*\$(\w+)/g;
/** A word or a sentence, as in `{ errors: { password: "can't be blank" } }`. It is hidden only in its own field. */
const PROSE = /^[A-Za-z][a-z']{0,10}( [a-z']+)*\.?$/;

export function learnFromHeaders(headers: Readonly<Record<string, string | readonly string[] | undefined>>): void {
  for (const [name, value] of leavesOf(headers)) {
    if (name === 'location') learnFromPath(value);
    for (const word of credentialsIn(name, value)) if (word.length >= LEAST_TOKEN_LENGTH) learn(word);
    if (/^basic /i.test(value)) learn(passwordOfBasic(value));
  }
}

function credentialsIn(header: string, value: string): readonly string[] {
  if (header === 'cookie') return value.split(';').map(valueOfCookie);
  if (header === 'set-cookie') return value.split(';', 1).map(valueOfCookie);
  return CREDENTIAL.test(header) && !NO_CREDENTIAL.test(header) ? value.split(' ') : [];
}

function valueOfCookie(pair: string): string {
  return pair.slice(pair.indexOf('=') + 1).replaceAll('"', '');
}

function passwordOfBasic(value: string): string {
  const login = Buffer.from(value.slice('basic '.length), 'base64').toString();
  const [user = '', password = ''] = login.split(/:(.*)/s);
  // Some services take their key in the place of the user.
  return password || user;
}

export function learnFromPath(path: string): void {
  learnFromText(path);
  for (const key of path.match(KEY_PARAMETER) ?? []) if (!ROUND_ID.test(key)) learn(key);
}

/** `body` is JSON data or text. */
export function learnFromBody(body: unknown): void {
  for (const [name, text, parent] of leavesOf(body)) {
    if (isSecretLeaf(text, name, parent)) learn(text);
    else if (text.length >= LEAST_TOKEN_LENGTH) learnFromText(text);
  }
}

/** A GraphQL variable is a secret if it is passed as one, as in `login(password: $p)`. */
export function learnFromVariables(documents: readonly string[], body: unknown): void {
  const variables = leavesOf(body).filter(([, , parent]) => parent === 'variables');
  for (const [, argument = '', variable] of documents.join(' ').matchAll(ARGUMENT))
    for (const [name, text] of variables) if (name === variable) learnFromBody({ [argument]: text });
}

function learnFromText(text: string): void {
  for (const span of [...evidentIn(text), ...fieldsIn(text), ...tokensIn(text)]) learn(text.slice(...span));
}

function learn(secret: string): void {
  if (PROSE.test(secret)) return;
  // A test may use the id of its round as a password, and a finding cannot be followed without that id.
  if (ROUND_ID.exec(secret)?.[0] !== secret) knownSecrets().addToken(secret);
}
