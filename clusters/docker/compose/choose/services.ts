import { statSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Instance, Deployment, Layout } from '../../../../src/index.js';
import { textAt } from './mentions.js';
import { chooseNodes, requireServices, withHints, type NodeService, type ServiceFacts } from './nodes.js';
import { refusal, replicasOf, serviceIn, unescaped, type Project, type Service } from '../read/project.js';

/** One container of a node service. `name` is `n1`, `n2` and so on. */
export interface CopiedNode extends NodeService, Instance {
  readonly name: string;
}

const ENGINE_SOCKET = /(docker|podman|containerd)\.sock$|docker_engine$|^\/(var|run|var\/run)?\/?$/;
const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** The services that a copy omits, each with the reason. */
export function omittedServices(project: Project, leaveOut: readonly string[] = []): Map<string, string> {
  const services = Object.entries(project.file.services);
  requireServices('leaveOut', leaveOut, Object.keys(project.file.services));
  const omitted = new Map<string, string>();
  for (const [name, service] of services) {
    const reason = leaveOut.includes(name) ? 'is in leaveOut' : whyOmitted(project, service);
    if (reason !== undefined) omitted.set(name, reason);
  }
  // The loop also visits the entries that it adds.
  for (const gone of omitted.keys())
    for (const [name, service] of services)
      if (!omitted.has(name) && partnersOf(service).includes(gone)) omitted.set(name, `cannot run without ${gone}`);
  return omitted;
}

/** Separates the services of a copy from those that it omits, and refuses any that would meet the original. */
export function selectServices(
  project: Project,
  leaveOut: readonly string[] = [],
): { kept: Record<string, Service>; omitted: Map<string, string> } {
  const omitted = omittedServices(project, leaveOut);
  const kept = Object.entries(project.file.services).filter(([name]) => !omitted.has(name));
  for (const [name] of kept) refuseShared(project, name);
  return { kept: Object.fromEntries(kept), omitted };
}

function refuseShared(project: Project, name: string): void {
  const shared = sharedPart(project, project.file.services[name] ?? {});
  if (shared !== undefined)
    throw refusal(
      `${name} uses ${shared}, so a copy would not be separate from the original`,
      'Override that in a second file (--compose FILE,OVERRIDE), ' +
        `or add to a file for --client: export const leaveOut = ['${name}'];`,
    );
}

function whyOmitted({ paths }: Project, service: Service): string | undefined {
  if (replicasOf(service) === 0) return 'has no replicas';
  if (service['provider'] !== undefined) return 'runs outside the engine';
  const sources = (service.volumes ?? []).flatMap(({ type, source }) => (type === 'volume' ? [] : (source ?? [])));
  if (service['use_api_socket'] === true || sources.some((source) => ENGINE_SOCKET.test(source)))
    return "mounts the engine's socket";
  const special = sources.find((source) => paths[source]?.kind === 'special' || /^\/(dev|proc)\/?$/.test(source));
  return special === undefined ? undefined : `mounts the host's ${special}`;
}

/** The services whose namespaces or volumes this one uses. */
function partnersOf({ network_mode, pid, ipc, volumes_from = [] }: Service): (string | undefined)[] {
  return [...[network_mode, pid, ipc].map(serviceIn), ...volumes_from.map((from) => from.split(':')[0])];
}

/** What a service would share with the original, if anything. */
export function sharedPart({ file }: Project, service: Service): string | undefined {
  const mode = service.network_mode;
  if (mode !== undefined && !/^(none$|bridge$|default$|service:)/.test(mode)) return `network_mode: ${mode}`;
  const from = service.volumes_from?.find((source) => source.startsWith('container:'));
  if (from !== undefined) return `volumes_from: ${from}`;
  const mount = service.volumes?.find(({ type }) => !['bind', 'volume', 'tmpfs', 'image'].includes(type));
  if (mount !== undefined) return `a mount of type ${mount.type}`;
  for (const [name, attachment] of Object.entries(service.networks ?? {})) {
    const { external = false, driver = 'bridge' } = file.networks?.[name] ?? {};
    // A bridge with the subnet of a real network would capture the host's traffic to that network.
    const kind = external === false ? driver : 'external';
    if (kind !== 'bridge' && (attachment?.ipv4_address ?? attachment?.ipv6_address) !== undefined)
      return `a fixed address in the ${kind} network ${name}`;
  }
  return undefined;
}

