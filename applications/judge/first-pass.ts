/** The part of a run that comes before the first fault. A test that fails there is judged by that part alone. */
import { isRunnerNote } from '../../src/history/notes.js';
import type { Op } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { SteppingNotes } from '../stepping/notes.js';
import { Surroundings } from './surroundings.js';
import type { Course } from './unreadable.js';

export const FIRST_PASS = 'first-pass';

/** The note `first-pass`, which ends that part. */
export interface FirstPassNote {
  /** When its load ended. */
  readonly endNs: number;
  /** The time for jobs. */
  readonly settleMs: number;
  /** The tests with a state that was still wrong after that time. */
  readonly failed: readonly string[];
}

export interface FirstPass extends FirstPassNote {
  /** The index of the note. */
  readonly event: number;
}

export function firstPassIn(notes: readonly Op[]): FirstPass | undefined {
  const note = notes.find((op) => isRunnerNote(op, FIRST_PASS));
  return note && { ...(note.value as FirstPassNote), event: note.index };
}

/** The course of a run that consists of its first pass. */
export function courseOfFirstPass({ endNs, settleMs }: Omit<FirstPassNote, 'failed'>, notes: readonly Op[]): Course {
  return {
    firstFault: Infinity,
    firstFaultNs: Infinity,
    finalNs: endNs,
    settleNs: settleMs * NS_PER_MS,
    stepping: new SteppingNotes(notes),
    surroundings: new Surroundings(notes),
    isFirstPass: true,
  };
}
