/** Tells how long the files at a path last: as long as their container, as long as their pod, or longer. */
import { posix } from 'node:path';
import type { MountFacts } from '../../shared/choose/facts.js';
import { hasRandomName, type Container, type Metadata, type Mount, type Pod, type Volume } from '../objects.js';
import type { Sight } from './look.js';
import { isWithin } from './places.js';

/** What would destroy some data. A deletion destroys whatever a restart does. The reason follows the pod's name. */
export interface Loss {
  readonly by: 'restart' | 'deletion';
  readonly why: string;
}

export interface Storage {
  readonly pod: Pod;
  readonly container: Container;
  /** The namespace's claims, as far as the user may read them. */
  readonly claims: readonly Metadata[];
}

/** The kinds of volume that belong to neither a pod nor a machine. */
const PERSISTENT = ['persistentVolumeClaim', 'nfs', 'iscsi', 'fc'];
const SETTINGS = ['secret', 'configMap', 'projected', 'downwardAPI'];
const SHORT_LIVED = {
  emptyDir: 'an emptyDir',
  ephemeral: 'an ephemeral volume',
  hostPath: 'a hostPath, which a pod on another machine would not find',
};

const isOneOf = (kinds: readonly string[], volume: Volume): boolean => kinds.some((kind) => kind in volume);

function volumeOf({ spec }: Pod, { name }: Mount): Volume | undefined {
  return spec.volumes?.find((volume) => volume.name === name);
}

/** The volumes that a container can write to. Those that are deleted with their pod count as a tmpfs. */
export function writableMounts(pod: Pod, { volumeMounts = [] }: Container): readonly MountFacts[] {
  return volumeMounts.flatMap((mount) => {
    const volume = volumeOf(pod, mount);
    if (volume === undefined || mount.readOnly === true || isOneOf(SETTINGS, volume)) return [];
    return [{ target: pathOf(mount), isTmpfs: isOneOf(['emptyDir', 'ephemeral'], volume) }];
  });
}

export function pathOf({ mountPath }: Mount): string {
  return posix.resolve('/', mountPath);
}

/** What would destroy the data at a path, judging by the mount that it really is on. */
export function lossAt(path: string, sight: Sight, storage: Storage): Loss | undefined {
  const around = sight.mounts.filter((each) => isWithin(path, each));
  const [point = '/', next] = around.toSorted((a, b) => b.length - a.length);
  if (point === '/') return { by: 'restart', why: `keeps data outside its volumes (${path})` };
  const isAtPoint = (mount: Mount): boolean => (sight.mountPaths.get(mount.mountPath) ?? pathOf(mount)) === point;
  const mount = storage.container.volumeMounts?.find(isAtPoint);
  const isCovered = next === point;
  if (mount === undefined || isCovered)
    return {
      by: 'restart',
      why: `keeps data on a mount that is no volume of the pod, such as a VOLUME of its image (${point})`,
    };
  const place = shortLivedPlace(mount, storage);
  return place === undefined ? undefined : { by: 'deletion', why: `keeps its data in ${place} (${point})` };
}

/** Describes a mount whose files the pod's successor would not have. */
function shortLivedPlace(mount: Mount, storage: Storage): string | undefined {
  const { pod, claims } = storage;
  const volume = volumeOf(pod, mount) ?? { name: mount.name };
  if (isOneOf(SETTINGS, volume)) return undefined;
  if (!isOneOf(PERSISTENT, volume))
    return Object.entries(SHORT_LIVED).find(([kind]) => kind in volume)?.[1] ?? 'a volume that may not persist';
  const claim = claims.find(({ name }) => name === volume.persistentVolumeClaim?.claimName);
  if (claim?.deletionTimestamp !== undefined) return 'a claim that is being deleted';
  if (claim?.ownerReferences?.some(({ uid }) => uid === pod.metadata.uid)) return 'a claim that the pod owns';
  return hasStablePath(mount, storage) ? undefined : 'a subPathExpr that may differ in the next pod';
}

function hasStablePath({ subPathExpr = '' }: Mount, { pod, container }: Storage): boolean {
  const stableFields = ['metadata.namespace', ...(hasRandomName(pod) ? [] : ['metadata.name'])];
  const used = container.env?.filter(({ name }) => subPathExpr.includes(`$(${name})`)) ?? [];
  return used.every(({ value = '', valueFrom }) => {
    const field = valueFrom?.fieldRef?.fieldPath;
    return field === undefined ? !value.includes('$(') : stableFields.includes(field);
  });
}
