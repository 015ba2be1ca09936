import type { ServiceChoice } from '../../../../src/index.js';
import type { Role } from '../../labels.js';
import { confine } from './confine.js';
import { Mounts } from './mounts.js';
import { escaped, freeName, hasOwnNetwork, imageOf, replicasOf, serviceIn } from '../read/project.js';
import type { ComposeFile, Project, Resource, Service } from '../read/project.js';
import type { CopiedNode } from '../choose/layout.js';
import { selectServices } from '../choose/omitted.js';

interface NodeVolume {
  /** Its key in the copy's `volumes`. */
  readonly source: string;
  readonly target: string;
}

export interface CopyOptions {
  readonly choice: ServiceChoice;
  labels(role: Role, node?: string): Record<string, string>;
  /** The service that owns a node's network. The copy adds the node's network settings and labels. */
  holder(node: CopiedNode): Service;
}

export interface PlacedNode extends CopiedNode {
  /** The node's two services in the copy. */
  readonly program: string;
  readonly holder: string;
  readonly hosts: readonly string[];
  /** Its writable volumes, except for copies of the host's folders. */
  readonly volumes: readonly NodeVolume[];
}

export interface Copy {
  readonly file: ComposeFile;
  readonly nodes: readonly PlacedNode[];
  /** For each volume that starts as a copy of a host folder, that folder. */
  readonly seeds: ReadonlyMap<string, string>;
  /** Tells the user how the copy differs from the original. */
  readonly notes: readonly string[];
}

const NETWORK_SETTING = /^(networks|hostname|domainname|extra_hosts|dns|dns_opt|dns_search|mac_address|expose)$/;

/** Rewrites a project so that it shares nothing writable with the original or the host. */
export function copyOf(project: Project, nodes: readonly CopiedNode[], options: CopyOptions): Copy {
  const { kept } = selectServices(project, options.choice.leaveOut);
  const internet = options.choice.internet === true;
  const labels = (role: Role, node?: string): Record<string, string> => literal(options.labels(role, node));
  const mounts = new Mounts(
    project,
    nodes.map(({ service }) => service),
  );
  const services: Record<string, Service> = {};
  const removals = new Set<string>();
  const common = (name: string, replica: number, label?: string): Service => {
    const original = kept[name] ?? {};
    const { service, removed } = confine(original, internet);
    if (removed.length > 0) removals.add(`${removed.join(', ')} (${name})`);
    return {
      ...redirect(withAliases(service, aliasesOf(project, name, replica, label)), nodes, kept),
      volumes: mounts.of(name, original, label),
      image: imageOf(project, name),
      pull_policy: 'never',
      // Many services exit until another one is up. The provider turns this off for nodes once they run.
      restart: (original.restart ?? 'no').replace(/always|unless-stopped/, 'on-failure'),
      // The engine's default driver may send logs elsewhere.
      logging: { driver: 'json-file' },
    };
  };

  const placed = nodes.map((node): PlacedNode => {
    const replica = nodes.filter(({ service }) => service === node.service).indexOf(node) + 1;
    const { network, program } = splitNetwork(common(node.service, replica, node.label));
    const volumes = mounts.writable(program.volumes ?? []);
    const supplied = literal(options.holder(node));
    const holder = holderOf(node, kept);
    const hostname = network.hostname ?? node.label;
    services[holder] = {
      pull_policy: 'never',
      ...supplied,
      ...network,
      hostname,
      networks: { ...network.networks, ...supplied.networks },
      sysctls: { ...network.sysctls, ...supplied.sysctls },
      labels: { ...supplied.labels, ...labels('holder', node.name) },
    };
    services[node.label] = {
      ...program,
      network_mode: `service:${holder}`,
      labels: labels('program', node.name),
    };
    const aliases = Object.values(network.networks ?? {}).flatMap((attachment) => attachment?.aliases ?? []);
    return { ...node, program: node.label, holder, volumes, hosts: [...new Set([node.label, hostname, ...aliases])] };
  });
  const others = Object.entries(kept).filter(([name]) => !nodes.some(({ service }) => service === name));
  for (const [name, original] of others) {
    const service = common(name, 1);
    services[name] = {
      ...service,
      deploy: { ...service.deploy, replicas: replicasOf(original) },
      labels: labels('exec'),
    };
  }

  const file: ComposeFile = {
    services,
    networks: networksOf(project, Object.values(kept), { internal: !internet, labels: labels('network') }),
    volumes: volumesOf(Object.values(services), (volume) =>
      labels('volume', placed.find(({ volumes }) => volumes.some(({ source }) => source === volume))?.name),
    ),
    configs: project.file.configs ?? {},
    secrets: project.file.secrets ?? {},
  };
  const changes = {
    'Empty in the copy': mounts.emptied,
    'Read-only in the copy': mounts.frozen,
    'Removed from the copy': removals,
    'External networks, replaced in the copy': new Set(
      Object.keys(file.networks ?? {}).filter((name) => Boolean(project.file.networks?.[name]?.['external'])),
    ),
  };
  return {
    file: JSON.parse(JSON.stringify(file)) as ComposeFile,
    nodes: placed,
    seeds: mounts.seeds,
    notes: Object.entries(changes).flatMap(([what, items]) =>
      items.size > 0 ? `${what}: ${[...items].join(', ')}` : [],
    ),
  };
}

