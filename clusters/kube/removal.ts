/** Deletes and evicts pods, and finds out why Kubernetes has ended a container. */
import { FaultlineError, SPARED } from '../../src/internal.js';
import { isRefused, type Kubectl } from './kubectl.js';
import type { Container, List, Pod } from './objects.js';

export type Removal = 'delete' | 'evict' | 'force';

/** Some operators allow half an hour for a shutdown. */
export const MAX_GRACE_SECONDS = 30;

/** Throws FaultlineError `spared` if the cluster refuses, as it does when a disruption budget is used up. */
export async function removePod(kubectl: Kubectl, { metadata, spec }: Pod, how: Removal): Promise<void> {
  const { name, uid } = metadata;
  const grace = Math.min(spec.terminationGracePeriodSeconds ?? Infinity, MAX_GRACE_SECONDS);
  const deleteOptions = { gracePeriodSeconds: how === 'force' ? 0 : grace, preconditions: { uid } };
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions };
  try {
    if (how === 'evict') await kubectl.send('create', `pods/${name}/eviction`, eviction);
    else await kubectl.send('delete', `pods/${name}`, deleteOptions);
  } catch (error) {
    // The pod is gone already.
    if (isRefused(error, 'NotFound', 'Conflict')) return;
    if (isRefused(error, 'TooManyRequests'))
      throw new FaultlineError(SPARED, 'its disruption budget allows no eviction');
    if (isRefused(error, 'Forbidden')) throw new FaultlineError(SPARED, error.message);
    throw error;
  }
}

interface KubeEvent {
  readonly message: string;
  readonly lastTimestamp?: string;
}

/**
 * Says why the kubelet has restarted a container since this time, if a probe was or may have been the cause. The
 * sentence follows the pod's name.
 */
export async function probeAsCause(kubectl: Kubectl, pod: Pod, container: Container, sinceMs: number) {
  if ((container.livenessProbe ?? container.startupProbe) === undefined) return undefined;
  const selector = encodeURIComponent(`involvedObject.uid=${pod.metadata.uid},reason=Killing`);
  const events = await kubectl.get<List<KubeEvent>>(`events?fieldSelector=${selector}`).catch(() => undefined);
  if (events === undefined) return 'was restarted, perhaps because it failed a probe. The events could not be read.';
  const recent = events.items.filter(({ lastTimestamp = '' }) => Date.parse(lastTimestamp) >= sinceMs);
  const failed = (probe: string): boolean =>
    recent.some(({ message }) => message.includes(` ${container.name} failed ${probe} probe`));
  const probe = ['liveness', 'startup'].find(failed);
  return probe && `was restarted by Kubernetes, because it failed its ${probe} probe.`;
}
