import type { ServiceChoice } from '../../../../src/internal.js';
import type { Role } from '../../labels.js';
import { confine } from './confine.js';
import { Mounts } from './mounts.js';
import { alwaysRestarts, escaped, freeName, hasOwnNetwork, imageOf, replicasOf, serviceIn } from '../read/project.js';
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
  /** The volumes among those whose folders are too large for a plain copy. */
  readonly largeSeeds: ReadonlySet<string>;
  /** Tells the user how the copy differs from the original. */
  readonly notes: readonly string[];
}

const NETWORK_SETTING = /^(networks|hostname|domainname|extra_hosts|dns|dns_opt|dns_search|mac_address|expose)$/;

/** Rewrites a project so that it shares nothing writable with the original or the host. */
export function copyOf(project: Project, nodes: readonly CopiedNode[], options: CopyOptions): Copy {
  const copier = new Copier(project, nodes, options);
  const placed = nodes.map((node) => copier.addNode(node));
  copier.addOtherServices();
  const file = copier.file(placed);
  return {
    // JSON drops the settings that are undefined, and unties the copy from the project's objects.
    file: JSON.parse(JSON.stringify(file)) as ComposeFile,
    nodes: placed,
    seeds: copier.mounts.seeds,
    largeSeeds: copier.mounts.largeSeeds,
    notes: copier.notes(file),
  };
}

/** Builds the services of a copy, and notes how they differ from the original's. */
class Copier {
  readonly mounts: Mounts;
  /** The original's services that the copy has. */
  readonly #kept: Record<string, Service>;
  readonly #services: Record<string, Service> = {};
  readonly #removals = new Set<string>();
  readonly #hasInternet: boolean;

  constructor(
    private readonly project: Project,
    private readonly nodes: readonly CopiedNode[],
    private readonly options: CopyOptions,
  ) {
    this.#kept = selectServices(project, options.choice.leaveOut).kept;
    this.#hasInternet = options.choice.internet === true;
    const nodeServices = nodes.map(({ service }) => service);
    this.mounts = new Mounts(project, nodeServices);
  }

  /** A node becomes two services: a holder that keeps its network through any fault, and the program itself. */
  addNode(node: CopiedNode): PlacedNode {
    const replica = this.nodes.filter(({ service }) => service === node.service).indexOf(node) + 1;
    const { network, program } = splitNetwork(this.#rewritten(node.service, replica, node));
    const volumes = this.mounts.writable(program.volumes ?? []);
    const supplied = literal(this.options.holder(node));
    const holder = holderOf(node, this.#kept);
    const hostname = network.hostname ?? node.label;
    this.#services[holder] = {
      pull_policy: 'never',
      ...supplied,
      ...network,
      hostname,
      networks: { ...network.networks, ...supplied.networks },
      sysctls: { ...network.sysctls, ...supplied.sysctls },
      labels: { ...supplied.labels, ...this.#labels('holder', node.name) },
    };
    this.#services[node.label] = {
      ...program,
      network_mode: `service:${holder}`,
      labels: this.#labels('program', node.name),
    };
    const aliases = Object.values(network.networks ?? {}).flatMap((attachment) => attachment?.aliases ?? []);
    return { ...node, program: node.label, holder, volumes, hosts: [...new Set([node.label, hostname, ...aliases])] };
  }

  addOtherServices(): void {
    for (const [name, original] of Object.entries(this.#kept)) {
      if (this.nodes.some(({ service }) => service === name)) continue;
      const service = this.#rewritten(name, 1);
      const deploy = { ...service.deploy, replicas: replicasOf(original) };
      this.#services[name] = { ...service, deploy, labels: this.#labels('exec') };
    }
  }

  file(placed: readonly PlacedNode[]): ComposeFile {
    const ownerOf = (volume: string): string | undefined =>
      placed.find(({ volumes }) => volumes.some(({ source }) => source === volume))?.name;
    const networkSettings = { internal: !this.#hasInternet, labels: this.#labels('network') };
    return {
      services: this.#services,
      networks: networksOf(this.project, Object.values(this.#kept), networkSettings),
      volumes: volumesOf(Object.values(this.#services), (volume) => this.#labels('volume', ownerOf(volume))),
      configs: this.project.file.configs ?? {},
      secrets: this.project.file.secrets ?? {},
    };
  }

  notes({ networks = {} }: ComposeFile): string[] {
    const isExternal = (network: string): boolean => Boolean(this.project.file.networks?.[network]?.['external']);
    const changes = {
      'Empty in the copy': [...this.mounts.emptied],
      'On a volume in the copy': [...new Set(this.nodes.flatMap(({ addedVolume }) => addedVolume ?? []))],
      'Read-only in the copy': [...this.mounts.frozen],
      'Removed from the copy': [...this.#removals],
      'External networks, replaced in the copy': Object.keys(networks).filter(isExternal),
    };
    return Object.entries(changes)
      .filter(([, items]) => items.length > 0)
      .map(([title, items]) => `${title}: ${items.join(', ')}`);
  }

  /** The changes that every service gets. Only a node has a `label`. */
  #rewritten(name: string, replica: number, { label, addedVolume }: Partial<CopiedNode> = {}): Service {
    const original = this.#kept[name] ?? {};
    const { service, removed } = confine(original, this.#hasInternet);
    if (removed.length > 0) this.#removals.add(`${removed.join(', ')} (${name})`);
    const aliased = withAliases(service, aliasesOf(this.project, name, replica, label));
    return {
      ...redirect(aliased, this.nodes, this.#kept),
      volumes: this.mounts.of(name, original, label, addedVolume),
      image: imageOf(this.project, name),
      pull_policy: 'never',
      // Many services exit until another one is up. The provider turns this off for nodes once they run.
      restart: alwaysRestarts(original) ? 'on-failure' : (original.restart ?? 'no'),
      // The engine's default driver may send logs elsewhere.
      logging: { driver: 'json-file' },
    };
  }

  #labels(role: Role, node?: string): Record<string, string> {
    return literal(this.options.labels(role, node));
  }
}

/** Protects a value from Compose's interpolation. */
export const literal = <T>(value: T): T => JSON.parse(escaped(JSON.stringify(value))) as T;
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
  // Such as `db:ro`.
  const redirectVolumes = (from: string): string =>
    from.replace(/^[^:]+/, (name) => nodesOf(name)[0]?.label ?? name).replace(/:rw$/, '');
  if (service.volumes_from) result.volumes_from = service.volumes_from.map(redirectVolumes);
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
