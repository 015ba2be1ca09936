import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FaultlineError, type ClockSetting } from '../../../src/index.js';

const LIBRARY = 'libfaketimeMT.so.1';

/**
 * What of libfaketime is left to the C library. 0.9.10 takes every absolute time for that of a wall clock: a sleep
 * until a moment of the monotonic clock, which `time.sleep` of Python is since 3.11, fails with EINVAL, and a timer for
 * such a moment goes off too early or too late by the offset of the wall clock. No setting changes that.
 */
const LEFT_ALONE: ReadonlySet<string> = new Set(['clock_nanosleep', 'timer_settime', 'timerfd_settime']);

/** Where libfaketime is on this machine, or undefined. */
export function findFaketime(): string | undefined {
  if (process.platform !== 'linux') return undefined;
  const folders = existsSync('/usr/lib')
    ? readdirSync('/usr/lib').map((name) => join('/usr/lib', name, 'faketime'))
    : [];
  return folders.map((folder) => join(folder, LIBRARY)).find((path) => existsSync(path));
}

/**
 * Writes a copy of libfaketime that programs can be given: one that leaves monotonic sleeps and timers alone. Throws
 * FaultlineError `no-clock` for a library of another kind of processor, and what the file system does.
 */
export function copyFaketime(library: string, to: string): void {
  writeFileSync(to, withoutFunctions(readFileSync(library), LEFT_ALONE), { mode: 0o755 });
}

const SECTION_BYTES = 64;
const SYMBOL_BYTES = 24;
const DYNAMIC_SYMBOLS = 11;

/**
 * A shared library (a 64-bit little-endian ELF file, elf(5)) that no longer offers some functions: who looks for a
 * symbol passes over one without a value, and finds that of the next library. Throws FaultlineError `no-clock` if it is
 * no such file.
 */
export function withoutFunctions(library: Buffer, names: ReadonlySet<string>): Buffer {
  if (library.length < 64 || library.readUInt32BE(0) !== 0x7f454c46 || library[4] !== 2 || library[5] !== 1)
    throw new FaultlineError('no-clock', 'libfaketime is not a library of a 64-bit little-endian processor');
  const changed = Buffer.from(library);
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
  if (symbols === undefined) throw new FaultlineError('no-clock', 'libfaketime has no table of symbols');
  const { from: texts } = section(symbols.link);
  for (let at = symbols.from; at < symbols.from + symbols.bytes; at += SYMBOL_BYTES) {
    const name = texts + library.readUInt32LE(at);
    if (names.has(library.toString('latin1', name, library.indexOf(0, name)))) changed.writeBigUInt64LE(0n, at + 8);
  }
  return changed;
}

/**
 * The environment that makes libfaketime (0.9.10) take a program's wall clock from a file, read at every call, and
 * leave the monotonic clock alone: Node.js hangs for good when that one runs backwards. FAKETIME itself must not be
 * set, or the file is ignored. The C library is named too, so that its allocator comes before any other that a program
 * links to: jemalloc (Redis) asks for the time when it is first used, libfaketime then allocates, and each would wait
 * for the other for ever.
 *
 * `library` is a copy by `copyFaketime`. Without FAKETIME_FORCE_MONOTONIC_FIX=0 every pthread_cond_timedwait by the
 * monotonic clock would end at once: Java's threads wait that way.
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
 * What stands in the file for a setting. Seconds, always: `+250ms` would be 250 minutes, and what libfaketime cannot
 * read ends the program. With a rate and FAKETIME_XRESET the clock goes on from where it is, whatever the offset before
 * the rate says (measured).
 */
export function faketimeText(setting: ClockSetting): string {
  if ('rate' in setting) {
    if (!Number.isFinite(setting.rate) || setting.rate <= 0 || setting.rate > 100)
      throw new RangeError(`no rate of a clock: ${setting.rate}`);
    return `+0 x${setting.rate.toFixed(6)}`;
  }
  if (!Number.isFinite(setting.offsetMs)) throw new RangeError(`no offset of a clock: ${setting.offsetMs}`);
  return `${setting.offsetMs < 0 ? '-' : '+'}${(Math.abs(setting.offsetMs) / 1000).toFixed(6)}`;
}
