import type Docker from 'dockerode';
import {
  FaultlineError,
  type Capability,
  type ClusterContext,
  type ClusterParts,
  type Deployment,
  type ProvisionRequest,
  type Support,
} from '../../../src/internal.js';
import { allOf, Turns } from '../../shared/async.js';
import { needsLinks } from '../../shared/links/means.js';
import { ContainerNode } from '../container-node.js';
import { withDeadline } from '../deadline.js';
import { engineAddress } from '../engine/address.js';
import { connectEngine, type Engine } from '../engine/connect.js';
import { holdLifeline } from '../engine/lifeline.js';
import { projectClocks, reportOf } from '../examine.js';
import { ensureImage } from '../image/ensure.js';
import { openTunnel } from '../network/tunnel.js';
import { engineClockOffsetMs } from '../clocks/engine-clock.js';
import { learnSecretsOf, secretsInFiles } from '../secrets.js';
import { closedEndpoint, movedWarnings, NodeAddress } from './addresses.js';
import { isInMemory, networksOf, type Inspected } from '../inspect.js';
import type { Project } from './project.js';
import { inspectAll, projectOf } from './discover.js';
import { locksOn, type LockRequest } from './lock.js';
import { AttachedNet } from './net.js';
import { protect } from './protect.js';
import { refusal, refusedFaults, refuseRemote, refuseSignal } from './refusals.js';
import { reviveSidecars } from './restore.js';
import { whyDataMayBeLost } from './survival/look.js';
import { watchEngine, type EngineEvent } from './watch.js';

interface Found {
  readonly engine: Engine;
  readonly project: Project;
  /** Every container of the engine. */
  readonly all: readonly Inspected[];
}

interface Seat {
  readonly node: ContainerNode;
  readonly address: NodeAddress;
  /** From the last `die` event. */
  exitCode?: number | undefined;
}

/** Finds the project without changing anything. Throws FaultlineError `cannot-attach` if it must be left alone. */
export async function findProject(deployment: Deployment = {}): Promise<Found> {
  refuseRemote(engineAddress(process.env));
  const engine = await connectEngine(process.env);
  const all = await inspectAll(engine.docker);
  const locks = await locksOn(engine.docker);
  const project = projectOf(all, deployment, locks);
  return { engine, project, all };
}

/** `image` is faultline's node image. Without it, no container's data can be shown to survive a stop. */
export async function refusedIn(
  { engine: { docker, facts }, project }: Found,
  image: string | undefined,
): Promise<ReadonlyMap<Capability, Support>> {
  const { Volumes } = await withDeadline('listing volumes', docker.listVolumes());
  const inMemory = (Volumes ?? []).filter(({ Options }) => isInMemory(Options)).map(({ Name }) => Name);
  const lossInFiles = await whyDataMayBeLost(project.stopped, { docker, image, inMemory });
  const refused = refusedFaults(project.targets, inMemory, lossInFiles);
  const clocks = projectClocks(facts);
  return clocks.ok ? refused : new Map([...refused, ['clock', clocks]]);
}

