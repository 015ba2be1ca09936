import { relative } from 'node:path';
import type { FaultlineError } from '../../../../src/index.js';
import { isOrdinary, isSecretName } from '../../../shared/secret-names.js';
import { secretsIn } from '../../../shared/secret-search.js';
import { HIDDEN, redactor, type Program } from '../../../shared/secrets.js';
import type { Environment } from '../../engine/address.js';
import { entriesIn, textOf } from './env-file.js';
import { refusal, unescaped, type ComposeFile } from './project.js';
import type { Inputs } from './variables.js';

const CHECK = 'Check the file with `docker compose config`.';
const OF_ENV_FILE = /in variable name|unterminated quoted|Invalid template|failed to (read|load) .*: (line|required)/;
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
  const noise = /^\s*((Container|Network|Volume) |WARN\[|$)|level=warning/;
  return stderr
    .split('\n')
    .filter((line) => !noise.test(line))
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
      [environment, build?.args as typeof environment].map((variables): Program => ({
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
  const where = (text: string): string => {
    const places = inputs.files.flatMap((path) => {
      const [before = '', after] = textOf(path).split(text, 2);
      return after === undefined ? [] : `${shown(path)}, line ${before.split('\n').length}`;
    });
    return places[0] ?? named.join(', ');
  };
  const [, path, value] = /invalid interpolation format for (.*?)\.?\n.*\n(.*)/.exec(message) ?? [];
  if (path !== undefined && value !== undefined) {
    const key = path.replace(/(?<=environment\.)\[\]/, /^[\w.]+(?==)/.exec(value)?.[0] ?? '[]').replace(/\.\[\]$/, '');
    return refusal(
      `${where(value)}: the value of ${key} has a $ that does not form a variable`,
      'Write $$ for a dollar sign, ${NAME} for a variable, and ${NAME:-default} for one with a default.',
    );
  }
  const alias = /unknown anchor '(.*)' referenced/.exec(message)?.[1];
  if (alias !== undefined)
    return refusal(
      `${where(`*${alias}`)}: a value that begins with * refers to an anchor that is not defined`,
      'Define the anchor before this line, or put the value in quotes.',
    );
  const slip = SLIPS.flatMap(([pattern, what, remedy]) =>
    inputs.files.flatMap((path) => {
      const line =
        textOf(path)
          .split('\n')
          .findIndex((text) => pattern.test(text)) + 1;
      return line === 0 ? [] : `${shown(path)}, line ${line}, has ${what}. ${remedy}`;
    }),
  ).find(() => message.includes('yaml: ') || message.includes('go-yaml'));
  const withoutValues = message
    .replace(/(?<=!!\w+ )`[^]*`/g, HIDDEN)
    .replace(/(?<=interface \{\})\{.*\}/g, `{${HIDDEN}}`);
  const isUnset = /required variable \w+ is missing/.test(message);
  return refusal(
    `${named.join(', ')}: Docker Compose failed: ${rawHiderOf(inputs, process.env)(withoutValues)}`,
    isUnset ? 'Set the variable in the environment, or in .env beside the compose file.' : (slip ?? unset ?? CHECK),
  );
}

function brokenEnvFile(message: string, { envFiles }: Inputs): FaultlineError {
  const path = /failed to (?:read|load) (.*?): /.exec(message)?.[1] ?? envFiles[0]?.path ?? '.env';
  if (message.includes('\\x00'))
    return refusal(`${shown(path)} is not UTF-8 text`, 'Save it as UTF-8 instead of UTF-16.');
  const entries = entriesIn(textOf(path));
  const { line, mistake } = entries.find((entry) => entry.mistake !== undefined) ?? {};
  if (mistake !== undefined) return refusal(`${shown(path)}, line ${line}: ${mistake[0]}`, mistake[1]);
  const required = /required variable (\w+)/.exec(message)?.[1];
  const user = entries.find(({ value }) => value.includes(`\${${required}`));
  if (user !== undefined)
    return refusal(
      `${shown(path)}, line ${user.line}: the value of ${user.key} requires a variable that is not set`,
      CHECK,
    );
  return refusal(
    `${shown(path)}${/: (line \d+): /.exec(message)?.[1]?.replace(/^/, ', ') ?? ''}: Compose cannot read it`,
    CHECK,
  );
}

/** Hides what may be a password in files that cannot be parsed. Compose may quote any piece of one. */
function rawHiderOf({ files, envFiles, variables }: Inputs, env: Environment): (text: string) => string {
  const isSecret = (key: string): boolean =>
    isSecretName(key) || variables.some((variable) => variable.name === key && variable.isSecret);
  const texts = [...files, ...envFiles.map(({ path }) => path)].map((path) =>
    // Of a variable, only the default can be a password.
    textOf(path).replace(
      /\$\{\w+(?::?-([^}\n]*)|:?\?[^}\n]*)?\}|(?<=[\s=])\$[A-Z_]+\b|^[ \t]*(?:#.*|secrets:)/gm,
      '$1',
    ),
  );
  const found = texts.flatMap((text) => [
    ...secretsIn(text),
    // The items of a list stand side by side in the command.
    ...secretsIn(text.replace(/["']?(,|\r?\n[ \t]*- )[ \t]*/g, ' ')),
    ...[...text.matchAll(/^[ \t"'-]*(?:export )?([\w.]+)[ \t:=]+(.*)/gm)].flatMap(([, key = '', value = '']) =>
      isSecret(key) ? value.replace(/\s#.*/, '') : [],
    ),
  ]);
  const whole = [...found, ...variables.flatMap(({ name, isSecret: is }) => (is && env[name]) || [])];
  const pieces = whole.flatMap((value) => value.split(/[^\p{L}\d_]+/u)).filter((piece) => !isOrdinary(piece));
  const names = new Set(files.flatMap((path) => textOf(path).match(NAMES) ?? []));
  return redactor(
    [],
    [...whole, ...pieces].filter((text) => !names.has(text)),
  );
}
