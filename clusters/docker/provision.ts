import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import {
  FaultlineError,
  messageOf,
  type ClusterContext,
  type ClusterParts,
  type Endpoint,
  type ProvisionRequest,
} from '../../src/internal.js';
import { allOf } from '../shared/async.js';
import { faketimeEnvironment } from '../shared/clocks/faketime.js';
import { FIRST_PORT, numberPorts } from '../shared/ports.js';
import { sweepRun } from './clean.js';
import { withDeadline } from './deadline.js';
import { connectEngine, publishingHost, type Engine } from './engine/connect.js';
import { holdLifeline } from './engine/lifeline.js';
import { reportOf, requireMemory } from './examine.js';
import { Holder, VOLUME_DIR } from './holder.js';
import { ensureImage } from './image/ensure.js';
import { lookInto, requireGlibc, requireNative } from './image/foreign.js';
import { imageId } from './image/request.js';
import { linkCapabilities, needsLinks, withWantedLinks } from '../shared/links/means.js';
import type { AgentClient } from '../shared/helpers/agent-requests.js';
import type { NetMember } from '../shared/links/agent-net.js';
import { AgentClientLinks } from '../shared/links/agent-client-links.js';
import { linkUp } from '../shared/links/link-up.js';
import { directEndpoints, publishedEndpoints, publishedPorts } from './network/ports.js';
import { createNetwork, type RunNetwork } from './network/network.js';
import { bridgeOf, isDirect } from './network/direct.js';
import { openTunnel } from './network/tunnel.js';
import { A_PROGRAM, DockerNode, type DockerNodeSpec } from './node.js';
import { unpack } from '../shared/disks/archive.js';
import { POWER_LAYER } from './power/probe.js';
import { execIn } from './program/exec.js';

const FAKETIME_LIBRARY = `${VOLUME_DIR}/clock/libfaketime.so.1`;
const FAKETIME_FILE = `${VOLUME_DIR}/clock/rc`;
/** The timeout for copying one node's data. */
const COLLECT_MS = 60_000;
export const VOLUME_BYTES = 256 * 2 ** 20;
/** A program's memory limit in runs with out-of-memory faults. */
export const PROGRAM_BYTES = 768 * 2 ** 20;

/** Settings shared by all holders of a run. */
interface Site {
  readonly engine: Engine;
  readonly network: RunNetwork;
  readonly image: string;
  readonly ports: ReadonlyMap<string, number>;
  /** Whether their agents may change the rules for packets. */
  readonly hasLinks: boolean;
}

/** A node whose holder is running. */
interface Seat extends NetMember {
  readonly agent: AgentClient;
  readonly holder: Holder;
  readonly published: ReadonlyMap<number, number>;
}

/**
 * Creates the network, volumes and holders, but starts no program. On failure it leaves nothing behind and throws
 * FaultlineError `engine-down`, `engine-old`, `engine-memory`, `no-image`, `image-libc`, `no-subnet`, `port-in-use` or
 * `holder-start`, among others.
 */
export async function provisionDocker(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const { runId, runDir, nodeCount, needs, signal, log, clock } = request;
  const engine = await connectEngine(process.env);
  const { docker } = engine;
  requireMemory(engine, nodeCount);
  holdLifeline(engine, clock, context);
  context.defer('remove', () => sweepRun(docker, runId));
  const images = await prepareImages(engine, request);
  signal.throwIfAborted();
  const report = await reportOf(engine, images.helperImage, signal);
  const ports = numberPorts(request);
  const random = request.random.fork(`network of ${runId}`);
  const network = await createNetwork(engine, { runId, random });
  signal.throwIfAborted();
  const hasLinks = needsLinks(withWantedLinks(request, report.means));
  const site = { engine, network, ports, image: images.helperImage, hasLinks };
  const seats = await allOf(context.names.map((name, index) => startHolder(name, index, site, request, context)));
  signal.throwIfAborted();
  const peerPorts = request.peerPorts.flatMap((port) => ports.get(port) ?? []);
  const { net, means } = await linkUp(seats, { between: 'containers', needs, clock, peerPorts }, report.means);
  const endpoints = await endpointsOf(seats, site, request, context);
  const nodes = seats.map(({ name, holder }, index) => {
    const node = new DockerNode(name, index, {
      ...images,
      docker,
      runId,
      runDir,
      holder,
      ports,
      endpoints: endpoints[index] ?? new Map(),
      addresses: new Map(seats.map((seat) => [seat.name, seat.address])),
      environment: needs.includes('clock') ? faketimeEnvironment(FAKETIME_LIBRARY, FAKETIME_FILE) : {},
      memoryBytes: needs.includes('out-of-memory') ? PROGRAM_BYTES : undefined,
      clock,
      onUnexpectedExit: context.onUnexpectedExit,
      lost: context.lost,
      log,
    });
    const dataDir = join(runDir, 'nodes', name, 'data');
    context.defer('stop', () => node[Symbol.asyncDispose]());
    context.defer('collect', () => collectData(docker.getContainer(holder.id), dataDir, log));
    return node;
  });
  await Promise.all(nodes.map((node) => mkdir(node.logDir, { recursive: true })));
  if (needs.includes('clock'))
    await Promise.all(seats.map(({ holder }) => prepareClock(docker.getContainer(holder.id))));
  const capabilities = new Map([...report.capabilities, ...linkCapabilities(means)]);
  if (needs.includes('power-loss')) capabilities.set('power-loss', POWER_LAYER);
  return { nodes, net, clientLinks: new AgentClientLinks(seats, clock), capabilities };
}

