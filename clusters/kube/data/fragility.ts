/** Finds out which faults a pod must be spared. It is stopped only if its data is shown to survive that. */
import type { Candidate } from '../../shared/choose/candidate.js';
import { whatStartDiscards } from '../../shared/choose/fresh-start.js';
import { tmpfsUseOf } from '../../shared/choose/tmpfs.js';
import type { Kubectl } from '../kubectl.js';
import { controllerOf, type Container, type Metadata, type Pod } from '../objects.js';
import type { Owners } from '../owners.js';
import { lookInside, type NoSight, type Sight } from './look.js';
import { keepsDataInMemory, namedFolders, placesOfData, questionAbout, signsOfState } from './places.js';
import { lossAt, pathOf, type Loss, type Storage } from './volumes.js';

/** Why faults must spare a pod. Each reason follows the pod's name. */
export interface Fragility {
  readonly whyNotKilled: string | undefined;
  readonly whyNotDeleted: string | undefined;
  /** Set if a pause could make Kubernetes stop it, which its data might not survive. */
  readonly whyNotPaused: string | undefined;
  /** Set if the same goes for the loss of its links or its peers. */
  readonly whyNotCutOff: string | undefined;
}

/** A container, and what it appears to run. */
export interface Occupant {
  readonly container: Container;
  readonly program: Candidate;
  readonly isStateless: boolean;
}

export interface Namespace {
  readonly kubectl: Kubectl;
  readonly owners: Owners;
  readonly claims: readonly Metadata[];
}

/** Some charts take every deletion for a scale-down. */
const LEAVES_FOR_GOOD = /\brm\s+-\w*r|member\s+remove|decommission|forget_cluster_node|etcd\/prestop\.sh/;

export async function fragilityOf(
  pod: Pod,
  main: Occupant,
  sidecars: readonly Occupant[],
  namespace: Namespace,
): Promise<Fragility> {
  const { owners } = namespace;
  const [loss, ...ofSidecars] = await Promise.all([
    lossOf(pod, main, namespace),
    ...sidecars.map((sidecar) => whySidecarStays(pod, sidecar, namespace)),
  ]);
  const restartLoss = loss?.by === 'restart' ? loss.why : undefined;
  // An operator may replace a pod that seems broken, so its data must survive that too.
  const isReplaceable = loss !== undefined && owners.operatorOf(pod) !== undefined;
  const byOperator = isReplaceable ? `${loss.why}, and its operator might replace it` : undefined;
  const whyNotKilled = whyNoRestart(pod) ?? restartLoss ?? byOperator;
  const byHook = whyHookHarms(main);
  const { livenessProbe } = main.container;
  const whyNotRestarted = whyNotKilled ?? byHook;
  const byProbe = livenessProbe && whyNotRestarted && `${whyNotRestarted}, and its liveness probe might stop it`;
  // A probe that only connects does not depend on other pods.
  const isProbeLocal = livenessProbe?.tcpSocket !== undefined;
  return {
    whyNotKilled,
    whyNotDeleted: whyNoSuccessor(pod, owners) ?? whyNotRestarted ?? loss?.why ?? ofSidecars.find(Boolean),
    whyNotPaused: byOperator ?? byProbe,
    whyNotCutOff: byOperator ?? (isProbeLocal ? undefined : byProbe),
  };
}

function whyNoRestart({ spec }: Pod): string | undefined {
  return spec.restartPolicy === 'Never' ? 'has the restart policy Never' : undefined;
}

function whyNoSuccessor(pod: Pod, owners: Owners): string | undefined {
  if (controllerOf(pod) === undefined) return 'has no controller that would create it again';
  return owners.isOutdated(pod) ? 'would be replaced from a template that has changed' : undefined;
}

