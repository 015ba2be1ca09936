import type Docker from 'dockerode';
import type { DatabaseHints, Deployment } from '../../../src/internal.js';
import { withHints } from '../../shared/choose/candidate.js';
import { explainServices } from '../../shared/choose/explain.js';
import type { ServiceFacts, StorageFacts } from '../../shared/choose/facts.js';
import { classifyServices, type Group } from '../../shared/choose/kinds.js';
import { hintsFor } from '../../shared/choose/last-resort.js';
import { chooseNodes, type NodeService } from '../../shared/choose/nodes.js';
import { isStatelessTier } from '../../shared/choose/tiers.js';
import { withDeadline } from '../deadline.js';
import { inspect, nameOf, plainPath, refersTo, serviceOf, tcpPorts, upSince, type Inspected } from '../inspect.js';
import { argvOf, environmentOf } from '../secrets.js';
import { refuseLocked, type Lock } from './lock.js';
import type { Project, Stopped, Target } from './project.js';
import { refusal, refuseManaged, refuseUnwell } from './refusals.js';

const PROJECT = 'com.docker.compose.project';
/** Its value is a list such as `db:service_started:false,cache:service_healthy:false`. */
const DEPENDS_ON = 'com.docker.compose.depends_on';
const PROJECT_NAME = /^\w[\w.-]*$/;
/** `label=KEY=VALUE`. */
const LABEL_SELECTOR = /^label=([^=]+)=(.+)$/;
/** A first word such as `sh`, `-c` or `/run.sh` says nothing about what a container runs. */
const SHELL_OR_SCRIPT = /(sh|-c)$/;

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
  const containers = containersWith(key, value, all);
  const name = value.replace(/[^\w.-]/g, '-');
  refuseLocked({ name, containers }, locks);
  refuseUnlessOneProject(attach, containers);
  containers.forEach(refuseManaged);
  const replicasOf = (service: string): Inspected[] => containers.filter((info) => serviceOf(info) === service);
  const facts = containers
    .filter((info) => replicasOf(serviceOf(info))[0] === info)
    .map((info) => factsOf(info, replicasOf(serviceOf(info)), containers));
  const services = classifyServices(facts, hintsFor(facts, choice));
  const { nodes, lines } = chooseNodes(services, { ...choice, attach });
  const targets = nodes.flatMap((node) => targetsOf(node, replicasOf(node.service), all));
  targets.forEach(refuseUnwell);
  const sidecars = targets.flatMap((target) => target.sidecars).map((info) => stoppedSidecar(info, choice.databases));
  const stopped = [...stoppedNodes(targets, services), ...sidecars];
  return { name, containers, targets, stopped, lines, details: explainServices(services, nodes, () => 'not a node') };
}

function labelOf(selector: string): readonly [key: string, value: string] {
  if (PROJECT_NAME.test(selector)) return [PROJECT, selector];
  const [, key, value] = LABEL_SELECTOR.exec(selector) ?? [];
  if (key !== undefined && value !== undefined) return [key, value];
  throw refusal(
    `--attach takes the name of a compose project or label=KEY=VALUE, not "${selector}"`,
    'Patterns are not supported. docker compose ls lists the running projects.',
  );
}

/** The containers with a label, by name, except those of `docker compose run`. */
function containersWith(key: string, value: string, all: readonly Inspected[]): Inspected[] {
  return all
    .filter(({ Config: { Labels } }) => Labels[key] === value && Labels['com.docker.compose.oneoff'] !== 'True')
    // An image that Compose has built passes the project's label on to containers that are not part of the project.
    .filter(({ Config: { Labels } }) => key !== PROJECT || 'com.docker.compose.config-hash' in Labels)
    .sort((a, b) => nameOf(a).localeCompare(nameOf(b), 'en', { numeric: true }));
}

