import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { endianness, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { FaultlineError, type Clock, type Support } from '../../../src/internal.js';
import { SHARED_HOME } from '../programs/node-home.js';
import { clockSupportOn, faketimeEnvironment, copyFaketime, findFaketime } from './faketime.js';
import { FileClock } from './file-clock.js';
import { DirectClocks } from './direct-clocks.js';

/** Whether programs on this machine can be given a clock of their own. */
export function clockSupport(): Support {
  if (process.platform !== 'linux') return { ok: false, why: `libfaketime is not supported on ${process.platform}` };
  if (endianness() !== 'LE') return { ok: false, why: `libfaketime is not supported on ${process.arch}` };
  const library = findFaketime();
  if (library !== undefined) return clockSupportOn(process.arch, { ok: true, by: `libfaketime at ${library}` });
  // Checked last, because a glibc system may have musl installed too.
  if (existsSync('/lib') && readdirSync('/lib').some((name) => name.startsWith('ld-musl')))
    return { ok: false, why: 'libfaketime does not work with musl' };
  return { ok: false, why: 'libfaketime is not installed', remedy: `Run ${installer()} libfaketime.` };
}

function installer(): string {
  if (existsSync('/usr/bin/dnf')) return 'dnf install';
  return existsSync('/etc/arch-release') ? 'pacman -S' : 'apt-get install';
}

/**
 * The wall clock that a node's programs see, which persists across restarts. Most programs read it from a file through
 * libfaketime. `direct` finds and replaces the clocks of the others.
 */
export class NodeClock extends FileClock {
  override readonly environment: Readonly<Record<string, string>>;
  readonly direct: DirectClocks;
  /** The path of the library copy, or of the temporary folder created for it. */
  readonly #made: string;
  readonly #file: string;

  /** `library` is the installed libfaketime. Throws FaultlineError `no-clock` or a file system error. */
  constructor(file: string, library: string, clock: Clock, home = SHARED_HOME) {
    const direct = new DirectClocks(clock);
    super(file, clock, (offsetMs) => direct.set(offsetMs));
    this.direct = direct;
    this.#file = file;
    // LD_PRELOAD treats spaces and colons as separators.
    const isTemporary = home.scratch === undefined && /[\s:]/.test(dirname(file));
    const folder = isTemporary ? mkdtempSync(join(tmpdir(), 'faultline-clock-')) : (home.scratch ?? dirname(file));
    const copy = join(folder, 'libfaketime.so.1');
    copyFaketime(library, home.reach(copy));
    this.#made = isTemporary ? folder : home.reach(copy);
    this.environment = faketimeEnvironment(copy, file);
  }

  /** The offset that the processes last found by `direct` see. Throws FaultlineError `no-clock` if that is unknown. */
  seenOffsetMs(): number {
    const offsetMs = this.direct.offsetMs();
    if (offsetMs !== undefined) return offsetMs;
    if (!this.direct.isPreloaded) throw new FaultlineError('no-clock', 'its program has not loaded libfaketime');
    return Number(readFileSync(this.#file, 'utf8')) * 1000;
  }

  /** Removes the library copy. No program may start afterward. Idempotent. */
  clear(): void {
    discard(this.#made);
  }
}

/** The folder in which shared memory objects appear (shm_overview(7)). */
const SHARED_MEMORY = '/dev/shm';

/**
 * libfaketime's shared memory files for a process and the children that inherit its environment. They remain if the
 * process is killed.
 */
export function faketimeLeftovers(pid: number): readonly string[] {
  return sharedFiles(pid).filter((path) => existsSync(path));
}

/** Removes the shared memory files of a process that has exited. */
export function forgetFaketime(pid: number, home = SHARED_HOME): void {
  for (const path of sharedFiles(pid)) discard(home.reach(path));
}

function sharedFiles(pid: number): readonly string[] {
  return [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`].map((name) => join(SHARED_MEMORY, name));
}

function discard(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch {
    // The node's file system is going away, and takes the file with it.
  }
}
