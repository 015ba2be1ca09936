/** Addresses and paths, in the form in which the kernel's fence reports them. */
import { realpathSync, statSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { isAbsolute, relative, sep } from 'node:path';
import type { Attempt } from '../../../src/internal.js';
import { tryOr } from '../../shared/fallback.js';
import { isLocalHost } from '../sockets.js';

export type Connection = Extract<Attempt, { kind: 'tcp' | 'socket' }>;
export type Place = Exclude<Attempt, { kind: 'unreadable' }>;

export function isThisMachine(host: string): boolean {
  const own = Object.values(tryOr(networkInterfaces, {})).flat();
  return isLocalHost(host) || own.some((one) => one?.address === host);
}

export function realPathOf(path: string): string {
  return tryOr(() => realpathSync(path), path);
}

/** Whether a path is this other one, or lies in that folder. */
export function isWithin(path: string, other: string): boolean {
  return `${path}${sep}`.startsWith(other.endsWith(sep) ? other : `${other}${sep}`);
}

/** Whether a file or a socket was made after faultline began. A file system without times of birth has no such file. */
export function isNew(path: string): boolean {
  const stats = tryOr(() => statSync(path), undefined);
  return stats !== undefined && stats.birthtimeMs >= performance.timeOrigin;
}

/** As a user would write it, for an application that runs in `folder`. */
export function nameOf(attempt: Place, folder: string): string {
  if (attempt.kind === 'tcp') return `${hostInWords(attempt.host)}:${attempt.port}`;
  const { path } = attempt;
  const home = realPathOf(folder);
  return isAbsolute(path) && isWithin(path, home) ? relative(home, path) : path;
}

function hostInWords(host: string): string {
  if (host === '127.0.0.1' || host === '::1') return 'localhost';
  return host.includes(':') ? `[${host}]` : host;
}
