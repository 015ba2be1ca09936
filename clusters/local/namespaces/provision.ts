import { mkdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import {
  FaultlineError,
  type ClusterContext,
  type ClusterParts,
  type Endpoint,
  type ProvisionRequest,
} from '../../../src/internal.js';
import { allOf } from '../../shared/async.js';
import { AgentClientLinks } from '../../shared/links/agent-client-links.js';
import { linkUp } from '../../shared/links/link-up.js';
import { namespaceMeans } from '../../shared/links/namespace-means.js';
import { numberPorts } from '../../shared/ports.js';
import { bundleFolder } from '../../shared/programs/bundle-files.js';
import { noPort } from '../../shared/programs/node-errors.js';
import { ProcessNode, type CommonNodeSpec } from '../../shared/programs/process-node.js';
import { packetCapabilities } from '../examine.js';
import { unixDetours } from '../watch/unix-detours.js';
import { ConnectionWatch } from '../watch/watch.js';
import { withBootIds } from './boot-id.js';
import { startHolder } from './holder.js';
import { NamespaceHome, SHARED_MEMORY } from './home.js';
import { diskMib, fullDiskSupport, MemoryDisk } from './memory-disk.js';
import { privateMounts } from './mounts.js';
import { chooseBackoff, createNetwork, joinNetwork, requireEnclosure, stationOf } from './network.js';
import { mountLayer, POWER_LAYER } from './power-layer.js';
import { searchPath } from './shell.js';

/**
 * Creates nodes that have their own namespaces. The network is never removed, because it ends with the controller.
 * Throws FaultlineError `not-enclosed`, `private-folder`, `namespaces`, `holder-start` or `no-packet-faults`.
 */
export async function provisionNamespaces(
  request: ProvisionRequest,
  context: ClusterContext,
  common: CommonNodeSpec,
): Promise<ClusterParts> {
  requireEnclosure();
  const { needs, clock, nodeCount } = request;
  const runDir = resolve(request.runDir);
  const folder = join(runDir, 'namespaces');
  const mounts = await planMounts(request, join(folder, 'stage'));
  const stations = context.names.map(stationOf);
  const ports = numberPorts(request);
  const settings = { ports: [...ports.values()], limitsBackoff: chooseBackoff(request) };
  const trial = namespaceMeans();
  const watching = ConnectionWatch.start(request, context);
  const network = createNetwork(stations, folder);
  const storage = mountStorage({ ...request, runDir }, context);
  // After a failure, the others must still have registered their removal.
  await allOf<unknown>([watching, network, storage]);
  const { disks, layers } = await storage;
  const members = await allOf(
    stations.map(async (station, index) => {
      const setup = join(folder, `${station.name}.sh`);
      await writeFile(setup, [...joinNetwork(station, settings), ...mounts, ''].join('\n'));
      const member = { ...station, ...(await startHolder(station.name, setup, { ...request, runDir }, context)) };
      const layer = layers[index];
      return { ...member, cache: layer && (await withBootIds(layer, member, request)) };
    }),
  );
  const way = (to: string, port: string): Endpoint => {
    const host = stations.find(({ name }) => name === to)?.address;
    if (host === undefined) throw new FaultlineError('no-such-way', `there is no node ${to}`);
    return { host, port: ports.get(port) ?? noPort(to, port, ports) };
  };
  const watch = await watching;
  const nodes = members.map(({ name, address, pid, cache }, index) => {
    const home = new NamespaceHome(address, pid, clock);
    return new ProcessNode({
      ...common,
      name,
      index,
      ports,
      way,
      home,
      programHome: watch.programHome(name, home),
      fill: disks[index]?.fill,
      cache,
    });
  });
  watch.follow(nodes);
  for (const node of nodes) context.defer('stop', () => node[Symbol.asyncDispose]());
  await allOf(nodes.map((node) => node.prepare()));
  const peerPorts = request.peerPorts.flatMap((port) => ports.get(port) ?? []);
  const { net, means } = await linkUp(members, { between: 'namespaces', needs, clock, peerPorts }, await trial);
  const capabilities = new Map(packetCapabilities(means, nodeCount));
  if (disks.length === 0) capabilities.delete('full-disk');
  if (layers.length > 0) capabilities.set('power-loss', POWER_LAYER);
  return {
    nodes,
    net,
    clientLinks: new AgentClientLinks(members, clock),
    capabilities,
    detours: async () => unixDetours(await watch.crossings()),
    unwatched: () => watch.obstacle(),
  };
}

/** The commands that give a node its private folders without hiding what the run needs. */
async function planMounts(
  { runDir, privateFolders = [] }: ProvisionRequest,
  stage: string,
): Promise<readonly string[]> {
  await mkdir(stage, { recursive: true });
  const faultline = join(bundleFolder(), '../..');
  const readOnly = [process.cwd(), faultline, process.execPath, ...searchPath().split(':')];
  return privateMounts([SHARED_MEMORY, ...privateFolders], { readOnly, writable: [runDir, tmpdir()] }, stage);
}

/** The layer for power failures lies over the disk. */
async function mountStorage(request: ProvisionRequest, context: ClusterContext) {
  const disks = await mountDisks(request, context);
  const layered = request.needs.includes('power-loss') ? context.names : [];
  return { disks, layers: await allOf(layered.map((name) => mountLayer(name, request, context))) };
}

/** Data stays on the real disk unless the run is going to fill it. */
async function mountDisks(request: ProvisionRequest, context: ClusterContext): Promise<readonly MemoryDisk[]> {
  const mib = diskMib(request.nodeCount);
  if (!request.needs.includes('full-disk') || !fullDiskSupport(mib).ok) return [];
  request.log(`so that disks can be filled, each node keeps up to ${mib} MiB in memory, where fsync takes no time`);
  const disks = context.names.map((name) => new MemoryDisk(name, request.runDir, mib));
  await allOf(disks.map((disk) => disk.mount(request, context)));
  return disks;
}
