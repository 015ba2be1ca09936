import type { Deployment, Guess, Instance, Protocol } from '../../../src/internal.js';
import { startsAsUsual } from './candidate.js';
import { declaredTiers } from './declared-tiers.js';
import { explainNodes } from './explain.js';
import { namesOf, type Classified, type Group } from './kinds.js';
import { listenersOf } from './listeners.js';
import { portOf } from './ports.js';
import { refusal, settingsFile, type Audience } from './refusal.js';
import { assignRoles, type Roles, type Wishes } from './roles.js';
import { isStatelessTier, nameTiers, plannedTiers, type NamedTier } from './tiers.js';
import { areTwins, belongTogether, connected, isFollower } from './ties.js';
import { tmpfsUseOf, type TmpfsUse } from './tmpfs.js';

export interface NodeService extends TmpfsUse, Omit<Instance, 'label' | 'operator' | 'tmpfs'> {
  readonly port: number;
  readonly peerPorts: readonly number[];
  /** Set if its settings list the port among its listeners, so that it is only a matter of time until it opens. */
  readonly isPortCertain?: true;
  /** Set unless the user has named it. `doubtful`: nothing shows that it starts a server. */
  readonly guessed?: 'likely' | 'doubtful';
  /** Set if it has no clients, but would get them if the tier that has them did not answer. */
  readonly mayServe?: true;
  /** Its data folder, if only the copy has a volume there. */
  readonly addedVolume?: string;
  /** Set if it is a database of an application, and a proxy could read its statements. */
  readonly statements?: StatementRoute;
  /** The name of its product, if it is a database of an application whose statements no proxy can read. */
  readonly unreadable?: string;
}

/** How the statements of an application reach one of its databases. */
export interface StatementRoute {
  readonly protocol: Protocol;
  /** The services that run the application. */
  readonly senders: readonly string[];
  /** The services that pass its connections on, such as PgBouncer. */
  readonly pools: readonly string[];
  /** Whether their settings let a proxy end their TLS. */
  readonly endsTls: boolean;
  /** Set if a proxy might break the application. It completes "because". */
  readonly obstacle?: string;
}

export interface Choice {
  /** Those with clients come first. */
  readonly nodes: readonly NodeService[];
  readonly lines: readonly string[];
  readonly guess?: Guess;
}

/** Chooses the nodes and their ports, and explains the choice. */
export function chooseNodes(services: Group, deployment: Deployment): Choice {
  const all = services.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const wishes = wishesOf(all, deployment);
  const roles = assignRoles(all, wishes, deployment);
  const tiers = deployment.planned ? plannedTiers(deployment.planned, all) : nameTiers(roles, all, wishes.tiers);
  const serving = servingNodes(roles, wishes, deployment);
  const backing = backingNodes(roles, wishes, serving, tiers, deployment);
  const nodes = [...serving, ...backing].map((node) => ({ ...node, ...tierFields(node.service, tiers) }));
  const ports = serving.map(({ port }) => port);
  const lines = explainNodes(roles, tiers, ports, deployment);
  if (wishes.listed !== undefined) return { nodes, lines };
  return { nodes, lines, guess: guessOf(roles, nodes, all) };
}

function tierFields(service: string, tiers: readonly NamedTier[]): Pick<Instance, 'tier' | 'isStateless'> {
  const tier = tiers.find(({ services }) => namesOf(services).includes(service));
  if (tier === undefined) return {};
  return { tier: tier.name, ...(tier.isStateless && { isStateless: true }) };
}

/** Throws a usage error if an option or the client file names a service that does not exist. */
function wishesOf(all: Group, deployment: Deployment): Wishes {
  const { service: askedNames = [], nodes, planned, ports = {} } = deployment;
  const find = (names: readonly string[]): Group =>
    [...new Set(names)].flatMap((service) => all.filter(({ name }) => name === service));
  const existing = (setting: string, names: readonly string[]): Group => {
    requireServices(setting, names, namesOf(all));
    return find(names);
  };
  const inPlan = (hasClients: boolean): Group | undefined =>
    planned && find(planned.filter((node) => node.hasClients === hasClients).map(({ service }) => service));

  existing('port', Object.keys(ports));
  existing('tiers', Object.values(deployment.tiers ?? {}).flat());
  const withoutClients =
    inPlan(false) ?? (deployment.withoutClients && existing('withoutClients', deployment.withoutClients));
  const asked = existing('--service', askedNames);
  let listed: Group | undefined;
  // A watcher, such as a sentinel, has no clients even if --service lists it.
  if (askedNames.length > 1 && !standsForSystem(asked, all, deployment))
    listed = asked.filter((service) => !isWatcher(service));
  if (askedNames.length === 0 && nodes !== undefined) listed = existing('nodes', nodes);
  return { asked, listed, planned: inPlan(true), withoutClients, tiers: declaredTiers(all, deployment) };
}

