/** Where the user's own project can be reached. The copy has none of these addresses. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:net';
import type Docker from 'dockerode';
import { plainAddress, type Peer } from '../../../../src/internal.js';
import { withDeadline } from '../../deadline.js';
import type { Engine } from '../../engine/connect.js';
import { tcpPorts } from '../../inspect.js';
import { LABEL } from '../../labels.js';
import { sourceFor } from '../../network/direct.js';
import type { Project } from '../read/project.js';

const PROJECT = 'com.docker.compose.project';
const SERVICE = 'com.docker.compose.service';
/** Any port will do to look up a route. */
const DISCARD_PORT = 9;
const WILDCARDS = ['', '0.0.0.0', '::'];
const LOOPBACKS = ['127.0.0.1', '::1'];

/** A port at which a server of the user's listens. */
interface Binding {
  readonly address: string;
  readonly port: number;
  /** Such as "your own service db". */
  readonly owner: string;
  /** Set if it is on this machine, wherever the engine is. */
  readonly isLocal?: true;
}

export class OriginalPlaces {
  /** The service of each port that the compose file publishes, whether or not it is running. */
  readonly declared: ReadonlyMap<number, string>;
  /** The ports of the nodes. Whoever serves one is taken for their original, such as a project with another name. */
  readonly #ofNodes: ReadonlyMap<number, string>;
  #ofPrograms: readonly Binding[] = [];
  #ofContainers: readonly Binding[] = [];
  /** The owner of each address of a container. */
  #containers: ReadonlyMap<string, string> = new Map();
  /** The addresses that lead to the engine's host from elsewhere. */
  readonly #engineHost = new Set<string>();
  #refreshing: Promise<void> | undefined;

  private constructor(
    private readonly engine: Engine,
    private readonly project: Project,
    nodes: readonly string[],
  ) {
    this.declared = declaredPorts(project);
    this.#ofNodes = new Map([...this.declared].filter(([, service]) => nodes.includes(service)));
  }

