import type { Deployment, Guess } from '../../../../src/index.js';
import { andList } from '../../../../src/internal.js';
import { portOf } from './ports.js';
import { refusal } from '../read/project.js';
import {
  isPlainlyServer,
  isSentinel,
  isVoter,
  productOf,
  startsAsUsual,
  whyNot,
  withHints,
  type Candidate,
  type Group,
  type ServiceFacts,
} from './roles.js';
import { areTwins, belongTogether, connected, isClient, isFollower, mayBelongTogether, votersFor } from './ties.js';

export { looksLikeJob, withHints, type ServiceFacts } from './roles.js';

export interface NodeService {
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

/** How many of the other services are listed by name. */
const SHOWN = 8;

/** Chooses the nodes and their ports, and explains the choice. */
export function chooseNodes(services: readonly ServiceFacts[], deployment: Deployment): Choice {
  const { databases = [], service: asked = [], planned, ports = {} } = deployment;
  const all = services
    .map((service) => withHints(service, databases))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const find = (names: readonly string[]): Group =>
    [...new Set(names)].flatMap((listed) => all.filter(({ name }) => name === listed));
  const named = (setting: string, names: readonly string[] | undefined): Group | undefined => {
    requireServices(setting, names ?? [], namesOf(all));
    return names && find(names);
  };
  const before = (hasClients: boolean): Group | undefined =>
    planned && find(planned.filter((node) => node.hasClients === hasClients).map(({ service }) => service));
  named('port', Object.keys(ports));
  const silent = before(false) ?? named('withoutClients', deployment.withoutClients);
  const mayServe = (service: Candidate): boolean => silent?.includes(service) !== true;
  const flagged = (named('--service', asked) ?? []).filter((service) => mayServe(service) && !isSentinel(service));
  const listed = asked.length > 1 ? flagged : asked.length === 1 ? undefined : named('nodes', deployment.nodes);
  const clusters = clustersOf(all.filter(mayServe), find(asked), deployment);
  const serving = (before(true) ?? listed ?? clusters[0] ?? []).filter(mayServe);
  if (serving.length === 0)
    throw refusal(
      `none of the services looks like a node (${namesOf(all).join(', ') || 'there are none'})`,
      'Name the nodes with --service, separated by commas.',
    );
  const possible = all.filter((service) => !serving.includes(service) && whyNot(service) === undefined);
  const voting = silent ?? votersFor(serving, possible);
  const clientPort = (service: Candidate): number =>
    ports[service.name] ?? deployment.port ?? portOf(service, serving, databases) ?? noPort(service);
  const voterPort = (service: Candidate): number =>
    ports[service.name] ?? portOf(service, [service], databases) ?? Math.min(...serving.map(clientPort));
  const isGuessed = (service: Candidate): boolean => listed === undefined && !flagged.includes(service);
  const nodes = [
    ...serving.map((service) => ({
      ...nodeOf(service, true, clientPort(service)),
      ...(isGuessed(service) && { guessed: isLikely(service, serving) ? ('likely' as const) : ('doubtful' as const) }),
    })),
    ...voting.map((service) => nodeOf(service, false, voterPort(service))),
  ];

  const numbers = serving.map(clientPort);
  const where = new Set(numbers).size === 1 ? `port ${numbers[0]}` : `the ports ${numbers.join(', ')}`;
  const source = asked.length > 0 ? 'chosen with --service' : listed && 'named in the client file';
  const lines = [`Nodes: ${listOf(serving)} (${source ?? reasonFor(serving)}); clients connect to ${where}`];
  if (voting.length > 0) lines.push(`Nodes without clients: ${listOf(voting)}`);
  const others = all.filter((service) => !serving.includes(service) && !voting.includes(service));
  const rivals = clusters.filter((group) => group[0]?.database && group.every((each) => others.includes(each)));
  const isOpen = source === undefined && planned === undefined;
  lines.push(...linesAbout(others, isOpen ? rivals : [], serving, deployment));
  if (isOpen && rivals.length === 0 && others.some((other) => whyNot(other) === undefined))
    lines.push('Wrong nodes? Name them with --service, separated by commas.');
  if (listed !== undefined) return { nodes, lines };
  const parts = connected(serving, (a, b) => belongTogether(a, b, all)).map(namesOf);
  const doubtful = namesOf(serving.filter((service) => isGuessed(service) && !isLikely(service, serving)));
  const commands = Object.fromEntries(serving.map(({ name, argv }) => [name, argv.join(' ')]));
  return { nodes, lines, guess: { database: serving[0]?.database?.name, parts, doubtful, commands } };
}

export function requireServices(setting: string, names: readonly string[], services: readonly string[]): void {
  const unknown = names.find((name) => !services.includes(name));
  if (unknown === undefined) return;
  const who = setting.startsWith('--')
    ? `${setting} names "${unknown}"`
    : `the client file names "${unknown}" in ${setting}`;
  throw refusal(
    `${who}, but there is no such service`,
    `The services are ${services.join(', ')}. One that is in a profile needs COMPOSE_PROFILES.`,
  );
}

const namesOf = (group: Group): string[] => group.map(({ name }) => name);
const sizeOf = (group: Group): number => group.reduce((sum, { replicas }) => sum + replicas, 0);
const listOf = (group: Group): string =>
  group.map(({ name, replicas }) => (replicas > 1 ? `${name} x${replicas}` : name)).join(', ');

/** The clusters that the project seems to have, starting with the one to test. What the servers said overrules it. */
function clustersOf(services: Group, asked: Group, deployment: Deployment): Group[] {
  const { dropped = {}, clusters: known = [] } = deployment.answers ?? {};
  const servers = services.filter(
    (service) =>
      (!isVoter(service) || (asked.includes(service) && !isSentinel(service))) && !Object.hasOwn(dropped, service.name),
  );
  const candidates = servers.filter((service) => whyNot(service) === undefined || asked.includes(service));
  // Among the services of an unknown image, only those with data are nodes.
  const isMember = (service: Candidate): boolean =>
    service.hasVolume ||
    service.database !== undefined ||
    asked.includes(service) ||
    !candidates.some((other) => other.image === service.image && other.database === undefined && other.hasVolume);
  const members = candidates.filter(isMember);
  const parts = connected(members, (a, b) => belongTogether(a, b, services));
  const partOf = (service: Candidate): Group => parts.find((part) => part.includes(service)) ?? [];
  const answerOf = ({ name }: Candidate): number => known.findIndex((cluster) => cluster.includes(name));
  const clusters = connected(
    members,
    (a, b) =>
      answerOf(a) === answerOf(b) &&
      (answerOf(a) >= 0 || partOf(a) === partOf(b) || mayBelongTogether(a, b, services, partOf(a).length === 1)),
  );
  const ranked = clusters
    .filter((group) => group.some((each) => asked.includes(each) || !isClient(each, members)))
    .map((group) => ({ group, rank: rankOf(group, asked, deployment) }));
  ranked.sort((a, b) => b.rank.map((value, i) => value - (a.rank[i] ?? 0)).find((gap) => gap !== 0) ?? 0);
  return ranked.map(({ group }) => group);
}

/** The criteria for the best group, most important first. */
function rankOf(group: Group, asked: Group, { databases = [], database: preferred }: Deployment): number[] {
  const database = databases.findIndex((known) => group.some((service) => service.database === known));
  const name = databases[database]?.name;
  return [
    group.some((service) => asked.includes(service) || votersFor(group, asked).length > 0),
    // With --client, an unknown image is more likely to be that database than one with the name of another.
    preferred !== undefined && name === preferred,
    preferred === undefined ? database >= 0 : database < 0,
    database >= 0 ? sizeOf(group) > 1 : group.some(({ hasVolume }) => hasVolume),
    -database,
    group.some(isPlainlyServer),
    sizeOf(group),
    group.some((service) => !/(^|[-_])(test\w*|shadow)($|[-_])/.test(service.name)),
    group.some(({ published }) => published.length > 0),
  ].map(Number);
}

/** Whether a service is so clearly a server that it must be tested, or else the start must fail. */
function isLikely(service: Candidate, nodes: Group): boolean {
  const hasTwin = nodes.some((other) => other !== service && areTwins(service, other));
  return service.runsDatabase || startsAsUsual(service) || service.replicas > 1 || isFollower(service) || hasTwin;
}

function reasonFor(group: Group): string {
  const kind = group.some(({ database }) => database)
    ? 'a database'
    : group.some(({ hasVolume }) => hasVolume)
      ? 'with a volume'
      : 'a guess';
  return group.length > 1 && group.every(({ image }) => image === group[0]?.image) ? `${kind}, same image` : kind;
}

/** Describes the services that are not nodes. `rivals` are the databases among them. */
function linesAbout(others: Group, rivals: readonly Group[], nodes: Group, { answers }: Deployment): string[] {
  const why = (service: Candidate): string | undefined => {
    const twin = service.database === undefined ? nodes.find(({ image }) => image === service.image) : undefined;
    const alike = twin && (twin.database ? 'same image' : 'same image; if it votes, add it to withoutClients');
    return answers?.dropped?.[service.name] ?? whyNot(service) ?? alike;
  };
  const rest = others.filter((service) => !rivals.flat().includes(service));
  // The others could never be mistaken for nodes.
  const texts = rest.flatMap((service) => {
    const reason = why(service);
    return reason === undefined ? (service.database ? service.name : []) : `${service.name} (${reason})`;
  });
  const databases = rivals.map((group) => `${listOf(group)} (${group.map(productOf)[0]})`);
  return [
    ...(texts.length === 0 ? [] : [`Not nodes: ${texts.length > SHOWN ? andList(texts, SHOWN) : texts.join(', ')}`]),
    ...(rivals.length === 0
      ? []
      : [`Other databases: ${databases.join('; ')}. To test another, name it: --service ${rivals[0]?.[0]?.name}`]),
  ];
}

function noPort({ name }: Candidate): never {
  throw refusal(
    `${name} neither publishes nor exposes a port`,
    'Choose another service with --service, or name the port in a file for --client: export const port = 8080;',
  );
}

function nodeOf({ name, published, exposed }: Candidate, hasClients: boolean, port: number): NodeService {
  const peerPorts = [...new Set([...exposed, ...published])].filter((other) => other !== port);
  return { service: name, hasClients, port, peerPorts };
}
