/** Sorts the chosen nodes into tiers. */
import type { Instance } from '../../../src/internal.js';
import { mayBeNode } from './clusters.js';
import type { DeclaredTiers } from './declared-tiers.js';
import type { Classified, Group } from './kinds.js';
import { areInterchangeable, byPurpose } from './purpose.js';
import { haveSameMaker, isStore } from './stack.js';
import { tierName } from './tier-names.js';
import { belongTogether, connected, mayBelongTogether, names, reachedFrom, uses } from './ties.js';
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

/** Splits services into the tiers that the user has declared, and the rest by their jobs. */
export function splitIntoTiers(services: Group, declared: DeclaredTiers): Group[] {
  const named = [...declared.values()].map((tier) => services.filter((service) => tier.includes(service)));
  const rest = services.filter((service) => !named.flat().includes(service));
  const position = ([first]: Group): number => services.findIndex((service) => service === first);
  return [...named.filter((tier) => tier.length > 0), ...byPurpose(rest)].sort((a, b) => position(a) - position(b));
}

/** The tiers of the nodes, starting with that of the clients. There are none if all nodes are alike. */
export function nameTiers(nodes: NodeServices, all: Group, declared: DeclaredTiers): NamedTier[] {
  const groups = groupsOf(nodes, declared);
  if (groups.length === 1 && nodes.backing.length === 0) return [];
  const tiers: NamedTier[] = [];
  for (const services of groups) {
    const taken = [...declared.keys(), ...tiers.map(({ name }) => name)];
    const name = declaredName(services, declared) ?? tierName(services, all, taken);
    tiers.push({ name, services, isStateless: isStateless(services, groups.flat(), all) });
  }
  return tiers;
}

function declaredName(services: Group, declared: DeclaredTiers): string | undefined {
  return [...declared].find(([, tier]) => tier.some((service) => services.includes(service)))?.[0];
}

export function plannedTiers(planned: readonly Instance[], all: Group): NamedTier[] {
  const tierNames = new Set(planned.flatMap(({ tier }) => tier ?? []));
  return [...tierNames].map((name) => {
    const members = planned.filter(({ tier }) => tier === name);
    const services = all.filter((candidate) => members.some(({ service }) => service === candidate.name));
    return { name, services, isStateless: members.every((member) => member.isStateless) };
  });
}

function groupsOf({ serving, backing }: NodeServices, declared: DeclaredTiers): Group[] {
  if (declared.size === 0 && areInterchangeable(serving))
    return [serving, ...groupsOf({ serving: [], backing }, declared)];
  const all = [...serving, ...backing];
  return splitIntoTiers(all, declared).flatMap((group): Group[] => {
    if (declaredName(group, declared) !== undefined) return [group];
    const withClients = group.filter((service) => serving.includes(service));
    const without = group.filter((service) => !serving.includes(service));
    // If only some servers of an unknown program get clients, the others have a different job.
    if (group.some(({ database }) => !database)) return [withClients, without].filter((part) => part.length > 0);
    if (withClients.length > 0 || group.some(({ tier }) => tier)) return [group];
    // An application may use one Redis as its cache, and another as its queue.
    return connected(group, (a, b) => belongTogether(a, b, all) || mayBelongTogether(a, b, all, true));
  });
}

/** Data may also be in memory or in a container's own files, so a tier must show that it relies on another's. */
function isStateless(tier: Group, nodes: Group, all: Group): boolean {
  if (tier.every((service) => service.tier?.isStateless)) return true;
  if (tier.some(mayKeepData) || tier.some((a) => tier.some((b) => a !== b && names(a, b)))) return false;
  const links = [...nodes, ...all.filter(({ kind }) => kind === 'proxy')];
  const stores = nodes.filter((service) => service.kind !== 'coordinator' && mayKeepData(service));
  // A store of another maker may only take backups or logs.
  const holdsDataOf = (store: Classified, user: Classified): boolean =>
    stores.includes(store) && (store.database !== undefined || haveSameMaker(user, store));
  return tier.every((service) => reachedFrom([service], links, uses).some((used) => holdsDataOf(used, service)));
}

/** Whether the services are all the gateways of an unknown system, or all the servers of an application. */
export function isStatelessTier(services: Group, all: Group): boolean {
  const servers = all.filter(mayBeNode);
  const tier = byPurpose(servers).find((members) => services.every((service) => members.includes(service)));
  if (tier?.length !== services.length || tier.some(({ database }) => database)) return false;
  return isStateless(tier, servers, all);
}

/** Weaker signs count too, because it is safe to take a gateway for a store. */
function mayKeepData(service: Classified): boolean {
  const { kind, hasVolume, storage, main, env } = service;
  if (isStore(service) || kind === 'voter') return true;
  if (hasVolume || storage?.mounts.some(({ isTmpfs }) => isTmpfs) === true) return true;
  const options = main?.args.filter((arg) => arg.startsWith('-')) ?? [];
  return (
    configuredFolder(service) !== undefined || [...options, ...Object.keys(env)].some((key) => ABOUT_DATA.test(key))
  );
}
