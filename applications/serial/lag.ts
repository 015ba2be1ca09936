/** Finds the references whose background jobs are not done yet. Their state would only look as if it varied. */
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '../../src/history/group-by.js';
import type { Operation } from '../../src/history/op.js';
import type { Test } from '../file.js';
import { dueNsAfter, type Course } from '../judge/unreadable.js';
import { outlineOf } from './fields.js';
import { isInDoubt } from './orders.js';
import { changedNsOf, courseNameOf, earlierReadsOf, lateReadsOf, stateOf, type Reference } from './references.js';
import { isInside, Variation } from './variation.js';

/** A job leads all rounds through the same few values. From this many on, they may be those of a shared counter. */
const MANY_STARTS = 6;

type Outline = ReadonlyMap<string, string>;

/** A value that a path has had. It is undefined if the path was not set. */
type Stage = readonly [path: string, value: string | undefined];

type Change = Readonly<Record<'from' | 'to', Stage>>;

/**
 * A reference lags if it still has a value that another round of the same calls has left behind. If it can be read
 * again, it also lags until a second read has had the chance to show a job.
 */
export function laggardsIn(references: readonly Reference[], test: Test, course: Course): ReadonlySet<Reference> {
  const outlineAt = outlinerOf(references, test);
  const groups = [...groupBy(references, ({ name }) => name).values()];
  const readOnce = references.filter(({ round, isUntouched }) => isUntouched && lateReadsOf(round).length === 1);
  return new Set([...readOnce, ...groups.flatMap((group) => laggardsOfSequence(group, outlineAt, course))]);
}

/**
 * The paths at which a job has moved some references on, but has not come for others of the same calls in all their
 * time. Such a path looks as if it varied, so no race that loses a job can show in it.
 */
export function backloggedPathsIn(references: readonly Reference[], test: Test, course: Course): readonly string[] {
  const outlineAt = outlinerOf(references, test);
  const courses = references
    .filter(({ calls }) => !calls.some(isInDoubt))
    .map((reference) => {
      const outlines = withoutRepeats([...earlierReadsOf(reference), reference.read]).map(outlineAt);
      return { reference, outlines, changes: changesIn(outlines) };
    });
  const all = withoutShared(courses.map(({ changes }) => changes));
  const next = groupBy(all, ({ from }) => from.join());
  const paths = [...groupBy(courses, ({ reference }) => courseNameOf(reference)).values()]
    .flatMap((same) => {
      const waited = same.filter(({ reference }) => hasHadTime(reference, course));
      const starts = same.flatMap(({ outlines: [first], changes }) =>
        changes.map(({ from }) => from).filter((stage) => first !== undefined && isAt(first, stage)),
      );
      const isLeftAt = (stage: Stage): boolean =>
        waited.some(({ outlines }) => outlines.every((one) => isAt(one, stage)));
      const stages = [...new Map(starts.map((stage) => [stage.join(), stage])).values()];
      return stages.filter((stage) => next.has(stage.join()) && !comesBack(stage, next) && isLeftAt(stage));
    })
    .map(([path]) => path);
  return [...new Set(paths)].filter((path) => !paths.some((outer) => isInside(path, outer)));
}

function hasHadTime({ round, read }: Reference, course: Course): boolean {
  return read.invoke.time >= dueNsAfter(course, changedNsOf(round));
}

/** What changes although no action was made is no job, but a clock or a counter that the rounds share. */
function outlinerOf(references: readonly Reference[], { ignore }: Test): (read: Operation) => Outline {
  const drift = new Variation(ignore);
  for (const { round } of references.filter(({ calls }) => calls.length === 0)) {
    const [first, ...later] = lateReadsOf(round).map(stateOf);
    for (const state of later) drift.learn(first, state);
  }
  return (read) => outlineOf(drift.mask(stateOf(read)));
}

function laggardsOfSequence(
  references: readonly Reference[],
  outlineAt: (read: Operation) => Outline,
  course: Course,
): readonly Reference[] {
  const moved = references.map(({ round }) => withoutRepeats(lateReadsOf(round))).filter(({ length }) => length > 1);
  const changes = withoutShared(moved.map((reads) => changesIn(reads.map(outlineAt))));
  if (changes.length === 0) return [];
  const settled = references.filter((one) => hasHadTime(one, course)).map(({ read }) => outlineAt(read));
  const next = groupBy(changes, ({ from }) => from.join());
  // A value that comes back, or that has outlasted the time for jobs, is no mere stage.
  const isPassing = (stage: Stage): boolean => !comesBack(stage, next) && !settled.some((one) => isAt(one, stage));
  const stages = [...next.values()].map(([{ from }]) => from).filter(isPassing);
  return references.filter(({ read }) => {
    const outline = outlineAt(read);
    return stages.some((stage) => isAt(outline, stage));
  });
}

/**
 * Takes the changes of each round, and leaves out the paths at which most rounds begin with a value of their own.
 * Rounds without actions do not show such a counter if it is part of an item.
 */
function withoutShared(ofRounds: readonly (readonly Change[])[]): readonly Change[] {
  const pathOf = ({ from: [path] }: Change): string => path;
  const firsts = ofRounds.flatMap((changes) => [...groupBy(changes, pathOf).values()].map(([first]) => first));
  const isShared = (starts: readonly Change[]): boolean => {
    const { size } = new Set(starts.map(({ from: [, value] }) => value));
    return size >= MANY_STARTS && 2 * size > starts.length;
  };
  const shared = new Set([...groupBy(firsts, pathOf)].filter(([, starts]) => isShared(starts)).map(([path]) => path));
  return ofRounds.flat().filter((change) => !shared.has(pathOf(change)));
}

function withoutRepeats(reads: readonly Operation[]): readonly Operation[] {
  return reads.filter((read, i) => i === 0 || !isDeepStrictEqual(stateOf(read), stateOf(reads[i - 1] as Operation)));
}

function comesBack(stage: Stage, next: ReadonlyMap<string, readonly Change[]>): boolean {
  const after = (name: string): readonly string[] => next.get(name)?.map(({ to }) => to.join()) ?? [];
  const reached = new Set(after(stage.join()));
  for (const name of reached) for (const later of after(name)) reached.add(later);
  return reached.has(stage.join());
}

function isAt(outline: Outline, [path, value]: Stage): boolean {
  return outline.get(path) === value;
}

function changesIn(outlines: readonly Outline[]): readonly Change[] {
  return outlines.slice(1).flatMap((after, i) => {
    const before = outlines[i] as Outline;
    const paths = [...new Set([...before.keys(), ...after.keys()])];
    const changed = paths.filter((path) => before.get(path) !== after.get(path));
    return changed.map((path) => ({ from: [path, before.get(path)] as const, to: [path, after.get(path)] as const }));
  });
}
