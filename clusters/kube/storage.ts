/** Finds out what a pod would lose. A restart empties the container's own files, and a deletion also each emptyDir. */
import type { MountFacts } from '../docker/compose/choose/facts.js';
import type { Classified, Group } from '../docker/compose/choose/kinds.js';
import { configuredFolder, mayHoldData, tmpfsUseOf } from '../docker/compose/choose/tmpfs.js';
import { controllerOf, type Container, type Pod } from './objects.js';

/** Why faults must spare a pod. Each reason follows the pod's name. */
export interface Fragility {
  readonly whyNotKilled: string | undefined;
  readonly whyNotDeleted: string | undefined;
}

/** The volumes that a container can write to. Those that are deleted with their pod count as a tmpfs. */
export function writableMounts({ spec }: Pod, { volumeMounts = [] }: Container): readonly MountFacts[] {
  return volumeMounts.flatMap(({ name, mountPath, readOnly }) => {
    const volume = spec.volumes?.find((each) => each.name === name);
    const isSettings = (volume?.secret ?? volume?.configMap ?? volume?.projected ?? volume?.downwardAPI) !== undefined;
    if (volume === undefined || readOnly === true || isSettings) return [];
    return [{ target: mountPath.replace(/\/+$/, ''), isTmpfs: (volume.emptyDir ?? volume.ephemeral) !== undefined }];
  });
}

export function fragilityOf(pod: Pod, service: Classified, isStatelessTier: boolean, all: Group): Fragility {
  const controller = controllerOf(pod);
  // The pods of a Deployment are interchangeable by convention, but the data must be somewhere.
  const hasStore = all.some((other) => other !== service && (other.hasVolume || other.database !== undefined));
  const isStateless =
    isStatelessTier || (controller?.kind === 'ReplicaSet' && service.database === undefined && hasStore);
  const whyNotKilled = whyNoRestart(pod) ?? (isStateless ? undefined : whyRestartLosesData(service));
  if (controller === undefined) return { whyNotKilled, whyNotDeleted: 'has no controller that would create it again' };
  const { dataOnTmpfs, tmpfs = [] } = tmpfsUseOf(service);
  if (dataOnTmpfs !== undefined)
    return { whyNotKilled, whyNotDeleted: `keeps its data in an emptyDir (${dataOnTmpfs})` };
  if (tmpfs.length > 0 && !isStateless)
    return { whyNotKilled, whyNotDeleted: `may keep data in an emptyDir (${tmpfs.join(', ')})` };
  return { whyNotKilled, whyNotDeleted: whyNotKilled };
}

function whyNoRestart({ spec }: Pod): string | undefined {
  return spec.restartPolicy === 'Never' ? 'has the restart policy Never' : undefined;
}

function whyRestartLosesData(service: Classified): string | undefined {
  const targets = service.storage?.mounts.map(({ target }) => target) ?? [];
  const folder = configuredFolder(service);
  if (folder === undefined)
    return targets.some((target) => mayHoldData(target, service)) ? undefined : 'has no volume for its data';
  const isOnVolume = targets.some((target) => `${folder}/`.startsWith(`${target}/`));
  return isOnVolume ? undefined : `keeps its data outside its volumes (${folder})`;
}
