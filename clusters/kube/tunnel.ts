/** Carries the clients' connections through a pod of faultline's own. `kubectl port-forward` would end with a kill. */
import { once } from 'node:events';
import { FaultlineError, realClock, type ClusterContext, type Deployment } from '../../src/internal.js';
import { forwardThrough, type Forward } from '../shared/tunnel/forward.js';
import { Multiplexer } from '../shared/tunnel/multiplexer.js';
import { asUser, helperContainer, NOBODY, OUR_LABEL, type Helpers } from './helper/containers.js';
import { buildHash, GET_HELPER_IMAGE } from './helper/image.js';
import type { Container, Pod } from './objects.js';

const PROGRAM = 'node /opt/faultline/pod-processes.js --check-build "$0" && exec node /opt/faultline/tunnel.js';
/** A namespace with a quota refuses a pod without these. */
const RESOURCES = { requests: { cpu: '100m', memory: '128Mi' }, limits: { cpu: '1', memory: '512Mi' } };
const CREATION_MS = 30_000;
const CONNECTION_MS = 60_000;

export interface Tunnel {
  readonly forward: Forward;
  /** The address from which the nodes get the clients' connections. */
  readonly address: string;
}

/** The manifest of the tunnel's pod. It pulls its image with the credentials of a node. */
export function tunnelPod(node: Pod, runId: string, deployment?: Deployment) {
  const spec = { purpose: 'tunnel', undo: ['true'], securityContext: asUser(NOBODY, NOBODY) };
  const container = { ...helperContainer(spec, runId, deployment), resources: RESOURCES };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: container.name, labels: OUR_LABEL },
    spec: {
      containers: [container],
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      imagePullSecrets: node.spec.imagePullSecrets,
    },
  };
}

export async function openTunnel(helpers: Helpers, node: Pod, { defer, onLost }: ClusterContext): Promise<Tunnel> {
  const { kubectl, watch, runId, deployment } = helpers;
  const manifest = tunnelPod(node, runId, deployment);
  const container = manifest.spec.containers[0] as Container;
  const { name } = manifest.metadata;
  const pod = await kubectl.send<Pod>('create', 'pods', manifest);
  defer('remove', async () => void (await kubectl.send('delete', `pods/${name}`, { gracePeriodSeconds: 0 })));
  await watch.until(() => watch.pod(name) !== undefined, CREATION_MS);
  const { child, complaint } = await helpers.enter(pod, container, ['sh', '-c', PROGRAM, buildHash()]);
  defer('release', () => void child.stdin.end());
  const multiplexer = new Multiplexer(child.stdout, child.stdin, 'near');
  const signal = realClock().within(CONNECTION_MS, ...helpers.signals);
  const isReady = await Promise.race([
    once(child.stdout, 'data', { signal }).then(() => true),
    once(child, 'close').then(() => false),
  ]).catch((cause: unknown) => {
    child.kill();
    throw new FaultlineError('no-helper', `kubectl exec did not reach the pod ${name}`, { cause });
  });
  if (!isReady)
    throw new FaultlineError('no-helper', `the helper image ${container.image} is unusable: ${causeIn(complaint())}`, {
      hint: GET_HELPER_IMAGE,
    });
  const onEnd = (): void =>
    onLost(new FaultlineError('relay-gone', `the tunnel ${name} has closed, so the run is void`));
  child.on('close', onEnd);
  defer('collect', () => void child.off('close', onEnd));
  await watch.until(() => watch.pod(name)?.status.podIP !== undefined, CREATION_MS);
  return { forward: forwardThrough(multiplexer, defer), address: watch.pod(name)?.status.podIP ?? '' };
}

/** Skips kubectl's remark on the exit code, and the lines around an error of Node.js. */
function causeIn(complaint: string): string {
  return /^Error: .*/m.exec(complaint)?.[0] ?? complaint.split('\n')[0] ?? '';
}
