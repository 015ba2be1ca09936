import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import type Docker from 'dockerode';
import type { Endpoint } from '../../../src/internal.js';
import { allOf, Turns } from '../../shared/async.js';
import type { Forward } from '../../shared/tunnel/forward.js';
import { withDeadline } from '../deadline.js';
import type { Engine } from '../engine/connect.js';
import { bridgeOf, isDirect } from '../network/direct.js';
import { inspect, nameOf, networksOf, upSince, type Inspected } from '../inspect.js';
import type { Target } from './project.js';
import { refusal } from './refusals.js';

const LOOPBACK = '127.0.0.1';

/** Where a node is. Every start can change its addresses and the host ports that are not fixed. */
export class NodeAddress {
  /** Whether it has had other addresses than at first. */
  hasMoved = false;
  /** Undefined while it is down. */
  #now: Inspected | undefined;
  /** The port on this machine that leads to it through the tunnel. */
  #forwarded: Endpoint | undefined;
  readonly #turns = new Turns();

  /** `network` is the one in which clients reach the node. Without one, they use its published port. */
  private constructor(
    readonly target: Target,
    readonly network: string | undefined,
  ) {
    this.#now = target.networkOwner;
  }

  /**
   * Finds each node's own address or its published port, if that is sure to lead to it. The others get a `tunnel` into
   * their networks. Throws a usage error if a node has no address.
   */
  static async ofAll(
    targets: readonly Target[],
    engine: Engine,
    tunnel: (networks: readonly string[]) => Promise<Forward>,
  ): Promise<readonly NodeAddress[]> {
    const near = await allOf(targets.map((target) => NodeAddress.#near(target, engine)));
    const all = targets.map((target, i) => near[i] ?? new NodeAddress(target, networkToJoin(target)));
    const far = all.filter(({ network }, i) => near[i] === undefined && network !== undefined);
    if (far.length === 0) return all;
    const forward = await tunnel(far.flatMap(({ network }) => network ?? []));
    for (const address of far) address.#forwarded = await forward(() => address.#onEngine());
    return all;
  }

  static async #near(target: Target, engine: Engine): Promise<NodeAddress | undefined> {
    for (const { network, address } of networksOf(target.networkOwner))
      if (await isDirect({ host: address, port: target.port }, await bridgeNameOf(engine, network)))
        return new NodeAddress(target, network);
    const published = new NodeAddress(target, undefined);
    // The host's network of a rootless engine is not this machine's.
    const isHidden = engine.facts.security.includes('rootless') && isOnHost(target.networkOwner);
    return engine.isHere && !isHidden && (published.endpoint() !== undefined || !target.hasClients)
      ? published
      : undefined;
  }

  /** Undefined while the node is down, when its last address may belong to another container. */
  endpoint(): Endpoint | undefined {
    const endpoint = this.#onEngine();
    return endpoint && (this.#forwarded ?? endpoint);
  }

  #onEngine(): Endpoint | undefined {
    const { port } = this.target;
    if (this.#now === undefined) return undefined;
    if (isOnHost(this.#now)) return { host: LOOPBACK, port };
    const direct = networksOf(this.#now).find(({ network }) => network === this.network);
    if (direct !== undefined) return { host: direct.address, port };
    if (this.#forwarded !== undefined) return undefined;
    const [binding] = this.#now.NetworkSettings.Ports?.[`${port}/tcp`] ?? [];
    if (binding === undefined) return undefined;
    const { HostIp, HostPort } = binding;
    return { host: ['', '0.0.0.0', '::'].includes(HostIp) ? LOOPBACK : HostIp, port: Number(HostPort) };
  }

  hosts(): readonly string[] {
    const { service, networkOwner: owner } = this.target;
    const aliases = Object.values(owner.NetworkSettings.Networks).flatMap(({ Aliases }) => (Aliases ?? []) as string[]);
    return [...new Set([service, nameOf(owner), owner.Config.Hostname, ...aliases, ...addressesOf(this.#now)])];
  }

  forget(): void {
    this.#now = undefined;
  }

  refresh(docker: Docker): Promise<void> {
    return this.#turns.take(async () => {
      const { networkOwner } = this.target;
      const info = await inspect(docker, networkOwner.Id);
      this.#now = upSince(info) === undefined ? undefined : info;
      this.hasMoved ||= addressesOf(this.#now).some((address) => !addressesOf(networkOwner).includes(address));
    });
  }
}

const isOnHost = ({ HostConfig }: Inspected): boolean => HostConfig.NetworkMode === 'host';

function networkToJoin({ networkOwner, hasClients, label, service }: Target): string | undefined {
  const network = isOnHost(networkOwner) ? 'host' : networksOf(networkOwner)[0]?.network;
  if (network !== undefined || !hasClients) return network;
  throw refusal(
    `clients cannot reach ${label}: it has no IPv4 address`,
    `Connect ${service} to a network that has IPv4, or test a private copy with --compose.`,
  );
}

/** A name such as docker0 is not unique, so it counts only if the engine's bridges are on this machine. */
async function bridgeNameOf({ docker, isHere, facts }: Engine, id: string): Promise<string> {
  if (!isHere || facts.security.includes('rootless')) return bridgeOf(id);
  const { Options } = await withDeadline('inspecting a network', docker.getNetwork(id).inspect());
  return Options?.['com.docker.network.bridge.name'] ?? bridgeOf(id);
}

export function movedWarnings(addresses: readonly NodeAddress[]): readonly string[] {
  const moved = addresses.filter(({ hasMoved }) => hasMoved).map(({ target }) => target.label);
  if (moved.length === 0) return [];
  return [
    `The engine swapped or changed the addresses of ${moved.join(', ')} at a restart. ` +
      'This can confuse programs that remember addresses; with --compose they stay the same.',
  ];
}

/** An endpoint that refuses connections: the local end of a connection that this process holds to itself. */
export async function closedEndpoint(): Promise<{ readonly endpoint: Endpoint; readonly release: () => void }> {
  const server = createServer((accepted) => accepted.on('error', () => undefined).resume()).listen(0, LOOPBACK);
  await once(server, 'listening');
  const socket = connect({ host: LOOPBACK, port: (server.address() as AddressInfo).port, localAddress: LOOPBACK });
  await Promise.all([once(socket, 'connect'), once(server, 'connection')]).finally(() => server.close());
  const { port } = socket.address() as AddressInfo;
  return { endpoint: { host: LOOPBACK, port }, release: () => void socket.destroy() };
}

function addressesOf(info: Inspected | undefined): readonly string[] {
  return info === undefined ? [] : networksOf(info).map(({ address }) => address);
}
