import { isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { isAlias, isMap, isScalar, isSeq, parseAllDocuments, visit } from 'yaml';
import { PasswordList, STAND_IN } from '../../../shared/password-list.js';
import { isSecretName } from '../../../shared/secret-names.js';
import type { Environment } from '../../engine/address.js';
import { entriesIn, textOf } from '../read/env-file.js';

export { STAND_IN };

export interface UserFile {
  readonly path: string;
  readonly kind: 'compose' | 'env' | 'secret' | 'other';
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
  const read = originals.map((file) => learn(readFile(file), used, list));
  const scrub = list.replacer();
  const files = read.map((file): PublicFile => {
    if (file.text === undefined) return file;
    const text = file.text.replace(PRIVATE_KEY, 'REMOVED').replace(HASH, 'REMOVED');
    const isWhole = text === file.text && !/password_?hash/i.test(text);
    const lack = 'a private key or the hash of a password was removed from it';
    return { ...file, text: PasswordList.scrubComments(scrub(text)), ...(!isWhole && { lack }) };
  });
  const variables = Object.entries(environment).map(([name, value = '']) => {
    const shown = scrub(`${name}=${value.replace(PRIVATE_KEY, 'REMOVED')}`);
    return [name, shown.slice(shown.indexOf('=') + 1)] as const;
  });
  return { files, variables: Object.fromEntries(variables), scrub };
}

function readFile(file: UserFile): PublicFile {
  try {
    const stats = statSync(file.path);
    if (!stats.isFile() || stats.size > MAX_BYTES) return { ...file, lack: 'it is not a file of at most 1 MiB' };
    const [bytes, text] = [readFileSync(file.path), textOf(file.path)];
    if (/(?![\t-\r])\p{Cc}/u.test(text)) return { ...file, lack: 'it is binary, and may contain a key' };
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
  if (kind === 'env' || (kind === 'other' && /\.env(\.|$)/.test(basename(path)))) {
    for (const { key, value, isExpanded } of entriesIn(text)) list.addSetting(key, value, isExpanded);
    return kind === 'env' ? { ...file, text: onlyUsed(text.replace(/\r(?!\n)/g, '\n'), used) } : file;
  }
  if (/\.(pem|key)$/.test(path) && text.includes('PRIVATE KEY')) return { path, kind, lack: 'it is a private key' };
  const isKey = /^([\w+/=-]{20,}\s+)*[\w+/=-]+$/.test(text.trim()) && text.trim().length >= 16;
  if (kind === 'secret' || isKey || (kind === 'other' && hasSecretName(path))) {
    list.addText(text);
    if (!isKey && /\n|:.*:|\s[>=]/.test(text.trim())) return { path, kind, lack: 'it is a file of secrets' };
    list.addPassword(text);
    return { ...file, text: text.replace(/\S([^]*\S)?/, STAND_IN) };
  }
  const isParsed = (kind === 'compose' || /\.(ya?ml|json)$/.test(path)) && addYaml(text, list);
  if (SCRIPT.test(path)) list.addCode(text);
  else if (!isParsed || /^\s*\/[/*]/m.test(text)) list.addText(text);
  return file;
}

function hasSecretName(path: string): boolean {
  const name = basename(path).replace(/[-_.]?file|\.txt$/gi, '');
  return !SCRIPT.test(name) && !SETTINGS.test(name) && (isSecretName(name) || /^(userlist|\.netrc)$/.test(name));
}

/** An env file often has the keys of a whole application, also in its comments. */
function onlyUsed(text: string, used: readonly string[]): string {
  const lines = text.split('\n');
  const referred = [...text.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name);
  return entriesIn(text)
    .filter(({ key, value }) => used.includes(key || value) || referred.includes(key))
    .map(({ line, value }) => `${lines.slice(line - 1, line - 1 + value.split('\n').length).join('\n')}\n`)
    .join('');
}

/** Returns whether all of the text could be parsed. */
function addYaml(text: string, list: PasswordList): boolean {
  const documents = parseAllDocuments(text, { logLevel: 'silent', uniqueKeys: false });
  for (const document of documents) {
    const wordOf = (node: unknown): string => {
      const target = isAlias(node) ? node.resolve(document) : node;
      return isScalar(target) && target.value !== null ? (target.source ?? '') : '';
    };
    visit(document, {
      Pair(_, { key, value }) {
        const name = wordOf(key);
        if (isMap(value)) list.addName(name);
        else if (name === 'image') list.addName(wordOf(value));
        if (isAlias(value) && isSecretName(name)) list.addSetting(name, `\${${value.source}}`, true);
        // The `secrets` of a service are only names.
        for (const item of isSeq(value) && name !== 'secrets' ? value.items : [value])
          if (item === value || isSecretName(name)) list.addSetting(name, wordOf(item), true);
        if (name === 'secrets' && isMap(value))
          for (const { value: secret } of value.items)
            if (isMap(secret)) list.addSetting('secret', `\${${wordOf(secret.get('environment', true))}}`, true);
      },
      Seq: (_, { items }) => list.addWords(items.map(wordOf)),
    });
  }
  return documents.every(({ errors, contents }) => errors.length === 0 && !isScalar(contents));
}
