/** The system calls that Node.js has no function for, on a 64-bit Linux. */
import type * as Ffi from 'node:ffi';

type Word = number | bigint | Buffer;

export const AF_UNIX = 1;
const SOCKET_TYPES = { datagram: 2, seqpacket: 5 } as const;
const CLOEXEC = 0x80000;
const MSG_DONTWAIT = 0x40;
const MSG_CMSG_CLOEXEC = 0x40000000;
/** The level SOL_SOCKET and the type SCM_RIGHTS of a control message. See cmsg(3). */
const RIGHTS = (1n << 32n) | 1n;
const RIGHTS_BYTES = 20;
const SIG_SETMASK = 2;
const SIGNAL_SET_BYTES = 128;
const MAX_MESSAGE_BYTES = 1024;
const SET_NO_NEW_PRIVS = 38;
const SET_MODE_FILTER = 1;
/** TSYNC, SPEC_ALLOW, NEW_LISTENER and TSYNC_ESRCH of seccomp(2), which together need Linux 5.7. */
const ALL_THREADS_WITH_LISTENER = 0b11101;
/** With this flag of Linux 5.19, a signal does not interrupt a call that the supervisor has received. */
const WAIT_KILLABLE = 32;
const INSTRUCTION_BYTES = 8;

let loadedFfi: typeof Ffi | undefined;
let library: Ffi.DynamicLibrary | undefined;
const SIGNATURE = { arguments: Array.from({ length: 5 }, () => 'uint64' as const), return: 'int32' as const };
const functions = new Map<string, (...words: bigint[]) => number>();
/** The buffers that a structure or the latest call of a function points to, which must not be collected. */
const pinned = new WeakMap<object, readonly Word[]>();

/** Calls a function of the C library. A buffer stands for its address. */
export function call(name: string, ...args: readonly Word[]): number {
  const loaded = (library ??= new (ffi().DynamicLibrary)(null));
  const native = functions.getOrInsertComputed(name, () => loaded.getFunction(name, SIGNATURE));
  pinned.set(native, args);
  return native(...SIGNATURE.arguments.map((_, index) => wordOf(args[index] ?? 0)));
}

/** A structure whose fields have eight bytes each. */
export function struct(...fields: readonly Word[]): Buffer {
  const bytes = Buffer.from(BigUint64Array.from(fields, wordOf).buffer);
  pinned.set(bytes, fields);
  return bytes;
}

/**
 * Puts this process under a seccomp filter, and returns the descriptor at which its suspended calls arrive. `seccomp`
 * is the number of that system call. Without CAP_SYS_ADMIN, this works only after `giveUpPrivileges`.
 */
export function loadFilter(seccomp: number, code: Buffer): number | undefined {
  const program = struct(code.length / INSTRUCTION_BYTES, code);
  return [ALL_THREADS_WITH_LISTENER | WAIT_KILLABLE, ALL_THREADS_WITH_LISTENER]
    .values()
    .map((flags) => call('syscall', seccomp, SET_MODE_FILTER, flags, program))
    .find((result) => result >= 0);
}

/** Takes away the use of programs such as sudo, for good. */
export function giveUpPrivileges(): void {
  call('prctl', SET_NO_NEW_PRIVS, 1);
}

/** Sets which signals this thread blocks. */
export function blockSignals(which: 'all' | 'none'): void {
  call('pthread_sigmask', SIG_SETMASK, Buffer.alloc(SIGNAL_SET_BYTES, which === 'all' ? 0xff : 0), 0);
}

export function cString(text: string): Buffer {
  return Buffer.from(`${text}\0`);
}

/** Opens a Unix socket that is bound or connected to an abstract name. Returns undefined if that fails. */
export function openSocket(type: keyof typeof SOCKET_TYPES, how: 'bind' | 'connect', name: string): number | undefined {
  const socket = call('socket', AF_UNIX, SOCKET_TYPES[type] | CLOEXEC, 0);
  const address = Buffer.concat([Buffer.from([AF_UNIX, 0, 0]), Buffer.from(name)]);
  if (call(how, socket, address, address.length) === 0) return socket;
  call('close', socket);
  return undefined;
}

export function socketPair(type: keyof typeof SOCKET_TYPES): readonly [number, number] {
  const ends = Buffer.alloc(8);
  call('socketpair', AF_UNIX, SOCKET_TYPES[type] | CLOEXEC, 0, ends);
  return [ends.readInt32LE(0), ends.readInt32LE(4)];
}

/** Sends a text, and with it a copy of a descriptor. Returns whether that has worked. */
export function send(socket: number, text: string, descriptor?: number, flags = 0): boolean {
  const body = Buffer.from(text);
  const control = descriptor === undefined ? struct() : struct(RIGHTS_BYTES, RIGHTS, descriptor);
  return call('sendmsg', socket, struct(0, 0, struct(body, body.length), 1, control, control.length, 0), flags) >= 0;
}

/** Takes the next message, if one is waiting. */
export function receive(socket: number): { readonly text: string; readonly descriptor?: number } | undefined {
  const body = Buffer.alloc(MAX_MESSAGE_BYTES);
  const control = struct(0, 0, 0);
  const header = struct(0, 0, struct(body, body.length), 1, control, RIGHTS_BYTES, 0);
  const length = call('recvmsg', socket, header, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
  if (length < 0) return undefined;
  const text = body.toString('utf8', 0, length);
  return control.readBigUInt64LE(8) === RIGHTS ? { text, descriptor: control.readInt32LE(16) } : { text };
}

function wordOf(value: Word): bigint {
  return Buffer.isBuffer(value) ? ffi().getRawPointer(value) : BigInt(value);
}

function ffi(): typeof Ffi {
  return (loadedFfi ??= withoutWarnings(() => process.getBuiltinModule('node:ffi')));
}

/** Node.js calls the module experimental, which is nothing that a user could act on. */
function withoutWarnings<T>(work: () => T): T {
  const emitWarning = process.emitWarning.bind(process);
  process.emitWarning = () => undefined;
  try {
    return work();
  } finally {
    process.emitWarning = emitWarning;
  }
}
