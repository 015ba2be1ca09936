import type { Deployment, Guess, Instance } from '../../../../src/index.js';
import { refusal } from '../read/project.js';
import { backingOf } from './backing.js';
import { startsAsUsual } from './candidate.js';
import { clustersOf, mayBeNode } from './clusters.js';
import { explainNodes, type Roles } from './explain.js';
import type { Classified, Group } from './kinds.js';
import { portOf } from './ports.js';
import { areTwins, belongTogether, connected, isFollower } from './ties.js';
import { nameTiers, type NamedTier } from './tiers.js';
import { tmpfsUseOf, type TmpfsUse } from './tmpfs.js';

export interface NodeService extends TmpfsUse, Pick<Instance, 'tier' | 'isStateless'> {
  readonly service: string;
  readonly hasClients: boolean;
  readonly port: number;
  readonly peerPorts: readonly number[];
  /** Set unless the user has named it. `doubtful`: nothing shows that it starts a server. */
  readonly guessed?: 'likely' | 'doubtful';
}

interface Choice {
  /** Those with clients come first. */
  readonly nodes: readonly NodeService[];
  readonly lines: readonly string[];
  readonly guess?: Guess;
}

/** What the user or a stored plan has already decided. */
interface Wishes {
  /** The services of `--service`. A single one stands for its whole cluster. */
  readonly asked: Group;
  /** The complete list of the nodes with clients, if the user has given one. */
  readonly listed: Group | undefined;
  /** The nodes with clients in the plan. */
  readonly planned: Group | undefined;
  readonly withoutClients: Group | undefined;
}

/** Chooses the nodes and their ports, and explains the choice. */
export function chooseNodes(services: Group, deployment: Deployment): Choice {
  const all = services.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const wishes = wishesOf(all, deployment);
  const roles = assignRoles(all, wishes, deployment);
  const serving = servingNodes(roles.serving, wishes, deployment);
  const backing = backingNodes(roles.backing, serving, deployment);
  const tiers = nameTiers(roles, all, deployment);
  const nodes = [...serving, ...backing].map((node) => ({ ...node, ...tierFields(node.service, tiers) }));
  const ports = serving.map(({ port }) => port);
  const lines = explainNodes(roles, tiers, ports, deployment);
  if (wishes.listed !== undefined) return { nodes, lines };
  return { nodes, lines, guess: guessOf(roles.serving, serving, all) };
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
  const withoutClients =
    inPlan(false) ?? (deployment.withoutClients && existing('withoutClients', deployment.withoutClients));
  const asked = existing('--service', askedNames);
  let listed: Group | undefined;
  // A watcher, such as a sentinel, has no clients even if --service lists it.
  if (askedNames.length > 1) listed = asked.filter((service) => !isWatcher(service));
  if (askedNames.length === 0 && nodes !== undefined) listed = existing('nodes', nodes);
  return { asked, listed, planned: inPlan(true), withoutClients };
}

export function requireServices(setting: string, names: readonly string[], services: readonly string[]): void {
  const unknown = names.find((name) => !services.includes(name));
  if (unknown === undefined) return;
  const flag = setting.startsWith('--') ? setting : undefined;
  const who = flag === undefined ? `the client file names "${unknown}" in ${setting}` : `${flag} names "${unknown}"`;
  throw refusal(
    `${who}, but there is no such service`,
    `The services are ${services.join(', ')}. One that is in a profile needs COMPOSE_PROFILES.`,
    flag,
  );
}

/** The plan overrules the user's list, and that overrules the guess. */
function assignRoles(all: Group, { asked, listed, planned, withoutClients }: Wishes, deployment: Deployment): Roles {
  const mayServe = (service: Classified): boolean => withoutClients?.includes(service) !== true;
  const clusters = clustersOf(all.filter(mayServe), asked, deployment);
  const serving = (planned ?? listed ?? clusters[0] ?? []).filter(mayServe);
  if (serving.length === 0) {
    throw refusal(
      `none of the services looks like a node (${namesOf(all).join(', ') || 'there are none'})`,
      'Name the nodes with --service, separated by commas.',
    );
  }
  const rest = all.filter((service) => !serving.includes(service));
  const backing = withoutClients ?? backingOf(serving, rest.filter(mayBeNode));
  const others = rest.filter((service) => !backing.includes(service));
  // The clusters of other databases, which the user may have meant instead.
  const rivals = clusters.filter((group) => group[0]?.database && group.every((member) => others.includes(member)));
  return { serving, backing, others, rivals };
}

function servingNodes(serving: Group, { asked, listed }: Wishes, deployment: Deployment): NodeService[] {
  const { databases = [], ports = {} } = deployment;
  return serving.map((service) => {
    const port = ports[service.name] ?? deployment.port ?? portOf(service, serving, databases) ?? noPort(service);
    const node = nodeOf(service, true, port);
    const isNamed = listed !== undefined || (asked.includes(service) && !isWatcher(service));
    if (isNamed) return node;
    return { ...node, guessed: isLikely(service, serving) ? 'likely' : 'doubtful' };
  });
}

function backingNodes(backing: Group, serving: readonly NodeService[], deployment: Deployment): NodeService[] {
  const { databases = [], ports = {} } = deployment;
  const clientPort = Math.min(...serving.map(({ port }) => port));
  return backing.map((service) =>
    nodeOf(service, false, ports[service.name] ?? portOf(service, [service], databases) ?? clientPort),
  );
}

function isWatcher({ watches }: Classified): boolean {
  return watches !== undefined;
}

function nodeOf(service: Classified, hasClients: boolean, port: number): NodeService {
  const { name, published, exposed } = service;
  const peerPorts = [...new Set([...exposed, ...published])].filter((other) => other !== port);
  return { service: name, hasClients, port, peerPorts, ...tmpfsUseOf(service) };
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

function guessOf(serving: Group, nodes: readonly NodeService[], all: Group): Guess {
  return {
    database: serving[0]?.database?.name,
    parts: connected(serving, (a, b) => belongTogether(a, b, all)).map(namesOf),
    doubtful: nodes.filter(({ guessed }) => guessed === 'doubtful').map(({ service }) => service),
    commands: Object.fromEntries(serving.map(({ name, argv }) => [name, argv.join(' ')])),
  };
}

const namesOf = (group: Group): string[] => group.map(({ name }) => name);
