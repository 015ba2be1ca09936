import type { ClusterContext, ClusterParts, ProvisionRequest } from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import { refusal } from '../../../shared/choose/refusal.js';
import type { AgentClient } from '../../../shared/helpers/agent-requests.js';
import { AgentTap } from '../../../shared/tap/agent-tap.js';
import { sweepRun } from '../../clean.js';
import { withDeadline } from '../../deadline.js';
import { holdLifeline } from '../../engine/lifeline.js';
import { requireMemory } from '../../examine.js';
import { connectAgent } from '../../holder.js';
import { reportOf } from '../../examine.js';
import { ensureImage } from '../../image/ensure.js';
import { needsLinks, withWantedLinks } from '../../../shared/links/means.js';
import { networksOf, serviceOf } from '../../inspect.js';
import { EXEC_TIMEOUT_MS, execIn } from '../../program/exec.js';
import { loadProject } from '../choose/source.js';
import type { PlacedNode } from '../copy/copy.js';
import { fillableBytes } from '../copy/disks.js';
import { draftOf, needsAgents } from '../copy/draft.js';
import { sendHostPaths } from '../copy/host-paths.js';
import { mountOverlays } from '../copy/overlays.js';
import { mountOwnFiles } from '../copy/own-files.js';
import { mountLayers } from '../copy/power.js';
import { handOverVolumes, seedVolumes } from '../copy/volumes.js';
import { adoptCopy, type Seat, type StartedCopy } from './adopt.js';
import { openBackDoors } from './back-door.js';
import { namingClients, reachOf } from './endpoints.js';
import { guardCopy } from './guard.js';
import { ServiceLogs } from './service-logs.js';
import { CopyStarter } from './start.js';
import { tapDatabases } from './tap.js';

/** Starts a private copy of the project. Its data is not collected, because databases keep passwords there. */
export async function provisionCopy(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const needs = [...request.needs, ...(request.laterNeeds ?? [])];
  return adoptCopy(await startCopy({ ...request, needs }, context), request, context);
}

/** Starts the containers with what cannot be added later: agents, proxies, power layers and small disks. */
async function startCopy(request: ProvisionRequest, context: ClusterContext): Promise<StartedCopy> {
  const { runId, tapsStatements = false, signal, log } = request;
  const source = await loadProject(request.deployment, signal, { isFresh: true, onProgress: log });
  const { engine, layout } = source;
  const { docker } = engine;
  if (layout.nodes.length !== request.nodeCount)
    throw refusal(
      `the compose file now has ${layout.nodes.length} nodes, but the run was planned for ${request.nodeCount}`,
      'Restore the file, or start a new test.',
    );
  requireMemory(engine, request.nodeCount);
  holdLifeline(engine, request.clock, context);
  request.waiting?.("faultline's helper image");
  const { tag: image } = await ensureImage({ engine, mode: 'auto', pull: request.deployment?.pull, log, signal });
  const report = request.wantsClientLinks === true ? await reportOf(engine, image, signal) : undefined;
  const needs = report === undefined ? request.needs : withWantedLinks(request, report.means);
  const copy = draftOf(source, { runId, needs, tapsStatements, image });
  const starter = new CopyStarter(source, copy, request);
  context.defer('remove', () => sweepRun(docker, runId));
  context.defer('disconnect', guardCopy(runId, log));
  request.waiting?.('the containers to be created');
  const folders = await sendHostPaths(engine, copy, { runId, image });
  const seeds = await mountOverlays(engine, { ...copy, seeds: folders }, { runId, image, log });
  await mountOwnFiles(source, copy.file, { runId, image });
  const room = needs.includes('full-disk') ? fillableBytes(engine.facts.memoryBytes) : undefined;
  const caches = needs.includes('power-loss')
    ? await mountLayers(copy, { docker, runId, image, log, onLost: context.onLost }, room, context.defer)
    : [];
  const tap = tapsStatements ? new AgentTap() : undefined;
  const connect = async ({ label, holder }: PlacedNode): Promise<AgentClient> => {
    const agent = await connectAgent(
      starter.container(holder),
      { docker, name: label, log, onLost: context.onLost },
      tap,
    );
    context.defer('release', () => agent[Symbol.asyncDispose]());
    return agent;
  };
  const agents = await createContainers(starter, copy.nodes, needs, connect);
  const agentOf = async (node: PlacedNode): Promise<AgentClient> => agents[copy.nodes.indexOf(node)] ?? connect(node);
  if (tap !== undefined) await tapDatabases(tap, { nodes: copy.nodes, starter, agentOf, log });

  await seedVolumes(docker, seeds, { runId, image });
  const services = await starter.services();
  await allOf(
    services.map((info) => {
      const node = copy.nodes.find(({ program }) => program === serviceOf(info));
      const original = source.project.file.services[node?.service ?? serviceOf(info)] ?? {};
      return handOverVolumes(docker, info, original, node?.addedVolume, { runId, image });
    }),
  );
  const logs = new ServiceLogs(docker, services, request, starter.preparer.log);
  context.defer('collect', () => logs.collect());
  // A node that has lost its power layer is not to blame.
  await starter.start().finally(() => context.lost.throwIfAborted());

  request.waiting?.('the connections to the nodes');
  await openBackDoors(docker, { runId, image, log });
  const seats = await allOf(copy.nodes.map((node) => seatOf(node, starter)));
  const targets = seats.map(({ target }) => target);
  const reach = await reachOf(docker, targets, { ...request, image }, context);
  const endpoints = await allOf(targets.map(reach));
  return { engine, image, starter, logs, seats, reach, endpoints, agents, hasLinks: needsLinks(needs), caches, tap };
}

/** Creates all containers, and starts the agents if the faults need them. */
async function createContainers(
  starter: CopyStarter,
  nodes: readonly PlacedNode[],
  needs: ProvisionRequest['needs'],
  connect: (node: PlacedNode) => Promise<AgentClient>,
): Promise<readonly AgentClient[]> {
  // Creating a container copies its image's files and owner into the volume. A tmpfs keeps them only while mounted.
  const holdersFirst = needs.includes('full-disk');
  await starter.create(holdersFirst ? nodes.map(({ holder }) => holder) : []);
  if (!needsAgents(needs)) return [];
  const agents = await allOf(
    nodes.map(async (node) => {
      const agent = await connect(node);
      await agent.prepare();
      return agent;
    }),
  );
  if (holdersFirst) await starter.create();
  return agents;
}

/** From now on only faultline restarts the node. Returns the node with its addresses. */
async function seatOf(node: PlacedNode, starter: CopyStarter): Promise<Seat> {
  const [info, holderInfo] = await Promise.all([starter.inspect(node.program), starter.inspect(node.holder)]);
  if (info.HostConfig.RestartPolicy?.Name !== 'no')
    await withDeadline(
      `updating ${node.label}`,
      starter.container(node.program).update({ RestartPolicy: { Name: 'no' } }),
    );
  const interfaces = networksOf(holderInfo);
  const { address: host = '', network: networkId = '' } =
    interfaces.find(({ address }) => address === starter.bound.get(node.name)) ?? interfaces[0] ?? {};
  const argv = node.hasClients ? namingClients(networkId) : undefined;
  if (argv !== undefined) await execIn(starter.container(node.holder), { argv, timeoutMs: EXEC_TIMEOUT_MS });
  return { ...node, holderInfo, interfaces, target: { host, port: node.port, networkId } };
}
