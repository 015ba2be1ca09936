import { readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { knownSecrets } from '../../src/secrets/known.js';
import { isSecretFileName } from '../../src/secrets/names.js';
import { PasswordList } from '../../src/secrets/password-list.js';
import { secretsIn } from '../../src/secrets/search.js';
import { keysInCode } from '../../src/secrets/tokens.js';
import { MEBIBYTE } from '../../src/text-file.js';
import { importsOf } from './imports.js';

const CODE = /\.([mc]?[jt]s|py)$/;
const SETTINGS = /\.(conf|cnf|cfg|ini|toml|ya?ml|env|json|properties)$/;
/** The fixed start of a computed value, as in `idempotencyKey: 'order-' + n`. */
const PREFIX = /^[a-z]+[-_:/]$/i;

/** Learns the passwords in a user's module, in the modules that it imports, and in the files that they name. */
export function learnSecretsOfModule(path: string): void {
  try {
    const { files } = importsOf([path]);
    knownSecrets().addNames(files);
    for (const file of files) knownSecrets().addPasswords(passwordsIn(file));
  } catch {
    // The module reports a file that it cannot read.
  }
}

function passwordsIn(path: string): readonly string[] {
  if (statSync(path).size > MEBIBYTE) return [];
  const text = readFileSync(path, 'utf8');
  if (CODE.test(path))
    return [...PasswordList.inCode(text), ...keysInCode(text)].filter((found) => !PREFIX.test(found));
  if (SETTINGS.test(path)) return secretsIn(text.replace(/^\s*#.*/gm, ''));
  return isSecretFileName(basename(path)) ? [text] : [];
}
