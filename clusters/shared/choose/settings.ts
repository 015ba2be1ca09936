/** Reads a server's settings from its command, its variables and its configuration files. */
import type { DatabaseHints } from '../../../src/internal.js';
import { callsIn, lastPart } from './command.js';
import type { ServiceFacts } from './facts.js';

type Server = ServiceFacts & { readonly database?: DatabaseHints | undefined };

/** `$NAME` or `${NAME}`. */
const VARIABLE = /\$\{?(\w+)\}?/g;
const SERVER_PROGRAM = /-server$|^(mysqld|mariadbd|mongo[ds])$/;
/** The files that a server reads although its command does not name them. */
const DEFAULT_CONFIG = /\.cnf$|\/rabbitmq.*\.conf$|\/garage\.toml$|\/server\.properties$/;
/** What may precede a key in a line of a configuration file. */
const BEFORE_KEY = { 'top level': '', 'any level': '(?:[^#\\n]*[\\s{])?' };

type Level = keyof typeof BEFORE_KEY;

/** The value of an `--option`, a variable or a key, with the variables in it expanded. Empty if it is not set. */
export function settingOf(service: Server, setting: string, level: Level = 'top level'): string {
  return expanded(valueOf(service, setting, level) ?? '', service);
}

/** Replaces the variables in a text with a service's values. */
export function expanded(text: string, { env }: Pick<ServiceFacts, 'env'>): string {
  return text.replaceAll(VARIABLE, (_, name: string) => env[name] ?? '');
}

function valueOf(service: Server, setting: string, level: Level): string | undefined {
  const line = serverWordsOf(service).join(' ');
  if (setting.startsWith('-')) return RegExp(`(?:^| )${setting}[ =](\\S+)`).exec(line)?.[1];
  // PostgreSQL takes a line of its configuration after each -c.
  const configuration = [line.replaceAll(' -c ', '\n'), ...configFilesOf(service)].join('\n');
  const key = RegExp(`^${BEFORE_KEY[level]}${setting}[ \\t=:]+(\\S+)`, 'm');
  return service.env[setting] ?? key.exec(configuration)?.[1];
}

/** In a script, only the server's own options count. Others may belong to a tool that connects to another node. */
function serverWordsOf({ argv, database }: Server): readonly string[] {
  const calls = callsIn(argv);
  if (calls.length <= 1) return argv;
  const server = calls.findLast(({ program, isExec }) => isExec || SERVER_PROGRAM.test(program));
  if (server !== undefined) return server.args;
  const last = calls.at(-1);
  return last !== undefined && database?.imageWords?.includes(last.program) === true ? last.args : [];
}

/** The text of the mounted files that a server reads. */
export function configFilesOf({ argv, files }: ServiceFacts): string[] {
  const command = argv.join(' ');
  const isRead = (path: string): boolean => command.includes(lastPart(path)) || DEFAULT_CONFIG.test(path);
  return Object.entries(files)
    .filter(([path]) => !path.endsWith('.sh') && isRead(path))
    .map(([, text]) => text);
}
