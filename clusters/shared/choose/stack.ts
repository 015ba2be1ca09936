/**
 * Finds all servers of a system that no hints describe, such as a store with gateways, or an application with its
 * worker and its database.
 */
import { imageName } from './candidate.js';
import { backingOf } from './backing.js';
import { instanceCount, isApplication, type Classified, type Group } from './kinds.js';
import { reachedFrom, stemOf, uses } from './ties.js';

/** The services that may become nodes, and the clusters among them. */
export interface Pool {
  readonly services: Group;
  readonly clusters: readonly Group[];
}

/** The `pingcap` of `docker.io/pingcap/pd`. Official images have none. */
const NAMESPACE = /([^/.:]+)(?<!library)\/[^/]+$/;

/**
 * Returns `core` with the servers that it relies on, and those of the same system that rely on it. `front` is the tier
 * with the clients, if it is settled. Its users are left out, because they are clients too.
 */
export function stackAround(core: Group, pool: Pool, front: Group = []): Group {
  const stack = new Set(core);
  const isOwn = (service: Classified): boolean => isOfSameSystem(service, [...stack], pool.services);
  const isClient = (service: Classified): boolean =>
    front.some((member) => uses(service, member)) && (!service.hasVolume || isApplication(service));
  // The loop also visits the services that it adds.
  for (const member of stack) {
    const used = usedBy(member, pool.services).filter((service) => isStore(service) || isOwn(service));
    const ownUsers = pool.services.filter((service) => uses(service, member) && isOwn(service));
    const users = ownUsers.filter((service) => !isClient(service) && !isOnlooker(service));
    const related = member.database === undefined ? twinsOf(member, pool.services) : clusterOf(member, pool);
    const needed = member.database === undefined ? used : [];
    for (const service of [...related, ...needed, ...users]) stack.add(service);
  }
  return pool.services.filter((service) => stack.has(service));
}

/** An exporter, a dashboard or the like. A proxy may be the gateway of the system. */
function isOnlooker({ kind, isAccessory }: Classified): boolean {
  return kind === 'client' || (isAccessory && kind !== 'proxy');
}

/** The servers with the same image. Their settings may be baked into it, so they need not name each other. */
function twinsOf({ image }: Classified, services: Group): Group {
  const isUnknown = ({ database, isKnownByPort }: Classified): boolean => database === undefined || isKnownByPort;
  const twins = services.filter((service) => service.image === image && isUnknown(service));
  return twins.filter(({ kind, hasVolume }) => kind !== 'unknown' || hasVolume);
}

/** The services that one uses, also through proxies. */
function usedBy(user: Classified, services: Group): Group {
  const passesOn = (service: Classified): boolean => service === user || service.kind === 'proxy';
  return reachedFrom([user], services, (a, b) => passesOn(a) && uses(a, b));
}

/** Whether a service clearly keeps data. */
export function isStore({ kind, database, hasVolume }: Classified): boolean {
  return kind === 'coordinator' || database !== undefined || (hasVolume && kind !== 'proxy');
}

function clusterOf(server: Classified, { services, clusters }: Pool): Group {
  const cluster = clusters.find((members) => members.includes(server)) ?? [server];
  const others = services.filter((service) => !cluster.includes(service));
  return [...cluster, ...backingOf(cluster, others)];
}

/** Dashboards and exporters also name the servers. But they come from other makers, and run only once. */
export function isOfSameSystem(service: Classified, members: Group, all: Group): boolean {
  if (service.database !== undefined) return false;
  if (members.some((member) => haveSameMaker(service, member))) return true;
  const copies = all.filter((other) => other.image === service.image && stemOf(other) === stemOf(service));
  return instanceCount(copies) > 1 && service.kind !== 'proxy' && service.kind !== 'client';
}

export function haveSameMaker(a: Classified, b: Classified): boolean {
  if (a.image === b.image || (a.isBuilt === true && b.isBuilt === true)) return true;
  // Distributors offer many unrelated products beside a database.
  if (b.database !== undefined && b.isKnownByPort === false) return false;
  const namespace = NAMESPACE.exec(a.image)?.[1];
  if (namespace !== undefined && namespace === NAMESPACE.exec(b.image)?.[1]) return true;
  return imageName(a).split('-')[0] === imageName(b).split('-')[0];
}
