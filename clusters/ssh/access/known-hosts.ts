import { createHash, createHmac, timingSafeEqual } from 'node:crypto';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { MEBIBYTE, readTextFile } from '../../../src/internal.js';

/** A line of a known_hosts file (sshd(8), SSH_KNOWN_HOSTS FILE FORMAT). */
export interface KnownKey {
  /** `file:line`, for messages. */
  readonly at: string;
  /** Comma-separated patterns, or one hashed name. */
  readonly hosts: string;
  readonly type: string;
  readonly key: Buffer;
  readonly revoked: boolean;
}

/** The result of checking a host's key. */
export type KeyVerdict =
  | { readonly kind: 'known' }
  | { readonly kind: 'unknown' }
  | { readonly kind: 'changed' | 'revoked'; readonly at: string };

/** The default known_hosts files that exist. */
export function usualKnownHosts(): readonly string[] {
  return [join(homedir(), '.ssh', 'known_hosts'), '/etc/ssh/ssh_known_hosts'].filter((file) => existsSync(file));
}

/** Reads known_hosts files. Throws the usage error `known-hosts` if one is unreadable. */
export function readKnownHosts(files: readonly string[]): readonly KnownKey[] {
  const options = {
    code: 'known-hosts',
    label: 'the known hosts in ',
    maxBytes: 64 * MEBIBYTE,
    lenient: true,
  } as const;
  return files.flatMap((file) => parseKnownHosts(readTextFile(file, options), file));
}

/** Skips comments, incomplete lines and certificate authorities, which are not supported. */
export function parseKnownHosts(text: string, file: string): readonly KnownKey[] {
  return text.split('\n').flatMap((line, i) => {
    const words = line.trim().split(/\s+/);
    const marker = words[0]?.startsWith('@') === true ? words.shift() : undefined;
    const [hosts = '', type, key] = words;
    if (
      hosts === '' ||
      hosts.startsWith('#') ||
      type === undefined ||
      key === undefined ||
      marker === '@cert-authority'
    )
      return [];
    return [{ at: `${file}:${i + 1}`, hosts, type, key: Buffer.from(key, 'base64'), revoked: marker === '@revoked' }];
  });
}

/** A host's name in known_hosts, which is `[host]:port` unless the port is 22. */
export function knownName(host: string, port: number): string {
  return port === 22 ? host.toLowerCase() : `[${host.toLowerCase()}]:${port}`;
}

/** Like ssh, also accepts a key that is known without the port, if there is no entry with the port. */
export function judgeHost(known: readonly KnownKey[], host: string, port: number, shown: Buffer): KeyVerdict {
  const exact = judgeKey(known, knownName(host, port), shown);
  if (exact.kind !== 'unknown') return exact;
  const portless = judgeKey(known, knownName(host, 22), shown);
  return portless.kind === 'changed' ? exact : portless;
}

/** Checks a host's key as ssh does with StrictHostKeyChecking=yes. */
export function judgeKey(known: readonly KnownKey[], name: string, shown: Buffer): KeyVerdict {
  const ofHost = known.filter(({ hosts }) => namesHost(hosts, name));
  const same = ofHost.filter(({ key }) => key.equals(shown));
  const revoked = same.find((entry) => entry.revoked);
  if (revoked !== undefined) return { kind: 'revoked', at: revoked.at };
  if (same.length > 0) return { kind: 'known' };
  const other = ofHost.find((entry) => !entry.revoked);
  return other === undefined ? { kind: 'unknown' } : { kind: 'changed', at: other.at };
}

/** The types of a host's known keys. Only these are requested, because any other type would look like a changed key. */
export function knownTypes(known: readonly KnownKey[], name: string): readonly string[] {
  return [...new Set(known.filter(({ hosts, revoked }) => !revoked && namesHost(hosts, name)).map(({ type }) => type))];
}

/** Formats a fingerprint as ssh does: `SHA256:...`. */
export function fingerprint(key: Buffer): string {
  return `SHA256:${createHash('sha256').update(key).digest('base64').replace(/=+$/, '')}`;
}

/** Whether a line's first field matches a name. It holds patterns with `*`, `?` and `!`, or `|1|salt|hash`. */
function namesHost(hosts: string, name: string): boolean {
  if (hosts.startsWith('|1|')) {
    const [, , salt = '', hash = ''] = hosts.split('|');
    const expected = Buffer.from(hash, 'base64');
    const found = createHmac('sha1', Buffer.from(salt, 'base64')).update(name).digest();
    return expected.length === found.length && timingSafeEqual(expected, found);
  }
  const patterns = hosts.toLowerCase().split(',');
  if (patterns.some((pattern) => pattern.startsWith('!') && matches(pattern.slice(1), name))) return false;
  return patterns.some((pattern) => !pattern.startsWith('!') && matches(pattern, name));
}

/** Backtracks only to the latest `*`. A regular expression could take exponential time. */
function matches(pattern: string, name: string): boolean {
  let at = 0;
  let latestStar = -1;
  /** The position in the name at which the text that the latest star matches ends. */
  let starEnd = 0;
  let i = 0;
  while (i < name.length) {
    if (pattern[at] === '*') {
      latestStar = at;
      starEnd = i;
      at++;
    } else if (pattern[at] === '?' || pattern[at] === name[i]) {
      at++;
      i++;
    } else if (latestStar >= 0) {
      // Let the star match one more character, and try the rest of the pattern again.
      starEnd++;
      i = starEnd;
      at = latestStar + 1;
    } else {
      return false;
    }
  }
  return /^\**$/.test(pattern.slice(at));
}
