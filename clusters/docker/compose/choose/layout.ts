import { instanceOf, type Deployment, type Instance, type Layout } from '../../../../src/internal.js';
import { chooseBesideHost } from '../../../shared/choose/application/beside-host.js';
import { chooseApplication } from '../../../shared/choose/application/choose.js';
import { asApplication } from '../../../shared/choose/application/parts.js';
import { withHints } from '../../../shared/choose/candidate.js';
import type { Group } from '../../../shared/choose/kinds.js';
import { chooseNodes, type NodeService } from '../../../shared/choose/nodes.js';
import { refusal } from '../../../shared/choose/refusal.js';
import { stoppable, whyNotStopped } from '../../../shared/choose/tmpfs.js';
import { freeName, hasOwnNetwork, replicasOf, type Project, type Service } from '../read/project.js';
import { withAddedVolumes } from './bare-folder.js';
import { classifyProject } from './classify.js';
import { factsOf, healthMs } from './facts.js';
import { ProjectMentions } from './mentions.js';
import { omittedServices, refuseShared } from './omitted.js';

/** One container of a node service. `name` is `n1`, `n2` and so on. */
export interface CopiedNode extends NodeService, Instance {
  readonly name: string;
}

export interface CopyLayout extends Layout {
  readonly nodes: readonly CopiedNode[];
}

/** The services that a copy omits, each with the reason. */
type Omitted = ReadonlyMap<string, string>;

/** Classifies the services for the kind of test that the user has asked for. */
export function servicesOf(project: Project, choice: Deployment): Group {
  const services = classifyProject(project, choice.databases, choice);
  return choice.isApplication === true ? asApplication(services) : services;
}

/** The nodes of a project's copy. */
export function layoutOf(
  project: Project,
  choice: Deployment,
  services: Group = servicesOf(project, choice),
): CopyLayout {
  const omitted = omittedServices(project, choice.leaveOut);
  const kept = Object.fromEntries(Object.entries(project.file.services).filter(([name]) => !omitted.has(name)));
  const candidates = candidatesAmong(services, omitted, choice);
  const { isApplication = false } = choice;
  const dormant = isApplication ? undefined : dormantDatabase(project, choice);
  if (dormant !== undefined && candidates.length === 0) throw refusal('no service is enabled', dormant);
  const chooseServices = choice.start === undefined ? chooseApplication : chooseBesideHost;
  const chosen = isApplication
    ? chooseServices(candidates, new ProjectMentions(project, services), choice)
    : chooseNodes(candidates, choice);
  for (const { service } of chosen.nodes) refuseUncopyable(project, service, omitted, choice);
  const equipped = isApplication ? chosen.nodes : withAddedVolumes(chosen.nodes, services, kept);
  // The application of --start is the first node.
  const first = choice.start === undefined ? 1 : 2;
  const containers = equipped.flatMap((node) => containersOf(node, kept));
  const nodes = containers.map((node, i) => ({ ...node, name: `n${first + i}` }));

  const lines = [...chosen.lines];
  const leftOut = [...omitted].map(([name, reason]) => `${name} (${reason})`);
  if (leftOut.length > 0) lines.push(`Left out: ${leftOut.join(', ')}`);
  const testsDatabase = candidates.some(({ name, database }) => database && name === nodes[0]?.service);
  if (dormant !== undefined && !testsDatabase) lines.push(`warning: ${dormant}`);
  for (const { service } of chosen.nodes) lines.push(...missingDependencies(project, service, omitted, choice));
  const volatile = nodes.map(whyNotStopped).find(Boolean);
  const sparesTiers = stoppable(nodes).length > 0;
  const spared = nodes.find(whyNotStopped)?.tier;
  const sparing = spared === undefined ? 'spare a tier' : `spare the tier ${spared}`;
  if (volatile !== undefined && !isApplication)
    lines.push(`Faults that stop a node ${sparesTiers ? sparing : 'are skipped'}: ${volatile}`);
  return {
    name: project.name,
    nodes,
    instances: nodes.map(sparesTiers ? sparedIfVolatile : instanceOf),
    guess: chosen.guess,
    lines,
    startMs: Math.max(...nodes.map(({ service }) => healthMs(kept[service] ?? {}, project.images[service]?.startMs))),
  };
}

function sparedIfVolatile(node: CopiedNode): Instance {
  const why = whyNotStopped(node);
  return instanceOf(why === undefined ? node : { ...node, whyNotStopped: why });
}

/** A database that cannot be copied stays a candidate. It is then refused, rather than replaced by the next best. */
function candidatesAmong(services: Group, omitted: Omitted, choice: Deployment): Group {
  const named = [choice.service, choice.nodes, choice.withoutClients, Object.keys(choice.outside ?? {})].flat();
  return services.filter(({ name, replicas, database }) => {
    if (!omitted.has(name) || named.includes(name)) return true;
    const isSwitchedOff = replicas <= 0 || choice.leaveOut?.includes(name) === true;
    return database !== undefined && !isSwitchedOff;
  });
}

/** Says how to enable a database that is in a profile, if the project has one. */
function dormantDatabase(project: Project, { databases }: Deployment): string | undefined {
  const dormant = project.disabled?.find(({ name, image }) => {
    const facts = factsOf({ ...project, file: { services: { [name]: { image } } } }, name);
    const { database } = withHints(facts, databases);
    return database !== undefined && database.isLastResort !== true;
  });
  if (dormant === undefined) return undefined;
  return `${dormant.name} looks like a database, but is disabled. To test it, set COMPOSE_PROFILES=${dormant.profile}.`;
}

function refuseUncopyable(project: Project, name: string, omitted: Omitted, choice: Deployment): void {
  if (omitted.has(name) || !hasOwnNetwork(project.file.services[name] ?? {})) {
    throw refusal(
      `${name} cannot be a node, because it ${omitted.get(name) ?? 'has no network of its own'}`,
      'Override that in a second file (--compose FILE,OVERRIDE), or name other nodes with --service.',
    );
  }
  refuseShared(project, name, choice);
}

/** Each replica of a service is a node with a label of its own. */
function containersOf(node: NodeService, kept: Record<string, Service>): (NodeService & Instance)[] {
  const length = replicasOf(kept[node.service] ?? {});
  if (length === 1) return [{ ...node, label: node.service }];
  return Array.from({ length }, (_, i) => ({ ...node, label: freeName(`${node.service}-${i + 1}`, kept) }));
}

/** Warns of what a node depends on and a copy cannot have. The user knows about the services in `leaveOut`. */
function missingDependencies(project: Project, node: string, omitted: Omitted, { leaveOut }: Deployment): string[] {
  return Object.keys(project.file.services[node]?.depends_on ?? {})
    .filter((other) => omitted.has(other) && leaveOut?.includes(other) !== true)
    .map((other) => `warning: ${node} depends on ${other}, which is left out, so it may not start or join the others.`);
}
