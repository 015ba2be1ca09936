/** Decides which services get clients, and which get only faults. */
import { orList, type Deployment } from '../../../src/internal.js';
import { backingOf, votersOf } from './backing.js';
import { clustersOf, mayBeNode } from './clusters.js';
import type { DeclaredTiers } from './declared-tiers.js';
import { frontsAmong, hasPort, type Front } from './fronts.js';
import { namesOf, type Classified, type Group } from './kinds.js';
import { areInterchangeable, byPurpose } from './purpose.js';
import { refusal } from './refusal.js';
import { isStore, stackAround, type Pool } from './stack.js';
import { splitIntoTiers, type NodeServices } from './tiers.js';
import { isFollower } from './ties.js';

/** What the user or a stored plan has already decided. */
export interface Wishes {
  /** The services of `--service`. A single one stands for its whole cluster. */
  readonly asked: Group;
  /** The complete list of the nodes with clients, if the user has given one. */
  readonly listed: Group | undefined;
  /** The nodes with clients in the plan. */
  readonly planned: Group | undefined;
  readonly withoutClients: Group | undefined;
  readonly tiers: DeclaredTiers;
}

interface Chosen extends NodeServices {
  /** In a system that no hints describe, the tiers that may serve the clients. The first is `serving`. */
  readonly fronts?: readonly Front[];
}

/** The services of a project, by their part in the test. */
export interface Roles extends Chosen {
  /** The nodes without clients that neither vote nor are named by the user. */
  readonly implied: Group;
  readonly others: Group;
  /** The servers among `others` that belong to the system, and get faults only if the user names them. */
  readonly spared: Group;
  /** The clusters of databases among `others`. */
  readonly rivals: readonly Group[];
}

/** The plan overrules the user's list, and that overrules the guess. */
export function assignRoles(all: Group, wishes: Wishes, deployment: Deployment): Roles {
  const { asked, listed, planned, withoutClients } = wishes;
  const mayServe = (service: Classified): boolean => withoutClients?.includes(service) !== true;
  const clusters = clustersOf(all.filter(mayServe), asked, deployment);
  const core = (planned ?? listed ?? clusters[0] ?? []).filter(mayServe);
  if (core.length === 0) {
    throw refusal(
      `none of the services looks like a node (${namesOf(all).join(', ') || 'there are none'})`,
      'Name the nodes with --service, separated by commas.',
    );
  }
  const pool = poolOf(all, clusters, wishes, deployment);
  const found = mayHaveOtherTiers(core, pool, wishes, deployment)
    ? chooseInStack(core, pool, wishes, deployment)
    : withBacking(core, all, wishes);
  const guessed = guessedAmong(found, all, wishes);
  const unharmed = needsConsent(found, deployment) ? guessed.filter((service) => !core.includes(service)) : [];
  const chosen = { ...found, backing: found.backing.filter((service) => !unharmed.includes(service)) };
  const implied = impliedAmong(guessed, all, wishes, deployment);
  const others = all.filter((service) => !chosen.serving.includes(service) && !chosen.backing.includes(service));
  // The clusters of other databases, which the user may have meant instead.
  const rivals = clusters.filter((group) => group[0]?.database && group.every((member) => others.includes(member)));
  const spared = [...unharmed, ...storesBehindList(pool, wishes)].filter((service) => others.includes(service));
  return { ...chosen, implied, others, spared: [...new Set(spared)], rivals };
}

/** The nodes without clients that neither vote nor are named by the user or a plan. */
function guessedAmong({ serving, backing }: NodeServices, all: Group, { withoutClients = [], tiers }: Wishes): Group {
  const rest = all.filter((service) => !serving.includes(service) && mayBeNode(service));
  const expected = [...withoutClients, ...[...tiers.values()].flat(), ...votersOf(serving, rest)];
  return backing.filter((service) => !expected.includes(service));
}

/** A client file that exports `tiers` expects all nodes. */
function impliedAmong(guessed: Group, all: Group, { tiers }: Wishes, { planned }: Deployment): Group {
  if (planned === undefined) return tiers.size === 0 ? guessed : [];
  return all.filter(({ name }) => planned.some(({ service, isImplied }) => service === name && isImplied));
}

