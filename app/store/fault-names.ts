import { namesNodes } from '../../src/history/node-groups.js';
import type { StoredPlan } from './schema.js';

/** The kinds of fault that the user requested. A simulation draws its kinds from the seed, but never names nodes. */
export function askedKinds({
  paces = {},
  world,
}: Pick<StoredPlan, 'paces' | 'world'>): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(
    Object.entries(paces).flatMap(([name, { kinds }]) =>
      kinds !== undefined && (world === undefined || kinds.some(namesNodes)) ? [[name, kinds]] : [],
    ),
  );
}

/** The faults of a plan in `--nemesis` syntax: `kill`, or `partition/leader` if only some kinds were requested. */
export function faultNames(plan: Pick<StoredPlan, 'nemeses' | 'paces' | 'world'>): readonly string[] {
  const asked = askedKinds(plan);
  return plan.nemeses.flatMap((name) => asked[name]?.map((kind) => `${name}/${kind}`) ?? [name]);
}
