import type Docker from 'dockerode';
import { FaultlineError, type WriteCache } from '../../../src/internal.js';
import { connectLayer, LAYER_PROGRAM } from '../../shared/power/layer.js';
import { reasonOf, removeContainer, withDeadline } from '../deadline.js';
import { helperIdentity, labelsOf } from '../labels.js';
import { ATTACHED, startAttached } from '../program/exec.js';

/** The folder of the carrier on which the boot gate is mounted. */
const GATE = 'boot';

const SCRIPT = `mkdir -p /shared/data /shared/${GATE} /store/data "$@" &&
  exec node /opt/faultline/${LAYER_PROGRAM} /store/data /shared/data /shared/${GATE}`;

export interface LayerSite {
  readonly docker: Docker;
  readonly runId: string;
  /** The node. */
  readonly name: string;
  /** faultline's node image. */
  readonly image: string;
  readonly log: (message: string) => void;
  readonly onLost: (error: Error) => void;
}

export interface LayerVolumes {
  /** A tmpfs volume. The layer is mounted on its folder `data`. */
  readonly carrier: string;
  /** The volume whose folder `data` holds the files. It may be the carrier. */
  readonly store: string;
  /** Folders to create among those files. */
  readonly folders?: readonly string[];
}

export interface MountedLayer extends AsyncDisposable {
  /** Its disposal ends the layer, and leaves the container to a sweep. */
  readonly cache: WriteCache & AsyncDisposable;
  /** The driver options of a volume that shows one of the layer's folders, or all its files. */
  volumeOptions(folder?: string): Record<string, string>;
  /** Those of a volume that shows the gate through which a container gets its boot ID. */
  readonly gateOptions: Record<string, string>;
}

/** Creates a volume of the run, and returns its name. */
export async function makeVolume(
  { docker, runId, name }: Pick<LayerSite, 'docker' | 'runId' | 'name'>,
  suffix: string,
  DriverOpts: Record<string, string> = {},
): Promise<string> {
  const Name = `faultline-${runId}-${name}${suffix}`;
  await withDeadline(
    `${name}: creating a volume`,
    docker.createVolume({ Name, Driver: 'local', DriverOpts, Labels: labelsOf(runId, 'volume', name) }),
  );
  return Name;
}

export const inMemory = (bytes: number, mode = '755'): Record<string, string> => ({
  type: 'tmpfs',
  device: 'tmpfs',
  o: `size=${bytes},mode=${mode}`,
});

/**
 * Starts the power layer of a node in a container of its own, the only one that may mount. The mount reaches the
 * engine's host by propagation, and would outlive a killed container there. So it lies inside a tmpfs volume: the
 * engine detaches that, with all that is mounted in it, when the last container that uses it stops.
 * Throws FaultlineError `power-layer`.
 */
export async function mountLayer(
  site: LayerSite,
  { carrier, store, folders = [] }: LayerVolumes,
): Promise<MountedLayer> {
  const { docker, runId, name, image, log, onLost } = site;
  let container: Docker.Container | undefined;
  try {
    const { Mountpoint } = await withDeadline('inspecting a volume', docker.getVolume(carrier).inspect());
    const created = docker.createContainer({
      ...helperIdentity(runId, 'power', name),
      ...ATTACHED,
      Image: image,
      Entrypoint: [],
      Cmd: ['sh', '-c', SCRIPT, 'sh', ...folders.map((folder) => `/store/data/${folder}`)],
      HostConfig: {
        NetworkMode: 'none',
        // The layer looks up whether the process behind a waiting call has been killed.
        PidMode: 'host',
        CpuShares: 8192,
        CapDrop: ['ALL'],
        // With SYS_PTRACE and SYS_CHROOT, it enters the namespaces of a starting container to set its boot ID.
        CapAdd: ['SYS_ADMIN', 'SYS_PTRACE', 'SYS_CHROOT', 'DAC_OVERRIDE', 'CHOWN', 'FOWNER', 'FSETID'],
        // The default profiles of AppArmor and SELinux forbid mounting.
        SecurityOpt: ['apparmor=unconfined', 'label=disable'],
        Devices: [{ PathOnHost: '/dev/fuse', PathInContainer: '/dev/fuse', CgroupPermissions: 'rw' }],
        Mounts: [
          { Type: 'volume', Source: store, Target: '/store' },
          // Only a volume makes the engine mount the tmpfs, and only a bind mount can propagate.
          { Type: 'volume', Source: carrier, Target: '/carrier' },
          { Type: 'bind', Source: Mountpoint, Target: '/shared', BindOptions: { Propagation: 'rshared' } },
        ],
        RestartPolicy: { Name: 'no' },
        LogConfig: { Type: 'none', Config: {} },
      },
    });
    const started = await withDeadline(`${name}: creating the power layer`, created);
    container = started;
    const ends = await startAttached(docker, started, `${name}: the power layer`, (said) =>
      log(`power layer of ${name}: ${said}`),
    );
    const cache = await connectLayer({
      ...ends,
      name,
      onLost: (error) => {
        onLost(error);
        // A program that waits for a hung layer cannot be killed until that is gone.
        started.kill().catch(() => undefined);
      },
    });
    return {
      cache,
      volumeOptions: (folder = '') => ({ type: 'none', o: 'bind', device: `${Mountpoint}/data/${folder}` }),
      gateOptions: { type: 'none', o: 'bind', device: `${Mountpoint}/${GATE}` },
      async [Symbol.asyncDispose]() {
        await cache[Symbol.asyncDispose]();
        await removeContainer(started, 'the power layer');
      },
    };
  } catch (cause) {
    // The final sweep retries anything that cannot be removed now.
    if (container !== undefined) await removeContainer(container).catch(() => undefined);
    if (cause instanceof FaultlineError) throw cause;
    throw new FaultlineError('power-layer', `${name}: cannot mount the power layer: ${reasonOf(cause)}`, {
      cause,
      hint: 'Run faultline doctor --cluster docker, or add --crash-points off and leave power out of --nemesis.',
    });
  }
}
