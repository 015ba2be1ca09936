import type { Deployment } from '../../../src/internal.js';
import { backingOf } from './backing.js';
import { isPlainlyServer } from './candidate.js';
import { instanceCount, isApplication, isNoServer, type Classified, type Group } from './kinds.js';
import { isOfSameSystem } from './stack.js';
import { belongTogether, connected, mayBelongTogether, onlyConnects, uses } from './ties.js';

/** A database for an application's own tests, as in `db-test` or `shadow_db`. */
const TEST_NAME = /(^|[-_])(test\w*|shadow)($|[-_])/;

export const mayBeNode = (service: Classified): boolean => !isNoServer(service) && service.sharesNetwork !== true;

/** The clusters that the project seems to have, starting with the one to test. `asked` are those of `--service`. */
export function clustersOf(services: Group, asked: Group, deployment: Deployment): Group[] {
  const { dropped = {}, clusters: answered = [] } = deployment.answers ?? {};
  const undisputed = services.filter(({ name }) => !Object.hasOwn(dropped, name));
  const members = membersAmong(undisputed, asked);
  const hasServer = (group: Group): boolean =>
    group.some((member) => asked.includes(member) || !onlyConnects(member, members));
  return groupsOf(members, services, answered)
    .filter(hasServer)
    .map((group, _, groups) => ({ group, rank: rankOf(group, { asked, groups, services }, deployment) }))
    .sort((a, b) => compareRanks(a.rank, b.rank))
    .map(({ group }) => group);
}

/** The services that may hold data and serve clients. */
function membersAmong(services: Group, asked: Group): Group {
  // Clients connect to a back end only if the user says so, or if its database has nothing else.
  const isHidden = ({ kind, tier, database }: Classified): boolean => {
    if (kind !== 'back end' || asked.some((other) => other.tier === tier)) return false;
    return services.some((other) => other.database === database && other.kind === 'database');
  };
  const candidates = services.filter((service) => {
    if (asked.includes(service)) return service.watches === undefined;
    if (isHidden(service)) return false;
    return mayBeNode(service) && service.kind !== 'voter';
  });
  // Among the services of an unknown image, only those with data are nodes.
  const unknownWithData = candidates.filter(({ database, hasVolume }) => database === undefined && hasVolume);
  const isFrontEnd = ({ database, hasVolume, image }: Classified): boolean =>
    database === undefined && !hasVolume && unknownWithData.some((other) => other.image === image);
  return candidates.filter((service) => asked.includes(service) || !isFrontEnd(service));
}

/** Groups the members by their ties. The clusters that running servers have `answered` overrule these. */
function groupsOf(members: Group, all: Group, answered: readonly (readonly string[])[]): Group[] {
  const parts = connected(members, (a, b) => belongTogether(a, b, all));
  const partOf = (service: Classified): Group => parts.find((part) => part.includes(service)) ?? [];
  const answerOf = ({ name }: Classified) => answered.find((cluster) => cluster.includes(name));
  return connected(members, (a, b) => {
    if (answerOf(a) !== answerOf(b)) return false;
    if (answerOf(a) !== undefined || partOf(a) === partOf(b)) return true;
    return mayBelongTogether(a, b, all, partOf(a).length === 1);
  });
}

/** What a cluster is compared with. */
interface Field {
  readonly asked: Group;
  readonly groups: readonly Group[];
  readonly services: Group;
}

/** Whether a group only coordinates another system, which is then the one to test. */
function onlyCoordinates(group: Group, { groups, services }: Field, { hasOperations }: Deployment): boolean {
  if (!group.every(({ kind }) => kind === 'coordinator')) return false;
  if (groups.some((other) => other !== group && backingOf(other, services).includes(group[0] as Classified)))
    return true;
  const mayBeOtherProduct = group.every(({ isKnownByPort }) => isKnownByPort);
  return (mayBeOtherProduct || hasOperations === true) && storesUsing(group, services).length > 0;
}

/** The servers of an unknown system that keep data and rely on a group. */
export function storesUsing(group: Group, services: Group): Group {
  const users = services.filter((service) => mayBeNode(service) && group.some((member) => uses(service, member)));
  return users.filter((user) => user.hasVolume && !isApplication(user) && isOfSameSystem(user, group, services));
}

/** Whether a database that often runs beside the system under test may do so here. It then ranks as unknown. */
function yieldsToOthers(group: Group, backEnds: Group, { groups }: Field, { hasOperations }: Deployment): boolean {
  const database = group[0]?.database;
  if (database?.isOftenAuxiliary !== true) return false;
  const isPreferable = ([other]: Group): boolean =>
    other?.database !== undefined && !other.isKnownByPort && (other.database.rank ?? 0) < (database.rank ?? 0);
  if (backEnds.length === 0 && groups.some(isPreferable)) return true;
  // One server with a volume beside a cluster is more likely its dashboard.
  const leastSize = Math.min(2, instanceCount([...group, ...backEnds]));
  const isOwnCluster = (other: Group): boolean =>
    other.every((member) => member.database === undefined && member.hasVolume) && instanceCount(other) >= leastSize;
  return hasOperations === true && groups.some(isOwnCluster);
}

/** The criteria for the best group, most important first. Higher is better. */
function rankOf(group: Group, field: Field, deployment: Deployment): number[] {
  const { asked, services } = field;
  const { databases = [], database: preferred } = deployment;
  const position = databases.findIndex((known) => group.some(({ database }) => database === known));
  const backEnds = backingOf(group, services).filter(({ kind }) => kind === 'back end');
  const yields = yieldsToOthers(group, backEnds, field, deployment);
  const isKnown = position >= 0 && !yields;
  const size = instanceCount(yields ? group : [...group, ...backEnds]);
  // The name of a sentinel stands for its database. That of a shard or of Kafka's ZooKeeper means this very tier.
  const hasAskedVoter = group[0]?.database?.tiers === undefined && backingOf(group, asked).length > 0;
  const isAsked = hasAskedVoter || group.some((service) => asked.includes(service));
  const isPreferred = preferred !== undefined && databases[position]?.name === preferred;
  // With --client, an unknown image is more likely to be that database than one with the name of another.
  const isPromising = preferred === undefined ? isKnown : position < 0;
  const isWorthTesting = isKnown ? size > 1 : group.some(({ hasVolume }) => hasVolume);
  const hasServer = !yields && group.some(isPlainlyServer);
  const order = isKnown ? -position : 1;
  const isInUse = group.some(({ name }) => !TEST_NAME.test(name));
  const isPublished = group.some(({ published }) => published.length > 0);
  const standsAlone = !onlyCoordinates(group, field, deployment);
  const byUser = [isAsked, isPreferred];
  const byProject = [standsAlone, isPromising, isWorthTesting, order, hasServer, size, isInUse, isPublished];
  return [...byUser, ...byProject].map(Number);
}

/** Sorts the better rank first. */
function compareRanks(a: readonly number[], b: readonly number[]): number {
  const gaps = b.map((value, i) => value - (a[i] ?? 0));
  return gaps.find((gap) => gap !== 0) ?? 0;
}
