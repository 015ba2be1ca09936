/** The order in which Vitest starts the test files of a project. */

export interface TestFile {
  /** How long it took in CI, or undefined if tests/file-times.json does not know it. */
  readonly seconds: number | undefined;
  /** Whether it keeps the processor so busy that the nodes of another such file would miss their time limits. */
  readonly isHeavy: boolean;
}

/** CI runs this many files at a time. */
const WORKERS = 2;
const ASSUMED_SECONDS = 60;

/**
 * Puts the longest files first, so that none runs alone at the end. An unknown file may be long, so it comes before
 * them. A heavy file lets others go first for as long as, by the known times, another heavy one is still running.
 */
export function startingOrder<T extends TestFile>(files: readonly T[]): T[] {
  const waiting = files.toSorted((a, b) => rank(b) - rank(a));
  const freeAt = Array.from({ length: WORKERS }, () => 0);
  const order: T[] = [];
  let heavyUntil = 0;
  while (waiting.length > 0) {
    const now = Math.min(...freeAt);
    const mayStartHeavy = now >= heavyUntil;
    const fitting = waiting.findIndex(({ isHeavy }) => mayStartHeavy || !isHeavy);
    const [next] = waiting.splice(Math.max(fitting, 0), 1) as [T];
    const end = now + (next.seconds ?? ASSUMED_SECONDS);
    freeAt[freeAt.indexOf(now)] = end;
    if (next.isHeavy) heavyUntil = Math.max(heavyUntil, end);
    order.push(next);
  }
  return order;
}

function rank({ seconds }: TestFile): number {
  return seconds ?? Number.MAX_SAFE_INTEGER;
}
