import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Document, Pair, YAMLMap } from 'yaml';
import { isSecretFileName, isSecretName, PasswordList, STAND_IN } from '../../../../src/internal.js';
import type { Environment } from '../../engine/address.js';
import { entriesIn, textOf } from '../read/env-file.js';
import { yaml } from '../read/packages.js';

export interface UserFile {
  readonly path: string;
  readonly kind: 'compose' | 'env' | 'secret' | 'other';
  /** Set for a part of a build context. */
  readonly isSource?: true;
}

export interface PublicFile extends UserFile {
  /** Undefined if the file cannot be published. */
  readonly text?: string;
  readonly encoding?: 'latin1';
  /** Why the reader must supply or complete it. */
  readonly lack?: string;
}

const MAX_BYTES = 2 ** 20;
const SCRIPT = /\.([mc]?[jt]s|py|rb|go|java)$/;
const SETTINGS = /\.(sh|sql|conf|cnf|cfg|ini|toml|ya?ml|json|env|xml|properties)$/;
const YAML_OR_JSON = /\.(ya?ml|json)$/;
const ENV_FILE = /\.env(\.|$)/;
const KEY_FILE = /\.(pem|key)$/;

/** Any but tabs and line breaks. */
const CONTROL_CHARACTER = /(?![\t-\r])\p{Cc}/u;
const LONE_CARRIAGE_RETURN = /\r(?!\n)/g;
/** JSON with such comments is not valid, although YAML may accept it. */
const C_STYLE_COMMENT = /^\s*\/[/*]/m;
const VARIABLE = /\$\{?(\w+)/g;
/** One word of base64 or hex, which may be broken into long lines. */
const ENCODED_KEY = /^([\w+/=-]{20,}\s+)*[\w+/=-]+$/;
const MIN_KEY_LENGTH = 16;
/** Signs of more than a password: several lines, fields as in `.pgpass`, or a setting. */
const STRUCTURE = /\n|:.*:|\s[>=]/;
const TRIMMED_TEXT = /\S([^]*\S)?/;
const HASH_SETTING = /password_?hash/i;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY[^]*?(-----END [A-Z ]*-----|$)/g;
/** Those of crypt, PostgreSQL, MySQL and Redis. */
const HASH =
  /(\$+(2[aby]|[156y]|apr1)|SCRAM-SHA-256)\$[\w$./+=:]{20,}|\bmd5[\da-f]{32}|\*[\dA-F]{40}|(?<= )#[\da-f]{64}/g;

/**
 * Copies files and variables with STAND_IN in place of every password, so that servers and clients still agree. Env
 * files keep only the variables in `used`. `scrub` replaces the same passwords, and those in `options`, in any text.
 */
export function publicCopies(
  originals: readonly UserFile[],
  used: readonly string[],
  environment: Environment,
  options: object = {},
) {
  const list = new PasswordList();
  for (const [name, value = ''] of Object.entries(environment)) list.addSetting(name, value);
  addYaml(JSON.stringify(options), list);
  const parts = originals.map((file) => learn(readFile(file), used, list));
  const scrub = list.replacer();
  const files = parts.map((file) => scrubbed(file, scrub));
  const variables = Object.entries(environment).map(([name, value = '']) => {
    const shown = scrub(`${name}=${value.replace(PRIVATE_KEY, 'REMOVED')}`);
    return [name, shown.slice(shown.indexOf('=') + 1)] as const;
  });
  return { files, variables: Object.fromEntries(variables), scrub, list };
}

function readFile(file: UserFile): PublicFile {
  try {
    const stats = statSync(file.path);
    if (!stats.isFile() || stats.size > MAX_BYTES) return { ...file, lack: 'it is not a file of at most 1 MiB' };
    const bytes = readFileSync(file.path);
    const text = textOf(file.path);
    if (CONTROL_CHARACTER.test(text)) return { ...file, lack: 'it is binary, and may contain a key' };
    if (isUtf8(bytes) || bytes.includes(0)) return { ...file, text };
    return { ...file, text: bytes.toString('latin1'), encoding: 'latin1' };
  } catch {
    return { ...file, lack: 'it is missing or unreadable' };
  }
}

/** Adds the passwords of a file to the list, and returns as much of the file as may be published. */
function learn(file: PublicFile, used: readonly string[], list: PasswordList): PublicFile {
  const { path, kind, text } = file;
  if (text === undefined || text.trim() === '') return file;
  if (kind === 'env' || (kind === 'other' && ENV_FILE.test(basename(path))))
    return learnEnvFile(file, text, used, list);
  if (KEY_FILE.test(path) && text.includes('PRIVATE KEY')) return { path, kind, lack: 'it is a private key' };
  const isSecretFile = kind === 'secret' || isKey(text) || (kind === 'other' && hasSecretName(path));
  if (isSecretFile) return learnSecretFile(file, text, list);
  learnSettings(file, text, list);
  return file;
}

function learnEnvFile(file: PublicFile, text: string, used: readonly string[], list: PasswordList): PublicFile {
  const lines = text.replace(LONE_CARRIAGE_RETURN, '\n');
  for (const { key, value, isExpanded } of entriesIn(lines)) list.addSetting(key, value, isExpanded);
  if (file.kind !== 'env') return file;
  return { ...file, text: onlyUsed(lines, used) };
}

/** A file with a single secret gets the stand-in. One with several cannot be published. */
function learnSecretFile(file: PublicFile, text: string, list: PasswordList): PublicFile {
  list.addText(text);
  const hasSeveral = !isKey(text) && STRUCTURE.test(text.trim());
  if (hasSeveral) return { path: file.path, kind: file.kind, lack: 'it is a file of secrets' };
  list.addPassword(text);
  return { ...file, text: text.replace(TRIMMED_TEXT, STAND_IN) };
}

function learnSettings({ path, kind }: UserFile, text: string, list: PasswordList): void {
  const mayBeYaml = kind === 'compose' || YAML_OR_JSON.test(path);
  const isParsed = mayBeYaml ? addYaml(text, list) : false;
  if (SCRIPT.test(path)) list.addCode(text);
  else if (!isParsed || C_STYLE_COMMENT.test(text)) list.addText(text);
}

const isKey = (text: string): boolean => ENCODED_KEY.test(text.trim()) && text.trim().length >= MIN_KEY_LENGTH;

function hasSecretName(path: string): boolean {
  const name = basename(path, '.txt');
  if (SCRIPT.test(name) || SETTINGS.test(name)) return false;
  return isSecretFileName(name);
}

/** An env file often has the keys of a whole application, also in its comments. */
function onlyUsed(text: string, used: readonly string[]): string {
  const lines = text.split('\n');
  const referred = [...text.matchAll(VARIABLE)].map(([, name]) => name);
  return entriesIn(text)
    .filter(({ key, value }) => used.includes(key || value) || referred.includes(key))
    .map(({ line, value }) => `${lines.slice(line - 1, line - 1 + value.split('\n').length).join('\n')}\n`)
    .join('');
}

/** Returns whether all of the text could be parsed. */
function addYaml(text: string, list: PasswordList): boolean {
  const documents = yaml().parseAllDocuments(text, { logLevel: 'silent', uniqueKeys: false });
  for (const document of documents) {
    yaml().visit(document, {
      Pair: (_, pair) => addPair(pair, document, list),
      Seq: (_, { items }) => list.addWords(items.map((item) => wordOf(item, document))),
    });
  }
  return documents.every(({ errors, contents }) => errors.length === 0 && !yaml().isScalar(contents));
}

function addPair({ key, value }: Pair, document: Document, list: PasswordList): void {
  const name = wordOf(key, document);
  if (yaml().isMap(value)) list.addName(name);
  else if (name === 'image') list.addName(wordOf(value, document));
  // An anchor holds a password in the same way as a variable.
  if (yaml().isAlias(value) && isSecretName(name)) list.addSetting(name, `\${${value.source}}`, true);
  for (const item of valuesUnder(name, value)) list.addSetting(name, wordOf(item, document), true);
  if (name === 'secrets' && yaml().isMap(value)) addSecretVariables(value, document, list);
}

/** The items of a list count only under the name of a password. The `secrets` of a service are only names. */
function valuesUnder(name: string, value: unknown): readonly unknown[] {
  if (!yaml().isSeq(value) || name === 'secrets') return [value];
  return isSecretName(name) ? value.items : [];
}

/** A secret of the project may take its content from a variable. */
function addSecretVariables(secrets: YAMLMap, document: Document, list: PasswordList): void {
  for (const { value: secret } of secrets.items) {
    if (yaml().isMap(secret))
      list.addSetting('secret', `\${${wordOf(secret.get('environment', true), document)}}`, true);
  }
}

/** The text of a scalar, or of the one that an alias stands for. Anything else has none. */
function wordOf(node: unknown, document: Document): string {
  const target = yaml().isAlias(node) ? node.resolve(document) : node;
  return yaml().isScalar(target) && target.value !== null ? (target.source ?? '') : '';
}

/** Replaces the passwords, and removes the keys and hashes, for which there is no stand-in. */
function scrubbed(file: PublicFile, scrub: (text: string) => string): PublicFile {
  if (file.text === undefined) return file;
  const text = file.text.replace(PRIVATE_KEY, 'REMOVED').replace(HASH, 'REMOVED');
  const copy = { ...file, text: PasswordList.scrubComments(scrub(text)) };
  const isWhole = text === file.text && !HASH_SETTING.test(text);
  return isWhole ? copy : { ...copy, lack: 'a private key or the hash of a password was removed from it' };
}
