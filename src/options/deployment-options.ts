import { isIPv6 } from 'node:net';
import { z } from 'zod';
import { flag, list, usageError } from './option-spec.js';
import { choice, NAMES, planField, TEXT } from './test-option-row.js';

/** The options that name an existing system. Each selects the cluster provider of the same name. */
export const DEPLOYMENT_KEYS = ['compose', 'attach', 'at', 'kube'] as const;

/** For options that say what is tested or where: `--compose` on the command line wins over `nodes` in a file. */
export const YIELDS_TO_DEPLOYMENT = { replacedBy: DEPLOYMENT_KEYS.map((key) => `--${key}`) };

/** The options for testing a system without an adapter. */
export const DEPLOYMENT_OPTIONS = {
  compose: {
    flag: '--compose <file>',
    group: 'What to test',
    help: 'test a private copy of the project in this compose file; repeatable',
    ...NAMES,
    ...YIELDS_TO_DEPLOYMENT,
    parse: (value: string, source: string) => list(filled(value, source)),
    repeatable: true,
  },
  attach: {
    flag: '--attach <project>',
    group: 'What to test',
    help: 'test the running containers of a compose project, or select them with label=key=value; see --yes-harm-it',
    ...TEXT,
    ...YIELDS_TO_DEPLOYMENT,
    parse: filled,
  },
  kube: {
    flag: '--kube <namespace/name>',
    group: 'What to test',
    help: 'test the running pods of a StatefulSet, or select them with namespace/label=value; see --yes-harm-it',
    ...TEXT,
    ...YIELDS_TO_DEPLOYMENT,
    parse: filled,
  },
  helperImage: {
    flag: '--helper-image <image>',
    group: 'What to test',
    help: 'with --kube, the image of the helper containers that inject faults; build it with faultline image helper',
    defaultText: 'an image that was loaded into the cluster',
    ...TEXT,
    replacedBy: ['--compose', '--attach', '--at'],
    parse: filled,
  },
  at: {
    flag: '--at <addresses>',
    group: 'What to test',
    help: 'test a running system at these host:port addresses, separated by commas, without harming its nodes',
    ...NAMES,
    ...YIELDS_TO_DEPLOYMENT,
    parse: addresses,
    repeatable: true,
    format: (all: readonly string[]) => all.join(','),
  },
  service: {
    flag: '--service <names>',
    group: 'What to test',
    help:
      'the services of --compose, --attach or --kube to test as nodes; naming one service selects the whole ' +
      'cluster that it belongs to',
    defaultText: 'faultline chooses them and prints its choice',
    ...NAMES,
    replacedBy: ['--at'],
    parse: (value: string, source: string) => list(filled(value, source)),
  },
  client: {
    flag: '--client <file|database>',
    group: 'What to test',
    help: 'a file, a program or image:NAME that exports operations such as read and write, or a known database',
    defaultText: 'the client for --system, or for the database that is detected',
    ...TEXT,
    parse: filled,
    plan: planField('client', z.string().exactOptional()),
  },
  app: {
    flag: '--app <file>',
    group: 'What to test',
    help: 'test an application, with the actions and rules that this file exports',
    ...TEXT,
    parse: filled,
    plan: planField('app', z.string().exactOptional()),
  },
  tests: {
    flag: '--tests <names>',
    group: 'What to test',
    help: 'the tests of --app to run, separated by commas',
    defaultText: 'all',
    ...NAMES,
    parse: (value: string, source: string) => list(filled(value, source)),
    plan: planField('tests', z.array(z.string()).readonly().exactOptional()),
  },
  stepping: {
    flag: '--stepping <on|off>',
    group: 'What to test',
    help: 'interrupt the calls of --app between their database statements, to find races and show their cause',
    defaultText: 'on',
    ...choice('on', 'off'),
  },
  start: {
    flag: '--start <command>',
    group: 'What to test',
    help: 'start the application of --app on this machine, for --at or against a copy of the databases in --compose',
    ...TEXT,
    replacedBy: ['--attach', '--kube'],
    parse: filled,
  },
  startIn: {
    flag: '--start-in <folder>',
    group: 'What to test',
    help: 'the folder in which the command of --start runs',
    defaultText: 'the working folder, or that of the suite file',
    ...TEXT,
    replacedBy: ['--attach', '--kube'],
    parse: filled,
  },
  yesHarmIt: {
    flag: '--yes-harm-it',
    group: 'What to test',
    help:
      'allow faults in the containers of --attach or the pods of --kube, and a test file with onlyInCopy outside a ' +
      'private copy; accepted only on the command line',
    parse: consent,
    repeatIn: 'none',
  },
} as const;

function filled(value: string, source: string): string {
  if (list(value).length === 0) throw usageError(`${source} is empty`, 'Give it a value, or remove it.');
  return value;
}

function consent(value: string, source: string): boolean {
  if (source.startsWith('--') || !flag(value, source)) return flag(value, source);
  throw usageError(
    `${source}: consent to faults counts only on the command line`,
    'Remove this setting, and add --yes-harm-it to the command.',
  );
}

const ADDRESS = /^(?:([a-z][a-z\d+.-]*):\/\/)?(\[[\da-f:.]+\]|[\w.-]+)(?::(\d+))?([/?].*)?$/i;
/** Only these can be an application's, which may have a base path. */
const WEB_SCHEMES = ['', 'http', 'https'];
export const ADDRESS_HELP =
  'Write host:port, such as db1:5432, 10.0.0.5:2379 or [::1]:6379, with commas between addresses.';

/** Parses addresses into `[scheme://]host[:port][/path]`. No message quotes the input, which may contain a password. */
function addresses(value: string, source: string): readonly string[] {
  if (/@|password=/i.test(value))
    throw usageError(
      `${source} must not contain a user or password, because addresses are printed and stored`,
      'Write only host:port, and put credentials in the environment, such as POSTGRES_USER and POSTGRES_PASSWORD. ' +
        'docs/guide/known-databases.md lists the variables; a client file gets them as env.',
    );
  return list(filled(value, source)).map((text, i, { length }) =>
    address(text, `${source}: ${length === 1 ? 'the address' : `address ${i + 1}`}`),
  );
}

function address(text: string, what: string): string {
  if (isIPv6(text)) throw usageError(`${what} is an IPv6 address, which needs brackets and a port`, ADDRESS_HELP);
  const [, scheme = '', host, digits, path = ''] = ADDRESS.exec(text) ?? [];
  if (host === undefined || /^\d+$/.test(host) || (host.startsWith('[') && !isIPv6(host.slice(1, -1))))
    throw usageError(`${what} is not host:port`, ADDRESS_HELP);
  const basePath = path.replace(/\/$/, '');
  const mayHavePath = WEB_SCHEMES.includes(scheme.toLowerCase()) && !/[?#]/.test(basePath);
  if (basePath !== '' && !mayHavePath) throw pathRefusal(what);
  const port = Number(digits);
  if (digits === undefined && scheme === '') throw usageError(`${what} has no port`, ADDRESS_HELP);
  if (port < 1 || port > 65_535) throw usageError(`${what} needs a port from 1 to 65535`, ADDRESS_HELP);
  const origin = `${scheme && `${scheme}://`}${host}${digits === undefined ? '' : `:${port}`}`;
  return origin.toLowerCase() + basePath;
}

/** `what` names the address, as in "--at: address 2". */
export function pathRefusal(what: string): Error {
  return usageError(
    `${what} has a path or parameters, but clients get only its host and port`,
    'Write host:port. Name the database in the environment, such as POSTGRES_DB, or in a client file (--client). ' +
      'An application (--app) may have a base path, but no parameters.',
  );
}
