/** Reads from a suspended system call what its process is about to do. */
import { closeSync, openSync, readlinkSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute } from 'node:path';
import { libc } from '../../../src/internal.js';
import { tryOr } from '../../shared/fallback.js';
import { FOREIGN_CALL, type SuspendedCall } from './filter.js';
import type { Act, TcpAddress, UnixAddress } from './messages.js';

const AF_INET = 2;
const AF_INET6 = 10;
const ADDRESS_BYTES = 128;
const PATH_BYTES = 4096;
const SETUID_OR_SETGID = 0o6000;
const MAPPED = '0000000000000000FFFF0000';

/** Returns undefined for a call that does not matter, or that is going to fail. */
export function actOf(suspended: SuspendedCall): Act | undefined {
  try {
    return read(suspended);
  } catch (error) {
    const { code, path = '' } = error as NodeJS.ErrnoException;
    const isHidden = (code === 'EACCES' || code === 'EPERM') && /\/(mem|fd\/\d+)$/.test(path);
    return isHidden ? { kind: 'unseen', why: 'faultline may not inspect some of their processes' } : undefined;
  }
}

function read({ thread, name, args }: SuspendedCall): Act | undefined {
  const [first = 0n] = args;
  if (name === FOREIGN_CALL) return { kind: 'unseen', why: 'they run a 32-bit program' };
  if (name === 'io_uring_setup') return { kind: 'ring' };
  if (name === 'execve') return privilegedStart(thread, textOf(memoryOf(thread, first, PATH_BYTES)));
  if (name !== 'connect' && name !== 'sendto' && name !== 'bind' && name !== 'listen') return undefined;
  const socket = `/proc/${thread}/fd/${BigInt.asIntN(32, first)}`;
  const inode = readlinkSync(socket).replace(/\D/g, '');
  if (name === 'listen') return { kind: 'listen', inode };
  const [pointer = 0n, length = 0n] = args.slice(name === 'sendto' ? 4 : 1);
  const address = memoryOf(thread, pointer, Math.min(Number(BigInt.asUintN(32, length)), ADDRESS_BYTES));
  const at = address.readUInt16LE(0) === libc.AF_UNIX ? unixAddress(thread, address) : tcpAddress(socket, address);
  return at && { kind: name === 'bind' ? 'bind' : 'connect', inode, at };
}

function privilegedStart(thread: number, path: string): Act | undefined {
  const file = asSeenBy(thread, path);
  const hasBits = (statSync(file).mode & SETUID_OR_SETGID) !== 0;
  if (!hasBits && attributeOf(file, 'security.capability') === '') return undefined;
  return { kind: 'hindered', why: `they run ${path}, which would lose its privileges` };
}

function unixAddress(thread: number, address: Buffer): UnixAddress | undefined {
  const name = address.subarray(2);
  if (name.length === 0) return undefined;
  if (name[0] === 0) {
    const path = `@${textOf(name.subarray(1))}`;
    return { path, identity: `${readlinkSync(`/proc/${thread}/ns/net`)} ${name.toString('hex')}` };
  }
  const path = textOf(name);
  const file = asSeenBy(thread, path);
  // The socket does not exist before `bind`, so its folder identifies it. Only a symbolic link is resolved here.
  const target = tryOr(() => readlinkSync(file) && realpathSync.native(file), file);
  const { dev, ino } = statSync(dirname(target), { bigint: true });
  return { path, identity: `${dev} ${ino} ${basename(target)}` };
}

function tcpAddress(socket: string, address: Buffer): TcpAddress | undefined {
  const family = address.readUInt16LE(0);
  if (family !== AF_INET && family !== AF_INET6) return undefined;
  // A program may connect a UDP socket merely to learn its own address.
  if (!attributeOf(socket, 'system.sockprotoname').includes('TCP')) return undefined;
  const host = family === AF_INET ? address.subarray(4, 8) : address.subarray(8, 24);
  const digits = Buffer.from(host).swap32().toString('hex').toUpperCase();
  return { address: digits.startsWith(MAPPED) ? digits.slice(MAPPED.length) : digits, port: address.readUInt16BE(2) };
}

/** A path by which this process reaches what the thread means. */
function asSeenBy(thread: number, path: string): string {
  if (path.startsWith('/proc/self/')) return path.replace('self', String(thread));
  return `/proc/${thread}/${isAbsolute(path) ? 'root' : 'cwd/'}${path}`;
}

/** Returns fewer bytes if the thread's memory ends earlier. */
function memoryOf(thread: number, pointer: bigint, length: number): Buffer {
  const memory = openSync(`/proc/${thread}/mem`, 'r');
  try {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(memory, bytes, 0, length, pointer));
  } finally {
    closeSync(memory);
  }
}

function attributeOf(path: string, name: string): string {
  const value = Buffer.alloc(ADDRESS_BYTES);
  const length = libc.call('getxattr', libc.cString(path), libc.cString(name), value, value.length);
  return value.toString('latin1', 0, Math.max(0, length));
}

function textOf(bytes: Buffer): string {
  return bytes.toString().split('\0', 1)[0] ?? '';
}
