import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf, type ClusterContext, type ClusterParts, type ProvisionRequest } from '../../../src/index.js';
import { allOf } from '../../shared/async.js';
import type { AgentClient } from '../../shared/helpers/agent-requests.js';
import { linkUp } from '../../shared/links/link-up.js';
import { linkCapabilities } from '../../shared/links/means.js';
import { sweepRun } from '../clean.js';
import { ContainerNode } from '../container-node.js';
import { withDeadline } from '../deadline.js';
import type { Engine } from '../engine/connect.js';
import { reportOf, requireMemory } from '../examine.js';
import { connectAgent } from '../holder.js';
import { ensureImage } from '../image/ensure.js';
import { networksOf, serviceOf } from '../inspect.js';
import { POWER_LAYER } from '../power/probe.js';
import { EXEC_TIMEOUT_MS, execIn } from '../program/exec.js';
import { readLog } from '../program/log.js';
import type { PlacedNode } from './copy.js';
import { disksOf, fillableBytes } from './disks.js';
import { draftOf, limitsOf, needsAgents } from './draft.js';
import { guardCopy } from './guard.js';
import { sendHostPaths } from './host-paths.js';
import { filterNames } from './names/names.js';
import { mountOwnFiles } from './own-files.js';
import { mountLayers } from './power.js';
import { refusal } from './project.js';
import { endpointsOf, namingClients } from './endpoints.js';
import { loadProject } from './source.js';
import { CopyStarter } from './start.js';
import { handOverVolumes, seedVolumes } from './volumes.js';

/** How much is kept of the log of a service that is not a node. */
const LOG_LINES = 10_000;

/** Starts a private copy of the project. Its data is not collected, because databases keep passwords there. */
export async function provisionCopy(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const { runId, needs, signal, log, clock } = request;
  const source = await loadProject(request.deployment, signal);
  const { engine, layout } = source;
  const { docker } = engine;
  if (layout.nodes.length !== request.nodeCount)
    throw refusal(
      `the compose file now has ${layout.nodes.length} nodes, but the run was planned for ${request.nodeCount}`,
      'Restore the file, or start a new test.',
    );
  requireMemory(engine, request.nodeCount);
  request.waiting?.("faultline's helper image");
  const { tag: image } = await ensureImage({ engine, mode: 'auto', pull: request.deployment?.pull, log, signal });
  const report = needs.length === 0 ? undefined : await reportOf(engine, image, signal);
  const copy = draftOf(source, { runId, needs, image });
  const starter = new CopyStarter(source, copy, request);
  context.defer('remove', () => sweepRun(docker, runId));
  context.defer('disconnect', guardCopy(runId, log));
  request.waiting?.('the containers to be created');
  const seeds = await sendHostPaths(engine, copy, { runId, image });
  await mountOwnFiles(source, copy.file, { runId, image });
  const room = needs.includes('full-disk') ? fillableBytes(engine.facts.memoryBytes) : undefined;
  const caches = needs.includes('power-loss')
    ? await mountLayers(copy, { docker, runId, image, log, onLost: context.onLost }, room, context.defer)
    : [];
  const agents = await createContainers(docker, starter, copy.nodes, request, context);

  await seedVolumes(docker, seeds, { runId, image });
  const services = await starter.services();
  await allOf(
    services.map((info) => {
      const name = copy.nodes.find(({ program }) => program === serviceOf(info))?.service ?? serviceOf(info);
      return handOverVolumes(docker, info, source.project.file.services[name] ?? {}, { runId, image });
    }),
  );
  const { redact, jobs, warnings } = starter;
  const unwatched = new Map(services.map((info) => [info.Id, info]));
  context.defer('collect', () => collectLogs(docker, [...unwatched.values()], redact, request));
  // A node that has lost its power layer is not to blame.
  await starter.start().finally(() => context.lost.throwIfAborted());
  const watching = new AbortController();
  context.defer('stop', async () => watching.abort());
  void starter.setup.watchLateJobs(context.onLost, watching.signal);

  request.waiting?.('the connections to the nodes');
  const seats = await allOf(copy.nodes.map((node) => takeOver(node, starter, engine, request)));
  const endpoints = await endpointsOf(
    docker,
    seats.map(({ target }) => target),
    { ...request, image },
    context,
  );
  const namesOf = needs.length === 0 ? undefined : await filterNames(docker, { ...request, image }, context);
  const nodes = await allOf(
    seats.map(async (seat, index) => {
      const agent = agents[index];
      const node = await ContainerNode.adopt(seat.name, index, {
        ...request,
        ...context,
        ...(agent && { agent }),
        ...namesOf?.(seat.holderInfo),
        docker,
        cache: caches[index],
        helperImage: image,
        volumePaths: disksOf(seat, copy.nodes).map(({ target }) => target),
        info: seat.info,
        instance: seat,
        hosts: () => [...seat.hosts, ...seat.interfaces.map(({ address }) => address)],
        endpoint: () => endpoints[index] ?? seat.target,
        redact,
      });
      unwatched.delete(seat.info.Id);
      context.defer('stop', () => node[Symbol.asyncDispose]());
      return node;
    }),
  );
  signal.throwIfAborted();
  const power = caches.length === 0 ? [] : [['power-loss', POWER_LAYER] as const];
  const capabilities = new Map([...(report?.capabilities ?? []), ...power, ...limitsOf(copy.nodes, engine.facts)]);
  if (!needs.includes('full-disk')) capabilities.delete('full-disk');
  if (report === undefined || agents.length === 0) return { nodes, jobs, warnings, capabilities };
  const members = seats.flatMap(({ name, target, interfaces }, i) =>
    agents[i] === undefined ? [] : { name, address: target.host, interfaces, agent: agents[i] },
  );
  const peerPorts = copy.nodes.flatMap((node) => [node.port, ...node.peerPorts]);
  const { net, means } = await linkUp(members, { between: 'containers', needs, clock, peerPorts }, report.means);
  return { nodes, jobs, warnings, net, capabilities: new Map([...capabilities, ...linkCapabilities(means)]) };
}

