/** The parts of Kubernetes objects that faultline reads. */

export interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly uid: string;
  readonly resourceVersion: string;
  /** Set if the name ends in random characters, or in the index of a StatefulSet. */
  readonly generateName?: string;
  readonly creationTimestamp: string;
  readonly deletionTimestamp?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly Owner[];
}

export interface Owner {
  readonly apiVersion?: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}

export interface List<Item> {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly Item[];
}

export interface Pod {
  readonly metadata: Metadata;
  readonly spec: {
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly resources?: Resources;
    readonly ephemeralContainers?: readonly Container[];
    readonly volumes?: readonly Volume[];
    readonly securityContext?: SecurityContext;
    readonly imagePullSecrets?: readonly { readonly name: string }[];
    readonly nodeName?: string;
    readonly hostname?: string;
    readonly subdomain?: string;
    readonly hostNetwork?: boolean;
    readonly hostPID?: boolean;
    readonly restartPolicy?: string;
    readonly terminationGracePeriodSeconds?: number;
  };
  readonly status: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly hostIP?: string;
    readonly conditions?: readonly { readonly reason?: string; readonly message?: string }[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly ephemeralContainerStatuses?: readonly ContainerStatus[];
  };
}

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly imagePullPolicy?: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly workingDir?: string;
  readonly ports?: readonly { readonly containerPort: number; readonly protocol?: string }[];
  readonly env?: readonly Variable[];
  readonly envFrom?: readonly { readonly prefix?: string; readonly secretRef?: Ref; readonly configMapRef?: Ref }[];
  readonly volumeMounts?: readonly Mount[];
  readonly readinessProbe?: object;
  readonly livenessProbe?: { readonly tcpSocket?: object };
  readonly startupProbe?: object;
  readonly lifecycle?: { readonly preStop?: { readonly exec?: { readonly command: readonly string[] } } };
  /** `Always` makes a sidecar of an init container. */
  readonly restartPolicy?: string;
  readonly resources?: Resources;
  readonly securityContext?: SecurityContext;
  /** The container whose processes an ephemeral container sees. */
  readonly targetContainerName?: string;
}

interface Resources {
  readonly limits?: { readonly memory?: string };
}

export interface SecurityContext {
  readonly runAsUser?: number;
  readonly runAsGroup?: number;
  readonly runAsNonRoot?: boolean;
  readonly allowPrivilegeEscalation?: boolean;
  readonly capabilities?: { readonly add?: readonly string[]; readonly drop?: readonly string[] };
  readonly seccompProfile?: { readonly type: string };
}

/** A Secret or a ConfigMap, or one of its keys. */
export interface Ref {
  readonly name: string;
  readonly key?: string;
  readonly items?: readonly { readonly key: string; readonly path: string }[] | undefined;
}

export interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly secretKeyRef?: Ref;
    readonly configMapKeyRef?: Ref;
    readonly fieldRef?: { readonly fieldPath: string };
  };
}

export interface Mount {
  readonly name: string;
  readonly mountPath: string;
  readonly subPath?: string;
  readonly subPathExpr?: string;
  readonly readOnly?: boolean;
}

export interface Volume {
  readonly name: string;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly configMap?: Ref;
  readonly secret?: { readonly secretName: string; readonly items?: Ref['items'] };
  readonly projected?: { readonly sources?: readonly { readonly secret?: Ref; readonly configMap?: Ref }[] };
}

export interface Termination {
  readonly exitCode: number;
  readonly containerID?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface ContainerStatus {
  readonly name: string;
  readonly containerID?: string;
  readonly ready: boolean;
  readonly restartCount: number;
  readonly state: {
    readonly running?: object;
    readonly waiting?: { readonly reason?: string; readonly message?: string };
    readonly terminated?: Termination;
  };
  readonly lastState?: { readonly terminated?: Termination };
}

export function controllerOf({ metadata }: Pod): Owner | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}

/** Whether a pod's successor has another name, as in a Deployment. */
export function hasRandomName(pod: Pod): boolean {
  return pod.metadata.generateName !== undefined && controllerOf(pod)?.kind !== 'StatefulSet';
}

/** The containers that keep running beside this one. */
export function sidecarsOf({ spec }: Pod, main: Container): readonly Container[] {
  const early = spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always') ?? [];
  return [...spec.containers, ...early].filter(({ name }) => name !== main.name);
}

export function statusOf(pod: Pod | undefined, container: string): ContainerStatus | undefined {
  const { containerStatuses = [], ephemeralContainerStatuses = [] } = pod?.status ?? {};
  return [...containerStatuses, ...ephemeralContainerStatuses].find(({ name }) => name === container);
}

/** The runtime's ID of a container while it runs. Every restart has a new one. */
export function runningId(pod: Pod | undefined, container: string): string | undefined {
  const status = statusOf(pod, container);
  return status?.state.running && status.containerID;
}

/** Whether the pod with this UID is still there, and is not being deleted. */
export function isStaying(pod: Pod | undefined, uid: string): boolean {
  return pod?.metadata.uid === uid && pod.metadata.deletionTimestamp === undefined;
}

/** Why a container does not run, in the words of Kubernetes. */
export function whyNotRunning(pod: Pod | undefined, container: string): string {
  if (pod === undefined) return 'the pod does not exist';
  if (pod.metadata.deletionTimestamp !== undefined) return 'the pod is being deleted';
  const { waiting, terminated } = statusOf(pod, container)?.state ?? {};
  // Kubernetes gives this reason for an ordinary failure, about which the exit code says more.
  if (terminated?.reason === 'Error' && terminated.message === undefined)
    return `the container exited with code ${terminated.exitCode}`;
  const cause = waiting ?? terminated ?? pod.status.conditions?.find(({ message }) => message !== undefined);
  return [cause?.reason, cause?.message?.trim()].filter(Boolean).join(': ') || `the pod is ${pod.status.phase}`;
}
