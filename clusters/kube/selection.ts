/** Finds the pods that `--kube` names, and chooses the nodes among them in the same way as among containers. */
import { andList, groupBy, type Deployment, type Instance } from '../../src/internal.js';
import { chooseApplication } from '../shared/choose/application/choose.js';
import { asApplication } from '../shared/choose/application/parts.js';
import { withHints } from '../shared/choose/candidate.js';
import { explainServices } from '../shared/choose/explain.js';
import type { ServiceFacts } from '../shared/choose/facts.js';
import { classifyServices, type Classified, type Group } from '../shared/choose/kinds.js';
import { hintsFor } from '../shared/choose/last-resort.js';
import { Mentions } from '../shared/choose/mentions.js';
import { chooseNodes, type NodeService } from '../shared/choose/nodes.js';
import { fragilityOf, type Fragility, type Namespace, type Occupant } from './data/fragility.js';
import { writableMounts } from './data/volumes.js';
import { isOurs } from './helper/containers.js';
import { isRefused, Kubectl, refusal } from './kubectl.js';
import { whyNoRoom } from './memory.js';
import { controllerOf, hasRandomName, isStaying, runningId, sidecarsOf, whyNotRunning } from './objects.js';
import type { Container, List, Metadata, Pod } from './objects.js';
import { Owners } from './owners.js';
import { Settings } from './settings.js';

/** A pod that becomes a node. */
interface Chosen extends Instance, Pick<NodeService, 'port'> {
  readonly pod: Pod;
  /** The container whose program gets the faults. */
  readonly container: Container;
}

interface Limits extends Fragility {
  /** Set if it has too little memory to share with helpers. The reason follows its name. */
  readonly whyNoHelpers: string | undefined;
}

export type Target = Chosen & Limits;

export interface Selection {
  readonly kubectl: Kubectl;
  /** All selected pods, including those that are no nodes. */
  readonly pods: readonly Pod[];
  readonly settings: Settings;
  readonly targets: readonly Target[];
  readonly lines: readonly string[];
  readonly details: readonly string[];
}

const NAMESPACE = /^[a-z\d][a-z\d-]*$/;
const NAME = /^[a-z\d][a-z\d.-]*$/;
const FORMS = 'Write NAMESPACE/NAME for a StatefulSet, such as db/etcd, or a label selector, such as db/app=etcd.';
const NO_LOOK = 'has not been examined';
const UNEXAMINED: Limits = {
  whyNotKilled: NO_LOOK,
  whyNotDeleted: NO_LOOK,
  whyNotPaused: NO_LOOK,
  whyNotCutOff: NO_LOOK,
  whyNoHelpers: NO_LOOK,
};

/** Splits `NAMESPACE/NAME`. The second part may be empty. Throws a usage error if the first is no namespace. */
export function parseKube(kube: string): readonly [namespace: string, what: string] {
  const [namespace = '', what = ''] = kube.split(/\/(.*)/s).map((part) => part.trim());
  if (!NAMESPACE.test(namespace)) throw refusal(`--kube ${kube} does not begin with a namespace`, FORMS);
  return [namespace, what];
}

