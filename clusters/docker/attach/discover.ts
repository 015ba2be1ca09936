import type Docker from 'dockerode';
import type { Deployment } from '../../../src/index.js';
import { explainServices } from '../compose/choose/explain.js';
import type { ServiceFacts } from '../compose/choose/facts.js';
import { classifyServices } from '../compose/choose/kinds.js';
import { chooseNodes } from '../compose/choose/nodes.js';
import { withDeadline } from '../deadline.js';
import { argvOf, environmentOf } from '../secrets.js';
import { inspect, nameOf, refersTo, serviceOf, tcpPorts, upSince, type Inspected } from '../inspect.js';
import { refuseLocked, type Lock } from './lock.js';
import type { Project } from './project.js';
import { refusal, refuseManaged, refuseUnwell } from './refusals.js';

const PROJECT = 'com.docker.compose.project';

/** Inspects every container of the engine, since one outside the project may live in a node's network. */
export async function inspectAll(docker: Docker): Promise<readonly Inspected[]> {
  const listed = await withDeadline('listing containers', docker.listContainers({ all: true }));
  return (await Promise.all(listed.map(({ Id }) => inspect(docker, Id)))).filter((info) => info !== undefined);
}

/** Finds the project and its nodes among the engine's containers. Throws a usage error if it cannot be tested. */
export function projectOf(
  all: readonly Inspected[],
  { attach = '', ...choice }: Deployment,
  locks: readonly Lock[] = [],
): Project {
  const [key, value] = labelOf(attach);
  const containers = all
    .filter(({ Config: { Labels } }) => Labels[key] === value && Labels['com.docker.compose.oneoff'] !== 'True')
    // An image that Compose has built passes the project's label on to containers that are not part of the project.
    .filter(({ Config: { Labels } }) => key !== PROJECT || 'com.docker.compose.config-hash' in Labels)
    .sort((a, b) => nameOf(a).localeCompare(nameOf(b), 'en', { numeric: true }));
  const name = value.replace(/[^\w.-]/g, '-');
  refuseLocked({ name, containers }, locks);
  if (!containers.some(({ State }) => State.Running))
    throw refusal(
      `no running container ${key === PROJECT ? `belongs to the project "${value}"` : `has the label ${key}=${value}`}`,
      'docker compose ls lists the running projects. To test one that does not run, use --compose with its file.',
    );
  const projects = new Set(containers.flatMap(({ Config }) => Config.Labels[PROJECT] ?? []));
  if (projects.size > 1)
    throw refusal(`${attach} selects containers of several projects: ${[...projects].join(', ')}`, 'Name one of them.');
  containers.forEach(refuseManaged);
  const replicasOf = (service: string): Inspected[] => containers.filter((info) => serviceOf(info) === service);
  const facts = containers
    .filter((info) => replicasOf(serviceOf(info))[0] === info)
    .map((info) => factsOf(info, replicasOf(serviceOf(info)), containers));
  const services = classifyServices(facts, choice.databases);
  const { nodes, lines } = chooseNodes(services, choice);
  const targets = nodes.flatMap((node) =>
    replicasOf(node.service).map((info, i, { length }) => ({
      ...node,
      info,
      label: length === 1 ? node.service : `${node.service}-${/\d+$/.exec(info.Name)?.[0] ?? i + 1}`,
      networkOwner: all.find((other) => refersTo(info.HostConfig.NetworkMode, other)) ?? info,
      sidecars: all.filter((other) => isSidecar(other, info)),
    })),
  );
  targets.forEach(refuseUnwell);
  return { name, containers, targets, lines, details: explainServices(services, nodes, () => 'not a node') };
}

function labelOf(selector: string): readonly [key: string, value: string] {
  if (/^\w[\w.-]*$/.test(selector)) return [PROJECT, selector];
  const [, key, value] = /^label=([^=]+)=(.+)$/.exec(selector) ?? [];
  if (key !== undefined && value !== undefined) return [key, value];
  throw refusal(
    `--attach takes the name of a compose project or label=KEY=VALUE, not "${selector}"`,
    'Patterns are not supported. docker compose ls lists the running projects.',
  );
}

function isSidecar(other: Inspected, node: Inspected): boolean {
  const { NetworkMode, PidMode, IpcMode } = other.HostConfig;
  return upSince(other) !== undefined && [NetworkMode, PidMode, IpcMode].some((mode) => refersTo(mode, node));
}

/** A stopped node must not pass for a job, or the rest of its cluster would be tested without it. */
function isEndedJob({ Config, HostConfig, State }: Inspected, project: readonly Inspected[]): boolean {
  const program = Config.Cmd?.[0] ?? 'sh';
  const isTwin = (other: Inspected): boolean =>
    other.State.Running && other.Config.Image === Config.Image && other.Config.Cmd?.[0] === program;
  const isServer =
    tcpPorts(HostConfig.PortBindings).length > 0 ||
    ['always', 'unless-stopped'].includes(HostConfig.RestartPolicy?.Name ?? '') ||
    (!/(sh|-c)$/.test(program) && project.some(isTwin));
  return !State.Running && State.ExitCode < 128 && State.Health === undefined && !isServer;
}

function factsOf(info: Inspected, replicas: readonly Inspected[], project: readonly Inspected[]): ServiceFacts {
  const { Config, HostConfig, Mounts, State } = info;
  return {
    name: serviceOf(info),
    aliases: [nameOf(info), Config.Hostname].filter(Boolean),
    files: {},
    hasUnreadFiles: Mounts.some(({ Type }) => Type === 'bind'),
    image: Config.Image,
    replicas: replicas.length,
    argv: argvOf(info),
    env: environmentOf(info),
    hasVolume: Mounts.some(({ RW, Type }) => RW && Type !== 'tmpfs'),
    published: tcpPorts(HostConfig.PortBindings),
    exposed: tcpPorts(Config.ExposedPorts),
    hasHealthCheck: State.Health !== undefined,
    isJob: replicas.every((replica) => isEndedJob(replica, project)),
    sharesNetwork: HostConfig.NetworkMode?.startsWith('container:') === true,
  };
}
