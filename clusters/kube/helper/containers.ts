/**
 * The containers that faultline starts from its helper image. Each one's first process is a warden. It waits for the
 * program that faultline runs in the container to end, for whatever reason, and then undoes that program's faults.
 */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { FaultlineError, type Deployment } from '../../../src/internal.js';
import { isRefused, type Kubectl } from '../kubectl.js';
import { isStaying, statusOf, whyNotRunning, type Container, type Pod, type SecurityContext } from '../objects.js';
import type { PodWatch } from '../watch.js';
import { GET_HELPER_IMAGE, helperImageName } from './image.js';

export const OUR_LABEL = { 'app.kubernetes.io/managed-by': 'faultline' } as const;
const RUN_VARIABLE = 'FAULTLINE_RUN';
/** Not every runtime has a default. */
export const PATH = { name: 'PATH', value: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' };
/** The kubelet may have to pull the image first. */
export const START_MS = 180_000;
const UPDATE_ATTEMPTS = 10;
const NO_IMAGE = /^(ErrImage|ImagePull|InvalidImageName|RegistryUnavailable)/;

/**
 * Its arguments are the command that undoes the faults. On SIGTERM it exits at once, because it would otherwise delay
 * the deletion of its pod.
 */
const WARDEN = `
trap 'exit 0' TERM
timeout 120 sh -c 'until [ -e /tmp/taken ]; do sleep 0.2; done' & wait $! || exit 0
flock /tmp/lease "$@" & wait $!`;
/** If the pod runs out of memory, the kernel should rather kill a helper than the user's program. */
const TAKE_OVER = 'echo 1000 2> /dev/null > /proc/self/oom_score_adj; touch /tmp/taken && exec "$@"';
/** Runs a program that holds the lock for which the warden waits. */
const UNDER_WARDEN = ['flock', '--no-fork', '/tmp/lease', 'sh', '-c', TAKE_OVER, 'sh'];

const CONFINED = { allowPrivilegeEscalation: false, seccompProfile: { type: 'RuntimeDefault' } } as const;
export const NOBODY = 65_534;

/** Only the Pod Security level `privileged` allows this. */
export function asRoot(...add: readonly string[]): SecurityContext {
  return { ...CONFINED, runAsUser: 0, runAsNonRoot: false, capabilities: { drop: ['ALL'], add } };
}

/** Every level allows this for any user but root. To trace root, a helper must keep the usual capabilities. */
export function asUser(runAsUser: number, runAsGroup: number): SecurityContext {
  const user = { ...CONFINED, runAsUser, runAsGroup, runAsNonRoot: runAsUser !== 0 };
  return runAsUser === 0 ? user : { ...user, capabilities: { drop: ['ALL'] } };
}

/** Whether a run has created this pod. The label is not enough, because users may give it to pods of their own. */
export function isOurs({ metadata, spec }: Pod): boolean {
  const hasLabel = Object.entries(OUR_LABEL).every(([key, value]) => metadata.labels?.[key] === value);
  return hasLabel && spec.containers.some((each) => each.name === metadata.name && runOf(each) !== undefined);
}

/** The run that a helper container belongs to. Undefined for any other container. */
export function runOf({ env }: Container): string | undefined {
  return env?.find(({ name }) => name === RUN_VARIABLE)?.value;
}

export function newName(purpose: string): string {
  return `faultline-${purpose}-${randomBytes(3).toString('hex')}`;
}

export interface HelperSpec extends Pick<Container, 'securityContext' | 'targetContainerName'> {
  readonly purpose: string;
  readonly undo: readonly string[];
}

export function helperContainer({ purpose, undo, ...access }: HelperSpec, runId: string, deployment: Deployment = {}) {
  const { helperImage, pull = process.env['FAULTLINE_PULL'] } = deployment;
  return {
    name: newName(purpose),
    image: helperImage ?? helperImageName(),
    imagePullPolicy: helperImage === undefined || pull === 'never' ? 'Never' : 'IfNotPresent',
    command: ['sh', '-c', WARDEN, 'sh'],
    args: undo,
    env: [PATH, { name: RUN_VARIABLE, value: runId }],
    ...access,
  } satisfies Container;
}

/** Adds an ephemeral container to a pod, but never to its successor. `query` can make that a dry run. */
export async function addContainer(kubectl: Kubectl, pod: Pod, container: Container, query = ''): Promise<void> {
  const { name, uid } = pod.metadata;
  for (let attempt = 1, latest = pod; latest.metadata.uid === uid; attempt++) {
    const ephemeralContainers = [...(latest.spec.ephemeralContainers ?? []), container];
    const body = { ...latest, apiVersion: 'v1', kind: 'Pod', spec: { ...latest.spec, ephemeralContainers } };
    try {
      await kubectl.send('replace', `pods/${name}/ephemeralcontainers${query}`, body);
      return;
    } catch (error) {
      if (!isRefused(error, 'Conflict') || attempt === UPDATE_ATTEMPTS) throw error;
    }
    latest = await kubectl.get<Pod>(`pods/${name}`);
  }
}

/** A program in a helper container. */
export interface Program {
  /** The name of that container. */
  readonly container: string;
  readonly child: ChildProcessWithoutNullStreams;
  /** The end of what it and kubectl have written to standard error. */
  readonly complaint: () => string;
}

/** Starts the helper containers of one run, and their programs. */
export class Helpers {
  constructor(
    readonly kubectl: Kubectl,
    readonly watch: PodWatch,
    readonly runId: string,
    readonly deployment: Deployment | undefined,
    /** Ends every wait for a container. */
    readonly signals: readonly AbortSignal[],
  ) {}

  /** Adds a helper to a pod, and runs a program in it. */
  async visit(pod: Pod, spec: HelperSpec, argv: readonly string[]): Promise<Program> {
    const container = helperContainer(spec, this.runId, this.deployment);
    await addContainer(this.kubectl, pod, container);
    return this.enter(pod, container, argv);
  }

  /** Waits for a container to start, and runs a program in it. Throws as soon as it is clear that it will not start. */
  async enter(pod: Pod, container: Container, argv: readonly string[]): Promise<Program> {
    const { name, uid } = pod.metadata;
    const state = () => statusOf(this.watch.pod(name), container.name)?.state;
    const isDecided = (): boolean => {
      const { running, terminated, waiting } = state() ?? {};
      const hasFailed = terminated !== undefined || /Err|Invalid|BackOff|Unavailable/.test(waiting?.reason ?? '');
      return running !== undefined || hasFailed || !isStaying(this.watch.pod(name), uid);
    };
    await this.watch.until(isDecided, START_MS, ...this.signals);
    for (const signal of this.signals) signal.throwIfAborted();
    if (state()?.running === undefined) throw notStarted(this.watch.pod(name), name, container);
    const child = this.kubectl.stream(['exec', '--stdin', name, '-c', container.name, '--', ...UNDER_WARDEN, ...argv]);
    let complaint = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => (complaint = (complaint + text).slice(-2000)));
    return { container: container.name, child, complaint: () => complaint.trim() };
  }
}

function notStarted(pod: Pod | undefined, name: string, container: Container): FaultlineError {
  const why = whyNotRunning(pod, container.name);
  const message = NO_IMAGE.test(why)
    ? `the pod ${name} cannot get the helper image ${container.image} (${why})`
    : `the helper container in the pod ${name} did not start (${why})`;
  const hint =
    NO_IMAGE.test(why) || why.includes('executable') ? GET_HELPER_IMAGE : `See kubectl describe pod ${name}.`;
  return new FaultlineError('no-helper', message, { hint });
}