  /** Call it before the run opens ports of its own, which may be those that the file publishes. */
  static async find(engine: Engine, project: Project, nodes: readonly string[]): Promise<OriginalPlaces> {
    const places = new OriginalPlaces(engine, project, nodes);
    await Promise.all([places.refresh(), places.#findPrograms(), places.#findEngineHost()]);
    return places;
  }

  /** Whether anything of the original is running. */
  get exist(): boolean {
    return this.#containers.size > 0 || this.#bindings.length > 0;
  }

  /** The owner of each port at which the original listens now. */
  get ports(): ReadonlyMap<number, string> {
    return new Map(this.#bindings.toReversed().map(({ port, owner }) => [port, owner]));
  }

  /** If this is false, `ownerOf` finds nobody. */
  mayInclude({ host, port }: Peer): boolean {
    return this.#containers.has(host) || this.declared.has(port) || this.#bindings.some((one) => one.port === port);
  }

  /** Whom a connection would reach, if that is the original. */
  async ownerOf(peer: Peer): Promise<string | undefined> {
    const { host, port } = peer;
    const isHere = await isThisMachine(peer);
    // This process may itself run in a container of the project.
    if (!isHere && this.#containers.has(host)) return this.#containers.get(host);
    const isOnEngine = this.#engineHost.has(host) || (isHere && this.engine.host === undefined);
    // The user may have started the project a moment ago.
    if (isOnEngine && this.declared.has(port)) await this.refresh();
    const isReached = (binding: Binding): boolean => (binding.isLocal ? isHere : isOnEngine);
    const accepts = ({ address }: Binding): boolean => !isHere || listensAt(address, host);
    return this.#bindings.find((binding) => binding.port === port && isReached(binding) && accepts(binding))?.owner;
  }

  /** Whether a name or an address leads a client to this machine or to the engine's host. */
  async isHost(name: string): Promise<boolean> {
    for (const host of await addressesOfName(name))
      if (this.#engineHost.has(host) || (await isThisMachine({ host, port: DISCARD_PORT }))) return true;
    return false;
  }

  /** Asks the engine for the running containers. Concurrent calls share one request. */
  refresh(): Promise<void> {
    this.#refreshing ??= withDeadline('listing containers', this.engine.docker.listContainers())
      .then((containers) => this.#note(containers.filter(({ Labels }) => Labels[LABEL.run] === undefined)))
      .finally(() => (this.#refreshing = undefined));
    return this.#refreshing;
  }

  get #bindings(): readonly Binding[] {
    return [...this.#ofContainers, ...this.#ofPrograms];
  }

  #note(containers: readonly Docker.ContainerInfo[]): void {
    const bindings: Binding[] = [];
    const addresses = new Map<string, string>();
    for (const container of containers) {
      const owner = this.#nameIfOriginal(container);
      if (owner === undefined) continue;
      for (const { IP, PublicPort } of publishedBy(container)) bindings.push({ address: IP, port: PublicPort, owner });
      for (const { IPAddress, GlobalIPv6Address, Gateway } of Object.values(container.NetworkSettings.Networks)) {
        for (const address of [IPAddress, GlobalIPv6Address].filter(Boolean)) addresses.set(address, owner);
        if (Gateway) this.#engineHost.add(Gateway);
      }
    }
    this.#ofContainers = bindings;
    this.#containers = addresses;
  }

  #nameIfOriginal(container: Docker.ContainerInfo): string | undefined {
    const { Labels, Names } = container;
    const { name, directory } = this.project;
    const isOfProject = Labels[PROJECT] === name || Labels[`${PROJECT}.working_dir`] === directory;
    if (isOfProject) return `your own service ${Labels[SERVICE]}`;
    const standsIn = publishedBy(container).some(({ PublicPort }) => this.#ofNodes.has(PublicPort));
    return standsIn ? `your own container ${Names[0]?.slice(1)}` : undefined;
  }

  /** The original may also run without a container, or on another engine. */
  async #findPrograms(): Promise<void> {
    const bindings: Binding[] = [];
    for (const [port, service] of this.#ofNodes) {
      const owner = `a server of yours at the port of ${service}`;
      for (const address of LOOPBACKS)
        if (await isTaken(address, port)) bindings.push({ address: '', port, owner, isLocal: true });
    }
    this.#ofPrograms = bindings;
  }

  async #findEngineHost(): Promise<void> {
    const { host = 'host.docker.internal', isHere } = this.engine;
    if (isHere) return;
    for (const address of await addressesOfName(host)) this.#engineHost.add(address);
  }
}

/** Returns none if the name does not resolve. */
export async function addressesOfName(name: string): Promise<readonly string[]> {
  const found = await lookup(name, { all: true }).catch(() => []);
  return found.map(({ address }) => plainAddress(address));
}

/** Whether a server on this machine has the port. That server notices nothing. */
export async function isTaken(host: string, port: number): Promise<boolean> {
  const server = createServer((socket) => socket.destroy()).listen({ host, port });
  try {
    await once(server, 'listening');
    await once(server.close(), 'close');
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
  }
}

/** The service of each port that the compose file publishes. */
export function declaredPorts({ file }: Project): ReadonlyMap<number, string> {
  const entries = Object.entries(file.services).flatMap(([service, { ports = [] }]) => {
    const published = ports.map((mapping) => `${String(mapping['published'])}/${mapping.protocol ?? 'tcp'}`);
    return tcpPorts(published).map((port) => [port, service] as const);
  });
  return new Map(entries.filter(([port]) => port > 0));
}

function publishedBy({ Ports }: Docker.ContainerInfo): readonly Docker.Port[] {
  // Some engines have no list for a container without ports.
  const ports: readonly Docker.Port[] | null = Ports;
  return (ports ?? []).filter(({ Type, PublicPort }) => Type === 'tcp' && PublicPort > 0);
}

/** A connection to an address of this machine comes from the same address. */
export async function isThisMachine(peer: Peer): Promise<boolean> {
  const { host } = peer;
  if (host.startsWith('127.') || [...WILDCARDS, ...LOOPBACKS].includes(host)) return true;
  return plainAddress((await sourceFor(peer)) ?? '') === host;
}

/** A connection to a wildcard goes to the loopback address. */
function listensAt(address: string | undefined, host: string): boolean {
  return WILDCARDS.includes(address ?? '') || WILDCARDS.includes(host) || address === host;
}
