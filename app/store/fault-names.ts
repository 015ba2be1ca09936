import type { StoredPlan } from './schema.js';

/** The faults of a plan in `--nemesis` syntax: `kill`, or `partition/leader` if only some kinds were requested. */
export function faultNames({
  nemeses,
  paces = {},
  world,
}: Pick<StoredPlan, 'nemeses' | 'paces' | 'world'>): readonly string[] {
  // A simulation draws the kinds from its seed, and there are too many to list.
  return nemeses.flatMap(
    (name) => (world === undefined ? paces[name]?.kinds?.map((kind) => `${name}/${kind}`) : undefined) ?? [name],
  );
}
