import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FaultlineError, type ClockSetting, type Support } from '../../../src/internal.js';
import { tryOr } from '../fallback.js';

const LIBRARY = 'libfaketimeMT.so.1';

/**
 * Functions that must come from the C library. libfaketime 0.9.10 treats every absolute time as wall-clock time, and no
 * setting changes that. Sleeping until a monotonic deadline (Python's `time.sleep` since 3.11) fails with EINVAL, and
 * timers with such a deadline are off by the wall-clock offset. The price is that these functions measure absolute
 * deadlines against the real clock, as `pthread_mutex_timedlock` does too.
 */
const LEFT_ALONE: ReadonlySet<string> = new Set(['clock_nanosleep', 'timer_settime', 'timerfd_settime']);

/**
 * libfaketime 0.9.10 reads the clock under a mutex of its own. If a program forks while another thread holds that, the
 * child hangs at its first look at the clock. glibc's lock on its list of streams does the same job, and `fork` takes
 * and releases it. Reading the file with the offset needs that lock anyway.
 */
const FORK_SAFE: ReadonlyMap<string, string> = new Map([
  ['pthread_mutex_lock', '_IO_list_lock'],
  ['pthread_mutex_unlock', '_IO_list_unlock'],
]);

/** Limits clock faults to libc unless the processor is x86-64, the only one whose vDSO can be replaced. */
export function clockSupportOn(architecture: string, support: Support): Support {
  if (!support.ok || ['x64', 'amd64', 'x86_64'].includes(architecture)) return support;
  return {
    ok: true,
    by: `${support.by}, but not for Go or static programs`,
    libcOnly: `on ${architecture}, the clock of a Go or static program cannot be changed`,
  };
}

/** Where distributions and `make install` put libraries. Debian has a further folder for each architecture. */
const LIBRARY_FOLDERS = ['usr/lib', 'usr/lib64', 'usr/local/lib', 'usr/local/lib64'];
/** The numbers of the architectures in an ELF header. */
const MACHINES: Readonly<Record<string, number>> = { x64: 62, arm64: 183 };

/**
 * Where libfaketime is on this machine, or undefined. It skips builds for other processors, which lie beside it on
 * systems with several architectures, and builds for musl.
 */
export function findFaketime(root = '/', architecture: string = process.arch): string | undefined {
  if (process.platform !== 'linux') return undefined;
  const folders = LIBRARY_FOLDERS.map((folder) => join(root, folder)).flatMap((folder) => [
    ...tryOr(() => readdirSync(folder), []).flatMap((name) => (name.includes('-linux-') ? join(folder, name) : [])),
    folder,
  ]);
  const suits = (file: Buffer): boolean =>
    isElf64(file) && [undefined, file.readUInt16LE(18)].includes(MACHINES[architecture]) && file.includes('libc.so.6');
  return folders
    .flatMap((folder) => [join(folder, 'faketime', LIBRARY), join(folder, LIBRARY)])
    .find((path) => tryOr(() => suits(readFileSync(path)), false));
}

function isElf64(file: Buffer): boolean {
  return file.length >= 64 && file.readUInt32BE(0) === 0x7f454c46 && file[4] === 2 && file[5] === 1;
}

/**
 * Writes a copy of libfaketime that leaves monotonic sleeps and timers alone, and survives a fork. Throws
 * FaultlineError `no-clock` for an unsupported architecture, or a file system error.
 */
export function copyFaketime(library: string, to: string): void {
  const copy = readFileSync(library);
  const symbols = dynamicSymbols(copy);
  // The dynamic linker skips a symbol whose value is zero, and uses that of the next library.
  for (const { at, name } of symbols) if (LEFT_ALONE.has(name)) copy.writeBigUInt64LE(0n, at + 8);
  // A build that creates further mutexes may rely on their kind.
  if (!symbols.some(({ name }) => name === 'pthread_mutex_init'))
    for (const { nameAt, name } of symbols) if (FORK_SAFE.has(name)) copy.write(`${FORK_SAFE.get(name)}\0`, nameAt);
  writeFileSync(to, copy, { mode: 0o755 });
}

