import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Clock } from '../../../src/internal.js';
import { faketimeText } from './faketime.js';
import { SteppedClock } from './stepped-clock.js';

/** The update interval of a drifting clock. Each step is this interval times (rate - 1). */
const DRIFT_STEP_MS = 10;

/** A wall clock whose offset is kept in a file, in seconds. See `System.readsClockFile`. */
export class FileClock extends SteppedClock {
  /** The variables that lead a program to the file. */
  readonly environment: Readonly<Record<string, string>>;

  constructor(file: string, clock: Clock, onChange?: (offsetMs: number) => void) {
    super(clock, DRIFT_STEP_MS, async (offsetMs) => {
      writeOffset(file, offsetMs);
      onChange?.(offsetMs);
    });
    writeOffset(file, 0);
    this.environment = { FAULTLINE_CLOCK_FILE: file };
  }
}

/** Writes and renames, so that a program never reads a partial setting. */
function writeOffset(file: string, offsetMs: number): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, `${faketimeText({ offsetMs })}\n`);
  renameSync(`${file}.new`, file);
}