/** Creates all containers, and starts the agents if the run needs them. */
async function createContainers(
  docker: Docker,
  starter: CopyStarter,
  nodes: readonly PlacedNode[],
  { needs, log }: ProvisionRequest,
  { defer, onLost }: ClusterContext,
): Promise<readonly AgentClient[]> {
  // Creating a container copies its image's files and owner into the volume. A tmpfs keeps them only while mounted.
  const holdersFirst = needs.includes('full-disk');
  await starter.create(holdersFirst ? nodes.map(({ holder }) => holder) : []);
  if (!needsAgents(needs)) return [];
  const agents = await allOf(
    nodes.map(async ({ label, holder }) => {
      const agent = await connectAgent(starter.container(holder), { docker, name: label, log, onLost });
      defer('release', () => agent[Symbol.asyncDispose]());
      await agent.prepare();
      return agent;
    }),
  );
  if (holdersFirst) await starter.create();
  return agents;
}

/** From now on only faultline restarts the node. Returns the node with its container and addresses. */
async function takeOver(node: PlacedNode, starter: CopyStarter, { facts }: Engine, { needs }: ProvisionRequest) {
  const { Memory = 0, RestartPolicy } = (await starter.inspect(node.program)).HostConfig;
  // The engine can restore a memory limit, but not the absence of one.
  const limit =
    needs.includes('out-of-memory') && facts.limitsMemory && Memory === 0
      ? { Memory: facts.memoryBytes, MemorySwap: facts.memoryBytes }
      : undefined;
  if (limit !== undefined || RestartPolicy?.Name !== 'no')
    await withDeadline(
      `updating ${node.label}`,
      starter.container(node.program).update({ ...limit, RestartPolicy: { Name: 'no' } }),
    );
  const [info, holder] = await Promise.all([starter.inspect(node.program), starter.inspect(node.holder)]);
  const interfaces = networksOf(holder);
  const { address: host = '', network: networkId = '' } =
    interfaces.find(({ address }) => address === starter.bound.get(node.name)) ?? interfaces[0] ?? {};
  const argv = node.hasClients ? namingClients(networkId) : undefined;
  if (argv !== undefined) await execIn(starter.container(node.holder), { argv, timeoutMs: EXEC_TIMEOUT_MS });
  return { ...node, info, holderInfo: holder, interfaces, target: { host, port: node.port, networkId } };
}

async function collectLogs(
  docker: Docker,
  containers: readonly Docker.ContainerInspectInfo[],
  redact: (text: string) => string,
  { runId, runDir, log }: ProvisionRequest,
): Promise<void> {
  const folder = join(runDir, 'services');
  for (const { Id, Name, Config } of containers) {
    const name = Name.slice(`/faultline-${runId}-`.length);
    try {
      const text = await readLog(docker.getContainer(Id), { tty: Config.Tty, tail: LOG_LINES, redact });
      await mkdir(folder, { recursive: true });
      await writeFile(join(folder, `${name}.log`), `${text}\n`);
    } catch (error) {
      log(`the log of ${name} could not be collected: ${messageOf(error)}`);
    }
  }
}
