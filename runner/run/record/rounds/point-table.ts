import type { Trap } from '../../../../src/control/write-cache.js';
import {
  keyOfPoint,
  keyWithPhase,
  STOPS,
  type CrashPoint,
  type FilePoint,
  type PointsNote,
} from '../../../../src/history/crash-points.js';

/** The points that the nodes of one tier have reached, and how far the crashes at them have got. */
export class PointTable {
  /** Files without data get their turn once the others have no new points. */
  takesEmpty = false;
  /** Set once the node whose turn it is has served without reaching a new point. */
  hasOnlyStarts = false;
  readonly #roles: PointsNote['at'][];
  readonly #known = new Map<string, CrashPoint>();
  readonly #crashed: CrashPoint[] = [];

  /**
   * Nodes in each of the `roles` are crashed in turn. With `pinned`, no other points count. `ofStarts` has the points
   * of an ordinary start by their keys, and is shared by all tables of the tier.
   */
  constructor(
    roles: readonly PointsNote['at'][],
    private readonly ofStarts: Map<string, FilePoint>,
    private readonly pinned?: readonly CrashPoint[],
    /** How many tables the same round has finished before. */
    readonly pass = 0,
  ) {
    this.#roles = [...roles];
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
      only: this.pinned?.filter(isInPhase),
      except: [...this.#crashed.filter(isInPhase), ...this.#skippedIn(phase).values()],
      takesEmpty: this.takesEmpty || this.pinned !== undefined,
    };
  }

  /** Returns those of the points that are new. */
  learn(points: readonly CrashPoint[]): readonly CrashPoint[] {
    const isSkipped = (point: CrashPoint): boolean => this.#skippedIn(point.phase).has(keyOfPoint(point));
    const fresh = points.filter((point) => !this.#known.has(keyWithPhase(point)) && !isSkipped(point));
    for (const point of fresh) {
      this.#known.set(keyWithPhase(point), point);
      if (point.phase === 'starting') this.ofStarts.set(keyOfPoint(point), point);
    }
    return fresh;
  }

  /** Whether a start has been seen to pass a point that has not had its turn. */
  get owesStarts(): boolean {
    const done = new Set(this.#crashed.map(keyWithPhase));
    const isOwed = (point: CrashPoint): boolean => point.phase === 'starting' && !done.has(keyWithPhase(point));
    return this.pinned === undefined ? [...this.#known.values()].some(isOwed) : this.pinned.some(isOwed);
  }

  /** How a node is stopped after an error at this point. The ways take turns, and swap places in the next pass. */
  stopAfter(point: CrashPoint): CrashPoint['stopsBy'] {
    const pinned = this.pinned?.find((each) => keyWithPhase(each) === keyWithPhase(point));
    return pinned?.stopsBy ?? STOPS[(this.#crashed.length + this.pass) % STOPS.length];
  }

  noteCrash(point: CrashPoint): void {
    this.#crashed.push(point);
  }

  /** A node that must catch up first starts as usual, and only the first time that it passes a point counts. */
  #skippedIn(phase: CrashPoint['phase']): ReadonlyMap<string, FilePoint> {
    return phase === 'catching-up' && this.pinned === undefined ? this.ofStarts : new Map();
  }
}
