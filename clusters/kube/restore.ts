/** Undoes what the wardens of a run could not. The end of a run, the next run and `faultline clean` all do the same. */
import { FaultlineError, messageOf, realClock, type CleanOptions } from '../../src/internal.js';
import { allOf } from '../shared/async.js';
import { addContainer, isOurs, newName, PATH, runOf, START_MS } from './helper/containers.js';
import { Kubectl } from './kubectl.js';
import { leasesIn, release, secondsLeft } from './lock.js';
import { isStaying, runningId, statusOf, whyNotRunning, type Container, type Pod } from './objects.js';
import { parseKube } from './selection.js';
import { PodWatch } from './watch.js';

/** How long the wardens get to finish by themselves. */
const WARDEN_MS = 15_000;
const UNDO_MS = 60_000;

type Helper = readonly [pod: Pod, container: Container];

/** Removes the faults of a run, and then its Leases. If that fails, they stay, so that it can be tried again. */
export async function restore(kubectl: Kubectl, watch: PodWatch, runId: string): Promise<void> {
  const isBusy = ([pod, { name }]: Helper): boolean => statusOf(pod, name)?.state.terminated === undefined;
  await watch.until(() => !unfinishedHelpers(watch, runId).some(isBusy), WARDEN_MS);
  await allOf(unfinishedHelpers(watch, runId).map((helper) => undo(kubectl, watch, helper)));
  await release(kubectl, runId);
}

/** The helpers whose faults may remain. A fault does not outlive the pod or the container that it was aimed at. */
function unfinishedHelpers({ pods }: PodWatch, runId: string): readonly Helper[] {
  return pods
    .filter((pod) => isStaying(pod, pod.metadata.uid))
    .flatMap((pod) => pod.spec.ephemeralContainers?.map((container): Helper => [pod, container]) ?? [])
    .filter(([, container]) => runOf(container) === runId)
    .filter(([pod, { name }]) => statusOf(pod, name)?.state.terminated?.exitCode !== 0 && hasStarted(pod, name))
    .filter(([pod, { targetContainerName: target, args = [] }]) => {
      return target === undefined || args.some((word) => runningId(pod, target)?.endsWith(`/${word}`));
    });
}

function hasStarted(pod: Pod, container: string): boolean {
  return statusOf(pod, container)?.containerID !== undefined;
}

/** Adds a copy of a helper that only runs the warden's last command. */
async function undo(kubectl: Kubectl, watch: PodWatch, [pod, { args = [], ...helper }]: Helper): Promise<void> {
  const container = { ...helper, name: newName('undo'), command: args, env: [PATH] };
  const { name, uid } = pod.metadata;
  const exitCode = () => statusOf(watch.pod(name), container.name)?.state.terminated?.exitCode;
  await addContainer(kubectl, pod, container);
  await watch.until(() => exitCode() !== undefined || !isStaying(watch.pod(name), uid), UNDO_MS);
  if (exitCode() === 0 || !isStaying(watch.pod(name), uid)) return;
  const why = whyNotRunning(watch.pod(name), container.name);
  throw new FaultlineError('not-restored', `the faults in ${name} could not be undone (${why})`, {
    hint: `See kubectl logs ${name} -c ${container.name}. Deleting the pod removes the faults too.`,
  });
}

/** `faultline clean --kube NAMESPACE`. Without that option, no cluster is contacted. */
export async function cleanNamespace({ kube, dryRun, runId, onFailure, onUnchecked }: CleanOptions): Promise<string[]> {
  if (kube === undefined) return [];
  const kubectl = await Kubectl.current(parseKube(kube)[0]);
  using watch = await PodWatch.start(kubectl);
  const isMeant = (run: string | undefined): boolean => runId === undefined || run === runId;
  const leases = (await leasesIn(kubectl)).filter(({ spec }) => isMeant(spec.holderIdentity));
  const runs = new Map(leases.map((lease) => [lease.spec.holderIdentity, secondsLeft(lease)]));
  const where = `${kubectl.namespace} of ${kubectl.place}`;
  const lines: string[] = [];
  const attempt = async (done: string, planned: string, work: () => Promise<unknown>): Promise<void> => {
    try {
      if (!dryRun) await work();
      lines.push(dryRun ? planned : done);
    } catch (error) {
      onFailure?.(messageOf(error));
    }
  };
  for (const [run, seconds] of runs) {
    const what = `the pods of the run ${run} in ${where}`;
    if (seconds > 0) onUnchecked?.(`the run ${run} holds a Lease`, `If it was killed, try again in ${seconds} s.`);
    else await attempt(`restored ${what}`, `would restore ${what}`, () => restore(kubectl, watch, run));
  }
  for (const { metadata } of watch.pods.filter((pod) => isEndedTunnel(pod) && isMeant(runOfTunnel(pod)))) {
    const what = `the pod ${metadata.name} in ${where}`;
    await attempt(`removed ${what}`, `would remove ${what}`, () => kubectl.send('delete', `pods/${metadata.name}`));
  }
  return lines;
}

/** The tunnel of a run that was killed ends with its connection, or never starts, but its pod stays. */
export function isEndedTunnel(pod: Pod): boolean {
  const { name, creationTimestamp } = pod.metadata;
  const { running, terminated } = statusOf(pod, name)?.state ?? {};
  const isOverdue = running === undefined && realClock().wallMs() - Date.parse(creationTimestamp) > 2 * START_MS;
  return isOurs(pod) && (terminated !== undefined || isOverdue);
}

function runOfTunnel({ spec }: Pod): string | undefined {
  return spec.containers.map(runOf).find(Boolean);
}