/** Where clients reach each node's ports. */
async function endpointsOf(
  seats: readonly Seat[],
  { engine, network, image, ports }: Site,
  request: ProvisionRequest,
  context: ClusterContext,
): Promise<readonly ReadonlyMap<string, Endpoint>[]> {
  const host = publishingHost(engine);
  if (request.basePort !== undefined && host !== undefined)
    return seats.map(({ published }) => publishedEndpoints(host, ports, published));
  const direct = seats.map(({ address }) => directEndpoints(address, ports));
  if (await isDirect({ host: network.address(0), port: FIRST_PORT }, bridgeOf(network.id))) return direct;
  const forward = await openTunnel(engine.docker, [network.id], { ...request, image }, context);
  const forwarded = async ([name, target]: [string, Endpoint]) => [name, await forward(() => target)] as const;
  return allOf(direct.map(async (endpoints) => new Map(await allOf([...endpoints].map(forwarded)))));
}

/** Builds faultline's node image if necessary, and checks the system's image if it has one. */
async function prepareImages(
  engine: Engine,
  { image, pull, packages = [], runId, needs, log, waiting, signal }: ProvisionRequest,
): Promise<Pick<DockerNodeSpec, 'image' | 'imageFacts' | 'helperImage'>> {
  waiting?.("the nodes' image and containers");
  const { tag } = await ensureImage({
    engine,
    mode: 'auto',
    pull,
    log,
    signal,
    packages: image === undefined ? packages : [],
  });
  if (image === undefined) return { image: tag, imageFacts: { musl: false, programs: true }, helperImage: tag };
  await requireImage(engine.docker, image);
  const imageFacts = await lookInto(engine.docker, { image, runId, program: A_PROGRAM });
  if (needs.includes('clock')) requireGlibc(image, imageFacts);
  if (needs.includes('clock')) await requireNative(engine, image);
  return { image, imageFacts, helperImage: tag };
}

/** A system's image is never pulled implicitly, so that the user knows which one is tested. */
async function requireImage(docker: Docker, name: string): Promise<void> {
  if ((await imageId(docker, name)) !== undefined) return;
  throw new FaultlineError('no-image', `the engine has no image "${name}"`, {
    kind: 'usage',
    hint: `Build or pull it on that engine first: docker pull ${name}.`,
  });
}

async function startHolder(
  name: string,
  index: number,
  { engine: { docker, host }, network, image, ports, hasLinks }: Site,
  request: ProvisionRequest,
  { names, defer, onLost }: ClusterContext,
): Promise<Seat> {
  const { runId, needs, log } = request;
  const holder = await Holder.start({
    docker,
    runId,
    name,
    index,
    image,
    network,
    nodes: names,
    publish: publishedPorts({ ...request, ports, index, host }),
    links: hasLinks,
    power: needs.includes('power-loss'),
    volumeBytes: VOLUME_BYTES,
    log,
    onLost,
  });
  defer('release', () => holder[Symbol.asyncDispose]());
  await holder.agent.prepare();
  return { name, address: network.address(index), holder, agent: holder.agent, ...(await holder.facts(network)) };
}

/** Puts libfaketime where the program's container finds it, whatever its image. */
async function prepareClock(holder: Docker.Container): Promise<void> {
  const { exitCode, stderr } = await execIn(holder, {
    argv: ['node', '/opt/faultline/link-agent.js', '--clock', FAKETIME_LIBRARY],
    timeoutMs: 30_000,
  });
  if (exitCode !== 0)
    throw new FaultlineError('no-clock', `cannot copy libfaketime into a node's volume: ${stderr.trim()}`, {
      hint: 'Rebuild the image with faultline image build --force.',
    });
}

/** Copies a node's data folder into the run's folder for later inspection. */
async function collectData(container: Docker.Container, target: string, log: (message: string) => void): Promise<void> {
  try {
    await withDeadline(
      'copying',
      container.getArchive({ path: `${VOLUME_DIR}/data` }).then((archive) => unpack(archive, target)),
      COLLECT_MS,
    );
  } catch (error) {
    log(`the data of ${container.id.slice(0, 12)} could not be collected: ${messageOf(error)}`);
  }
}
