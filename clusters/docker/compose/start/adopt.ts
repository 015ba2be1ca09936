import type Docker from 'dockerode';
import type {
  ClientPlace,
  ClusterContext,
  ClusterParts,
  Endpoint,
  ProvisionRequest,
  StatementTap,
  WriteCache,
} from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import type { AgentClient } from '../../../shared/helpers/agent-requests.js';
import { AgentClientLinks } from '../../../shared/links/agent-client-links.js';
import { linkUp } from '../../../shared/links/link-up.js';
import { linkCapabilities } from '../../../shared/links/means.js';
import { PROXY_PORT } from '../../../shared/tap/redirect.js';
import { ContainerNode } from '../../container-node.js';
import { withDeadline } from '../../deadline.js';
import type { Engine } from '../../engine/connect.js';
import { reportOf, type EngineReport } from '../../examine.js';
import type { Inspected, networksOf } from '../../inspect.js';
import { POWER_LAYER } from '../../power/probe.js';
import { startClientContainer } from '../../program/client-container.js';
import type { PlacedNode } from '../copy/copy.js';
import { disksOf } from '../copy/disks.js';
import { limitsOf, needsAgents } from '../copy/draft.js';
import type { Reach, Target } from './endpoints.js';
import { filterNames } from '../names/names.js';
import type { ServiceLogs } from './service-logs.js';
import type { CopyStarter } from './start.js';

/** A node whose containers are running. */
export interface Seat extends PlacedNode {
  readonly holderInfo: Inspected;
  readonly interfaces: ReturnType<typeof networksOf>;
  readonly target: Target;
}

/** A copy whose start is over. The lists have the order of the nodes, and are empty if no run may need them. */
export interface StartedCopy {
  readonly engine: Engine;
  /** faultline's node image. */
  readonly image: string;
  readonly starter: CopyStarter;
  readonly logs: ServiceLogs;
  readonly seats: readonly Seat[];
  readonly reach: Reach;
  readonly endpoints: readonly Endpoint[];
  readonly agents: readonly AgentClient[];
  /** Whether those may change the rules for packets. */
  readonly hasLinks: boolean;
  readonly caches: readonly (WriteCache | undefined)[];
  readonly tap: StatementTap | undefined;
}

/**
 * Makes a started copy the cluster of one request. Whatever can wait until now is set up for exactly its needs, so it
 * does not matter for which others the copy was prepared.
 */
export async function adoptCopy(
  copy: StartedCopy,
  request: ProvisionRequest,
  context: ClusterContext,
): Promise<ClusterParts> {
  const { engine, image, starter, seats } = copy;
  const { needs, signal } = request;
  const hasFaults = needs.length > 0;
  copy.logs.runDir = request.runDir;
  const watching = new AbortController();
  context.defer('stop', async () => watching.abort());
  void starter.setup.watchLateJobs(context.onLost, watching.signal);

  request.waiting?.('the connections to the nodes');
  const report = hasFaults ? await reportOf(engine, image, signal) : undefined;
  const adoption = adoptNodes(copy, request, context);
  const linking = report && needsAgents(needs) ? connectAgents(copy, request, report) : undefined;
  await allOf<unknown>([adoption, linking]);
  const nodes = await adoption;
  const links = await linking;
  signal.throwIfAborted();

  const capabilities = new Map([
    ...(report?.capabilities ?? []),
    ...(copy.caches.length === 0 ? [] : [['power-loss', POWER_LAYER] as const]),
    ...limitsOf(seats, engine.facts),
    ...(links === undefined ? [] : linkCapabilities(links.means)),
  ]);
  if (!needs.includes('full-disk')) capabilities.delete('full-disk');
  const handOver: ClusterParts['handOver'] = async (run) => {
    watching.abort();
    await allOf(nodes.map((node) => node[Symbol.asyncDispose]()));
    return adoptCopy(copy, { ...request, ...run }, context);
  };
  return {
    nodes,
    isFresh: true,
    jobs: starter.jobs,
    clientPlace: clientPlaceIn(copy, request.runId),
    warnings: starter.warnings,
    capabilities,
    ...(links && { net: links.net }),
    ...(copy.hasLinks && { clientLinks: new AgentClientLinks(membersOf(copy), request.clock) }),
    ...(copy.tap && { statements: copy.tap }),
    // The name filter and the links can be set up only once.
    ...(!hasFaults && { handOver }),
  };
}

