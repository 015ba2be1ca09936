import { readFileSync, statSync } from 'node:fs';
import { messageOf } from '../errors.js';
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
  const hosts = isFile(value) ? linesOf(value, source) : list(value);
  if (hosts.length === 0) throw usageError(`${source}: "${value}" names no host`);
  const twice = hosts.find((host, i) => hosts.indexOf(host) !== i);
  if (twice !== undefined) throw usageError(`${source}: ${twice} is named twice`, 'Each node needs its own host.');
  return hosts;
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

function linesOf(path: string, source: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8')
      .split('\n')
      .map((line) => line.replace(/#.*/, '').trim())
      .filter((line) => line !== '');
  } catch (error) {
    throw usageError(`${source}: cannot read ${path}: ${messageOf(error)}`);
  }
}