const SECTION_BYTES = 64;
const SYMBOL_BYTES = 24;
const DYNAMIC_SYMBOLS = 11;

/** A symbol of a shared library, with the positions of its entry and of its name. */
interface DynamicSymbol {
  readonly name: string;
  readonly at: number;
  readonly nameAt: number;
}

/** Throws FaultlineError `no-clock` unless the file is 64-bit little-endian ELF (elf(5)). */
function dynamicSymbols(library: Buffer): readonly DynamicSymbol[] {
  if (!isElf64(library)) throw new FaultlineError('no-clock', 'libfaketime is not a 64-bit little-endian library');
  const headers = Number(library.readBigUInt64LE(40));
  const section = (
    i: number,
  ): { readonly type: number; readonly from: number; readonly bytes: number; readonly link: number } => {
    const at = headers + i * SECTION_BYTES;
    return {
      type: library.readUInt32LE(at + 4),
      from: Number(library.readBigUInt64LE(at + 24)),
      bytes: Number(library.readBigUInt64LE(at + 32)),
      link: library.readUInt32LE(at + 40),
    };
  };
  const symbols = Array.from({ length: library.readUInt16LE(60) }, (_, i) => section(i)).find(
    ({ type }) => type === DYNAMIC_SYMBOLS,
  );
  if (symbols === undefined) throw new FaultlineError('no-clock', 'libfaketime has no symbol table');
  const { from: texts } = section(symbols.link);
  return Array.from({ length: symbols.bytes / SYMBOL_BYTES }, (_, i) => {
    const at = symbols.from + i * SYMBOL_BYTES;
    const nameAt = texts + library.readUInt32LE(at);
    return { name: library.toString('latin1', nameAt, library.indexOf(0, nameAt)), at, nameAt };
  });
}

/**
 * The environment that makes libfaketime 0.9.10 read the wall-clock offset from a file on every call. `library` must
 * come from `copyFaketime`.
 *
 * - The monotonic clock is left alone, because Node.js hangs if it runs backward.
 * - FAKETIME itself must not be set, or the file is ignored.
 * - The C library is preloaded too, so that its allocator takes precedence. jemalloc (Redis) reads the time on first
 *   use and libfaketime then allocates, which deadlocks.
 * - Without FAKETIME_FORCE_MONOTONIC_FIX=0, pthread_cond_timedwait on the monotonic clock returns immediately. Java
 *   threads wait that way.
 */
export function faketimeEnvironment(library: string, file: string): Readonly<Record<string, string>> {
  return {
    LD_PRELOAD: `${library}:libc.so.6`,
    FAKETIME_TIMESTAMP_FILE: file,
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    FAKETIME_FORCE_MONOTONIC_FIX: '0',
    FAKETIME_XRESET: '1',
  };
}

/**
 * Formats a setting for libfaketime's file. Offsets are always in seconds: `+250ms` would mean 250 minutes, and
 * unparsable text crashes the program. With a rate and FAKETIME_XRESET, the clock continues from its current time
 * regardless of the offset (measured).
 */
export function faketimeText(setting: ClockSetting): string {
  if ('rate' in setting) {
    if (!Number.isFinite(setting.rate) || setting.rate <= 0 || setting.rate > 100)
      throw new RangeError(`invalid clock rate: ${setting.rate}`);
    return `+0 x${setting.rate.toFixed(6)}`;
  }
  if (!Number.isFinite(setting.offsetMs)) throw new RangeError(`invalid clock offset: ${setting.offsetMs}`);
  return `${setting.offsetMs < 0 ? '-' : '+'}${(Math.abs(setting.offsetMs) / 1000).toFixed(6)}`;
}
