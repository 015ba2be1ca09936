import { posix } from 'node:path';
import type Docker from 'dockerode';
import { FaultlineError, type ClusterContext, type WriteCache } from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import { GATE_AT, throughGate } from '../../../shared/power/boot-gate.js';
import { withDeadline } from '../../deadline.js';
import { VOLUME_DIR } from '../../holder.js';
import { LABEL } from '../../labels.js';
import { inMemory, makeVolume, mountLayer, type LayerSite } from '../../power/mount.js';
import { literal, type Copy, type PlacedNode } from './copy.js';
import { disksOf } from './disks.js';
import { projectName } from './draft.js';
import { freeName, unescaped, type Service } from '../read/project.js';

/** The folder of each volume in its node's layer. Reports show these names, so a single volume has none. */
export function foldersOf(disks: PlacedNode['volumes']): ReadonlyMap<string, string> {
  const targets = new Map(disks.map(({ source, target }) => [source, target]));
  const taken: Record<string, true> = {};
  for (const [source, target] of targets) {
    const folder = freeName(posix.basename(target).replace(/^\.|[^\w.-]/g, '_'), taken);
    taken[folder] = true;
    targets.set(source, targets.size === 1 ? '' : folder);
  }
  return targets;
}

/**
 * Mounts a power layer for each node that has data volumes, and turns these into views of that. They keep their names,
 * so the engine fills them from the image and other services share them as usual. With `fillableBytes`, each node's
 * files are in a tmpfs of that size.
 */
export async function mountLayers(
  { file, nodes }: Copy,
  site: Omit<LayerSite, 'name'>,
  fillableBytes: number | undefined,
  defer: ClusterContext['defer'],
): Promise<readonly (WriteCache | undefined)[]> {
  const mountFor = async (node: PlacedNode): Promise<WriteCache | undefined> => {
    const folders = foldersOf(disksOf(node, nodes));
    if (folders.size === 0) return undefined;
    const place = { ...site, name: node.name };
    const carrier = await makeVolume(place, '-power', inMemory(fillableBytes ?? 2 ** 20));
    const store = fillableBytes === undefined ? await makeVolume(place, '-store') : carrier;
    const layer = await mountLayer(place, { carrier, store, folders: [...folders.values()] });
    // The sweep removes its container together with the programs.
    defer('release', () => layer.cache[Symbol.asyncDispose]());
    const volumes = (file.volumes ??= {});
    for (const [source, folder] of folders)
      volumes[source] = { ...volumes[source], driver_opts: literal(layer.volumeOptions(folder)) };
    const gate = await makeVolume(place, '-boot', layer.gateOptions);
    volumes[gate] = { name: gate, external: true };
    await startThroughGate(file.services[node.program] ?? {}, gate, site.docker);
    // Creating thousands of files takes longer on the layer, and a tight health check must not end the start for that.
    const check = file.services[node.program]?.healthcheck;
    if (check?.test !== undefined && check.disable !== true) check.retries = 3 * (check.retries ?? 3);
    if (fillableBytes !== undefined) {
      // The ballast lies beside the layer, where no power failure takes it away or brings it back.
      volumes[store] = { name: store, external: true };
      file.services[node.holder]?.volumes?.push({ type: 'volume', source: store, target: `${VOLUME_DIR}/room` });
    }
    const names = [...folders.keys()].map((source) => `${projectName(site.runId)}_${source}`);
    return withSidecars(layer.cache, site.docker, names);
  };
  return allOf(nodes.map(mountFor));
}

/** Lets a service get its boot ID from the volume `gate` at each start. */
async function startThroughGate(service: Service, gate: string, docker: Docker): Promise<void> {
  const { Config } = await withDeadline('inspecting an image', docker.getImage(service.image ?? '').inspect());
  service.working_dir = throughGate(GATE_AT.alone, unescaped(service.working_dir ?? '') || Config.WorkingDir || '/');
  const mount = { type: 'volume', source: gate, target: GATE_AT.alone, read_only: true, volume: { nocopy: true } };
  service.volumes = [...(service.volumes ?? []), mount];
}

/** A service that keeps a file open for writing on a node's disk runs on the same machine, and loses its power too. */
export function withSidecars(cache: WriteCache, docker: Docker, volumes: readonly string[]): WriteCache {
  let sidecars: Docker.Container[] = [];
  const cutAll: WriteCache['cut'] = async (request) => {
    // One that has ended by itself stays down.
    const killed = await allOf(
      sidecars.map((each) =>
        kill(each).then(
          () => [each],
          () => [],
        ),
      ),
    );
    try {
      return await cache.cut(request);
    } finally {
      await allOf(killed.flat().map((each) => withDeadline('restarting a sidecar', each.start())));
    }
  };
  return {
    ...cache,
    cut: (request) =>
      cutAll(request).catch(async (error: unknown) => {
        if (!(error instanceof FaultlineError && error.code === 'still-open')) throw error;
        const filters = { volume: [...volumes], label: [`${LABEL.role}=exec`, 'com.docker.compose.service'] };
        const users = await withDeadline('listing sidecars', docker.listContainers({ filters }));
        sidecars = users
          .filter(({ Mounts }) => Mounts.some(({ Name = '', RW }) => RW && volumes.includes(Name)))
          .map(({ Id }) => docker.getContainer(Id));
        if (sidecars.length === 0) throw error;
        return cutAll(request);
      }),
  };
}

async function kill(container: Docker.Container): Promise<void> {
  await withDeadline('killing a sidecar', container.kill());
  await withDeadline('killing a sidecar', container.wait() as Promise<unknown>);
}