export function factsOf(project: Project, name: string): ServiceFacts {
  const service = project.file.services[name] ?? {};
  const { build, volumes = [], ports = [], expose = [], environment = {} } = service;
  const image = project.images[name] ?? { entrypoint: [], command: [], volumes: [], exposed: [] };
  const command = service.command ?? (service.entrypoint ? [] : image.command);
  const argv = [...(service.entrypoint ?? image.entrypoint), ...command].map(unescaped);
  // Services with the same build get images with different names, which start with that of the project.
  const builder = Object.entries(project.file.services).find(
    ([, other]) => JSON.stringify(other.build) === JSON.stringify(build),
  );
  return {
    name,
    aliases: aliasesOf(service),
    files: filesOf(project, service, argv),
    hasUnreadFiles: build !== undefined || volumes.some(({ source = '' }) => project.paths[source]?.kind === 'folder'),
    image: service.image ?? builder?.[0] ?? name,
    replicas: replicasOf(service),
    argv,
    env: Object.fromEntries(Object.entries(environment).map(([key, value]) => [key, unescaped(value ?? '')])),
    hasVolume:
      image.volumes.length > 0 ||
      volumes.some(
        ({ type, source = '', read_only }) =>
          read_only !== true && type !== 'tmpfs' && project.paths[source]?.kind !== 'file',
      ),
    published: ports.filter(({ protocol }) => protocol !== 'udp').map(({ target }) => target),
    exposed: [...expose, ...image.exposed]
      .filter((port) => !port.endsWith('/udp'))
      .map((port) => Number.parseInt(port, 10)),
    hasHealthCheck: healthMs(service) > 0,
    isJob: Object.values(project.file.services).some(
      ({ depends_on }) => depends_on?.[name]?.condition === 'service_completed_successfully',
    ),
    sharesNetwork: !hasOwnNetwork(service),
  };
}

function aliasesOf({ hostname, container_name, networks = {} }: Service): string[] {
  const attached = Object.values(networks).flatMap((each) => [...(each?.aliases ?? []), each?.ipv4_address]);
  return [hostname, container_name, ...attached].filter((alias) => alias !== undefined);
}

/** Of a mounted folder, only the files that the command names count, because services often share one. */
function filesOf(
  { file, paths }: Project,
  { volumes = [], configs = [] }: Service,
  argv: readonly string[],
): Record<string, string> {
  const textOf = (path: unknown): string | undefined => {
    const found = paths[String(path)];
    return found?.kind === 'file' ? found.text : undefined;
  };
  const named = argv.join(' ').match(/(?<![\w:/])\/[\w./-]+/g) ?? [];
  const folders = volumes.filter(({ source = '' }) => paths[source]?.kind === 'folder');
  const texts = [
    ...folders.flatMap(({ source = '', target }) =>
      named
        .map((path) => [path, join(unescaped(source), posix.relative(target, path))] as const)
        .filter(([path, onHost]) => !posix.relative(target, path).startsWith('..') && isFile(onHost))
        .map(([path, onHost]) => [path, textAt(onHost)] as const),
    ),
    ...volumes.map(({ source, target }) => [target, textOf(source)] as const),
    ...configs.map(({ source, target = `/${source}` }) => {
      const { content, file: path } = file.configs?.[source] ?? {};
      return [target, typeof content === 'string' ? content : textOf(path)] as const;
    }),
  ];
  return Object.fromEntries(texts.flatMap(([target, text]) => (text === undefined ? [] : [[target, text]])));
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

export const hasOwnNetwork = (service: Service): boolean => !/^(none$|service:)/.test(service.network_mode ?? '');

/** The time that a service's health check allows for its start. */
function healthMs({ healthcheck }: Service, inheritedMs = 0): number {
  if (healthcheck === undefined) return inheritedMs;
  if (healthcheck.disable === true || healthcheck.test?.[0] === 'NONE') return 0;
  const { interval = '30s', retries = 3, start_period = '0s' } = healthcheck;
  const ms = (duration: string): number =>
    [...duration.matchAll(/([\d.]+)(ms|h|m|s)/g)].reduce(
      (sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit] ?? 0),
      0,
    );
  return ms(interval) * retries + ms(start_period);
}

