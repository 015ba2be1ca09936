/** A seccomp filter that suspends a few system calls until a supervisor has seen them. See seccomp_unotify(2). */
import { libc } from '../../../src/internal.js';

/** A system call that waits for the supervisor. */
export interface SuspendedCall {
  readonly id: bigint;
  readonly thread: number;
  readonly name: string | undefined;
  readonly args: readonly bigint[];
}

/** The name of each call of a 32-bit program, also at a router. Such calls have other numbers and structures. */
export const FOREIGN_CALL = 'foreign';

/** It has the same number everywhere. */
const IO_URING_SETUP = 425;
/** Marks the calls of the 32-bit ABI of x86-64. */
const X32_BIT = 0x40000000;
/** On i386, this call can stand for all that concern sockets. Its first argument says which. ARM does not have it. */
const SOCKETCALL = 102;
const SYS_SOCKET = 1;

const X64 = {
  audit: 0xc000003e,
  seccomp: 317,
  calls: { connect: 42, sendto: 44, bind: 49, listen: 50, execve: 59, io_uring_setup: IO_URING_SETUP },
  socket32: 359,
};
const ARM64 = {
  audit: 0xc00000b7,
  seccomp: 277,
  calls: { connect: 203, sendto: 206, bind: 200, listen: 201, execve: 221, io_uring_setup: IO_URING_SETUP },
  socket32: 281,
};
const X32_SOCKET = X32_BIT | 41;
const { audit, seccomp, calls, socket32 } = process.arch === 'arm64' ? ARM64 : X64;
const NAMES = new Map(Object.entries(calls).map(([name, number]) => [number, name]));

const LOAD = 0x20;
const JUMP_IF_EQUAL = 0x15;
const RETURN = 0x06;
const NUMBER_OFFSET = 0;
const ARCHITECTURE_OFFSET = 4;
const FIRST_ARGUMENT_OFFSET = 16;
const SIXTH_ARGUMENT_OFFSET = 56;
const ALLOW = instruction(RETURN, 0x7fff0000);
const NOTIFY = instruction(RETURN, 0x7fc00000);
/** The lengths of no address, and of `sockaddr_in`, `sockaddr_in6` and `sockaddr_storage`. */
const INTERNET_LENGTHS = [0, 16, 28, 128];

const GET_NO_NEW_PRIVS = 39;
const RECEIVE = 0xc0502100;
const SEND = 0xc0182101;
const SET_FLAGS = 0x40082104;
const SYNC_WAKE_UP = 1;
const CONTINUE = 1n << 32n;
const NOTIFICATION_BYTES = 80;

/**
 * Filters this thread and all that it starts, and returns the descriptor at which their calls arrive. Without
 * CAP_SYS_ADMIN, a filter takes away the use of programs such as sudo, so it then also suspends `execve`.
 */
export function installFilter(): number | undefined {
  const listener = load([]);
  if (listener !== undefined || libc.call('prctl', GET_NO_NEW_PRIVS, 0, 0, 0) === 1) return listener;
  libc.giveUpPrivileges();
  return load(process.geteuid?.() === 0 ? [] : [calls.execve]);
}

/** Lets the supervisor run on the processor of the caller, which Linux 6.6 offers. */
export function answerQuickly(listener: number): void {
  libc.call('ioctl', listener, SET_FLAGS, SYNC_WAKE_UP);
}

/** Returns undefined if a signal has interrupted the call meanwhile. */
export function takeCall(listener: number): SuspendedCall | undefined {
  const bytes = Buffer.alloc(NOTIFICATION_BYTES);
  if (libc.call('ioctl', listener, RECEIVE, bytes) !== 0) return undefined;
  const number = bytes.readInt32LE(16);
  const isForeign = bytes.readUInt32LE(20) !== audit || number === X32_SOCKET;
  return {
    id: bytes.readBigUInt64LE(0),
    thread: bytes.readUInt32LE(8),
    name: isForeign ? FOREIGN_CALL : NAMES.get(number),
    args: Array.from({ length: 6 }, (_, index) => bytes.readBigUInt64LE(32 + 8 * index)),
  };
}

export function resumeCall(listener: number, { id }: SuspendedCall): void {
  libc.call('ioctl', listener, SEND, libc.struct(id, 0, CONTINUE));
}

function load(further: readonly number[]): number | undefined {
  // A 32-bit program matters only once it can have a socket.
  const foreign = [
    instruction(LOAD, NUMBER_OFFSET),
    ...[socket32, IO_URING_SETUP].flatMap((number) => returnIf(number, NOTIFY)),
    instruction(JUMP_IF_EQUAL, SOCKETCALL, 1, 0),
    ALLOW,
    instruction(LOAD, FIRST_ARGUMENT_OFFSET),
    ...returnIf(SYS_SOCKET, NOTIFY),
    ALLOW,
  ];
  const suspended = [calls.connect, calls.bind, calls.listen, IO_URING_SETUP, X32_SOCKET, ...further];
  const code = [
    instruction(LOAD, ARCHITECTURE_OFFSET),
    instruction(JUMP_IF_EQUAL, audit, foreign.length, 0),
    ...foreign,
    instruction(LOAD, NUMBER_OFFSET),
    ...suspended.flatMap((number) => returnIf(number, NOTIFY)),
    instruction(JUMP_IF_EQUAL, calls.sendto, 1, 0),
    ALLOW,
    // A filter cannot read an address, but its length spares TCP and UDP a look at each message.
    instruction(LOAD, SIXTH_ARGUMENT_OFFSET),
    ...INTERNET_LENGTHS.flatMap((length) => returnIf(length, ALLOW)),
    NOTIFY,
  ];
  return libc.loadFilter(seccomp, Buffer.concat(code));
}

function returnIf(value: number, result: Buffer): readonly Buffer[] {
  return [instruction(JUMP_IF_EQUAL, value, 0, 1), result];
}

function instruction(operation: number, value: number, skipIfTrue = 0, skipIfFalse = 0): Buffer {
  const bytes = Buffer.from([operation, 0, skipIfTrue, skipIfFalse, 0, 0, 0, 0]);
  bytes.writeUInt32LE(value, 4);
  return bytes;
}