function refuseUnlessOneProject(selector: string, containers: readonly Inspected[]): void {
  const [key, value] = labelOf(selector);
  if (!containers.some(({ State }) => State.Running)) {
    throw refusal(
      `no running container ${key === PROJECT ? `belongs to the project "${value}"` : `has the label ${key}=${value}`}`,
      'docker compose ls lists the running projects. To test one that does not run, use --compose with its file.',
    );
  }
  const projects = new Set(containers.flatMap(({ Config }) => Config.Labels[PROJECT] ?? []));
  if (projects.size > 1)
    throw refusal(
      `${selector} selects containers of several projects: ${[...projects].join(', ')}`,
      'Name one of them.',
    );
}

/** Each replica of a service is a node. Its label has the number that ends its container's name. */
function targetsOf(node: NodeService, replicas: readonly Inspected[], all: readonly Inspected[]): Target[] {
  return replicas.map((info, i) => ({
    ...node,
    info,
    label: replicas.length === 1 ? node.service : `${node.service}-${/\d+$/.exec(info.Name)?.[0] ?? i + 1}`,
    networkOwner: all.find((other) => refersTo(info.HostConfig.NetworkMode, other)) ?? info,
    sidecars: all.filter((other) => isSidecar(other, info)),
  }));
}

function stoppedNodes(targets: readonly Target[], services: Group): readonly Stopped[] {
  const serving = services.filter(({ name }) => targets.some((node) => node.hasClients && node.service === name));
  const gateways = isStatelessTier(serving, services) ? serving : [];
  return services.flatMap((service) => {
    const keepsNone = gateways.includes(service) || service.watches !== undefined;
    const replicas = targets.filter((target) => target.service === service.name);
    return replicas.map(({ info, isStateless }) => ({ info, service, mayKeepData: !keepsNone && !isStateless }));
  });
}

/** A sidecar may belong to another project, so it is judged on its own. */
function stoppedSidecar(info: Inspected, databases: readonly DatabaseHints[] | undefined): Stopped {
  const service = withHints(factsOf(info, [info], [info]), databases);
  const isBystander = service.isAccessory || service.sleeps || service.watches !== undefined;
  return { info, service, mayKeepData: !isBystander };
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
  const publishesPort = portsIn(HostConfig.PortBindings).length > 0;
  const alwaysRestarts = ['always', 'unless-stopped'].includes(HostConfig.RestartPolicy?.Name ?? '');
  const hasRunningTwin = !SHELL_OR_SCRIPT.test(program) && project.some(isTwin);
  const isServer = publishesPort || alwaysRestarts || hasRunningTwin || State.Health !== undefined;
  // From 128 on, an exit code stands for a signal.
  const hasEndedByItself = !State.Running && State.ExitCode < 128;
  return hasEndedByItself && !isServer;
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
    published: portsIn(HostConfig.PortBindings),
    exposed: portsIn(Config.ExposedPorts),
    hasHealthCheck: State.Health !== undefined,
    isJob: replicas.every((replica) => isEndedJob(replica, project)),
    dependsOn: Config.Labels[DEPENDS_ON]?.match(/(?<=^|,)[^:,]+/g) ?? [],
    sharesNetwork: HostConfig.NetworkMode?.startsWith('container:') === true,
    storage: storageOf(info),
  };
}

function storageOf({ Config, HostConfig, Mounts }: Inspected): StorageFacts {
  const tmpfs = Object.keys(HostConfig.Tmpfs ?? {}).map((path) => ({ target: plainPath(path), isTmpfs: true }));
  const writable = Mounts.filter(({ RW }) => RW);
  const others = writable.map(({ Destination, Type }) => ({ target: Destination, isTmpfs: Type === 'tmpfs' }));
  const volumes: unknown = Config.Volumes;
  return {
    mounts: [...tmpfs, ...others],
    imageVolumes: Object.keys(volumes ?? {}).map(plainPath),
    workingDir: Config.WorkingDir,
  };
}

/** The TCP ports among the keys of an object such as `{ '80/tcp': {} }`. */
function portsIn(ports: unknown): number[] {
  return tcpPorts(Object.keys(ports ?? {}));
}