/** A test of gateways alone says little about a system. But the user's own containers get faults only by name. */
function standsForSystem(asked: Group, all: Group, { hasOperations, attach }: Deployment): boolean {
  return hasOperations === true && attach === undefined && isStatelessTier(asked, all);
}

export function requireServices(
  setting: string,
  names: readonly string[],
  services: readonly string[],
  audience: Audience = {},
): void {
  const unknown = names.find((name) => !services.includes(name));
  if (unknown === undefined) return;
  const flag = setting.startsWith('--') ? setting : undefined;
  const inFile = `${settingsFile(audience)} names "${unknown}" in ${setting}`;
  const who = flag === undefined ? inFile : `${flag} names "${unknown}"`;
  throw refusal(
    `${who}, but there is no such service`,
    `The services are ${services.join(', ')}. One that is in a profile needs COMPOSE_PROFILES.`,
    flag,
  );
}

function servingNodes({ serving }: Roles, wishes: Wishes, deployment: Deployment): NodeService[] {
  const { databases = [], ports = {} } = deployment;
  return serving.map((service) => {
    const known = ports[service.name] ?? deployment.port ?? deployment.answers?.ports?.[service.name];
    const port = known ?? portOf(service, serving, databases) ?? noPort(service);
    const node = nodeOf(service, true, port);
    if (wishes.listed !== undefined || isNamed(service, wishes)) return node;
    return { ...node, guessed: isLikely(service, serving) ? 'likely' : 'doubtful' };
  });
}

function backingNodes(
  { backing, implied, fronts }: Roles,
  wishes: Wishes,
  serving: readonly NodeService[],
  tiers: readonly NamedTier[],
  deployment: Deployment,
): NodeService[] {
  const { databases = [], ports = {} } = deployment;
  const clientPort = Math.min(...serving.map(({ port }) => port));
  return backing.map((service) => {
    const tier = tiers.find(({ services }) => services.includes(service))?.services ?? [];
    const isUnknown = service.database === undefined && service.tier === undefined;
    const ownPort = portOf(service, isUnknown ? tier : [service], databases) ?? clientPort;
    const mayServe = fronts?.some(({ services }) => services.includes(service)) === true;
    const port = ports[service.name] ?? (mayServe ? deployment.port : undefined) ?? ownPort;
    const isDoubtful = fronts !== undefined && isUnknown && !isLikely(service, tier) && !isNamed(service, wishes);
    return {
      ...nodeOf(service, false, port),
      ...(implied.includes(service) && { isImplied: true }),
      ...(mayServe && { mayServe }),
      ...(isDoubtful && { guessed: 'doubtful' }),
    };
  });
}

/** Whether the user has said that a service is a node. A watcher in --service only stands for its database. */
function isNamed(service: Classified, { asked, withoutClients = [], tiers }: Wishes): boolean {
  const isAsked = asked.includes(service) && !isWatcher(service);
  return isAsked || [withoutClients, ...tiers.values()].some((group) => group.includes(service));
}

function isWatcher({ watches }: Classified): boolean {
  return watches !== undefined;
}

export function nodeOf(service: Classified, hasClients: boolean, port: number): NodeService {
  const { name, published, exposed } = service;
  const peerPorts = [...new Set([...exposed, ...published])].filter((other) => other !== port);
  const isPortCertain = listenersOf(service).some((listener) => listener.port === port);
  return {
    service: name,
    hasClients,
    port,
    peerPorts,
    ...(isPortCertain && { isPortCertain }),
    ...tmpfsUseOf(service),
  };
}

function noPort({ name }: Classified): never {
  throw refusal(
    `${name} neither publishes nor exposes a port`,
    'Choose another service with --service, or name the port in a file for --client: export const port = 8080;',
  );
}

/** Whether a service is clearly a server. If such a node does not answer, that is an error and not a wrong guess. */
function isLikely(service: Classified, nodes: Group): boolean {
  const hasTwin = nodes.some((other) => other !== service && areTwins(service, other));
  return service.runsDatabase || startsAsUsual(service) || service.replicas > 1 || isFollower(service) || hasTwin;
}

function guessOf({ serving, fronts }: Roles, nodes: readonly NodeService[], all: Group): Guess {
  const frontTiers = fronts?.map(({ services, above, isOutsider }) => ({
    services: namesOf(services),
    above: namesOf(above.flat()),
    ...(isOutsider && { isOutsider }),
  }));
  return {
    database: serving[0]?.database?.name,
    parts: connected(serving, (a, b) => belongTogether(a, b, all)).map(namesOf),
    doubtful: nodes.filter(({ guessed }) => guessed === 'doubtful').map(({ service }) => service),
    commands: Object.fromEntries(serving.map(({ name, argv }) => [name, argv.join(' ')])),
    ports: Object.fromEntries(nodes.flatMap(({ service, port, hasClients }) => (hasClients ? [[service, port]] : []))),
    ...(frontTiers && { fronts: frontTiers }),
  };
}
