/** Sorts the chosen nodes into tiers. */
import type { Deployment, Instance } from '../../../../src/index.js';
import type { Classified, Group } from './kinds.js';
import { byPurpose } from './purpose.js';
import { tierName } from './tier-names.js';
import { names } from './ties.js';
import { configuredFolder } from './tmpfs.js';

export interface NodeServices {
  /** The nodes with clients. */
  readonly serving: Group;
  /** The nodes without clients. */
  readonly backing: Group;
}

export interface NamedTier {
  readonly name: string;
  readonly services: Group;
  readonly isStateless: boolean;
}

/** The name of an option or a variable that points to files of the server's own, such as `-dir` or `DATA_PATH`. */
const ABOUT_DATA = /((^|[-_.])(data|wal|journal)|dir|(data|db|store|storage)[-_.]?path)(=|$)/i;

/** The tiers of the nodes, starting with that of the clients. There are none if all nodes are alike. */
export function nameTiers(nodes: NodeServices, all: Group, { planned }: Deployment): NamedTier[] {
  if (planned !== undefined) return plannedTiers(planned, all);
  const groups = groupsOf(nodes);
  if (groups.length === 1 && nodes.backing.length === 0) return [];
  const tiers: NamedTier[] = [];
  for (const services of groups) {
    const taken = tiers.map(({ name }) => name);
    tiers.push({ name: tierName(services, all, taken), services, isStateless: isStateless(services, groups) });
  }
  return tiers;
}

function plannedTiers(planned: readonly Instance[], all: Group): NamedTier[] {
  const tierNames = new Set(planned.flatMap(({ tier }) => tier ?? []));
  return [...tierNames].map((name) => {
    const members = planned.filter(({ tier }) => tier === name);
    const services = all.filter((candidate) => members.some(({ service }) => service === candidate.name));
    return { name, services, isStateless: members.every((member) => member.isStateless) };
  });
}

/** If only some servers of an unknown program get clients, the others have a different job. */
function groupsOf({ serving, backing }: NodeServices): Group[] {
  return byPurpose([...serving, ...backing]).flatMap((group) => {
    if (group.every(({ database }) => database !== undefined)) return [group];
    const parts = [serving, backing].map((side) => group.filter((service) => side.includes(service)));
    return parts.filter((part) => part.length > 0);
  });
}

/** Data may also be in memory or in a container's own files, so a tier must show that it relies on another's. */
function isStateless(tier: Group, tiers: readonly Group[]): boolean {
  if (tier.every((service) => service.tier?.isStateless)) return true;
  if (tier.some(mayKeepData) || tier.some((a) => tier.some((b) => a !== b && names(a, b)))) return false;
  const stores = tiers.flat().filter((service) => service.kind !== 'coordinator' && mayKeepData(service));
  return tier.every((service) => reachesAny(service, stores, tiers.flat()));
}

function mayKeepData(service: Classified): boolean {
  const { kind, database, hasVolume, storage, main, env } = service;
  if (database !== undefined || kind === 'voter' || kind === 'coordinator') return true;
  if (hasVolume || storage?.mounts.some(({ isTmpfs }) => isTmpfs) === true) return true;
  const options = main?.args.filter((arg) => arg.startsWith('-')) ?? [];
  return (
    configuredFolder(service) !== undefined || [...options, ...Object.keys(env)].some((key) => ABOUT_DATA.test(key))
  );
}

/** Whether a service uses one of the targets, directly or through others. */
function reachesAny(service: Classified, targets: Group, all: Group): boolean {
  const reached = new Set([service]);
  // The loop also visits the services that it adds.
  for (const user of reached) {
    for (const other of all) if (names(user, other) || user.dependsOn?.includes(other.name)) reached.add(other);
  }
  return targets.some((target) => reached.has(target));
}
