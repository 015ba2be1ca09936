import type Docker from 'dockerode';
import { readText } from './program/files.js';

const HIDDEN = '***';
const SECRET_NAME = /PASS|_PWD|SECRET|TOKEN|COOKIE|CREDENTIAL|(KEY|AUTH)(_FILE)?$/i;
/** The values of switches such as ALLOW_EMPTY_PASSWORD. */
const SWITCH = /^(yes|no|true|false|on|off|\d?)$/i;
/** A shorter password is hidden only as a whole word, because it may be part of many others. */
const LONG_PASSWORD = 9;
const VALUE = String.raw`(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"'\\&;,]+))`;
/** Passwords that can be recognized in any text, including those that a server generates and prints. */
const EVIDENT = [
  /:\/\/[^\s:/@]*:([^\s/]+)@/g,
  new RegExp(String.raw`(?:password(?:"?[:=] *| +(?='))|identified by +)(?!(?:yes|no)\b)${VALUE}`, 'gi'),
];
/** Passwords in command lines and configuration files. */
const SETTINGS = [
  new RegExp(
    String.raw`(?:pass|passwd|password|secret|token|masterauth|--auth)(?<!auth-pass|\$\w+)"?[ :=]+(?!-)${VALUE}`,
    'gi',
  ),
  new RegExp(String.raw`(?:auth-pass \S+ |-cli\b.* -a |\b(?:mysql|mariadb).* -p)${VALUE}`, 'g'),
];

type Container = Pick<Docker.ContainerInspectInfo, 'Config'>;

export function environmentOf({ Config }: Container): Record<string, string> {
  return Object.fromEntries((Config.Env ?? []).map((entry) => entry.split(/=(.*)/s, 2) as [string, string]));
}

export function argvOf({ Config }: Container): string[] {
  return [Config.Entrypoint ?? [], Config.Cmd ?? []].flat();
}

/** Returns a function that hides the passwords in these containers' environments and commands, and those in `more`. */
export function redactorOf(containers: readonly Container[], more: readonly string[] = []): (text: string) => string {
  const patterns = [...new Set([...containers.flatMap(secretsOf), ...more].flatMap((secret) => secret.split('\n')))]
    .map((secret) => secret.trim())
    .filter((secret) => !SWITCH.test(secret))
    .sort((a, b) => b.length - a.length)
    .map((secret) => {
      const literal = secret.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
      return new RegExp(secret.length < LONG_PASSWORD ? `(?<=^|\\W|-p)${literal}(?!\\w)` : literal, 'g');
    });
  return (text) => {
    const known = patterns.reduce((rest, pattern) => rest.replace(pattern, HIDDEN), text);
    return EVIDENT.reduce((rest, pattern) => rest.replace(pattern, hideGroup), known);
  };
}

/** The passwords in the files of these containers: secrets, mounted configuration, and what `*_FILE` variables name. */
export async function secretsInFiles(
  docker: Docker,
  containers: readonly Docker.ContainerInspectInfo[],
  morePaths: (info: Docker.ContainerInspectInfo) => readonly string[] = () => [],
): Promise<string[]> {
  const found = containers.flatMap((info) => {
    const named = Object.entries(environmentOf(info))
      .filter(([name]) => SECRET_NAME.test(name) && name.endsWith('_FILE'))
      .map(([, path]) => path);
    const others = [...info.Mounts.map(({ Destination }) => Destination), ...argvOf(info), ...morePaths(info)].filter(
      (path) => /^\/(run\/secrets\/|\S*\.(conf|cnf|cfg|ini|toml|ya?ml)$)/.test(path),
    );
    return [...new Set([...named, ...others])].map(async (path) => {
      const text = await readText(docker.getContainer(info.Id), path).catch(() => '');
      return named.includes(path) || path.startsWith('/run/secrets/')
        ? [text]
        : secretsIn(text.replace(/^\s*#.*/gm, ''));
    });
  });
  return (await Promise.all(found)).flat();
}

function secretsOf(container: Container): string[] {
  const commands = [argvOf(container), container.Config.Healthcheck?.Test ?? []];
  return [
    ...Object.entries(environmentOf(container)).flatMap(([name, value = '']) =>
      SECRET_NAME.test(name) && !name.endsWith('_FILE') ? [value] : secretsIn(value),
    ),
    // The quoted form finds a password with spaces or punctuation that is an argument of its own.
    ...commands
      .flatMap((argv) => [argv, argv.map((word) => (word.startsWith('-') ? word : `"${word}"`))])
      .flatMap((argv) => secretsIn(argv.join(' '))),
  ];
}

function secretsIn(text: string): string[] {
  return [...EVIDENT, ...SETTINGS].flatMap((pattern) =>
    [...text.matchAll(pattern)].map((match) => match.slice(1).join('')),
  );
}

/** Replaces the group that matched. */
function hideGroup(match: string, ...groups: (string | undefined)[]): string {
  const secret = groups.find((group) => group !== undefined) ?? '';
  const at = match.lastIndexOf(secret);
  return match.slice(0, at) + HIDDEN + match.slice(at + secret.length);
}
