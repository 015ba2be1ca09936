/** What manages the pods: a controller of Kubernetes, or an operator. */
import type { Kubectl } from './kubectl.js';
import { controllerOf, type Metadata, type Pod } from './objects.js';

interface StatefulSet {
  readonly metadata: Metadata;
  readonly status?: { readonly updateRevision?: string };
}

const BUILT_IN = new Set(['StatefulSet', 'ReplicaSet', 'ReplicationController', 'DaemonSet', 'Job', 'Node']);
const MANAGED_BY = 'app.kubernetes.io/managed-by';

export class Owners {
  private constructor(private readonly sets: readonly StatefulSet[]) {}

  static async read(kubectl: Kubectl): Promise<Owners> {
    return new Owners(await kubectl.listIfAllowed<StatefulSet>('statefulsets'));
  }

  /** The custom resource that owns a pod or its StatefulSet, such as `Cluster/db`, or the operator in its labels. */
  operatorOf(pod: Pod): string | undefined {
    const set = this.#setOf(pod);
    const owners = [controllerOf(pod) ?? [], set?.metadata.ownerReferences ?? []].flat();
    const custom = owners.find(({ kind }) => !BUILT_IN.has(kind));
    if (custom !== undefined) return `${custom.kind}/${custom.name}`;
    const manager = pod.metadata.labels?.[MANAGED_BY];
    return manager !== undefined && /operator/i.test(manager) ? manager : undefined;
  }

  /** Whether deleting a pod would roll out a change that is waiting in its StatefulSet. */
  isOutdated(pod: Pod): boolean {
    const latest = this.#setOf(pod)?.status?.updateRevision;
    return latest !== undefined && latest !== pod.metadata.labels?.['controller-revision-hash'];
  }

  #setOf(pod: Pod): StatefulSet | undefined {
    return this.sets.find(({ metadata }) => metadata.uid === controllerOf(pod)?.uid);
  }
}