/** Returns `name`, with a suffix if that name is taken. */
export function freeName(name: string, taken: object): string {
  return Object.hasOwn(taken, name) ? freeName(`${name}-copy`, taken) : name;
}

/** The nodes of a project's copy. */
export function layoutOf(project: Project, choice: Deployment): Layout & { readonly nodes: readonly CopiedNode[] } {
  const omitted = omittedServices(project, choice.leaveOut);
  const kept = Object.fromEntries(Object.entries(project.file.services).filter(([name]) => !omitted.has(name)));
  // A database that cannot be copied is refused, rather than replaced by the next best service.
  const named = [choice.service, choice.nodes, choice.withoutClients].flat();
  const candidates = Object.keys(project.file.services)
    .map((name) => withHints(factsOf(project, name), choice.databases))
    .filter(
      (facts) =>
        !omitted.has(facts.name) ||
        named.includes(facts.name) ||
        (facts.replicas > 0 && choice.leaveOut?.includes(facts.name) !== true && facts.database !== undefined),
    );
  const dormant = dormantDatabase(project, choice);
  if (dormant !== undefined && candidates.length === 0) throw refusal('no service is enabled', dormant);
  const chosen = chooseNodes(candidates, choice);
  const nodes = chosen.nodes
    .flatMap((node) => {
      const service = kept[node.service];
      if (service === undefined || !hasOwnNetwork(service))
        throw refusal(
          `${node.service} cannot be a node, because it ${omitted.get(node.service) ?? 'has no network of its own'}`,
          'Override that in a second file (--compose FILE,OVERRIDE), or name other nodes with --service.',
        );
      refuseShared(project, node.service);
      const length = replicasOf(service);
      return Array.from({ length }, (_, i) => ({
        ...node,
        label: length === 1 ? node.service : freeName(`${node.service}-${i + 1}`, kept),
      }));
    })
    .map((node, i) => ({ ...node, name: `n${i + 1}` }));
  const left = [...omitted].map(([name, reason]) => `${name} (${reason})`);
  const isDatabase = candidates.some(({ name, database }) => database && name === nodes[0]?.service);
  const warnings = [
    ...(dormant === undefined || isDatabase ? [] : [dormant]),
    ...[...new Set(nodes.map(({ service }) => service))].flatMap((node) =>
      Object.keys(kept[node]?.depends_on ?? {})
        .filter((other) => omitted.has(other) && choice.leaveOut?.includes(other) !== true)
        .map((other) => `${node} depends on ${other}, which is left out, so it may not start or join the others.`),
    ),
  ];
  return {
    name: project.name,
    nodes,
    instances: nodes.map(({ service, label, hasClients }) => ({ service, label, hasClients })),
    guess: chosen.guess,
    lines: [
      ...chosen.lines,
      ...(left.length > 0 ? [`Left out: ${left.join(', ')}`] : []),
      ...warnings.map((warning) => `warning: ${warning}`),
    ],
    startMs: Math.max(...nodes.map(({ service }) => healthMs(kept[service] ?? {}, project.images[service]?.startMs))),
  };
}

/** Says how to enable a database that is in a profile, if the project has one. */
function dormantDatabase(project: Project, { databases }: Deployment): string | undefined {
  const found = project.disabled?.find(({ name, image }) => {
    const facts = factsOf({ ...project, file: { services: { [name]: { image } } } }, name);
    return withHints(facts, databases).database !== undefined;
  });
  return (
    found && `${found.name} looks like a database, but is disabled. To test it, set COMPOSE_PROFILES=${found.profile}.`
  );
}