/** Protects a value from Compose's interpolation. */
const literal = <T>(value: T): T => JSON.parse(escaped(JSON.stringify(value))) as T;
const holderOf = ({ label }: CopiedNode, taken: object): string => freeName(`${label}-holder`, taken);

/** The names that a container has in the original. */
function aliasesOf({ name: project, file }: Project, name: string, replica: number, label = name): string[] {
  const links = Object.values(file.services).flatMap((service) => service.links ?? []);
  return [
    name,
    label,
    file.services[name]?.container_name ?? `${project}-${name}-${replica}`,
    ...links.filter((link) => link.startsWith(`${name}:`)).map((link) => link.slice(name.length + 1)),
  ];
}

/** A service on the engine's shared bridge moves to the copy's default network. */
function attachmentsOf(service: Service): NonNullable<Service['networks']> {
  return hasOwnNetwork(service) ? (service.networks ?? { default: null }) : {};
}

function withAliases(service: Service, names: readonly string[]): Service {
  if (!hasOwnNetwork(service)) return service;
  const networks = Object.entries(attachmentsOf(service)).map(
    ([name, attachment]) =>
      [name, { ...attachment, aliases: [...new Set([...names, ...(attachment?.aliases ?? [])])] }] as const,
  );
  const result = { ...service, networks: Object.fromEntries(networks) };
  delete result.network_mode;
  return result;
}

/** Points a service's references at the services that replace them. */
function redirect(service: Service, nodes: readonly CopiedNode[], kept: Record<string, Service>): Service {
  const nodesOf = (name: string | undefined): CopiedNode[] => nodes.filter((node) => node.service === name);
  const result = { ...service };
  for (const key of ['network_mode', 'pid', 'ipc'] as const) {
    const [node] = nodesOf(serviceIn(service[key]));
    if (node !== undefined) result[key] = `service:${key === 'network_mode' ? holderOf(node, kept) : node.label}`;
  }
  if (service.volumes_from)
    result.volumes_from = service.volumes_from.map((from) =>
      from.replace(/^[^:]+/, (name) => nodesOf(name)[0]?.label ?? name).replace(/:rw$/, ''),
    );
  result.depends_on = {};
  for (const [name, condition] of Object.entries(service.depends_on ?? {})) {
    for (const { label } of nodesOf(name)) result.depends_on[label] = condition;
    if (nodesOf(name).length === 0 && name in kept) result.depends_on[name] = condition;
  }
  return result;
}

function splitNetwork({ sysctls = {}, ...service }: Service): { network: Service; program: Service } {
  const part = (isNetwork: boolean): Service => ({
    ...Object.fromEntries(Object.entries(service).filter(([key]) => NETWORK_SETTING.test(key) === isNetwork)),
    sysctls: Object.fromEntries(Object.entries(sysctls).filter(([key]) => key.startsWith('net.') === isNetwork)),
  });
  return { network: part(true), program: part(false) };
}

/** New bridges. A subnet would collide with the original's, so it stays only where addresses are fixed. */
function networksOf({ file }: Project, services: readonly Service[], settings: Resource): Record<string, Resource> {
  const networks: Record<string, Resource> = {};
  for (const [name, attachment] of services.flatMap((service) => Object.entries(attachmentsOf(service)))) {
    const { ipam, enable_ipv6, internal } = file.networks?.[name] ?? {};
    const isFixed = (attachment?.ipv4_address ?? attachment?.ipv6_address) !== undefined;
    networks[name] = {
      ...networks[name],
      ...settings,
      ...(internal === true && { internal }),
      ...(isFixed && { ipam, enable_ipv6 }),
    };
  }
  return networks;
}

/** New, empty volumes. The original's name, driver or driver options would lead to its data. */
function volumesOf(services: readonly Service[], labels: (volume: string) => object): Record<string, Resource> {
  const mounts = services.flatMap(({ volumes = [] }) => volumes.filter(({ type }) => type === 'volume'));
  return Object.fromEntries(
    mounts.flatMap(({ source }) => source ?? []).map((name) => [name, { labels: labels(name) }]),
  );
}
