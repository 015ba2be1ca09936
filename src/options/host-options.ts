import { existsSync, statSync } from 'node:fs';
import { readTextFile } from '../text-file.js';
import { list, longFlag, text, usageError, type OptionValues } from './option-spec.js';

/** The host and SSH options, shared by all commands that work with the user's own machines. */
export const HOST_OPTIONS = {
  hosts: {
    flag: '--hosts <list|file>',
    help: 'hosts for --cluster ssh, as user@host:port separated by commas, or a file with one host per line',
    parse: hostList,
  },
  sshKey: {
    flag: '--ssh-key <file>',
    help: 'private key to log in with',
    defaultText: "the SSH agent's keys, and the standard key files that have no passphrase",
    parse: text,
  },
  sshJump: {
    flag: '--ssh-jump <host>',
    help: 'jump host to connect through, as user@host:port',
    parse: text,
  },
  sshKnownHosts: {
    flag: '--ssh-known-hosts <file>',
    help: 'known_hosts file to check host keys against',
    defaultText: '~/.ssh/known_hosts',
    parse: text,
  },
} as const;

type HostOptions = Partial<OptionValues<typeof HOST_OPTIONS>>;

/** Returns the HostAccess, or undefined without --hosts. Throws a usage error for SSH options without --hosts. */
export function accessOf(options: HostOptions) {
  const { hosts, sshKey, sshJump, sshKnownHosts } = options;
  if (hosts === undefined) {
    const keys = Object.keys(HOST_OPTIONS) as (keyof HostOptions)[];
    const flags = keys.filter((key) => options[key] !== undefined).map((key) => longFlag(HOST_OPTIONS[key]));
    if (flags.length > 0)
      throw usageError(
        `${flags.join(', ')} cannot be used without --hosts`,
        'For example: --hosts user@h1,user@h2,user@h3',
      );
    return undefined;
  }
  return {
    hosts: [...hosts],
    ...(sshKey === undefined ? {} : { key: sshKey }),
    ...(sshJump === undefined ? {} : { jump: sshJump }),
    ...(sshKnownHosts === undefined ? {} : { knownHosts: sshKnownHosts }),
  };
}

/** Returns --nodes if it is set, otherwise the number of hosts, otherwise `usual`. */
export function nodeCountOf(
  { nodes, hosts }: { readonly nodes?: number | undefined; readonly hosts?: readonly string[] | undefined },
  usual = 5,
): number {
  if (nodes !== undefined && hosts !== undefined && nodes > hosts.length)
    throw usageError(`--nodes ${nodes}: --hosts lists only ${hosts.length}`, 'Each node needs its own host.');
  return nodes ?? hosts?.length ?? usual;
}

/** Parses a comma-separated list, or reads one host per line if the value names a file. `#` starts a comment. */
function hostList(value: string, source: string): readonly string[] {
  const named = isFile(value) ? linesOf(value, source) : list(value).map((host) => ({ host, at: source }));
  if (named.length === 0) throw usageError(`${source}: "${value}" names no host`);
  const hosts = new Set<string>();
  for (const { host, at } of named) {
    if (hosts.has(host)) throw usageError(`${at}: ${host} is named twice`, 'Each node needs its own host.');
    hosts.add(host);
  }
  return [...hosts];
}

/** A misspelled path must not be mistaken for a host, nor a host for a folder of the same name. */
function isFile(value: string): boolean {
  return /^[^@,]*(?:[/\\][^@,/\\]*|\.txt)$/.test(value) || (existsSync(value) && !statSync(value).isDirectory());
}

/** Spaces, quotes and invisible characters, a list item of YAML, or a group in an Ansible inventory. */
const NOT_A_HOST = /[\s;"'“”‘’\p{C}]|^-|^\[[^:]*(?::\w+)?\]$/u;

function linesOf(path: string, source: string): readonly { readonly host: string; readonly at: string }[] {
  const hint = 'Write one host per line, as host, user@host or user@host:port. A comment begins with #.';
  const text = readTextFile(path, { label: `${source}: `, code: 'bad-option', hint });
  return text.split('\n').flatMap((line, i) =>
    list(line.replace(/#.*/, '')).map((host) => {
      const at = `${source}: ${path}:${i + 1}`;
      if (NOT_A_HOST.test(host)) throw usageError(`${at}: ${JSON.stringify(host.slice(0, 60))} is not a host`, hint);
      return { host, at };
    }),
  );
}
