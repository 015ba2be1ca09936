/** Finds out which faults the permissions, the namespace's policy and the pods allow. It changes nothing. */
import { isIPv4 } from 'node:net';
import {
  andList,
  type Capability,
  type ClusterCapability,
  type Deployment,
  type HostFact,
  type HostReport,
  type Support,
} from '../../src/internal.js';
import { stoppable } from '../shared/choose/tmpfs.js';
import { linkCapabilities, type LinkMeans } from '../shared/links/means.js';
import { addContainer, asRoot, asUser, helperContainer, NOBODY } from './helper/containers.js';
import { Refused } from './kubectl.js';
import type { SecurityContext } from './objects.js';
import { missingRights, type Purpose } from './rights.js';
import type { Selection, Target } from './selection.js';
import { tunnelPod } from './tunnel.js';

export const LINK_ACCESS = asRoot('NET_ADMIN', 'NET_RAW');
/** DAC_OVERRIDE gives access to the /proc files of a program that runs as another user. */
export const TRACER_ACCESS = asRoot('SYS_PTRACE', 'DAC_OVERRIDE');

const DRY_RUN = '?dryRun=All';
const GET_ROLE = 'Ask for the Role that faultline doctor prints with the same --kube.';
const POD_SECURITY = /violates PodSecurity "(\w+)/;
const USE_A_COPY = 'Test a private copy with --compose.';
const KEEP_THE_DATA = "Keep that pod's data on a persistent volume, or leave the pod out of --kube.";
const MAKE_ROOM = "Raise the container's memory limit. In a Bitnami chart, that is resources or resourcesPreset.";

export interface Survey extends HostReport {
  readonly means: LinkMeans;
  /** Whether a helper may trace the programs as root. Otherwise it must run as their user. */
  readonly tracesAsRoot: boolean;
  readonly mayLock: boolean;
  /** The faults that no pod gets, apart from those in `sparingLines`, with the reasons, as lines. */
  readonly forbidden: readonly string[];
}

type Obstacle = Extract<Support, { ok: false }>;

const no = (why: string, remedy?: string): Obstacle => ({ ok: false, why, ...(remedy !== undefined && { remedy }) });
const unless = (obstacle: Obstacle | undefined, by: string): Support => obstacle ?? { ok: true, by };

export async function survey(selection: Selection, deployment?: Deployment): Promise<Survey> {
  const { kubectl, targets } = selection;
  const [{ pod }] = targets as [Target];
  const missing = await missingRights(kubectl);
  const lacks = (...purposes: readonly Purpose[]): Obstacle | undefined => {
    const rights = purposes.flatMap((purpose) => missing.get(purpose) ?? []);
    return rights.length === 0 ? undefined : no(`you may not ${rights.join(', ')}`, GET_ROLE);
  };
  const noRoom = firstOf(targets, (each) => each.whyNoHelpers, MAKE_ROOM);
  const needsPeers = targets.length > 1 ? firstOf(targets, (each) => each.whyNotCutOff, KEEP_THE_DATA) : undefined;
  const mustAnswer = firstOf(targets, (each) => each.whyNotPaused, KEEP_THE_DATA);
  const tryHelper = async (securityContext: SecurityContext): Promise<Obstacle | undefined> => {
    const container = helperContainer({ purpose: 'trial', undo: [], securityContext }, 'trial', deployment);
    return lacks('lock', 'helpers') ?? noRoom ?? whyRefused(addContainer(kubectl, pod, container, DRY_RUN));
  };
  const [tunnel, links, rootTracing] = await Promise.all([
    lacks('clients') ?? whyRefused(kubectl.send('create', `pods${DRY_RUN}`, tunnelPod(pod, 'trial', deployment))),
    firstOf(targets, whyNoRules) ?? needsPeers ?? tryHelper(LINK_ACCESS),
    tryHelper(TRACER_ACCESS),
  ]);
  const tracing = firstOf(targets, whyNoTracer) ?? (rootTracing && (await tryHelper(asUser(NOBODY, NOBODY))));
  const killing = ifNoneStops(targets, (each) => each.whyNotKilled) ?? needsPeers;
  const deleting = lacks('lock') ?? ifNoneStops(targets, (each) => each.whyNotDeleted) ?? needsPeers;
  const means = meansUnless(links);
  const capabilities = new Map<ClusterCapability, Support>([
    ['addresses', { ok: true, by: 'a pod for each node' }],
    ...linkCapabilities(means),
    ['pause', unless(tracing ?? mustAnswer, 'ptrace')],
    ['kill', unless(tracing ?? killing, 'ptrace')],
    ['clock', unless(tracing, 'vDSO')],
    ['terminate', deleting ?? { ok: true, by: 'deleting the pod', evicts: lacks('eviction') ?? true }],
    ...IMPOSSIBLE.map(
      (capability) => [capability, no("faultline leaves a pod's disks and memory alone", USE_A_COPY)] as const,
    ),
  ]);
  const access = { tracesAsRoot: rootTracing === undefined, mayLock: !missing.has('lock') };
  const forbidden = skippedLines({
    'link faults': links,
    'pauses, kills or clock faults': tracing,
    pauses: tracing === undefined ? mustAnswer : undefined,
    deletions: lacks('lock'),
    evictions: lacks('lock', 'eviction'),
  });
  return { provider: 'kube', facts: [clientsFact(tunnel)], capabilities, means, forbidden, ...access };
}