/** The kubelet runs the hook before a deletion and after a failed probe, but not if the program is killed. */
function whyHookHarms({ container, program }: Occupant): string | undefined {
  const command = container.lifecycle?.preStop?.exec?.command.join(' ') ?? '';
  const scripts = Object.entries(program.files).flatMap(([path, text]) => (command.includes(path) ? text : []));
  const isHarmful = [command, ...scripts].some((text) => LEAVES_FOR_GOOD.test(text));
  return isHarmful ? 'has a preStop hook that removes files or leaves the cluster' : undefined;
}

/** Only a deletion ends the other containers of a pod. */
async function whySidecarStays(pod: Pod, sidecar: Occupant, namespace: Namespace): Promise<string | undefined> {
  const why = whyHookHarms(sidecar) ?? (await lossOf(pod, sidecar, namespace))?.why;
  return why && `has the container ${sidecar.container.name}, which ${why}`;
}

async function lossOf(pod: Pod, occupant: Occupant, { kubectl, claims }: Namespace): Promise<Loss | undefined> {
  const { container, program, isStateless } = occupant;
  const storage = { pod, container, claims };
  const seen = await lookInside(kubectl, pod, container, questionAbout(program));
  if (isStateless) return unexpectedLoss(program, seen, storage);
  const sight = 'why' in seen ? sightFromManifest(occupant, seen) : seen;
  if ('why' in sight) return { by: 'restart', why: `does not show where it keeps its data (${sight.why})` };
  if (keepsDataInMemory(program, sight))
    return { by: 'restart', why: 'is not seen to write an append-only file, so its data may be only in memory' };
  if (sight.hasUnloggedTables === true) return { by: 'restart', why: 'has unlogged tables, which a crash empties' };
  const places = placesOfData(sight);
  if (places.length === 0)
    return { by: 'restart', why: 'does not show where it keeps its data (no data folder or open file was found)' };
  // The scripts of charts and operators are left out, because they empty a replica only to copy it again.
  const contents = places.map((place) => `${place}/`);
  const discarded = whatStartDiscards([program.argv], contents, program);
  if (discarded !== undefined) return { by: 'restart', why: discarded };
  const isFolderKnown = sight.folders.length > 0;
  return worstLoss(places, sight, storage) ?? (isFolderKnown ? undefined : possibleLoss(program));
}

/** A program that is taken for stateless needs no proof, but may show otherwise. */
function unexpectedLoss(program: Candidate, seen: Sight | NoSight, storage: Storage): Loss | undefined {
  const suspected = emptyDirLoss(tmpfsUseOf(program).dataOnTmpfs);
  if ('why' in seen) return suspected;
  const named = namedFolders(program).length > 0 ? seen.folders : [];
  return worstLoss([...named, ...signsOfState(seen)], seen, storage) ?? suspected;
}

/** Open files may be only a part of the data. */
function possibleLoss(program: Candidate): Loss | undefined {
  const { dataOnTmpfs, tmpfs = [] } = tmpfsUseOf(program);
  return emptyDirLoss(dataOnTmpfs ?? tmpfs[0]);
}

function emptyDirLoss(path: string | undefined): Loss | undefined {
  return path === undefined ? undefined : { by: 'deletion', why: `may keep data in an emptyDir (${path})` };
}

function worstLoss(places: readonly string[], sight: Sight, storage: Storage): Loss | undefined {
  const losses = places.flatMap((place) => lossAt(place, sight, storage) ?? []);
  return losses.find(({ by }) => by === 'restart') ?? losses[0];
}

/** No VOLUME of an image can cover a folder at which the pod mounts a volume itself. */
function sightFromManifest({ container, program }: Occupant, failure: NoSight): Sight | NoSight {
  if (!failure.lacksShell) return failure;
  const folders = namedFolders(program);
  if (folders.length === 0) return { ...failure, why: `${failure.why}, and its settings name no data folder` };
  const mounts = container.volumeMounts?.map(pathOf) ?? [];
  const doubtful = folders.find((folder) => !mounts.includes(folder));
  if (doubtful !== undefined)
    return { ...failure, why: `${failure.why}, and no volume is mounted exactly at ${doubtful}` };
  return { mounts, folders, mountPaths: new Map(), links: new Map(), openFiles: [] };
}
