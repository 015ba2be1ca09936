import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { isNamingKey, looksRandom } from '../../src/secrets/fields.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { isSecretFileName } from '../../src/secrets/names.js';
import { PasswordList } from '../../src/secrets/password-list.js';
import { secretsIn } from '../../src/secrets/search.js';
import { keysInCode } from '../../src/secrets/tokens.js';
import { MEBIBYTE } from '../../src/text-file.js';
import { importsOf } from './imports.js';

const CODE = /\.([mc]?[jt]s|py)$/;
const SETTINGS = /\.(conf|cnf|cfg|ini|toml|ya?ml|env|json|properties)$|(^|[/\\])\.env\.[\w.]+$/;
const SECRETS_FOLDER = /[/\\]\.?secrets[/\\][^/\\]+$/;
/** A store may keep each key in a file. */
const DATA_FILE = /^keys?(?![a-z])|\.log$/i;
const NAMED_STRING = /\b(\w{1,60})["']?(?::| =) ?["'`]([^"'`\n]{1,60})/g;
/** A generated value has both cases, or is long and hexadecimal. A name such as `postgres-17.2` has neither. */
const GENERATED = /^(?=.*[a-z])(?=.*[A-Z])[^./]+$|^[\da-f]{32,}$/;

/** Learns the passwords in a user's module, in the modules that it imports, and in the files that they name. */
export function learnSecretsOfModule(path: string): void {
  try {
    const { files, used } = importsOf([path]);
    knownSecrets().addNames(files);
    learnGeneratedValues(used.map((name) => process.env[name] ?? ''));
    for (const file of files) learnSecretsOfFile(file);
  } catch {
    // The module reports a file that it cannot read.
  }
}

/** Whether a file has settings, or is named like a secret. */
export function mayHoldSecrets(path: string): boolean {
  return SETTINGS.test(path) || (holdsOnlySecrets(path) && !CODE.test(path) && !DATA_FILE.test(basename(path)));
}

export function learnSecretsOfFile(path: string): void {
  try {
    knownSecrets().addPasswords(passwordsIn(path));
  } catch {
    // The code that loads the file reports this error.
  }
}

/** A variable that a module reads and whose value looks generated is a credential, whatever its name. */
export function learnGeneratedValues(values: readonly string[]): void {
  knownSecrets().addPasswords(values.filter((value) => looksRandom(value) && GENERATED.test(value)));
}

function passwordsIn(path: string): readonly string[] {
  // The content of a pipe is meant for another reader.
  const stats = statSync(path);
  if (!stats.isFile() || stats.size > MEBIBYTE) return [];
  const text = readFileSync(path, 'utf8');
  if (CODE.test(path)) return passwordsInCode(text);
  if (SETTINGS.test(path)) return secretsIn(text.replace(/^\s*#.*/gm, ''));
  return holdsOnlySecrets(path) ? [text] : [];
}

function holdsOnlySecrets(path: string): boolean {
  return isSecretFileName(basename(path)) || SECRETS_FOLDER.test(path);
}

function passwordsInCode(source: string): readonly string[] {
  const strings = [...source.matchAll(NAMED_STRING)];
  const names = new Set(strings.flatMap(([, name = '', value = '']) => (isNamingKey(name, value) ? value : [])));
  return [...PasswordList.inCode(source), ...keysInCode(source)].filter((found) => !names.has(found));
}