/** Makes nodes of running containers. A run without faults only reads from the engine, or adds a tunnel. */
export async function provisionAttached(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const sinceMs = request.clock.wallMs();
  const found = await findProject(request.deployment);
  const { docker } = found.engine;
  const { name, targets, containers } = found.project;
  if (targets.length !== request.nodeCount)
    throw refusal(`"${name}" now has ${targets.length} nodes instead of ${request.nodeCount}`, 'Start a new test.');
  holdLifeline(found.engine, request.clock, context);
  const addresses = await NodeAddress.ofAll(targets, found.engine, async (networks) => {
    request.waiting?.('the tunnel to the nodes');
    return openTunnel(docker, networks, { ...request, image: await helperImage(found.engine, request) }, context);
  });
  learnSecretsOf(containers, await secretsInFiles(docker, containers));
  const closed = await closedEndpoint();
  context.defer('disconnect', closed.release);
  const faults = request.needs.length === 0 ? undefined : await prepareFaults(found, request, context);
  const net = faults?.net;
  const setsClocks = faults !== undefined && request.needs.includes('clock');
  const engineOffsetMs = setsClocks ? await engineClockOffsetMs({ ...request, docker, image: faults.image }) : 0;
  const seats = await allOf(
    addresses.map(async (address, index) => {
      const node = await ContainerNode.adopt(`n${index + 1}`, index, {
        ...request,
        ...context,
        docker,
        helperImage: faults?.image ?? '',
        engineOffsetMs,
        engineBytes: found.engine.facts.memoryBytes,
        info: address.target.info,
        instance: address.target,
        logsSince: new Date(sinceMs).toISOString(),
        hosts: () => address.hosts(),
        endpoint: () => address.endpoint() ?? closed.endpoint,
        // Once a restart policy has started the container again, the engine tells those who wait for it exit code 0.
        onUnexpectedExit: (exit) =>
          context.onUnexpectedExit(exit.code === 0 ? { ...exit, code: seat.exitCode ?? 0 } : exit),
        beforeSignal: (signal) => refuseSignal(signal, faults?.capabilities),
        aroundStart: async (start) => {
          if (faults === undefined) return;
          await (net === undefined ? start() : net.admit(index, start));
          await address.refresh(docker);
        },
      });
      context.defer('collect', () => node[Symbol.asyncDispose]());
      const seat: Seat = { node, address };
      return seat;
    }),
  );
  context.defer('stop', await watchEngine(docker, sinceMs, handlerOf(docker, seats, faults), context.onLost));
  await allOf(seats.map(({ node }) => net?.follow(node.index)));
  return {
    nodes: seats.map(({ node }) => node),
    capabilities: faults?.capabilities ?? new Map([['addresses', { ok: true, by: 'a container for each node' }]]),
    warnings: () => movedWarnings(addresses),
    ...(net === undefined ? {} : { net }),
  };
}

interface Faults extends Pick<ClusterParts, 'capabilities'>, Pick<LockRequest, 'mayStop'> {
  readonly image: string;
  readonly net?: AttachedNet;
}

async function helperImage(engine: Engine, { deployment, log, signal }: ProvisionRequest): Promise<string> {
  return (await ensureImage({ engine, mode: 'auto', pull: deployment?.pull, log, signal })).tag;
}

async function prepareFaults(found: Found, request: ProvisionRequest, context: ClusterContext): Promise<Faults> {
  const { engine, project } = found;
  const { docker } = engine;
  const { runId, log, signal, clock } = request;
  request.waiting?.('the helper containers that inject faults');
  const image = await helperImage(engine, request);
  const report = await reportOf(engine, image, signal);
  const capabilities = new Map([...report.capabilities, ...(await refusedIn(found, image))]);
  // The request also lists the needs of kinds that the run will skip.
  const needs = request.needs.filter((need) => capabilities.get(need)?.ok === true);
  const mayStop = capabilities.get('kill')?.ok === true;
  signal.throwIfAborted();
  await protect(docker, project, image, { ...request, needs, mayStop }, context);
  if (!needsLinks(needs)) return { image, capabilities, mayStop };
  const net = new AttachedNet(
    { docker, runId, image, log, onLost: context.onLost },
    project.targets,
    clock,
    report.means,
  );
  context.defer('release', () => net.close());
  return { image, capabilities, mayStop, net };
}

/** Keeps up with ends and starts, whether a fault, a restart policy or a person caused them. */
function handlerOf(
  docker: Docker,
  seats: readonly Seat[],
  faults: Faults | undefined,
): (event: EngineEvent) => Promise<void> {
  const networks = seats.flatMap(({ address }) => networksOf(address.target.info)).map(({ network }) => network);
  const revivals = new Turns();
  return async ({ Action, Actor: { ID, Attributes } }) => {
    if (networks.includes(ID)) return faults?.net?.announce();
    const seat = seats.find(({ address }) => address.target.info.Id === ID);
    if (seat === undefined) return;
    const { node, address } = seat;
    if (Action === 'destroy')
      throw new FaultlineError(
        'container-gone',
        `the container of ${node.instance.label} was removed, so the run is void`,
        {
          hint: 'Do not run docker compose up or down during a test.',
        },
      );
    if (Action === 'oom') return node.noteOutOfMemory();
    if (Action === 'die') {
      seat.exitCode = Attributes.exitCode;
      address.forget();
      await allOf([address.refresh(docker), faults?.net?.announce()]);
      return;
    }
    const sidecars = faults?.mayStop === true ? address.target.sidecars.map(({ Id }) => Id) : [];
    // This fails if the node ends again meanwhile. Its next start retries it, and so does the end of the run.
    const revived = revivals.take(() => reviveSidecars(docker, ID, sidecars)).catch(() => undefined);
    await allOf([address.refresh(docker), node.notice(), faults?.net?.follow(node.index), revived]);
  };
}
