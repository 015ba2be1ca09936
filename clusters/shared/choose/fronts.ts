/** Orders the tiers of an unknown system by how likely it is that clients connect to them. */
import type { Deployment } from '../../../src/internal.js';
import { instanceCount, isBackEnd, type Classified, type Group } from './kinds.js';
import { portOf } from './ports.js';
import { reachedFrom, uses } from './ties.js';

/** A tier that may serve the clients. */
export interface Front {
  readonly services: Group;
  /** The other such tiers that depend on it. If one of them answers the client too, that one gets the clients. */
  readonly above: readonly Group[];
  /** Set if it may only be a user of the system. It is then no node, unless it gets the clients. */
  readonly isOutsider?: true;
}

type Relation = (a: Classified, b: Classified) => boolean;

const dependsOn: Relation = (a, b) => a.dependsOn?.includes(b.name) === true;

/** The signs that clients connect to a tier, most important first. Higher is likelier. */
const LIKELIER: readonly ((front: Front) => number)[] = [
  ({ above }) => -above.length,
  ({ services }) => Number(services.some(({ published }) => published.length > 0)),
  ({ services }) => Number(!services.some(({ hasVolume }) => hasVolume)),
  ({ services }) => instanceCount(services),
];

/** The tiers that may serve the clients, the likeliest first. `core` is the cluster around which they were found. */
export function frontsAmong(tiers: readonly Group[], core: Group, deployment: Deployment): Front[] {
  const all = tiers.flat();
  const candidates = withPort(tiers.filter(mayServe), deployment);
  const leadsTo = (a: Group, b: Group, relation: Relation): boolean =>
    reachedFrom(a, all, relation).some((service) => b.includes(service));
  const isAbove = (a: Group, b: Group): boolean => {
    // A shared env_file makes every service name every other, so depends_on says more.
    for (const relation of [dependsOn, uses]) {
      const isUser = leadsTo(a, b, relation);
      if (isUser !== leadsTo(b, a, relation)) return isUser;
    }
    return core.every((service) => a.includes(service));
  };
  const fronts = candidates.map((services) => ({
    services,
    above: candidates.filter((other) => other !== services && isAbove(other, services)),
  }));
  fronts.sort(compareFronts);
  // No handshake takes an application for its database.
  return deployment.hasOperations === true ? withOutsidersLast(fronts, core) : fronts;
}

/** A tier that uses a whole cluster and has another image may be its gateway, but is more often an application. */
function withOutsidersLast(fronts: readonly Front[], core: Group): Front[] {
  const isCore = (tier: Group): boolean => core.every((service) => tier.includes(service));
  const users = fronts.find(({ services }) => isCore(services))?.above ?? [];
  const outsiders = users.filter((tier) => !tier.some(({ image }) => core.some((member) => member.image === image)));
  const isInside = (tier: Group): boolean => !outsiders.includes(tier);
  const inside = fronts.filter(({ services }) => isInside(services));
  const preferred = inside.map(({ services }) => services).filter((tier) => users.includes(tier) || isCore(tier));
  const demoted = fronts
    .filter(({ services }) => !isInside(services))
    .map(({ services, above }): Front => ({ services, above: [...preferred, ...above], isOutsider: true }));
  return [...inside.map(({ services, above }) => ({ services, above: above.filter(isInside) })), ...demoted];
}

function mayServe(tier: Group): boolean {
  return tier.some((service) => service.kind !== 'voter' && service.kind !== 'client' && !isBackEnd(service));
}

/** If the client file names a port that some tiers declare, it is meant for one of those. */
function withPort(tiers: readonly Group[], deployment: Deployment): readonly Group[] {
  const { port, ports = {} } = deployment;
  const isNamed = ({ name, published, exposed }: Classified): boolean =>
    Object.hasOwn(ports, name) || [...published, ...exposed].includes(port ?? 0);
  const named = tiers.filter((tier) => tier.some(isNamed));
  return named.length > 0 ? named : tiers.filter((tier) => hasPort(tier, deployment));
}

/** Whether faultline knows where clients could connect to the servers of a tier. */
export function hasPort(tier: Group, { port, ports = {}, databases = [] }: Deployment): boolean {
  return tier.every((service) => (ports[service.name] ?? port ?? portOf(service, tier, databases)) !== undefined);
}

function compareFronts(a: Front, b: Front): number {
  const gaps = LIKELIER.map((score) => score(b) - score(a));
  return gaps.find((gap) => gap !== 0) ?? 0;
}