/** Changes nothing. Throws a usage error if the pods cannot be tested. Only faults need a look into the pods. */
export async function select(
  { kube = '', server, ...choice }: Deployment = {},
  { forFaults = true } = {},
): Promise<Selection> {
  const [namespace, what] = parseKube(kube);
  if (what === '') throw refusal(`--kube ${kube} names no pods`, FORMS);
  const kubectl = await Kubectl.current(namespace);
  if (server !== undefined && server !== kubectl.identity)
    throw refusal(
      `this run was made for the server ${server}, but kubectl now uses ${kubectl.identity}`,
      'Choose the right context with kubectl config use-context, or start a new run with faultline test.',
    );
  const pods = await podsNamed(kubectl, what);
  const settings = await Settings.read(kubectl, pods);
  const groups = groupBy(pods, serviceOf);
  const described = [...groups].flatMap(([name, replicas]) => describe(name, replicas, settings, choice) ?? []);
  const facts = described.map((each) => each.facts);
  const classified = classifyServices(facts, hintsFor(facts, choice));
  const services = choice.isApplication === true ? asApplication(classified) : classified;
  // As with the user's own containers, no guess may add nodes that the user would not expect.
  const { nodes, lines } =
    choice.isApplication === true
      ? chooseApplication(services, new Mentions(services), choice)
      : chooseNodes(services, { ...choice, attach: kube });
  const chosen = nodes.flatMap((node) => {
    const container = described.find((each) => each.facts.name === node.service)?.container;
    return podsOf(node, groups.get(node.service) ?? [], container);
  });
  chosen.forEach(refuseUnwell);
  const owners = await Owners.read(kubectl);
  const claims = forFaults ? await claimsIn(kubectl) : [];
  const surroundings = { kubectl, owners, claims, settings, services, databases: choice.databases };
  const targets = await Promise.all(
    chosen.map(async (each): Promise<Target> => {
      const operator = owners.operatorOf(each.pod);
      const limits = forFaults ? await limitsOf(each, surroundings) : UNEXAMINED;
      return { ...each, ...limits, ...(operator !== undefined && { operator }) };
    }),
  );
  return { kubectl, pods, settings, targets, lines, details: explainServices(services, nodes, () => 'not a node') };
}

async function podsNamed(kubectl: Kubectl, what: string): Promise<readonly Pod[]> {
  const where = `the namespace ${kubectl.namespace} of ${kubectl.place}`;
  const isName = NAME.test(what);
  const query = isName ? '' : `?labelSelector=${encodeURIComponent(what)}`;
  const { items } = await kubectl.get<List<Pod>>(`pods${query}`).catch((error: unknown) => {
    if (isRefused(error, 'BadRequest')) throw refusal(`--kube: ${error.message}`, FORMS);
    if (!isRefused(error, 'Forbidden')) throw error;
    const hint =
      'Check the context and the namespace. To see the Role that is needed, run faultline doctor with this --kube.';
    throw refusal(`you may not list the pods in ${where}`, hint);
  });
  const servers = items.filter((pod) => !isOurs(pod) && !isFinished(pod) && controllerOf(pod)?.kind !== 'Job');
  const pods = isName ? servers.filter((pod) => serviceOf(pod) === what) : servers;
  if (pods.length > 0)
    return pods.sort((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }));
  const others = [...new Set(servers.map(serviceOf))];
  throw refusal(
    `no pod ${isName ? 'belongs to' : 'matches'} ${what} in ${where}`,
    others.length > 0
      ? `The pods there belong to ${andList(others, 8)}.`
      : 'Check the namespace, and choose the right context with kubectl config use-context.',
  );
}

function isFinished({ status }: Pod): boolean {
  return status.phase === 'Succeeded' || status.phase === 'Failed';
}

/** The name of a pod's StatefulSet, Deployment or custom resource, or else its own. */
function serviceOf(pod: Pod): string {
  const { name, labels = {} } = pod.metadata;
  return controllerOf(pod)?.name.replace(`-${labels['pod-template-hash']}`, '') ?? name;
}

/** Describes a service by its main container: the one that runs a database, or else the one that kubectl would use. */
function describe(name: string, replicas: readonly Pod[], settings: Settings, { databases }: Deployment) {
  const [pod] = replicas as [Pod];
  const usual = pod.metadata.annotations?.['kubectl.kubernetes.io/default-container'];
  const candidates = pod.spec.containers
    .toSorted((a, b) => Number(b.name === usual) - Number(a.name === usual))
    .map((container) => ({ container: container.name, facts: factsOf(name, replicas, container, settings) }));
  const isDatabase = ({ facts }: (typeof candidates)[number]): boolean => {
    const { database, isAccessory } = withHints(facts, databases);
    return database !== undefined && !isAccessory;
  };
  return candidates.find(isDatabase) ?? candidates[0];
}

