import type { StoredPlan } from './schema.js';

/**
 * The faults of a plan as `--nemesis` takes them: `kill`, or `partition/leader` where only some kinds were asked for.
 */
export function faultNames({
  nemeses,
  paces = {},
  world,
}: Pick<StoredPlan, 'nemeses' | 'paces' | 'world'>): readonly string[] {
  // In virtual time kinds are drawn from the seed, too many to be listed.
  return nemeses.flatMap(
    (name) => (world === undefined ? paces[name]?.kinds?.map((kind) => `${name}/${kind}`) : undefined) ?? [name],
  );
}