/** A guess must not harm more of the user's own containers, unless a built-in client needs its database's tiers. */
function needsConsent({ serving }: NodeServices, { attach, hasOperations }: Deployment): boolean {
  return attach !== undefined && (hasOperations === true || serving.some(({ database }) => database === undefined));
}

/** The stores that the user's own list of nodes relies on. Nothing is added to such a list. */
function storesBehindList(pool: Pool, { listed, planned, withoutClients }: Wishes): Group {
  if (listed === undefined || planned !== undefined || withoutClients !== undefined) return [];
  if (listed.some(isStore)) return [];
  return stackAround(listed, pool, listed).filter(isStore);
}

/** The hints say which servers belong to a database, and its application is never among them. */
function mayHaveOtherTiers(core: Group, pool: Pool, wishes: Wishes, { hasOperations }: Deployment): boolean {
  const { listed, planned, tiers } = wishes;
  if (listed !== undefined || planned !== undefined) return false;
  if (hasOperations === true && (tiers.size > 0 || serversBesideEmbedded(core, pool).length > 0)) return true;
  if (core.some(({ database }) => database !== undefined)) return false;
  // A built-in client takes the proxy of a database for the server itself.
  return hasOperations === true || !core.every(({ isAccessory }) => isAccessory);
}

/** If only a port suggests a database, other servers with its image show that it is a part of some other product. */
function serversBesideEmbedded(core: Group, { services }: Pool): Group {
  if (!core.every(({ isKnownByPort }) => isKnownByPort)) return [];
  return services.filter(({ kind, image }) => kind === 'server' && image === core[0]?.image);
}

/** Adds the nodes without clients to a cluster. */
function withBacking(cluster: Group, all: Group, { listed, planned, withoutClients, tiers }: Wishes): NodeServices {
  const declared = [...tiers.values()];
  const isSettled = listed !== undefined || planned !== undefined;
  const peers = isSettled ? [] : declared.filter((tier) => tier.some((service) => cluster.includes(service))).flat();
  const serving = [...new Set([...cluster, ...peers])].filter((service) => withoutClients?.includes(service) !== true);
  const rest = all.filter((service) => !serving.includes(service));
  const behind = withoutClients ?? backingOf(serving, rest.filter(mayBeNode));
  const backing = [...new Set([...behind, ...declared.flat()])].filter((service) => rest.includes(service));
  return { serving, backing };
}

/** Leaves out what running servers have shown to be no node, or to be a cluster of its own. */
function poolOf(all: Group, clusters: readonly Group[], wishes: Wishes, { answers = {} }: Deployment): Pool {
  const { dropped = {}, clusters: answered = [] } = answers;
  const [, ...unrelated] = clusters.filter((group) => answered.flat().includes(group[0]?.name ?? ''));
  const named = [...wishes.asked, ...(wishes.withoutClients ?? []), ...[...wishes.tiers.values()].flat()];
  const isPossible = (service: Classified): boolean =>
    mayBeNode(service) && !Object.hasOwn(dropped, service.name) && !unrelated.flat().includes(service);
  const possible = all.filter(isPossible);
  const jobs = byPurpose(possible).filter((tier) => tier.every(looksLikeJob));
  const servers = possible.filter((service) => !jobs.flat().includes(service));
  return { services: all.filter((service) => named.includes(service) || servers.includes(service)), clusters };
}

function looksLikeJob({ kind, hasVolume, hasHealthCheck, published }: Classified): boolean {
  return kind === 'setup job or server' && !hasVolume && !hasHealthCheck && published.length === 0;
}

function chooseInStack(core: Group, pool: Pool, wishes: Wishes, deployment: Deployment): Chosen {
  const { withoutClients = [], tiers } = wishes;
  const declared = [...tiers.values()].flat();
  const divided = servingPartOfDatabase(core, wishes);
  if (divided !== undefined) return withBacking(divided, pool.services, wishes);
  const relatives = deployment.hasOperations === true ? serversBesideEmbedded(core, pool) : [];
  const stack = stackAround([...core, ...declared, ...relatives], pool);
  const servers = stack.filter((service) => !withoutClients.includes(service));
  const fronts = frontsOf(clientTiersAmong(servers, core, pool, tiers), core, wishes, deployment);
  const serving = fronts[0]?.services ?? core;
  const isDatabase = serving.some(({ database }) => database !== undefined) && relatives.length === 0;
  if (isDatabase && fronts.length <= 1) return withBacking(serving, pool.services, wishes);
  const alternatives = fronts.flatMap(({ services }) => services);
  const peers = core.filter(({ database }) => database === undefined);
  const nodes = stackAround(
    [...serving, ...peers, ...relatives, ...alternatives, ...declared, ...withoutClients],
    pool,
    serving,
  );
  // An empty list says that there are no nodes without clients.
  const backing = wishes.withoutClients?.length === 0 ? [] : nodes.filter((service) => !serving.includes(service));
  return backing.length === 0 ? { serving, backing } : { serving, backing, fronts };
}