function factsOf(name: string, replicas: readonly Pod[], container: Container, settings: Settings): ServiceFacts {
  const [pod] = replicas as [Pod];
  const mounts = writableMounts(pod, container);
  return {
    name,
    aliases: replicas.flatMap(hostNamesOf),
    image: container.image,
    replicas: replicas.length,
    argv: settings.argvOf(pod, container),
    env: settings.envOf(pod, container),
    files: settings.filesOf(pod, container),
    hasUnreadFiles: false,
    hasVolume: mounts.some(({ isTmpfs }) => !isTmpfs),
    published: [],
    exposed: tcpPortsOf(container),
    hasHealthCheck: container.readinessProbe !== undefined,
    isJob: false,
    storage: { mounts, imageVolumes: [], workingDir: container.workingDir },
  };
}

export function tcpPortsOf({ ports = [] }: Container): readonly number[] {
  return ports.filter(({ protocol = 'TCP' }) => protocol === 'TCP').map(({ containerPort }) => containerPort);
}

/** `db-0`, and with a headless Service `db-0.db`, `db-0.db.shop` and so on. */
export function hostNamesOf({ metadata, spec }: Pod): readonly string[] {
  const { hostname = metadata.name, subdomain } = spec;
  if (subdomain === undefined) return [hostname];
  const parts = [hostname, subdomain, metadata.namespace, 'svc', 'cluster.local'];
  return parts.map((_, i) => parts.slice(0, i + 1).join('.'));
}

function podsOf(node: NodeService, replicas: readonly Pod[], container?: string): Chosen[] {
  // A tmpfs of a container stands for an emptyDir here, about which the fragility says more.
  const { dataOnTmpfs: _data, tmpfs: _tmpfs, ...instance } = node;
  return replicas.map((pod, i) => ({
    ...instance,
    label: hasRandomName(pod) ? `${node.service}-${i + 1}` : pod.metadata.name,
    pod,
    container: pod.spec.containers.find(({ name }) => name === container) ?? (pod.spec.containers[0] as Container),
  }));
}

async function claimsIn(kubectl: Kubectl): Promise<readonly Metadata[]> {
  const claims = await kubectl.listIfAllowed<{ readonly metadata: Metadata }>('persistentvolumeclaims');
  return claims.map(({ metadata }) => metadata);
}

interface Surroundings extends Namespace {
  readonly settings: Settings;
  readonly services: Group;
  readonly databases: Deployment['databases'];
}

/** Looks into a pod to see which faults it can bear. */
async function limitsOf(chosen: Chosen, surroundings: Surroundings): Promise<Limits> {
  const { pod, container } = chosen;
  const { kubectl, settings, services } = surroundings;
  const service = services.find(({ name }) => name === chosen.service) as Classified;
  // The settings may differ from one replica to the next.
  const program = { ...service, ...factsOf(service.name, [pod], container, settings) };
  const isStateless = !service.hasVolume && (chosen.isStateless === true || isInterchangeable(pod, service, services));
  const sidecars = sidecarsOf(pod, container).map((sidecar) => asSidecar(pod, sidecar, surroundings));
  const [fragility, whyNoHelpers] = await Promise.all([
    fragilityOf(pod, { container, program, isStateless }, sidecars, surroundings),
    whyNoRoom(kubectl, chosen),
  ]);
  return { ...fragility, whyNoHelpers };
}

/** The pods of a Deployment are interchangeable by convention, but the data must be somewhere. */
function isInterchangeable(pod: Pod, service: Classified, all: Group): boolean {
  const hasStore = all.some((other) => other !== service && (other.hasVolume || other.database !== undefined));
  return controllerOf(pod)?.kind === 'ReplicaSet' && service.database === undefined && hasStore;
}

function asSidecar(pod: Pod, container: Container, { settings, databases }: Surroundings): Occupant {
  const program = withHints(factsOf(container.name, [pod], container, settings), databases);
  // A script often borrows the image of a database.
  const startsServer = program.runsDatabase || container.command === undefined;
  const isDatabase = program.database !== undefined && program.watches === undefined && startsServer;
  return { container, program, isStateless: !isDatabase };
}

function refuseUnwell({ pod, container }: Chosen): void {
  if (isStaying(pod, pod.metadata.uid) && runningId(pod, container.name) !== undefined) return;
  throw refusal(
    `${pod.metadata.name} is not running (${whyNotRunning(pod, container.name)})`,
    'Nothing was changed. Try again when kubectl get pods shows that every node is running.',
  );
}
