/**
 * What the settings of an env file mean to Compose. The package dotenv and `util.parseEnv` differ from it in comments,
 * escapes and variables, so they would miss passwords.
 */
import type { Environment } from '../../engine/address.js';
import { entriesIn, type Entry } from './env-file.js';

type LookUp = (name: string) => string | undefined;

const ESCAPE = /\\(?:0(\d{0,3})|(.))/gs;
/** What a backslash and this character stand for in double quotes. Before any other, the backslash stays. */
const ESCAPED: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  $: '$$',
  '"': '"',
  '\\': '\\',
};
const OCTAL_BYTE = /^[0-3][0-7]{2}$/;
const NAME = String.raw`[A-Za-z_]\w*`;
/** The text after an operator, with two more levels of variables in it. */
const OPERAND = String.raw`(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*`;
const VARIABLE = new RegExp(String.raw`\$(?:\$|(${NAME})|\{(${NAME})(?:(:?[-+?])(${OPERAND}))?\})`, 'g');

/** The values that an env file sets, by name. A variable in one comes from `env`, or else from an earlier line. */
export function resolvedValuesIn(text: string, env: Environment): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const lookUp: LookUp = (name) => (Object.hasOwn(env, name) ? env[name] : undefined) ?? values.get(name);
  for (const entry of entriesIn(text)) if (entry.key !== '') values.set(entry.key, resolved(entry, lookUp));
  return values;
}

function resolved({ value, quote }: Entry, lookUp: LookUp): string {
  if (quote === "'") return value.replace(/\\./gs, (escape) => (escape === "\\'" ? "'" : escape));
  return interpolated(quote === '"' ? unescaped(value) : value, lookUp);
}

function unescaped(text: string): string {
  return text.replace(ESCAPE, (escape, digits?: string, character = '') => {
    if (digits === undefined) return ESCAPED[character as string] ?? escape;
    return OCTAL_BYTE.test(digits) ? String.fromCharCode(Number.parseInt(digits, 8)) : `\\${digits}`;
  });
}

function interpolated(text: string, lookUp: LookUp): string {
  return text.replace(VARIABLE, (_, bare?: string, braced?: string, operator?: string, operand?: string) => {
    const name = bare ?? braced;
    if (name === undefined) return '$';
    const value = lookUp(name);
    const isSet = operator?.startsWith(':') === true ? Boolean(value) : value !== undefined;
    const usesOperand = operator?.endsWith(isSet ? '+' : '-') === true;
    return usesOperand ? interpolated(operand ?? '', lookUp) : (value ?? '');
  });
}
