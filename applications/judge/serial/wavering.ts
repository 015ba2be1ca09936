/** Warns of a field that is left out although it looks like neither an id nor a clock. A bug may make it vary. */
import { andList } from '../../../runner/index.js';
import { groupBy } from '../../../src/history/group-by.js';
import { outlineOf } from '../../serial/fields.js';
import { earlierReadsOf, repeatsIn, stateOf, type Reference, type References } from '../../serial/references.js';
import { isInside, labelOf, Variation } from '../../serial/variation.js';

const LEAST_ROUNDS = 3;
const MAX_FIELDS = 3;
/** A clock also gives the same value for a while. */
const CLOCK = /\d{4}|\d:\d\d/;

export function warningAboutWavering({ all, test }: References): string | undefined {
  const repeats = repeatsIn(all);
  const given = variationWithoutActions(all, test.ignore);
  const groups = [...groupBy(repeats, ([first]) => first)].map(([first, pairs]) => [
    first,
    ...pairs.map((one) => one[1]),
  ]);
  const paths = [...new Set(groups.flatMap((group) => waveringIn(group, given)))];
  const fields = paths.filter((path) => !paths.some((outer) => isInside(path, outer))).map(labelOf);
  if (fields.length === 0) return undefined;
  const verb = fields.length === 1 ? 'is' : 'are';
  const what = `${andList(fields, MAX_FIELDS)} ${verb} mostly the same after the same serial calls, but not always`;
  return `${what}, which may be a race between rounds or jobs that only a rule can show`;
}

/**
 * What varies without any action is not their doing. The last reads alone need not show that: they come after the load,
 * when a total that all rounds share stands still.
 */
function variationWithoutActions(references: readonly Reference[], ignored?: readonly string[]): Variation {
  const variation = new Variation(ignored);
  const idle = references.filter(({ calls }) => calls.length === 0);
  const [first, ...others] = idle.flatMap((one) => [one.read, ...earlierReadsOf(one)]).map(stateOf);
  for (const state of others) variation.learn(first, state);
  return variation;
}

function isPlain(value: string | undefined): boolean {
  return value !== undefined && !CLOCK.test(value);
}

function waveringIn(group: readonly Reference[], given: Variation): readonly string[] {
  if (group.length < LEAST_ROUNDS) return [];
  const outlines = group.map(({ read }) => outlineOf(given.mask(stateOf(read))));
  const paths = new Set(outlines.flatMap((outline) => [...outline.keys()]));
  return [...paths].filter((path) => {
    const byValue = groupBy(outlines, (outline) => outline.get(path));
    const isSettled = [...byValue.values()].some(({ length }) => 2 * length > group.length);
    return byValue.size > 1 && isSettled && [...byValue.keys()].every(isPlain);
  });
}
