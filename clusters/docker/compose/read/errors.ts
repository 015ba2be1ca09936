import { relative } from 'node:path';
import {
  HIDDEN,
  isOrdinary,
  isSecretName,
  redactor,
  secretsIn,
  type FaultlineError,
  type Program,
} from '../../../../src/internal.js';
import { refusal } from '../../../shared/choose/refusal.js';
import type { Environment } from '../../engine/address.js';
import { entriesIn, textOf } from './env-file.js';
import { unescaped, type ComposeFile } from './project.js';
import type { Inputs } from './variables.js';

const CHECK = 'Check the file with `docker compose config`.';

// What Compose prints.
const NOISE = /^\s*((Container|Network|Volume) |WARN\[|$)|level=warning/;
const OF_ENV_FILE = /in variable name|unterminated quoted|Invalid template|failed to (read|load) .*: (line|required)/;
/** Captures the path of the setting, and its value two lines below. */
const BAD_INTERPOLATION = /invalid interpolation format for (.*?)\.?\n.*\n(.*)/;
const ITEM_OF_ENVIRONMENT = /(?<=environment\.)\[\]/;
const UNKNOWN_ANCHOR = /unknown anchor '(.*)' referenced/;
const MISSING_VARIABLE = /required variable \w+ is missing/;
const REQUIRED_VARIABLE = /required variable (\w+)/;
const UNREADABLE_FILE = /failed to (?:read|load) (.*?): /;
const LINE_NUMBER = /: (line \d+): /;
/** The value in backticks after a type such as `!!str`. */
const QUOTED_YAML_VALUE = /(?<=!!\w+ )`[^]*`/g;
/** The braces at the end of `map[string]interface {}{"key":"value"}`. */
const QUOTED_GO_MAP = /(?<=interface \{\})\{.*\}/g;

// What stands in the user's files.
const LEADING_NAME = /^[\w.]+(?==)/;
/** A variable, a comment or the key `secrets`. Captures a variable's default, which can be a password. */
const NO_PASSWORD = /\$\{\w+(?::?-([^}\n]*)|:?\?[^}\n]*)?\}|(?<=[\s=])\$[A-Z_]+\b|^[ \t]*(?:#.*|secrets:)/gm;
const BETWEEN_ITEMS = /["']?(,|\r?\n[ \t]*- )[ \t]*/g;
/** A key and its value, in YAML or in an env file. */
const SETTING = /^[ \t"'-]*(?:export )?([\w.]+)[ \t:=]+(.*)/gm;
const PUNCTUATION = /[^\p{L}\d_]+/u;
/** The names of services and other blocks, and of the secrets that a service lists. */
const NAMES = /(?<=^ {0,8})[\w.-]+(?=:\r?$)|(?<=secrets:\r?\n(?: *- .*\r?\n){0,40} *- (?:source: )?)[\w.-]+(?=\r?$)/gm;
/** What editors hide, and YAML's errors do not name. */
const SLIPS = [
  [/\uFFFD/, 'a character that is not UTF-8', 'Save the file as UTF-8.'],
  [/^ *\t\s*[^\s#]/, 'a tab in its indentation', 'Indent with spaces.'],
  [/^\s*\u00A0|^[^#]*[:-]\u00A0/, 'a no-break space', 'Replace it with an ordinary space.'],
  [/^```/, 'a Markdown fence', 'Remove that line.'],
] as const;

/** The path as the user would type it. */
export function shown(path: string): string {
  const near = relative('.', path);
  return near.startsWith('..') ? path : near;
}

/** Drops progress and warnings. A warning may quote a part of a password. */
export function withoutNoise(stderr: string): string {
  return stderr
    .split('\n')
    .filter((line) => !NOISE.test(line))
    .join('\n');
}

/** Hides the passwords of resolved projects, given as JSON, in what Compose, a build or the engine prints. */
export function hiderOf(
  projects: readonly string[],
  env: Environment,
  passwords: readonly string[] = [],
): (text: string) => string {
  const files = projects.map((json) => JSON.parse(json) as Partial<ComposeFile>);
  const programs = files.flatMap(({ services = {} }) =>
    Object.entries(services).flatMap(([name, { image = '', environment, build, ...service }]) =>
      [environment, build?.args].map((variables): Program => ({
        env: Object.fromEntries(Object.entries(variables ?? {}).map(([key, value]) => [key, unescaped(value ?? '')])),
        commands: [service.entrypoint, service.command, service.healthcheck?.test].map((argv) =>
          (argv ?? []).map(unescaped),
        ),
        names: [name, image],
      })),
    ),
  );
  const secrets = files.flatMap((file) => Object.values(file.secrets ?? {}));
  return redactor(
    [...programs, { env, commands: [] }],
    [...passwords, ...secrets.flatMap(({ file }) => (typeof file === 'string' ? textOf(file) : []))],
  );
}

/** Explains why Compose cannot read a project. Its own `message` quotes values, which may be passwords. */
export function unreadable(
  message: string,
  { named, inputs, unset }: { named: readonly string[]; inputs: Inputs; unset?: string | undefined },
): FaultlineError {
  if (OF_ENV_FILE.test(message)) return brokenEnvFile(message, inputs);
  const where = (text: string): string => placeOf(text, inputs) ?? named.join(', ');
  const [, path, value] = BAD_INTERPOLATION.exec(message) ?? [];
  if (path !== undefined && value !== undefined) {
    return refusal(
      `${where(value)}: the value of ${keyOf(path, value)} has a $ that does not form a variable`,
      'Write $$ for a dollar sign, ${NAME} for a variable, and ${NAME:-default} for one with a default.',
    );
  }
  const alias = UNKNOWN_ANCHOR.exec(message)?.[1];
  if (alias !== undefined) {
    return refusal(
      `${where(`*${alias}`)}: a value that begins with * refers to an anchor that is not defined`,
      'Define the anchor before this line, or put the value in quotes.',
    );
  }
  const withoutValues = message.replace(QUOTED_YAML_VALUE, HIDDEN).replace(QUOTED_GO_MAP, `{${HIDDEN}}`);
  return refusal(
    `${named.join(', ')}: Docker Compose failed: ${rawHiderOf(inputs, process.env)(withoutValues)}`,
    remedyFor(message, inputs) ?? unset ?? CHECK,
  );
}

/** The first file and line in which a text stands. */
function placeOf(text: string, { files }: Inputs): string | undefined {
  for (const path of files) {
    const [before = '', after] = textOf(path).split(text, 2);
    if (after !== undefined) return `${shown(path)}, line ${before.split('\n').length}`;
  }
  return undefined;
}

/** Compose calls any item of a list `[]`. In `environment`, the item itself starts with its name. */
function keyOf(path: string, value: string): string {
  const variable = LEADING_NAME.exec(value)?.[0] ?? '[]';
  return path.replace(ITEM_OF_ENVIRONMENT, variable).replace(/\.\[\]$/, '');
}

function remedyFor(message: string, { files }: Inputs): string | undefined {
  if (MISSING_VARIABLE.test(message)) return 'Set the variable in the environment, or in .env beside the compose file.';
  const isOfYaml = message.includes('yaml: ') || message.includes('go-yaml');
  if (!isOfYaml) return undefined;
  for (const [pattern, what, remedy] of SLIPS) {
    for (const path of files) {
      const lines = textOf(path).split('\n');
      const index = lines.findIndex((line) => pattern.test(line));
      if (index >= 0) return `${shown(path)}, line ${index + 1}, has ${what}. ${remedy}`;
    }
  }
  return undefined;
}

function brokenEnvFile(message: string, { envFiles }: Inputs): FaultlineError {
  const path = UNREADABLE_FILE.exec(message)?.[1] ?? envFiles[0]?.path ?? '.env';
  if (message.includes('\\x00'))
    return refusal(`${shown(path)} is not UTF-8 text`, 'Save it as UTF-8 instead of UTF-16.');
  const entries = entriesIn(textOf(path));
  const { line, mistake } = entries.find((entry) => entry.mistake !== undefined) ?? {};
  if (mistake !== undefined) return refusal(`${shown(path)}, line ${line}: ${mistake[0]}`, mistake[1]);
  const required = REQUIRED_VARIABLE.exec(message)?.[1];
  const user = entries.find(({ value }) => value.includes(`\${${required}`));
  if (user !== undefined) {
    return refusal(
      `${shown(path)}, line ${user.line}: the value of ${user.key} requires a variable that is not set`,
      CHECK,
    );
  }
  const reportedLine = LINE_NUMBER.exec(message)?.[1];
  const place = reportedLine === undefined ? shown(path) : `${shown(path)}, ${reportedLine}`;
  return refusal(`${place}: Compose cannot read it`, CHECK);
}

/** Hides what may be a password in files that cannot be parsed. Compose may quote any piece of one. */
function rawHiderOf({ files, envFiles, variables }: Inputs, env: Environment): (text: string) => string {
  const isSecret = (key: string): boolean =>
    isSecretName(key) || variables.some((variable) => variable.name === key && variable.isSecret);
  const paths = [...files, ...envFiles.map(({ path }) => path)];
  const inFiles = paths.flatMap((path) => passwordsInRaw(textOf(path), isSecret));
  const inEnvironment = variables.filter((variable) => variable.isSecret).flatMap(({ name }) => env[name] || []);
  const whole = [...inFiles, ...inEnvironment];
  const pieces = whole.flatMap((value) => value.split(PUNCTUATION)).filter((piece) => !isOrdinary(piece));
  const names = new Set(files.flatMap((path) => textOf(path).match(NAMES) ?? []));
  return redactor(
    [],
    [...whole, ...pieces].filter((text) => !names.has(text)),
  );
}

function passwordsInRaw(raw: string, isSecret: (key: string) => boolean): string[] {
  const text = raw.replace(NO_PASSWORD, '$1');
  // The items of a list stand side by side in the command.
  const asCommand = text.replace(BETWEEN_ITEMS, ' ');
  const settings = [...text.matchAll(SETTING)].filter(([, key = '']) => isSecret(key));
  const values = settings.map(([, , value = '']) => value.replace(/\s#.*/, ''));
  return [...secretsIn(text), ...secretsIn(asCommand), ...values];
}
