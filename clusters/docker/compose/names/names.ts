import { createInterface } from 'node:readline';
import type Docker from 'dockerode';
import { FaultlineError, messageOf, type ClusterContext, type ProvisionRequest } from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import { withDeadline } from '../../deadline.js';
import type { EngineNodeSpec } from '../../engine-node.js';
import { inspect, networksOf, type Inspected } from '../../inspect.js';
import { helperIdentity, LABEL } from '../../labels.js';
import { ATTACHED, startAttached } from '../../program/exec.js';

const CLIENTS = '/clients';
/**
 * In a network without a way out, an old engine never answers for an unknown name, unless it can ask a server here. On
 * Docker 20.10, the lookup can still take ten seconds to fail.
 */
const NOWHERE = '127.0.0.2';

type NamesRequest = Pick<ProvisionRequest, 'runId' | 'log' | 'deployment'> & { readonly image: string };
/** Tells a filter the addresses of all dead nodes, and resolves once it hides them. */
type Filter = (dead: readonly string[]) => Promise<void>;
type Hooks = Required<Pick<EngineNodeSpec, 'afterEnd' | 'aroundStart'>>;

/**
 * The engine forgets the names of a stopped container, but a node's names belong to its holder, which keeps running.
 * So the containers of a started copy are pointed at a filter in front of the engine's name server. Returns the hooks
 * that hide the names of a holder while its node is dead.
 *
 * The names still resolve for a program that asks 127.0.0.11 directly, mounts /etc/resolv.conf, or reads that file only
 * at its start.
 */
export async function filterNames(
  docker: Docker,
  request: NamesRequest,
  context: ClusterContext,
): Promise<(holder: Inspected) => Hooks> {
  const clients = await clientsOf(docker, request.runId);
  // The engine's answer depends on the networks and the settings of the container that asks.
  const groups = new Map<string, Inspected[]>();
  for (const info of clients.length > 1 ? clients : []) {
    const key = JSON.stringify([networkIdsOf(info), dnsOf(info)]);
    groups.set(key, [...(groups.get(key) ?? []), info]);
  }
  const filters = await allOf([...groups.values()].map((group) => startFilter(docker, group, request, context)));
  const dead = new Set<Inspected>();
  const update = async (): Promise<void> => {
    await Promise.all(filters.map((filter) => filter([...dead].flatMap(addressesOf))));
  };
  return (holder) => {
    const afterEnd = (): Promise<void> => (dead.add(holder), update());
    return {
      afterEnd,
      async aroundStart(start) {
        dead.delete(holder);
        await update();
        await start().catch(async (error: unknown) => {
          await afterEnd();
          throw error;
        });
      },
    };
  };
}

/** The running containers with a network of their own. A resolv.conf that the project mounts may be the user's file. */
async function clientsOf(docker: Docker, runId: string): Promise<Inspected[]> {
  const filters = { label: [`${LABEL.run}=${runId}`, 'com.docker.compose.service'] };
  const running = await withDeadline('listing the copy', docker.listContainers({ filters }));
  const found = await Promise.all(running.map(({ Id }) => inspect(docker, Id)));
  return found.flatMap((info) =>
    info?.ResolvConfPath.includes(info.Id) === true && networksOf(info).length > 0 ? info : [],
  );
}

const networkIdsOf = (info: Inspected): string[] =>
  networksOf(info)
    .flatMap(({ network }) => network ?? [])
    .sort();

const addressesOf = ({ NetworkSettings }: Inspected): string[] =>
  Object.values(NetworkSettings.Networks)
    .flatMap(({ IPAddress, GlobalIPv6Address }) => [IPAddress, GlobalIPv6Address])
    .filter(Boolean);

function dnsOf({ HostConfig }: Inspected): { Dns: string[]; DnsOptions: string[] } {
  return { Dns: (HostConfig.Dns ?? []) as string[], DnsOptions: (HostConfig.DnsOptions ?? []) as string[] };
}

/** On an engine that cannot run the filter, the run goes on with names that always resolve. */
async function startFilter(
  docker: Docker,
  clients: readonly Inspected[],
  request: NamesRequest,
  { defer, onLost }: ClusterContext,
): Promise<Filter> {
  const what = 'the name filter';
  let isWatched = false;
  try {
    const [network = '', ...others] = networkIdsOf(clients[0] as Inspected);
    const container = await withDeadline(what, docker.createContainer(optionsOf(clients, network, request)));
    for (const id of others) await withDeadline(what, docker.getNetwork(id).connect({ Container: container.id }));
    const { input, output } = await startAttached(docker, container, what, (said) => request.log(`${what}: ${said}`));
    const confirmations = createInterface({ input: output })[Symbol.asyncIterator]();
    const tell: Filter = async (dead) => {
      input.write(`${JSON.stringify(dead)}\n`);
      if ((await withDeadline(what, confirmations.next())).done === true) throw new Error('it has exited');
    };
    // Without the filter, no name resolves, which would look like a fault of the system.
    const lose = (cause?: unknown): void => {
      if (isWatched) onLost(new FaultlineError('names-gone', `${what} has stopped, so the run is void`, { cause }));
    };
    output.on('end', lose);
    defer('release', () => void input.end());
    defer('stop', () => void (isWatched = false));
    await tell([]);
    isWatched = true;
    return (dead) => tell(dead).catch(lose);
  } catch (error) {
    request.log(`${what} did not start, so the names of dead nodes will still resolve: ${messageOf(error)}`);
    return async () => undefined;
  }
}

function optionsOf(
  clients: readonly Inspected[],
  network: string,
  { runId, image, deployment }: NamesRequest,
): Docker.ContainerCreateOptions {
  const { Dns, DnsOptions } = dnsOf(clients[0] as Inspected);
  return {
    ...ATTACHED,
    ...helperIdentity(runId, 'names'),
    Image: image,
    Entrypoint: [],
    Cmd: ['node', '/opt/faultline/name-filter.js', CLIENTS, NOWHERE],
    HostConfig: {
      NetworkMode: network,
      Dns: Dns.length > 0 || deployment?.internet === true ? Dns : [NOWHERE],
      DnsOptions,
      // The filter gets a high CPU share, because slow lookups would be an unplanned fault.
      CpuShares: 8192,
      CapDrop: ['ALL'],
      CapAdd: ['NET_BIND_SERVICE'],
      // SELinux reserves each resolv.conf for its own container.
      SecurityOpt: ['label=disable'],
      Sysctls: { 'net.ipv4.ip_forward': '0' },
      LogConfig: { Type: 'none', Config: {} },
      Mounts: clients.map(({ ResolvConfPath }, i) => ({
        Type: 'bind',
        Source: ResolvConfPath,
        Target: `${CLIENTS}/${i}`,
      })),
    },
  };
}
