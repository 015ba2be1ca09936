/** Deletes and evicts pods, and finds out why Kubernetes has ended a container. */
import { FaultlineError } from '../../src/index.js';
import { SPARED } from '../../src/internal.js';
import { isRefused, type Kubectl } from './kubectl.js';
import type { List, Pod } from './objects.js';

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
  readonly count?: number;
  readonly lastTimestamp?: string;
}

/** Whether the kubelet has restarted a container since this time because it failed its liveness probe. */
export async function hasFailedProbe(kubectl: Kubectl, pod: Pod, container: string, sinceMs: number): Promise<boolean> {
  const selector = encodeURIComponent(`involvedObject.uid=${pod.metadata.uid},reason=Killing`);
  const events = await kubectl.get<List<KubeEvent>>(`events?fieldSelector=${selector}`).catch(() => undefined);
  const isCause = ({ message, lastTimestamp = '' }: KubeEvent): boolean =>
    message.includes(`${container} failed liveness probe`) && Date.parse(lastTimestamp) >= sinceMs;
  return events?.items.some(isCause) === true;
}
