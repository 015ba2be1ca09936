/** The places among a program's file operations at which it can be crashed. */
import { isRecord } from './is-record.js';
import { UPDATE_STEPS } from './power.js';

/** `extend` makes a file longer without writing to it. */
export const POINT_STEPS = [...UPDATE_STEPS, 'extend'] as const;
/** The changes of a name or a size, which become durable through the journal of the file system. */
export const JOURNAL_STEPS = ['create', 'extend', 'truncate', 'rename', 'remove'] as const;
export const POINT_SIDES = ['before', 'after'] as const;
/** `catching-up` is the start of a node that needs a snapshot. */
export const POINT_PHASES = ['serving', 'starting', 'catching-up'] as const;
export const FILE_ERRORS = ['ENOSPC', 'EIO'] as const;
export type FileError = (typeof FILE_ERRORS)[number];
/** The ways in which a node is stopped after an error. */
export const STOPS = ['shutdown', 'kill'] as const;

/** An operation on a kind of file. Its paths are patterns: see `kindOfFile`. */
export interface FileOperation {
  readonly step: (typeof POINT_STEPS)[number];
  readonly path: string;
  /** The new path of a rename. */
  readonly to?: string | undefined;
  /** For a sync, the last change of the file's name or size that is not durable yet, or of a name in the folder. */
  readonly follows?: (typeof JOURNAL_STEPS)[number] | undefined;
}

export interface FilePoint extends FileOperation {
  readonly side: (typeof POINT_SIDES)[number];
  /** Set for a cut in a sync that has stored all overwritten pages, but not the latest names and sizes. */
  readonly overtakes?: true | undefined;
  /** Which occurrence it is since the program has been watched, if not the first. Only rare points count further. */
  readonly occurrence?: number | undefined;
  /** Set for the error of a write that is longer than the usual buffers. */
  readonly isLong?: true | undefined;
  /** Set for the error of a shorter write that takes a file into a new page, where a record can be torn. */
  readonly addsPage?: true | undefined;
  /** Set if the operation fails with this error, in place of a crash. */
  readonly error?: FileError | undefined;
}

export interface CrashPoint extends FilePoint {
  readonly phase: (typeof POINT_PHASES)[number];
  /** How the node is stopped after an error. It is no part of the point's key. */
  readonly stopsBy?: (typeof STOPS)[number] | undefined;
}

/** What one round has added to the table of a tier. The note of its end stores that. */
export interface PointsNote {
  readonly tier?: string;
  /** The role of the node that was crashed. */
  readonly at: 'leader' | 'follower';
  /** Set if the round fails operations, and has a table of its own for that. */
  readonly fails?: true;
  readonly crashed: readonly CrashPoint[];
  /** The points that a node has reached for the first time. */
  readonly discovered: readonly CrashPoint[];
  /** Set if no node of the tier reaches a new point any more. */
  readonly isLast?: true;
}

const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
const WORD = /[a-z\d]+/gi;
const LONG_HEXADECIMAL = /^[\da-f]{6,}$/i;
/** The random letters of temporary files follow `tmp`, or are the six of `mkstemp`, in which the case is mixed. */
const AFTER_TMP = /^te?mp[a-z\d]{6,}$/i;
const OF_MKSTEMP = /^(?=.*[a-z][A-Z])[A-Za-z\d]{6}$/;
const GENERATED = [LONG_HEXADECIMAL, AFTER_TMP, OF_MKSTEMP];
const NUMBERED_NAME = /^([A-Z]?[a-z]*|[A-Z]+)\d+$/;

/** Replaces the numbers and generated names in a path, so that `wal/0003-1a2f.wal` becomes `wal/#-#.wal`. */
export function kindOfFile(path: string): string {
  return path.replace(UUID, '#').replace(WORD, withoutNumber);
}

function withoutNumber(word: string): string {
  if (GENERATED.some((pattern) => pattern.test(word))) return '#';
  if (!/\d/.test(word)) return word;
  return `${NUMBERED_NAME.exec(word)?.[1] ?? ''}#`;
}

/** Equal points have the same key, whatever their phase. */
export function keyOfPoint(point: FilePoint): string {
  const { side, step, path, to, follows, overtakes, isLong, addsPage, occurrence } = point;
  return [side, step, path, to, follows, overtakes, isLong, addsPage, occurrence].join('\0');
}

export function keyWithPhase(point: CrashPoint): string {
  return `${point.phase}\0${keyOfPoint(point)}`;
}

/** The point in the recorded value of a fault, if it has one. A plug-in may mean something else by that field. */
export function pointIn({ point }: Readonly<Record<string, unknown>>): CrashPoint | undefined {
  if (!isRecord(point)) return undefined;
  const isWhole = ['phase', 'side', 'step', 'path'].every((field) => typeof point[field] === 'string');
  return isWhole ? (point as unknown as CrashPoint) : undefined;
}