/** A client joins every network of the nodes, so that it reaches whichever of their names they announce. */
function clientPlaceIn({ seats, endpoints, image: helperImage }: StartedCopy, runId: string): ClientPlace {
  const networks = [...new Set(seats.flatMap(({ interfaces }) => interfaces.map(({ network }) => network)))];
  const addresses = seats.map(({ interfaces }) => interfaces.map(({ address }) => address));
  return {
    start: (image) => startClientContainer(image, { runId, networks, helperImage, addresses }),
    inside: (endpoint) => {
      const index = endpoints.findIndex(({ host, port }) => host === endpoint.host && port === endpoint.port);
      const { host, port } = seats[index]?.target ?? endpoint;
      return { host, port };
    },
  };
}

/** Each node copies its container's log from the beginning into the run's folder. */
async function adoptNodes(copy: StartedCopy, request: ProvisionRequest, context: ClusterContext) {
  const { engine, image, starter, seats } = copy;
  const { docker } = engine;
  const { needs } = request;
  const namesOf = needs.length === 0 ? undefined : await filterNames(docker, { ...request, image }, context);
  const adopt = async (seat: Seat, index: number): Promise<ContainerNode> => {
    if (needs.includes('out-of-memory')) await limitMemory(starter.container(seat.program), seat.label, engine);
    const agent = needsAgents(needs) ? copy.agents[index] : undefined;
    const info = await starter.inspect(seat.program);
    const node = await ContainerNode.adopt(seat.name, context.names.indexOf(seat.name), {
      ...request,
      ...context,
      ...(agent && { agent }),
      ...namesOf?.(seat.holderInfo),
      docker,
      cache: copy.caches[index],
      helperImage: image,
      engineBytes: engine.facts.memoryBytes,
      volumePaths: disksOf(seat, seats).map(({ target }) => target),
      info,
      instance: seat,
      hosts: () => [...seat.hosts, ...seat.interfaces.map(({ address }) => address)],
      endpoint: () => copy.endpoints[index] ?? seat.target,
      endpointAt: (port) => copy.reach({ host: seat.target.host, port }),
      withHealth: (reported) => starter.withHealth(seat, reported),
    });
    copy.logs.skip(info);
    context.defer('stop', () => node[Symbol.asyncDispose]());
    return node;
  };
  return allOf(seats.map(adopt));
}

/** The engine can restore a memory limit, but not the absence of one. */
async function limitMemory(container: Docker.Container, label: string, { facts }: Engine): Promise<void> {
  const { Memory = 0 } = (await withDeadline(`inspecting ${label}`, container.inspect())).HostConfig;
  if (!facts.limitsMemory || Memory !== 0) return;
  const limit = { Memory: facts.memoryBytes, MemorySwap: facts.memoryBytes };
  await withDeadline(`updating ${label}`, container.update(limit));
}

function membersOf({ seats, agents }: StartedCopy) {
  return seats.flatMap(({ name, target, interfaces }, i) =>
    agents[i] === undefined ? [] : { name, address: target.host, interfaces, agent: agents[i] },
  );
}

function connectAgents(copy: StartedCopy, { needs, clock }: ProvisionRequest, { means }: EngineReport) {
  const { seats, tap } = copy;
  const peerPorts = seats.flatMap((seat) => [seat.port, ...seat.peerPorts]);
  // Packets have the database's port, but a reset also breaks sockets, and those have the proxy's.
  if (tap !== undefined) peerPorts.push(PROXY_PORT);
  return linkUp(membersOf(copy), { between: 'containers', needs, clock, peerPorts }, means);
}
