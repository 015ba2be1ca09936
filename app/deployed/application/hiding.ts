/** Keeps tokens and passwords out of the history. Rules see the same data, so different secrets must stay different. */
import { hashString } from '../../../src/random/random.js';

/** A shorter word, such as `Bearer` or the number of a fencing token, is probably ordinary data. */
const LEAST_TOKEN_LENGTH = 12;
const PASSWORD_NAME = /passw|pwd/i;
const TOKEN_NAME = /secret|token|api_?-?key|jwt/i;
/** A field of JSON, or a parameter of a form or a query, up to its value. */
const NAMED_VALUE = /"([\w-]{1,60})":"((?:[^"\\]|\\.)*)|\b([\w-]{1,60})=([^&"\s]*)/g;

/** Hides these secrets in a text, and the values that are named like one. */
export function hiddenText(text: string, secrets: readonly string[]): string {
  return withoutSecrets(text, secrets).replace(NAMED_VALUE, (whole, ...parts: (string | undefined)[]) => {
    const [name = '', value = ''] = parts[0] === undefined ? parts.slice(2) : parts;
    return whole.slice(0, whole.length - value.length) + hiddenField(name, value);
  });
}

/** Parses JSON, and hides the same in its strings. */
export function hiddenData(json: string, secrets: readonly string[]): unknown {
  return JSON.parse(json, (name, value: unknown) =>
    typeof value === 'string' ? hiddenField(name, withoutSecrets(value, secrets)) : value,
  );
}

function withoutSecrets(text: string, secrets: readonly string[]): string {
  const tokens = secrets.filter((word) => word.length >= LEAST_TOKEN_LENGTH && text.includes(word));
  return tokens.reduce((shown, token) => shown.replaceAll(token, standIn(token)), text);
}

function hiddenField(name: string, value: string): string {
  if (value === '' || value.startsWith('***')) return value;
  if (TOKEN_NAME.test(name) && value.length >= LEAST_TOKEN_LENGTH) return standIn(value);
  // Even a hash would give a short password away.
  return PASSWORD_NAME.test(name) ? '***' : value;
}

function standIn(token: string): string {
  return `***${hashString(token).toString(36)}`;
}
