import { readFileSync, statSync } from 'node:fs';
import { messageOf } from '../errors.js';
import { list, text, usageError, type OptionSpec, type OptionValues } from './option-spec.js';

/**
 * The options that name hosts and say how they are reached: of every command that has to do with a cluster of the
 * user's own machines.
 */
export const HOST_OPTIONS = {
  hosts: {
    flag: '--hosts <list|file>',
    help: 'with --cluster ssh: the hosts that are its nodes, user@host:port with commas, or a file with one a line',
    parse: hostList,
  } satisfies OptionSpec<readonly string[]>,
  sshKey: {
    flag: '--ssh-key <file>',
    help: 'private key to log in with',
    defaultText: 'those of the ssh agent, and the usual ones without a passphrase',
    parse: text,
  } satisfies OptionSpec<string>,
  sshJump: {
    flag: '--ssh-jump <host>',
    help: 'host through which the others are reached, user@host:port',
    parse: text,
  } satisfies OptionSpec<string>,
  sshKnownHosts: {
    flag: '--ssh-known-hosts <file>',
    help: 'where the keys of the hosts stand',
    defaultText: '~/.ssh/known_hosts',
    parse: text,
  } satisfies OptionSpec<string>,
} as const;

type HostOptions = Partial<OptionValues<typeof HOST_OPTIONS>>;

/** See HostAccess; undefined if no host is named. Throws FaultlineError (usage) if only the way to one is. */
export function accessOf({
  hosts,
  sshKey,
  sshJump,
  sshKnownHosts,
}: HostOptions):
  | { readonly hosts: readonly string[]; readonly key?: string; readonly jump?: string; readonly knownHosts?: string }
  | undefined {
  if (hosts === undefined) {
    const flags = [
      sshKey === undefined ? [] : '--ssh-key',
      sshJump === undefined ? [] : '--ssh-jump',
      sshKnownHosts === undefined ? [] : '--ssh-known-hosts',
    ].flat();
    if (flags.length > 0)
      throw usageError(`${flags.join(', ')}: there is no host to reach`, 'Name some: --hosts user@h1,user@h2,user@h3.');
    return undefined;
  }
  return {
    hosts,
    ...(sshKey === undefined ? {} : { key: sshKey }),
    ...(sshJump === undefined ? {} : { jump: sshJump }),
    ...(sshKnownHosts === undefined ? {} : { knownHosts: sshKnownHosts }),
  };
}

/** How many nodes there are to be: as many as hosts, unless said otherwise; without hosts as many as is `usual`. */
export function nodeCountOf(
  { nodes, hosts }: { readonly nodes?: number | undefined; readonly hosts?: readonly string[] | undefined },
  usual = 5,
): number {
  if (nodes !== undefined && hosts !== undefined && nodes > hosts.length)
    throw usageError(`--nodes ${nodes}: there are ${hosts.length} --hosts`, 'Every node needs a host of its own.');
  return nodes ?? hosts?.length ?? usual;
}

/** A text that names a file is that file's lines; `#` begins a comment. */
function hostList(value: string, source: string): readonly string[] {
  const hosts = isFile(value) ? linesOf(value, source) : list(value);
  if (hosts.length === 0) throw usageError(`${source}: "${value}" names no host`);
  const twice = hosts.find((host, i) => hosts.indexOf(host) !== i);
  if (twice !== undefined)
    throw usageError(`${source}: ${twice} is named twice`, 'Every node needs a host of its own.');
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
