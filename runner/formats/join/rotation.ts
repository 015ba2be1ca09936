/** What the names of files say about the logs that they were rotated from. */
import { resolve } from 'node:path';

const DATE_DIGITS = 6;
const PACKED = /\.gz$/;
/** What follows the extension in `app.log.1` or `app.log-20260131`. */
const ROTATION_SUFFIX = /(?<=\.[a-z]\w*)[-._]\d[\d\-_.:T]*Z?$/i;
/** The last number or date in a name, as in `app-2.log` or `app-2026-01-31T12-00-00.000.log`. */
const LAST_NUMBER = /[-._]?(\d{4}-\d\d-\d\d([T_-][\d\-_.:]*\d)?Z?|\d+)(?=[^\d/\\]*$)/;

/** The path of the log from which a file was rotated, by the convention of logrotate. */
export function rotatedFrom(path: string): string {
  return resolve(path).replace(PACKED, '').replace(ROTATION_SUFFIX, '');
}

/** Groups the files by the log that they were rotated from, each from the oldest to the newest. */
export function byAge(paths: readonly string[]): readonly (readonly string[])[] {
  const logs = [...Map.groupBy(paths, rotatedFrom).values()];
  return logs.map((log) => log.toSorted((a, b) => recencyOf(a) - recencyOf(b)));
}

/** The file without a suffix is the newest. A higher count is older, but a higher date is newer. */
function recencyOf(path: string): number {
  const digits = ROTATION_SUFFIX.exec(path.replace(PACKED, ''))?.[0].replaceAll(/\D/g, '');
  if (digits === undefined) return Number.MAX_VALUE;
  return digits.length < DATE_DIGITS ? -Number(digits) : Number(digits);
}

export function isRotated(path: string): boolean {
  return ROTATION_SUFFIX.test(path.replace(PACKED, ''));
}

/**
 * Groups the files that are named like the parts of one log. A number may also tell clients apart, so a group counts
 * only if `isSequence` accepts it. Files keep their order, and those without a group are left out.
 */
export function namedLogs<T>(
  files: readonly T[],
  pathOf: (file: T) => string,
  isSequence: (group: readonly T[]) => boolean,
): readonly (readonly T[])[] {
  const groupsOf = (some: readonly T[], nameOf: (path: string) => string): readonly (readonly T[])[] =>
    [...Map.groupBy(some, (file) => nameOf(pathOf(file))).values()].filter((group) => group.length > 1);
  const rotated = groupsOf(files, rotatedFrom);
  const taken = new Set(rotated.flat());
  const others = files.filter((file) => !taken.has(file));
  const numbered = groupsOf(others, (path) => rotatedFrom(path).replace(LAST_NUMBER, ''));
  return [...rotated, ...numbered].filter(isSequence);
}
