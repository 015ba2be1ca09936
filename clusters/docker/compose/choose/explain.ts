import type { Deployment, Instance } from '../../../../src/index.js';
import { andList, plural } from '../../../../src/internal.js';
import { productOf } from './candidate.js';
import { mayBeNode } from './clusters.js';
import { instanceCount, isNoServer, type Classified, type Group } from './kinds.js';
import type { NamedTier, NodeServices } from './tiers.js';

/** The services of a project, by their part in the test. */
export interface Roles extends NodeServices {
  readonly others: Group;
  /** The clusters of databases among `others`. */
  readonly rivals: readonly Group[];
}

/** How many of the other services are listed by name. */
const SHOWN = 8;

/** Tells the user which services are nodes and why, and how to choose others. `ports` are those for clients. */
export function explainNodes(
  roles: Roles,
  tiers: readonly NamedTier[],
  ports: readonly number[],
  deployment: Deployment,
): string[] {
  const { serving, backing, others } = roles;
  const source = sourceOfChoice(deployment);
  const where = new Set(ports).size === 1 ? `port ${ports[0]}` : `the ports ${ports.join(', ')}`;
  const lines = [`Nodes: ${listOf(serving)} (${source ?? reasonForGuess(serving)}); clients connect to ${where}`];
  if (backing.length > 0) lines.push(`Nodes without clients: ${listOf(backing)}`);
  if (tiers.length > 1) lines.push(`Tiers: ${tiers.map(describeTier).join(', ')}`);

  const isGuess = source === undefined && deployment.planned === undefined;
  const rivals = isGuess ? roles.rivals : [];
  const rest = others.filter((service) => !rivals.flat().includes(service));
  const notes = rest.flatMap((service) => noteOn(service, serving, deployment) ?? []);
  if (notes.length > 0) lines.push(`Not nodes: ${notes.length > SHOWN ? andList(notes, SHOWN) : notes.join(', ')}`);
  if (rivals.length > 0) lines.push(offerOf(rivals));
  else if (isGuess && others.some(mayBeNode)) lines.push('Wrong nodes? Name them with --service, separated by commas.');
  return lines;
}

function describeTier({ name, services, isStateless }: NamedTier): string {
  const size = plural(instanceCount(services), 'node');
  return `${name} (${size}${isStateless ? ', stateless' : ''})`;
}

function sourceOfChoice({ service = [], nodes }: Deployment): string | undefined {
  if (service.length > 0) return 'chosen with --service';
  return nodes && 'named in the client file';
}

const listOf = (group: Group): string =>
  group.map(({ name, replicas }) => (replicas > 1 ? `${name} x${replicas}` : name)).join(', ');

function reasonForGuess(nodes: Group): string {
  const hasOneImage = nodes.length > 1 && nodes.every(({ image }) => image === nodes[0]?.image);
  const suffix = hasOneImage ? ', same image' : '';
  if (nodes.some(({ database }) => database)) return `a database${suffix}`;
  if (nodes.some(({ hasVolume }) => hasVolume)) return `with a volume${suffix}`;
  return `a guess${suffix}`;
}

/** Names a service that is not a node, unless the user could never mistake it for one. */
function noteOn(service: Classified, nodes: Group, { answers }: Deployment): string | undefined {
  const reason = answers?.dropped?.[service.name] ?? whyNoNode(service) ?? likenessTo(nodes, service);
  if (reason !== undefined) return `${service.name} (${reason})`;
  return service.database && service.name;
}

function whyNoNode(service: Classified): string | undefined {
  if (service.isJob) return 'a job';
  if (service.sharesNetwork === true) return 'no network of its own';
  if (!isNoServer(service)) return undefined;
  return service.sleeps ? 'only sleeps' : 'a job';
}

function likenessTo(nodes: Group, service: Classified): string | undefined {
  const twin = nodes.find(({ image }) => image === service.image);
  if (twin === undefined || service.database !== undefined) return undefined;
  return twin.database ? 'same image' : 'same image; if it votes, add it to withoutClients';
}

function offerOf(rivals: readonly Group[]): string {
  const databases = rivals.map((group) => `${listOf(group)} (${group.map(productOf)[0]})`);
  return `Other databases: ${databases.join('; ')}. To test another, name it: --service ${rivals[0]?.[0]?.name}`;
}

/** One line for each service, for `--verbose`: its kind, the reason, and its part. `fateOf` describes the non-nodes. */
export function explainServices(
  services: Group,
  nodes: readonly Pick<Instance, 'service' | 'hasClients'>[],
  fateOf: (service: string) => string,
): string[] {
  const partOf = (name: string): string => {
    const node = nodes.find(({ service }) => service === name);
    if (node === undefined) return fateOf(name);
    return node.hasClients ? 'a node' : 'a node without clients';
  };
  return services.map(({ name, kind, reason }) => `${name}: ${kind} (${reason}); ${partOf(name)}`);
}
