/** Reads `--header`, and writes the headers into the draft without their secrets. */
import { andList, type CliContext } from '../../runner/index.js';
import { usageError } from '../../src/options/option-spec.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { isSecretName } from '../../src/secrets/names.js';
import { learnFromHeaders } from '../requests/credentials.js';

const EXAMPLE = 'Write it like this: --header "Authorization: Bearer $TOKEN"';
/** Any other header may hold a secret. */
const PUBLIC = /^(accept(-language)?|content-type|host|user-agent|x-forwarded-(proto|host)|x-requested-with)$/;
const SCHEME = /^(basic|bearer|token|jwt|oauth|api-?key|key|bot)( +|$)/i;
/** A shorter value may equal that of an unrelated variable, such as SHLVL. */
const LEAST_DISTINCT_LENGTH = 8;

type Environment = CliContext['environment'];

export interface Header {
  /** In lowercase. */
  readonly name: string;
  readonly value: string;
  /** Absent if the value may stand in the file. */
  readonly secret?: Secret;
}

interface Secret {
  /** The start of the value that is not secret, such as `Bearer `. */
  readonly scheme: string;
  /** It has the rest of the value. */
  readonly variable: string;
  readonly isSet: boolean;
}

/** From now on, their secrets are hidden. No message quotes a value. */
export function readHeaders(lines: readonly string[], environment: Environment): readonly Header[] {
  const headers: Header[] = [];
  for (const line of lines) {
    const { name, value } = parsed(line);
    if (headers.some((other) => other.name === name)) throw usageError(`--header names ${name} twice`, 'Remove one.');
    const secret = PUBLIC.test(name) ? undefined : secretOf(name, value, environment, headers);
    headers.push({ name, value, ...(secret && { secret }) });
  }
  return headers;
}

function parsed(line: string): Header {
  const [, name, rest = ''] = /^\s*([\w-]+)\s*:(.*)$/s.exec(line) ?? [];
  if (name === undefined) throw usageError('--header needs a name, a colon and a value', EXAMPLE);
  const value = rest.trim();
  if (!/^[ -~]*$/.test(value)) throw usageError(`--header ${name} cannot be sent`, 'Use plain ASCII on one line.');
  const token = value.replace(SCHEME, '');
  if (token === '') throw usageError(`--header ${name} has no value`, 'Check that the variable in it is set.');
  if (/^\$(\{\w+\}|[A-Z_]+)$/.test(token))
    throw usageError(
      `--header ${name} has the name of a variable instead of its value`,
      `Use double quotes. ${EXAMPLE}`,
    );
  return { name: name.toLowerCase(), value };
}

function secretOf(name: string, value: string, environment: Environment, others: readonly Header[]): Secret {
  const scheme = SCHEME.exec(value)?.[0] ?? '';
  const token = value.slice(scheme.length);
  learnFromHeaders({ [name]: value });
  knownSecrets().addPasswords([token]);
  const ofToken = variableWith(token, environment);
  if (ofToken !== undefined) return { scheme, variable: ofToken, isSet: true };
  const ofValue = variableWith(value, environment);
  if (ofValue !== undefined) return { scheme: '', variable: ofValue, isSet: true };
  const isTaken = (variable: string): boolean =>
    environment[variable] !== undefined || others.some(({ secret }) => secret?.variable === variable);
  return { scheme, variable: freeName(name, isTaken), isSet: false };
}

function variableWith(value: string, environment: Environment): string | undefined {
  const names = Object.keys(environment).filter((name) => /^[a-z]\w*$/i.test(name) && environment[name] === value);
  return names.find(isSecretName) ?? (value.length >= LEAST_DISTINCT_LENGTH ? names[0] : undefined);
}

function freeName(header: string, isTaken: (variable: string) => boolean): string {
  const words = header === 'authorization' ? 'token' : header.replace(/^(x-)?(api-)?/, '');
  const usual = `API_${words.toUpperCase().replaceAll('-', '_')}`;
  let name = usual;
  for (let number = 2; isTaken(name); number++) name = `${usual}_${number}`;
  return name;
}

export function valuesOf(headers: readonly Header[]): Readonly<Record<string, string>> {
  return Object.fromEntries(headers.map(({ name, value }) => [name, value]));
}

/** The entries of the export `headers`. */
export function headerEntries(headers: readonly Header[]): readonly string[] {
  return headers.map(({ name, value, secret }) => {
    const key = /^[a-z]+$/.test(name) ? name : `'${name}'`;
    if (secret === undefined) return `${key}: ${quoted(value)}`;
    const variable = `process.env.${secret.variable}`;
    return secret.scheme === '' ? `${key}: ${variable}` : `${key}: \`${secret.scheme}\${${variable}}\``;
  });
}

/** The comment above that export. A run names only the header that lacks its variable. */
export function variableComment(headers: readonly Header[]): string {
  const variables = headers.flatMap(({ secret }) => secret?.variable ?? []);
  if (variables.length === 0) return '';
  return `// Set ${andList(variables)} in the environment, or a run stops because a header ends in undefined.\n`;
}

/** `text` must be on one line. */
export function quoted(text: string): string {
  return `'${text.replace(/['\\]/g, '\\$&')}'`;
}

/** Says where the draft gets its secrets. */
export function variableAdvice(headers: readonly Header[]): readonly string[] {
  return headers.flatMap(({ name, secret }) => {
    if (secret === undefined) return [];
    const { scheme, variable, isSet } = secret;
    if (isSet) return [`The file takes the header ${name} from the variable ${variable}.`];
    const part = scheme === '' ? '' : `, without the word ${scheme.trim()}`;
    return [
      `The file stores no secret. Put the value of the header ${name} into a variable${part}:`,
      `    export ${variable}=...`,
    ];
  });
}
