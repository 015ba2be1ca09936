/** Gives a copy its own view of the mounted folders that are too large to copy for every run. */
import type Docker from 'dockerode';
import type { ProvisionRequest } from '../../../../src/internal.js';
import { withDeadline } from '../../deadline.js';
import type { Engine } from '../../engine/connect.js';
import { helperIdentity, labelsOf } from '../../labels.js';
import { EXEC_TIMEOUT_MS, runOnce } from '../../program/exec.js';
import { escaped, type ComposeFile } from '../read/project.js';
import type { Copy } from './copy.js';
import type { Helper } from './volumes.js';

/** The most that is copied where the engine cannot mount an overlay. */
const MAX_COPIED_KIB = 4 * 2 ** 20;
/** Tools rename folders, which an overlay refuses by default. With `metacopy`, a new owner copies no contents. */
const OPTIONS = 'redirect_dir=on,metacopy=on,index=off';
/** These would split the options of the mount. */
const SEPARATOR = /[,:\\"]/;
/** The top folder takes its owner and mode from the upper layer. An overlay would hide the mounts inside the folder. */
const MAKE_LAYER = `! grep -q ' /from/' /proc/self/mountinfo && mkdir /layer/upper /layer/work &&
  chown --reference=/from /layer/upper && chmod --reference=/from /layer/upper`;

/**
 * Turns the volume of each large folder into an overlay, which reads the original and keeps all changes in a volume of
 * the run. If that fails, the folder is copied like a small one, or else is read-only. Returns the seeds to copy.
 */
export async function mountOverlays(
  engine: Engine,
  { file, seeds, largeSeeds }: Pick<Copy, 'file' | 'seeds' | 'largeSeeds'>,
  helper: Helper & Pick<ProvisionRequest, 'log'>,
): Promise<Copy['seeds']> {
  const toCopy = new Map(seeds);
  for (const [volume, folder] of [...seeds].filter(([name]) => largeSeeds.has(name))) {
    const overlay = await overlayOf(engine, volume, folder, helper).catch(() => undefined);
    if (overlay === undefined && (await fitsCopy(engine.docker, folder, helper))) continue;
    toCopy.delete(volume);
    if (overlay === undefined) {
      helper.log(`${folder} is read-only in the copy: the engine mounts no overlay, and it is too large to copy`);
      bindReadOnly(file, volume, folder);
    } else {
      const driver_opts = { ...overlay, o: escaped(overlay.o) };
      file.volumes = { ...file.volumes, [volume]: { ...file.volumes?.[volume], driver_opts } };
    }
  }
  return toCopy;
}

/** The options for the local volume driver, once a trial has shown that the engine can mount them. */
async function overlayOf({ docker, host }: Engine, volume: string, folder: string, helper: Helper) {
  // The file sharing of macOS and Windows makes up the owners of files, which an overlay would take at face value.
  if ((host === undefined && process.platform !== 'linux') || SEPARATOR.test(folder)) return undefined;
  const Labels = labelsOf(helper.runId, 'volume');
  const layer = `faultline-${helper.runId}-layer-${volume}`;
  await withDeadline('creating a volume', docker.createVolume({ Name: layer, Labels }));
  const { Mountpoint } = await withDeadline('inspecting a volume', docker.getVolume(layer).inspect());
  const mounts = [readOnly(folder), { Type: 'volume', Source: layer, Target: '/layer' } as const];
  if ((await outputOf(docker, MAKE_LAYER, mounts, helper)) === undefined) return undefined;
  const o = `lowerdir=${folder},upperdir=${Mountpoint}/upper,workdir=${Mountpoint}/work,${OPTIONS}`;
  const options = { type: 'overlay', device: 'overlay', o };
  const trial = `${layer}-trial`;
  await withDeadline('creating a volume', docker.createVolume({ Name: trial, Labels, DriverOpts: options }));
  const result = await outputOf(docker, 'test -w /view', [{ Type: 'volume', Source: trial, Target: '/view' }], helper);
  return result === undefined ? undefined : options;
}

async function fitsCopy(docker: Docker, folder: string, helper: Helper): Promise<boolean> {
  const size = await outputOf(docker, 'du -sk /from', [readOnly(folder)], helper);
  return size !== undefined && Number.parseInt(size) <= MAX_COPIED_KIB;
}

function bindReadOnly({ services }: ComposeFile, volume: string, folder: string): void {
  for (const service of Object.values(services))
    service.volumes = (service.volumes ?? []).map((mount) =>
      mount.source === volume
        ? { type: 'bind', source: escaped(folder), target: mount.target, read_only: true }
        : mount,
    );
}

const readOnly = (Source: string): Docker.MountSettings => ({ Type: 'bind', Source, Target: '/from', ReadOnly: true });

/** Returns undefined if the script fails, takes too long or cannot be started. */
async function outputOf(
  docker: Docker,
  script: string,
  Mounts: Docker.MountSettings[],
  { runId, image }: Helper,
): Promise<string | undefined> {
  const result = await runOnce(
    docker,
    { Image: image, ...helperIdentity(runId, 'overlay'), HostConfig: { NetworkMode: 'none', Mounts } },
    { argv: ['sh', '-c', script], timeoutMs: EXEC_TIMEOUT_MS },
  ).catch(() => undefined);
  return result?.exitCode === 0 ? result.stdout : undefined;
}
