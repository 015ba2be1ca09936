/** Finds the servers behind the nodes of a database. They get faults too, but no clients. */
import type { Candidate } from './candidate.js';
import { isBackEnd, type Classified, type Group } from './kinds.js';
import { belongTogether, connected, names, uses } from './ties.js';

/** The services among `others` that hold the nodes' data, or decide which of them is the primary. */
export function backingOf(nodes: Group, others: Group): Group {
  const found = [...hintedTiersOf(nodes, others), ...arbitersOf(nodes, others), ...coordinatorsOf(nodes, others)];
  return [...new Set(found)];
}

/** The part of `backingOf` that takes part in failovers: watchers, arbiters and the store of a manager like Patroni. */
export function votersOf(nodes: Group, others: Group): Group {
  const votes = ({ kind }: Classified): boolean => kind === 'voter' || (kind === 'coordinator' && isManaged(nodes));
  return backingOf(nodes, others).filter(votes);
}

/** Whether a manager of failovers is what needs the coordinator, and not a database that has tiers of its own. */
function isManaged(nodes: Group): boolean {
  return nodes.some(({ usesCoordinator, database }) => usesCoordinator && database?.tiers === undefined);
}

const databaseOf = ({ watches, database }: Candidate): Candidate['database'] => watches ?? database;

/** A watcher or a back end is meant for the nodes, unless it is tied only to other servers of their database. */
function hintedTiersOf(nodes: Group, others: Group): Group {
  const hasSameDatabase = (service: Candidate): boolean =>
    nodes.some(({ database }) => database !== undefined && database === databaseOf(service));
  const relatives = others.filter(hasSameDatabase);
  const backEnds = relatives.filter((service) => isBackEnd(service) && mayBeBehind(nodes, service));
  const strangers = relatives.filter((service) => !isBackEnd(service));
  const namesAny = (cluster: Group, servers: Group): boolean =>
    cluster.some((member) => servers.some((server) => names(member, server) || names(server, member)));
  const clusters = connected(backEnds, (a, b) => a.watches === undefined && names(a, b));
  const attached = clusters.filter((cluster) => namesAny(cluster, nodes) || !namesAny(cluster, strangers)).flat();
  return backEnds.filter((service) => attached.includes(service));
}

/** If a database has a tier for clients, its plain servers stand alone, like a mongod that is no router. */
function mayBeBehind(nodes: Group, { database, tier }: Candidate): boolean {
  if (nodes.some((node) => node.tier === tier)) return false;
  const hasClientTier = database?.tiers?.some(({ hasClients }) => hasClients) === true;
  return !hasClientTier || nodes.some((node) => node.tier !== undefined);
}

function arbitersOf(nodes: Group, others: Group): Group {
  const knows = (a: Candidate, b: Candidate): boolean =>
    a.database === b.database && (names(a, b) || belongTogether(a, b, others));
  const arbiters = others.filter(({ kind, database }) => kind === 'voter' && database?.watcher === undefined);
  return arbiters.filter((arbiter) => nodes.some((node) => knows(node, arbiter) || knows(arbiter, node)));
}

/** The coordinators that the nodes rely on, for example to hold the lease of their leader. */
function coordinatorsOf(nodes: Group, others: Group): Group {
  if (!nodes.some(({ usesCoordinator }) => usesCoordinator)) return [];
  const coordinators = others.filter(({ kind }) => kind === 'coordinator');
  const clusters = connected(coordinators, (a, b) => belongTogether(a, b, others));
  const isUsedBy = (users: Group, cluster: Group): boolean =>
    users.some((user) => cluster.some((member) => uses(user, member)));
  const used = clusters.filter((cluster) => isUsedBy(nodes, cluster));
  if (used.length > 0 || clusters.length > 1 || !isManaged(nodes)) return used.flat();
  // A manager need not name the only one, because its image may know it.
  const otherDatabases = others.filter(({ kind, database }) => kind === 'database' && database !== nodes[0]?.database);
  const otherUsers = otherDatabases.filter(({ usesCoordinator }) => usesCoordinator);
  return isUsedBy(otherUsers, coordinators) ? [] : coordinators;
}
