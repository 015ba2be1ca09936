/** What the history says about stepping, beside the calls of its rounds. */
import type { Stepped, Trace } from '../../runner/index.js';
import { HELD, HOLD_KINDS } from '../../src/history/holds.js';
import { isRunnerNote, phaseStart } from '../../src/history/notes.js';
import type { Key, Op, Operation } from '../../src/history/op.js';
import { NS_PER_MS } from '../../src/time/clock.js';

export const STEPPED = 'stepped';

/** A pool may hand out a broken connection once more, so errors are to be expected for this long after a cut. */
export const AFTERMATH_NS = 2000 * NS_PER_MS;

/** A round that takes this long may run into the application's timeouts, as it would in a pause. */
const LONG_NS = 1500 * NS_PER_MS;
/** A job that is not done this long after an interruption, without any fault, is taken to be missing because of it. */
export const JOB_NS = 3000 * NS_PER_MS;

/** The note `held`, which follows each round that was to be interrupted. */
export interface HeldNote {
  readonly key: string;
  readonly test: string;
  readonly kind: Trace['hold']['kind'];
  /** When the interrupted call began, and when the round was over. */
  readonly fromNs: number;
  readonly toNs: number;
  /** Absent if the call did not send the statement. */
  readonly trace?: Trace;
  /** The services that had to be restarted afterward. */
  readonly crashed?: readonly string[];
  /** Set if that was because they kept failing, although they had not exited. */
  readonly isStuck?: true;
}

/** The note `stepped`, which ends the stepping before the load. */
export interface SteppedNote {
  /** Why statements could not be stepped. See `StatementTap.obstacles`. */
  readonly obstacles: readonly string[];
  /** The tests that it has not finished, and those whose replayed statement is gone. */
  readonly cutShort: readonly string[];
  readonly changed: readonly string[];
  /** The time for the jobs of a round that no kill has met. */
  readonly settleMs: number;
  /** See `SteppingPlan.isAll`. */
  readonly isAll?: true;
}

export class SteppingNotes {
  readonly summary: SteppedNote | undefined;
  /** Whether the run ended before its stepping did. */
  readonly wasInterrupted: boolean;
  readonly #byKey: ReadonlyMap<Key | undefined, HeldNote>;
  readonly #disturbances: readonly HeldNote[];

  constructor(notes: readonly Op[]) {
    const held = notes.filter((op) => isRunnerNote(op, HELD)).map(({ value }) => value as HeldNote);
    this.summary = notes.find((op) => isRunnerNote(op, STEPPED))?.value as SteppedNote | undefined;
    this.wasInterrupted = this.summary === undefined && phaseStart(notes, 'step') !== undefined;
    this.#byKey = new Map(held.map((note) => [note.key, note]));
    this.#disturbances = held.filter(isDisturbance);
  }

  /** Whether the run has only replayed some holds. */
  get isAll(): boolean {
    return this.summary?.isAll === true;
  }

  /** Undefined unless the round was to be interrupted. */
  of([first]: readonly Operation[]): HeldNote | undefined {
    return this.#byKey.get(first?.invoke.key);
  }

  /** Whether the round with this key was to be interrupted. */
  has(key: Key): boolean {
    return this.#byKey.has(key);
  }

  ofTest(name: string): readonly HeldNote[] {
    return [...this.#byKey.values()].filter(({ test }) => test === name);
  }

  /** Whether a lost reply or an expired lease may have caused an error of this call. */
  mayHaveDisturbed({ invoke, completion = invoke }: Operation): boolean {
    return this.#disturbances.some(({ fromNs, toNs }) => completion.time > fromNs && invoke.time < toNs + AFTERMATH_NS);
  }

  /** Undefined if nothing of the test was stepped. */
  countsOf(name: string): Stepped | undefined {
    const notes = this.ofTest(name);
    const isCutShort = this.summary?.cutShort.includes(name) === true;
    const isChanged = this.summary?.changed.includes(name) === true;
    if (notes.length === 0 && !isChanged && !isCutShort) return undefined;
    const cuts = notes.filter(({ kind }) => kind === 'cut').length;
    const missed = notes.filter(({ trace }) => trace === undefined).length;
    return {
      holds: notes.length - cuts,
      cuts,
      missed,
      ...(isCutShort && { isCutShort }),
      ...(isChanged && { isChanged }),
    };
  }
}

export function isDisturbance({ kind, crashed, fromNs, toNs }: HeldNote): boolean {
  return kind !== 'hold' || crashed !== undefined || toNs - fromNs > LONG_NS;
}

/** Of several failures, the one to show has the lowest rank. Statements say most, and a plain hold needs no fault. */
export function rankOfKind(trace: Trace | undefined): number {
  return trace === undefined ? HOLD_KINDS.length : HOLD_KINDS.indexOf(trace.hold.kind);
}
