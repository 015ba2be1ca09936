import {
  errorOf,
  keyOfPoint,
  kindOfFile,
  POINT_SIDES,
  type FileError,
  type FileOperation,
  type FilePoint,
  type Trap,
  type TrapState,
} from '../../../src/internal.js';

/** A program may make up names without digits. Beyond this many kinds in one folder, the rest are one kind. */
export const MOST_KINDS_IN_FOLDER = 24;
/** Further points are ignored, because no run would have time for them. */
const MOST_POINTS = 2000;
/** Many servers refuse on purpose to start beside an empty one, and leave its removal to their supervisor. */
const PID_FILE = /\.pid$/;

/** A longer write bypasses the buffers of most libraries, so its error takes another path through the program. */
const BUFFER_BYTES = 8192;
/** How many occurrences of these rare points count. The first is often one of maintenance, which takes more care. */
const OCCURRENCES = { overtaking: 4, longWrite: 2 };

/** A change that a program has asked for, with its real paths. */
export interface AskedChange extends FileOperation {
  /** Whether the file has any contents, or is about to get some. */
  readonly hasData: boolean;
  /** Whether it is a sync in which overwritten pages could reach the disk before a name or a size. */
  readonly mayOvertake?: boolean;
  /** The length of a write. */
  readonly bytes?: number;
  /** Whether a write takes a file with data into a new page. */
  readonly addsPage?: boolean;
  /** The error of a write, which depends on the space that the file has. */
  readonly error?: FileError;
}

/** Turns a program's changes into points, and decides at which of them it is stopped. */
export class PointWatch {
  #trap: Trap | undefined;
  #only: ReadonlySet<string> | undefined;
  #except: ReadonlySet<string> = new Set();
  #held: FilePoint | undefined;
  readonly #seen = new Map<string, FilePoint>();
  /** How often each rare point has come since the trap was set. */
  readonly #counts = new Map<string, number>();
  readonly #kindsByFolder = new Map<string, Set<string>>();
  readonly #kindsWithData = new Set<string>();

  get isSet(): boolean {
    return this.#trap !== undefined && this.#held === undefined;
  }

  get state(): TrapState {
    return { held: this.#held, seen: [...this.#seen.values()] };
  }

  set(trap: Trap | undefined): void {
    this.#trap = trap;
    this.#only = trap?.only && new Set(trap.only.map(keyOfPoint));
    this.#except = new Set(trap?.except.map(keyOfPoint));
    this.#held = undefined;
    this.#seen.clear();
    this.#counts.clear();
  }

  /** Returns the point of the change at which the program must be stopped, if there is one. */
  meet(change: AskedChange): FilePoint | undefined {
    const { step, path, to, hasData } = change;
    if (this.#trap === undefined || this.#seen.size >= MOST_POINTS) return undefined;
    if (PID_FILE.test(path)) return undefined;
    if (step === 'sync' && !this.#trap.hasSyncs) return undefined;
    const { fails = false, takesEmpty, steps, exceptFiles } = this.#trap;
    const operation = { step, path: this.#kindOf(path), ...(to !== undefined && { to: this.#kindOf(to) }) };
    if (exceptFiles?.includes(operation.path) === true) return undefined;
    const plain = fails ? [errorPoint(operation, change)] : crashPoints(operation, change);
    const points = plain.map((point) => this.#counted(point));
    for (const point of points) this.#seen.set(keyOfPoint(point), point);

    if (hasData) this.#kindsWithData.add(operation.path);
    if (!takesEmpty && !this.#kindsWithData.has(operation.path)) return undefined;
    if (steps !== undefined && !steps.includes(step)) return undefined;
    this.#held = points.find((point) => this.#takes(point));
    return this.#held;
  }

  /** Adds the number of its occurrence to a rare point. */
  #counted(point: FilePoint): FilePoint {
    if (point.overtakes !== true && point.isLong !== true) return point;
    const key = keyOfPoint(point);
    const most = point.overtakes === true ? OCCURRENCES.overtaking : OCCURRENCES.longWrite;
    const occurrence = Math.min(most, (this.#counts.get(key) ?? 0) + 1);
    this.#counts.set(key, occurrence);
    return occurrence === 1 ? point : { ...point, occurrence };
  }

  #takes(point: FilePoint): boolean {
    if (this.#except.has(keyOfPoint(point))) return false;
    // A listed point that does not say what its sync follows stands for any such sync.
    const forms = [point, { ...point, follows: undefined }];
    return forms.some((form) => this.#only?.has(keyOfPoint(form)) !== false);
  }

  #kindOf(path: string): string {
    const parts: string[] = [];
    for (const name of kindOfFile(path).split('/')) {
      const folder = parts.join('/');
      const kinds = this.#kindsByFolder.get(folder) ?? new Set();
      this.#kindsByFolder.set(folder, kinds);
      if (kinds.size < MOST_KINDS_IN_FOLDER) kinds.add(name);
      parts.push(kinds.has(name) ? name : '*');
    }
    return parts.join('/');
  }
}

function errorPoint(operation: FileOperation, { bytes = 0, addsPage, error }: AskedChange): FilePoint {
  const point = { side: 'before', ...operation, error: error ?? errorOf(operation.step) } as const;
  if (operation.step !== 'write') return point;
  if (bytes > BUFFER_BYTES) return { ...point, isLong: true };
  return addsPage === true ? { ...point, addsPage } : point;
}

/** The rarest outcome comes first, because the operation may not come again. */
function crashPoints(plain: FileOperation, { follows, mayOvertake }: AskedChange): readonly FilePoint[] {
  const operation = { ...plain, ...(follows !== undefined && { follows }) };
  const sides = POINT_SIDES.map((side) => ({ side, ...operation }));
  return mayOvertake === true ? [{ side: 'before', ...operation, overtakes: true }, ...sides] : sides;
}
