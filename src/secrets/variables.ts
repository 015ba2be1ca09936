/** The secrets in variables that `secretsOf` misses, because they are no passwords or stand in a file. */
import { readFileSync, statSync } from 'node:fs';
import { decodeLeniently } from '../decode.js';
import { loginsInSetting } from './addresses.js';
import { isSecretField } from './fields.js';
import { isSecretName } from './names.js';
import { randomPartsOf } from './random.js';
import { tokensIn } from './tokens.js';

const MAX_FILE_BYTES = 64 * 1024;
/** Some services take their key in the place of the user. */
const KEY_IN_URL = /(?<=:\/\/)[\w-]{16,512}(?=@)/g;
/** As in ETCDCTL_USER=name:password. */
const LOGIN = /^[\w.@-]+:(.+)/;

export function tokensInVariable(name: string, value: string): string[] {
  if (isSecretField(name, value) || (/(^|_)PIN$/.test(name) && /^\d{4,}$/.test(value))) return [value];
  const password = /_(USER|LOGIN)$/.test(name) ? LOGIN.exec(value)?.[1] : undefined;
  if (password !== undefined) return [password];
  return [...tokensIn(value).map((span) => value.slice(...span)), ...(value.match(KEY_IN_URL) ?? [])];
}

/** The secrets that the name of a variable does not give away: random parts, and logins without a scheme. */
export function unnamedSecretsIn(name: string, value: string): string[] {
  // A plan stores these options, and a replay needs them.
  if (name.startsWith('FAULTLINE_')) return [];
  return [...randomPartsOf(name, value), ...loginsInSetting(value).map((span) => value.slice(...span))];
}

/** Whether a variable names a file with a secret, as DB_PASSWORD_FILE does. */
export function namesSecretFile(name: string): boolean {
  return name.endsWith('_FILE') && isSecretName(name.replace(/_FILE$/, ''));
}

/** The text of a file on this machine. It is empty for a pipe, whose content is meant for another reader. */
export function secretInFile(path: string): string {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= MAX_FILE_BYTES ? decodeLeniently(readFileSync(path)) : '';
  } catch {
    return '';
  }
}