const IMPOSSIBLE: readonly Capability[] = ['out-of-memory', 'disk-damage', 'full-disk', 'slow-disk', 'power-loss'];

function skippedLines(obstacles: Readonly<Record<string, Obstacle | undefined>>): readonly string[] {
  return Object.entries(obstacles).flatMap(([faults, obstacle]) => (obstacle ? `No ${faults}: ${obstacle.why}` : []));
}

function clientsFact(obstacle: Obstacle | undefined): HostFact {
  const what = "the clients' pod";
  if (obstacle === undefined) return { what, ok: true, detail: 'it can be created' };
  return { what, ok: false, detail: obstacle.why, ...(obstacle.remedy !== undefined && { remedy: obstacle.remedy }) };
}

/** Only the agent can find out whether the kernel of its machine has queues. */
function meansUnless(obstacle: Obstacle | undefined): LinkMeans {
  return {
    nft: unless(obstacle, 'nftables'),
    packets: unless(obstacle, 'nfqueue'),
    rawSockets: unless(obstacle, 'raw sockets'),
    duplicate: obstacle ?? no('duplicates would not end by themselves if the helper died', USE_A_COPY),
  };
}

async function whyRefused(request: Promise<unknown>): Promise<Obstacle | undefined> {
  try {
    await request;
    return undefined;
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const level = POD_SECURITY.exec(error.message)?.[1];
    if (level === undefined) return no(`the cluster refuses the helper: ${error.message}`);
    return no(
      `the namespace enforces the Pod Security level ${level}`,
      'Test in a namespace with the label pod-security.kubernetes.io/enforce=privileged.',
    );
  }
}

type Why = (target: Target) => string | undefined;

function firstOf(targets: readonly Target[], why: Why, remedy?: string): Obstacle | undefined {
  const target = targets.find(why);
  return target && no(`${target.label} ${why(target)}`, remedy);
}

/** The obstacle to a way of stopping pods, if each pod is spared it, either by itself or together with its tier. */
function ifNoneStops(targets: readonly Target[], why: Why): Obstacle | undefined {
  const instances = targets.map(withSparing);
  if (!stoppable(instances).every(why)) return undefined;
  return firstOf(targets, why) ?? no(instances.map(({ whyNotStopped }) => whyNotStopped).find(Boolean) ?? '');
}

function whyNoRules({ pod }: Target): string | undefined {
  if (pod.spec.hostNetwork === true) return "is in its machine's network, where rules would affect other pods";
  return isIPv4(pod.status.podIP ?? '') ? undefined : 'has no IPv4 address';
}

function whyNoTracer({ pod }: Target): string | undefined {
  return pod.spec.hostPID === true ? 'shares the processes of its machine' : undefined;
}

/** The instance of a node. Faults that end a program spare its whole tier if that would destroy its data. */
export function withSparing(target: Target): Target {
  const { label, whyNotKilled } = target;
  return whyNotKilled === undefined ? target : { ...target, whyNotStopped: `${label} ${whyNotKilled}` };
}

/** Says which pods are spared which faults, and why. */
export function sparingLines(targets: readonly Target[]): readonly string[] {
  const line = (faults: string, why: Why): readonly string[] => {
    const spared = targets.filter(why).map(({ label }) => label);
    return spared.length === 0 ? [] : [`No ${faults} for ${andList(spared, 8)}: ${firstOf(targets, why)?.why}`];
  };
  const haveSameReasons = targets.every(({ whyNotKilled, whyNotDeleted }) => whyNotKilled === whyNotDeleted);
  if (haveSameReasons) return line('kills, deletions or evictions', ({ whyNotKilled }) => whyNotKilled);
  return [
    ...line('kills', ({ whyNotKilled }) => whyNotKilled),
    ...line('deletions or evictions', ({ whyNotDeleted }) => whyNotDeleted),
  ];
}
