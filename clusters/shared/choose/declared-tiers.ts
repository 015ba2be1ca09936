/** The export `tiers` of a client file. The file may have an older export of that name, which means something else. */
import type { Deployment } from '../../../src/index.js';
import type { Group } from './kinds.js';

export type DeclaredTiers = ReadonlyMap<string, Group>;

/** The services of each tier. There are none unless the export names only services, and each of them once. */
export function declaredTiers(all: Group, { tiers = {} }: Deployment): DeclaredTiers {
  if (flawOf(tiers, all) !== undefined) return new Map();
  const servicesIn = (names: readonly string[]): Group => all.filter(({ name }) => names.includes(name));
  return new Map(Object.entries(tiers).map(([name, names]) => [name, servicesIn(names)]));
}

/** Says why the export is ignored, if it names a service and so may be meant for faultline. */
export function tiersWarning(all: Group, { tiers = {} }: Deployment): string | undefined {
  const flaw = flawOf(tiers, all);
  const namesService = Object.values(tiers).some((names) => all.some(({ name }) => names.includes(name)));
  return flaw !== undefined && namesService ? `warning: ignoring tiers of the client file, because ${flaw}` : undefined;
}

function flawOf(tiers: NonNullable<Deployment['tiers']>, all: Group): string | undefined {
  const isService = (word: string): boolean => all.some(({ name }) => name === word);
  const names = Object.values(tiers).flat();
  const unknown = names.find((name) => !isService(name));
  if (unknown !== undefined) return `the test has no service "${unknown}"`;
  const repeated = names.find((name, i) => names.indexOf(name) !== i);
  if (repeated !== undefined) return `it names ${repeated} twice`;
  // Faults name tiers and services in the same way.
  const confusing = Object.keys(tiers).find((tier) => isService(tier) && tiers[tier]?.includes(tier) !== true);
  if (confusing !== undefined) return `the tier ${confusing} does not contain the service of that name`;
  const odd = Object.keys(tiers).find((tier) => !/^\w[\w.-]*$/.test(tier));
  return odd && `the name "${odd}" has other characters than letters, digits, dots and hyphens`;
}
