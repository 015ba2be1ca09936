import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { endianness, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Clock, Support } from '../../../src/index.js';
import { faketimeEnvironment, faketimeText, copyFaketime, findFaketime } from './faketime.js';
import { SteppedClock } from './stepped-clock.js';
import { DirectClocks } from './direct-clocks.js';

/** How often a drifting clock is set anew, milliseconds: it moves in steps of this times the rate's excess. */
const DRIFT_STEP_MS = 10;

/** Whether programs on this machine can be given a clock of their own. */
export function clockSupport(): Support {
  if (process.platform !== 'linux') return { ok: false, why: `libfaketime is not used on ${process.platform}` };
  if (endianness() !== 'LE') return { ok: false, why: `libfaketime is not used on ${process.arch}` };
  const library = findFaketime();
  if (library !== undefined) return { ok: true, by: `libfaketime at ${library}` };
  // Also glibc's systems may have musl, for somebody's builds.
  if (existsSync('/lib') && readdirSync('/lib').some((name) => name.startsWith('ld-musl')))
    return { ok: false, why: 'libfaketime does not work with musl' };
  return { ok: false, why: 'libfaketime is not installed', remedy: 'apt-get install libfaketime' };
}

/**
 * The wall clock that a node's programs see; it holds over restarts. Most read it by libfaketime, from a file; the
 * clocks of others have to be found and replaced: `direct`.
 */
export class NodeClock extends SteppedClock {
  readonly environment: Readonly<Record<string, string>>;
  readonly direct: DirectClocks;
  /** What programs are given, with what was made for it. */
  readonly #made: string;

  /** `library` is libfaketime as it is installed. Throws what the file system does, and FaultlineError `no-clock`. */
  constructor(file: string, library: string, clock: Clock) {
    const direct = new DirectClocks(clock);
    super(clock, DRIFT_STEP_MS, async (offsetMs) => {
      writeOffset(file, offsetMs);
      direct.set(offsetMs);
    });
    this.direct = direct;
    writeOffset(file, 0);
    // LD_PRELOAD is a list with spaces or colons between its paths.
    const folder = /[\s:]/.test(dirname(file)) ? mkdtempSync(join(tmpdir(), 'faultline-clock-')) : dirname(file);
    const copy = join(folder, 'libfaketime.so.1');
    copyFaketime(library, copy);
    this.#made = folder === dirname(file) ? copy : folder;
    this.environment = faketimeEnvironment(copy, file);
  }

  /** Removes what programs were given, when none will start any more. Idempotent. */
  clear(): void {
    rmSync(this.#made, { recursive: true, force: true });
  }
}

/** Renamed into place: a program never reads half a setting. */
function writeOffset(file: string, offsetMs: number): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, `${faketimeText({ offsetMs })}\n`);
  renameSync(`${file}.new`, file);
}

/** Where shared memory is seen as files (shm_overview(7)). */
const SHARED_MEMORY = '/dev/shm';

/**
 * What libfaketime has in shared memory for a process, and for those that it started and that have its environment; of
 * one that was killed it stays.
 */
export function faketimeLeftovers(pid: number): readonly string[] {
  return [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`]
    .map((name) => join(SHARED_MEMORY, name))
    .filter((path) => existsSync(path));
}

/** Removes that of a process that is gone. */
export function forgetFaketime(pid: number): void {
  for (const path of faketimeLeftovers(pid)) rmSync(path, { force: true });
}
