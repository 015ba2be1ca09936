import { ADMIN } from '../../src/history/admin.js';
import { faultNote } from '../../src/history/faults.js';
import { namesNodes } from '../../src/history/node-groups.js';
import { scopedWord, type ScopedFault } from '../../src/history/scope.js';
import type { StoredPace, StoredPlan } from './schema.js';

/** The kinds of fault that the user requested. A simulation draws its kinds from the seed, but never names nodes. */
export function askedKinds({
  paces = {},
  world,
}: Pick<StoredPlan, 'paces' | 'world'>): Readonly<Record<string, readonly string[]>> {
  const isAsked = ({ kinds = [], scoped }: StoredPace): boolean =>
    world === undefined || kinds.some(namesNodes) || scoped !== undefined;
  return Object.fromEntries(
    Object.entries(paces).flatMap(([name, pace]) =>
      pace.kinds !== undefined && isAsked(pace) ? [[name, pace.kinds]] : [],
    ),
  );
}

/** The faults that the user aimed at a scope, by nemesis. */
export function scopedFaults({
  paces = {},
}: Pick<StoredPlan, 'paces'>): Readonly<Record<string, readonly ScopedFault[]>> {
  return Object.fromEntries(Object.entries(paces).flatMap(([name, { scoped }]) => (scoped ? [[name, scoped]] : [])));
}

/** The kinds that a pace lists, with or without a scope. Undefined if it has the usual ones. */
export function listedKinds({ kinds, scoped = [] }: Partial<StoredPace> = {}): readonly string[] | undefined {
  return kinds && [...kinds, ...scoped.flatMap((fault) => fault.kinds)];
}

/** The faults of a plan in `--nemesis` syntax: `kill`, or `partition/leader` if only some kinds were requested. */
export function faultNames(
  plan: Pick<StoredPlan, 'nemeses' | 'paces' | 'world' | 'script' | 'admin'>,
): readonly string[] {
  const asked = askedKinds(plan);
  const kindsOf = (name: string) => scriptedCuts(plan, name) ?? asked[name];
  const faults = plan.nemeses.flatMap((name) => [
    ...(kindsOf(name)?.map((kind) => `${name}/${kind}`) ?? [name]),
    ...(plan.paces?.[name]?.scoped?.map((fault) => scopedWord(name, fault)) ?? []),
  ]);
  return [...faults, ...adminNames(plan)];
}

/** The administrative calls of a plan in `--nemesis` syntax. Shrinking may have removed them all from its script. */
export function adminNames({ admin, script }: Pick<StoredPlan, 'admin' | 'script'>): readonly string[] {
  const isRemoved = script?.round?.steps.every(({ fault }) => fault !== ADMIN) === true;
  if (admin === undefined || isRemoved) return [];
  return admin.named === 'each' ? admin.calls.map((name) => `${ADMIN}/${name}`) : [ADMIN];
}

/** The kinds of a nemesis that are left in a shrunk run, if any of them names nodes. */
function scriptedCuts({ script }: Pick<StoredPlan, 'script'>, name: string): readonly string[] | undefined {
  const kinds = script?.round?.steps.flatMap(({ fault, value }) =>
    fault === name ? (faultNote(value)?.kind ?? []) : [],
  );
  return kinds?.some(namesNodes) === true ? [...new Set(kinds)] : undefined;
}
