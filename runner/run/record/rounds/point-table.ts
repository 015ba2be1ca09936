import type { Trap } from '../../../../src/control/write-cache.js';
import {
  keyOfPoint,
  keyWithPhase,
  STOPS,
  type CrashPoint,
  type FilePoint,
  type PointsNote,
} from '../../../../src/history/crash-points.js';
import { defined } from '../../../shared/defined.js';

/** A part of the points. A run may end before the last one, so those that matter most come first. */
export type Stage = Pick<Trap, 'takesEmpty' | 'steps'>;

const ALL: Stage = { takesEmpty: true };
/** A crash does the most harm while a program discards or replaces data. Files without data come last. */
export const CRASH_STAGES: readonly Stage[] = [
  { takesEmpty: false, steps: ['rename', 'remove', 'truncate'] },
  { takesEmpty: false },
];
/** An error does the most harm while a program stores data. */
export const ERROR_STAGES: readonly Stage[] = [{ takesEmpty: false, steps: ['write', 'overwrite', 'sync', 'extend'] }];

interface TableSetting {
  /** Nodes in each of these roles are crashed in turn. */
  readonly roles: readonly PointsNote['at'][];
  /** The points of an ordinary start by their keys. All tables of a tier share them. */
  readonly ofStarts: Map<string, FilePoint>;
  /** The points that come before all others. */
  readonly stages?: readonly Stage[];
  /** If set, no other points count. */
  readonly pinned?: readonly CrashPoint[] | undefined;
  /** The points that have had their turn in earlier lives. */
  readonly done?: readonly CrashPoint[];
  /** The kinds of file that the run leaves out. */
  readonly exceptFiles?: readonly string[] | undefined;
  /** How many tables the same round has finished before. */
  readonly pass?: number;
}

/** The points that the nodes of one tier have reached, and how far the crashes at them have got. */
export class PointTable {
  readonly pass: number;
  /** Set once the node whose turn it is has served without reaching a new point. */
  hasOnlyStarts = false;
  readonly #roles: PointsNote['at'][];
  readonly #known = new Map<string, CrashPoint>();
  readonly #crashed: CrashPoint[];
  readonly #ofStarts: Map<string, FilePoint>;
  readonly #pinned: readonly CrashPoint[] | undefined;
  readonly #exceptFiles: readonly string[] | undefined;
  #stages: readonly Stage[];

  constructor({ roles, ofStarts, stages = [], pinned, done = [], exceptFiles, pass = 0 }: TableSetting) {
    this.#roles = [...roles];
    this.#crashed = [...done];
    this.#exceptFiles = exceptFiles;
    this.#ofStarts = ofStarts;
    this.#stages = pinned === undefined ? stages : [];
    this.#pinned = pinned;
    this.pass = pass;
  }

  /** Whether all points have their turn by now. */
  get takesAll(): boolean {
    return this.#stages.length === 0;
  }

  finishStage(): void {
    this.#stages = this.#stages.slice(1);
  }

  skipStages(): void {
    this.#stages = [];
  }

  /** The role whose turn it is. Undefined once the table is finished. */
  get role(): PointsNote['at'] | undefined {
    return this.#roles[0];
  }

  finishRole(): void {
    this.#roles.shift();
    this.hasOnlyStarts = false;
  }

  trapFor(phase: CrashPoint['phase']): Omit<Trap, 'hasSyncs'> {
    const isInPhase = (point: CrashPoint): boolean => point.phase === phase;
    return {
      only: this.#pinned?.filter(isInPhase),
      except: [...this.#crashed.filter(isInPhase), ...this.#skippedIn(phase).values()],
      ...defined({ exceptFiles: this.#exceptFiles }),
      ...(this.#stages[0] ?? ALL),
    };
  }

  /** Returns those of the points that are new. */
  learn(points: readonly CrashPoint[]): readonly CrashPoint[] {
    const isSkipped = (point: CrashPoint): boolean => this.#skippedIn(point.phase).has(keyOfPoint(point));
    const fresh = points.filter((point) => !this.#known.has(keyWithPhase(point)) && !isSkipped(point));
    for (const point of fresh) {
      this.#known.set(keyWithPhase(point), point);
      if (point.phase === 'starting') this.#ofStarts.set(keyOfPoint(point), point);
    }
    return fresh;
  }

  /** Whether a start has been seen to pass a point that has not had its turn. */
  get owesStarts(): boolean {
    const done = new Set(this.#crashed.map(keyWithPhase));
    const isOwed = (point: CrashPoint): boolean => point.phase === 'starting' && !done.has(keyWithPhase(point));
    return this.#pinned === undefined ? [...this.#known.values()].some(isOwed) : this.#pinned.some(isOwed);
  }

  /** How a node is stopped after an error at this point. The ways take turns, and swap places in the next pass. */
  stopAfter(point: CrashPoint): CrashPoint['stopsBy'] {
    const pinned = this.#pinned?.find((each) => keyWithPhase(each) === keyWithPhase(point));
    return pinned?.stopsBy ?? STOPS[(this.#crashed.length + this.pass) % STOPS.length];
  }

  noteCrash(point: CrashPoint): void {
    this.#crashed.push(point);
  }

  /** A node that must catch up first starts as usual, and only the first time that it passes a point counts. */
  #skippedIn(phase: CrashPoint['phase']): ReadonlyMap<string, FilePoint> {
    return phase === 'catching-up' && this.#pinned === undefined ? this.#ofStarts : new Map();
  }
}
