import { andList, plural, type Deployment, type Instance } from '../../../src/internal.js';
import { productOf } from './candidate.js';
import { mayBeNode, storesUsing } from './clusters.js';
import { instanceCount, isNoServer, namesOf, type Classified, type Group } from './kinds.js';
import type { Roles } from './roles.js';
import type { NamedTier } from './tiers.js';
import { uses } from './ties.js';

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
  const reason = source ?? reasonForTier(roles, deployment) ?? reasonForGuess(serving);
  const lines = [`Nodes: ${listOf(serving)} (${reason}); clients connect to ${where}`];
  if (backing.length > 0) lines.push(`Nodes without clients: ${listOf(backing)}`);
  if (tiers.length > 1) lines.push(`Tiers: ${tiers.map(describeTier).join(', ')}`);
  if (roles.spared.length > 0) lines.push(sparedWarning(roles.spared));

  const isGuess = source === undefined && deployment.planned === undefined;
  const rivals = isGuess ? roles.rivals : [];
  const rest = others.filter((service) => ![...rivals.flat(), ...roles.spared].includes(service));
  const notes = rest.flatMap((service) => noteOn(service, serving, deployment) ?? []);
  if (notes.length > 0) lines.push(`Not nodes: ${notes.length > SHOWN ? andList(notes, SHOWN) : notes.join(', ')}`);
  if (isGuess) lines.push(...remedies(roles, deployment));
  const warning = isGuess ? builtInWarning(roles) : undefined;
  return warning === undefined ? lines : [...lines, warning];
}

function sparedWarning(spared: Group): string {
  const list = spared.map(({ name }) => `'${name}'`).join(', ');
  return (
    `warning: no fault will hit ${andList(namesOf(spared))}, which the nodes may rely on. ` +
    `To change that, add to a file for --client: export const withoutClients = [${list}];`
  );
}

/** Says how to correct a guess. */
function remedies({ serving, others, rivals, fronts }: Roles, { hasOperations }: Deployment): string[] {
  const isInFront = (service: Classified): boolean =>
    service.kind === 'server' && serving.some((node) => uses(service, node));
  const application = hasOperations === true ? others.find(isInFront)?.name : undefined;
  const lines = rivals.length > 0 ? [offerOf(rivals)] : [];
  if (application !== undefined)
    lines.push(`If the client file is meant for ${application}, add --service ${application}.`);
  if (lines.length > 0) return lines;
  if (fronts !== undefined) return ['To send the clients to another tier, name one of its services with --service.'];
  return others.some(mayBeNode) ? ['Wrong nodes? Name them with --service, separated by commas.'] : [];
}

/** Many systems have a coordinator built in. A test of that alone says little about them. */
function builtInWarning({ serving, others }: Roles): string | undefined {
  const isByPort = serving.every(({ kind, isKnownByPort }) => kind === 'coordinator' && isKnownByPort);
  if (!isByPort || storesUsing(serving, others).length === 0) return undefined;
  const users = others.filter((other) => mayBeNode(other) && serving.some((node) => uses(other, node)));
  return (
    `warning: only a port suggests that ${listOf(serving)} runs ${serving[0]?.database?.name}. ` +
    `It may be part of a larger system, whose other services are not tested: ${andList(namesOf(users))}. ` +
    'To test them, write a client file.'
  );
}

function reasonForTier({ fronts = [] }: Roles, { answers }: Deployment): string | undefined {
  if (answers?.serving !== undefined) return 'the tier that answers the client';
  if (fronts.length <= 1) return undefined;
  return fronts.filter(({ above }) => above.length === 0).length === 1 ? 'the tier in front' : 'a guess';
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
  // A loop that retries a tool also ends with a sleep.
  return service.sleeps && !service.runsTool ? 'only sleeps' : 'a job';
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
