/** The export `tiers` of a client file. */
import type { Deployment } from '../../../src/internal.js';
import type { Group } from './kinds.js';
import { refusal } from './refusal.js';

export type DeclaredTiers = ReadonlyMap<string, Group>;

const FORM = "Name each service once, as in: export const tiers = { gateway: ['s3a', 's3b'] };";

/** The services of each tier, which must all exist. Throws a usage error if a name is repeated or unusable. */
export function declaredTiers(all: Group, { tiers = {} }: Deployment): DeclaredTiers {
  const flaw = flawOf(tiers, all);
  if (flaw !== undefined) throw refusal(`the export tiers cannot be used, because ${flaw}`, FORM);
  const servicesIn = (names: readonly string[]): Group => all.filter(({ name }) => names.includes(name));
  return new Map(Object.entries(tiers).map(([name, names]) => [name, servicesIn(names)]));
}

function flawOf(tiers: NonNullable<Deployment['tiers']>, all: Group): string | undefined {
  const isService = (word: string): boolean => all.some(({ name }) => name === word);
  const names = Object.values(tiers).flat();
  const repeated = names.find((name, i) => names.indexOf(name) !== i);
  if (repeated !== undefined) return `it names ${repeated} twice`;
  // Faults name tiers and services in the same way.
  const confusing = Object.keys(tiers).find((tier) => isService(tier) && tiers[tier]?.includes(tier) !== true);
  if (confusing !== undefined) return `the tier ${confusing} does not contain the service of that name`;
  const odd = Object.keys(tiers).find((tier) => !/^\w[\w.-]*$/.test(tier));
  return odd && `the name "${odd}" has other characters than letters, digits, dots and hyphens`;
}
