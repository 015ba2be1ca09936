/** The scenarios of a test without rules: some actions one at a time, and then two calls at once. */
import type { Operation } from '../../src/history/op.js';
import { READ, SETUP, type Test } from '../file.js';
import { A_READ, overlapping, type PlannedCall } from '../round.js';
import { distinct, nameOf, sequenceOf, type Sequence } from './orders.js';
import type { Traits } from './traits.js';

export interface Scenario {
  readonly prefix: Sequence;
  readonly pair: readonly [PlannedCall, PlannedCall];
}

/**
 * The scenarios by how likely they are to show a race: double clicks and last items, pairs with one path and method,
 * those with one path, all other pairs, and everything after each action.
 */
export type Tiers = Readonly<Record<'repeats' | 'twins' | 'neighbors' | 'pairs' | 'sequels', readonly Scenario[]>>;

export function numbered(actions: readonly string[], firstN = 1): Sequence {
  return actions.map((f, i) => ({ f, value: firstN + i }));
}

export function nameOfScenario({ prefix, pair }: Scenario): string {
  const calls = pair.map((call) => nameOf([call]));
  return nameOf(prefix) + calls.sort().join();
}

/** The scenario that a round has played. Undefined if its calls did not overlap in that way. */
export function scenarioIn(round: readonly Operation[]): Scenario | undefined {
  const groups = overlapping(round.filter(({ invoke }) => invoke.f !== SETUP));
  const position = groups.findIndex(({ length }) => length > 1);
  const [first, second, third] = sequenceOf(groups[position] ?? []);
  if (first === undefined || second === undefined || third !== undefined) return undefined;
  return { prefix: sequenceOf(groups.slice(0, position).flat()), pair: [first, second] };
}

export function scenarioNamesIn(rounds: readonly (readonly Operation[])[]): ReadonlySet<string> {
  return new Set(rounds.flatMap((round) => scenarioIn(round) ?? []).map(nameOfScenario));
}

/** Its serial orders. Each round ends with a read anyway. */
export function sequencesOf({ prefix, pair: [a, b] }: Scenario): readonly Sequence[] {
  const inOrder = b.f === READ ? [...prefix, a] : [...prefix, a, b];
  return distinct([inOrder, [...prefix, b, a]]);
}

export function scenariosOf(test: Test, traits: Traits): Tiers {
  const actions = Object.keys(test.actions);
  const neededBy = (...some: readonly string[]): readonly string[] =>
    some.map((f) => traits.of(f).before ?? []).reduce(merged);
  const repeatsAfter = (before: readonly string[], f: string): readonly Scenario[] => [
    doubleClick(before, f),
    ...(traits.of(f).usesN === true ? [together(before, f, f)] : []),
  ];
  const lastItem = (f: string): readonly Scenario[] => {
    const { limit } = traits.of(f);
    if (limit === undefined) return [];
    return repeatsAfter([...neededBy(f), ...Array.from({ length: limit - 1 }, () => f)], f);
  };
  const pairs = actions.flatMap((a, i) => actions.slice(i + 1).map((b) => [a, b] as const));
  const pairsAfter = (extra: readonly string[], some: typeof pairs): readonly Scenario[] =>
    some.map(([a, b]) => together([...neededBy(a, b), ...extra], a, b));
  const readsAfter = (extra: readonly string[]): readonly Scenario[] =>
    actions.map((f) => againstRead([...neededBy(f), ...extra], f));
  const areNeighbors = ([a, b]: (typeof pairs)[number]): boolean => traits.of(a).route === traits.of(b).route;
  const neighbors = pairs.filter(areNeighbors);
  const ofOneMethod = neighbors.filter(([a, b]) => traits.of(a).method === traits.of(b).method);
  const allAfter = (extra: string): readonly Scenario[] => [
    ...actions.flatMap((f) => repeatsAfter([...neededBy(f), extra], f)),
    ...pairsAfter([extra], pairs),
    ...readsAfter([extra]),
  ];
  const fresh = newOnly();
  return {
    repeats: fresh(actions.flatMap((f) => [doubleClick(neededBy(f), f), ...lastItem(f)])),
    twins: fresh([...actions.flatMap((f) => repeatsAfter(neededBy(f), f)), ...pairsAfter([], ofOneMethod)]),
    neighbors: fresh(pairsAfter([], neighbors)),
    pairs: fresh([...pairsAfter([], pairs), ...readsAfter([])]),
    sequels: fresh(actions.flatMap(allAfter)),
  };
}

function merged(first: readonly string[], second: readonly string[]): readonly string[] {
  return [...first, ...second.filter((f) => !first.includes(f))];
}

export function doubleClick(before: readonly string[], f: string): Scenario {
  const call = { f, value: before.length + 1 };
  return { prefix: numbered(before), pair: [call, call] };
}

function together(before: readonly string[], a: string, b: string): Scenario {
  const n = before.length + 1;
  const first = { f: a, value: n };
  const second = { f: b, value: n + 1 };
  return { prefix: numbered(before), pair: [first, second] };
}

function againstRead(before: readonly string[], f: string): Scenario {
  return { prefix: numbered(before), pair: [{ f, value: before.length + 1 }, A_READ] };
}

/** Returns a filter that lets each scenario through once. */
function newOnly(): (scenarios: readonly Scenario[]) => readonly Scenario[] {
  const seen = new Set<string>();
  return (scenarios) =>
    scenarios.filter((scenario) => {
      const name = nameOfScenario(scenario);
      const isNew = !seen.has(name);
      seen.add(name);
      return isNew;
    });
}