/**
 * If the user has put all servers of a database into several tiers, as with the coordinator and the workers of Citus,
 * the first of them gets the clients. Replicas keep theirs, because they may take over.
 */
function servingPartOfDatabase(core: Group, { asked, tiers }: Wishes): Group | undefined {
  const database = core[0]?.database;
  const declared = [...tiers.values()];
  if (database === undefined || !core.every((service) => declared.flat().includes(service))) return undefined;
  const parts = declared.filter((tier) => tier.every((one) => one.database === database && one.kind === 'database'));
  const replicas = parts.filter((tier) => tier.every(isFollower));
  const jobs = parts.filter((tier) => !replicas.includes(tier));
  const [first, second] = jobs;
  // An application among the tiers may be what the client is for.
  const hasApplication = declared.flat().some(({ kind }) => kind === 'server');
  if (first === undefined || second === undefined || hasApplication) return undefined;
  const chosen = jobs.find((tier) => tier.some((service) => asked.includes(service))) ?? first;
  return [...chosen, ...replicas.flat()];
}

/** The clients of a database use its whole cluster. So do those of servers that differ only in their role. */
function clientTiersAmong(servers: Group, core: Group, { clusters }: Pool, declared: DeclaredTiers): Group[] {
  const databases = clusters.filter((cluster) =>
    cluster.every((member) => member.database && servers.includes(member)),
  );
  const unknown = servers.filter(({ database }) => database === undefined);
  const isWhole = declared.size === 0 && areInterchangeable(core) && core.every((member) => servers.includes(member));
  const tiers = splitIntoTiers(unknown, declared);
  const parts = isWhole ? tiers.filter((tier) => tier.some((service) => core.includes(service))) : [];
  if (parts.length <= 1) return [...tiers, ...databases];
  const whole = unknown.filter((service) => parts.flat().includes(service));
  return [whole, ...tiers.filter((tier) => !parts.includes(tier)), ...databases];
}

/** Only one tier is left once the user or a copy has said where the clients go. */
function frontsOf(tiers: readonly Group[], core: Group, { asked }: Wishes, deployment: Deployment): readonly Front[] {
  const named = asked[0]?.name ?? deployment.answers?.serving?.[0];
  const settled = tiers.find((tier) => namesOf(tier).includes(named ?? ''));
  if (settled !== undefined) {
    // A service without a known port is taken to serve on that of the servers with its image.
    const withSameImage = tiers.filter((tier) => tier.every((service) => core.includes(service)));
    const withPort = [settled, ...withSameImage].find((tier) => hasPort(tier, deployment)) ?? settled;
    return [{ services: [...new Set([...withPort, ...settled])], above: [] }];
  }
  const silent = deployment.answers?.silent ?? [];
  const listening = tiers.filter((tier) => !tier.some(({ name }) => silent.includes(name)));
  const fronts = frontsAmong(listening, core, deployment);
  return deployment.attach === undefined ? fronts : withoutTrial(fronts, core);
}

/** The user's own containers must not get the requests of another protocol, so a doubt cannot be settled by a trial. */
function withoutTrial(fronts: readonly Front[], core: Group): readonly Front[] {
  const whole = fronts.filter(({ services }) => core.every((service) => services.includes(service)));
  const best = whole.length > 0 ? whole : fronts.filter(({ above }) => above.length === 0);
  if (best.length <= 1) return best;
  const names = best.map(({ services }) => services[0]?.name ?? '');
  throw refusal(
    `the clients could connect to ${orList(names)}, which do different jobs`,
    `Name one of them, as in --service ${names[0]}. The others then get only faults.`,
  );
}
