/**
 * `--start` with `--compose`. The application reaches each service of the copy through a relay on this machine, which
 * also carries the faults of their link.
 */
import {
  andList,
  knownSecrets,
  type ClusterContext,
  type ClusterParts,
  type Deployment,
  type Endpoint,
  type Instance,
  type Layout,
  type ProvisionRequest,
  type ServiceCommand,
} from '../../src/internal.js';
import { loadProject } from '../docker/compose/choose/source.js';
import { composeProvider } from '../docker/compose/index.js';
import { provisionCopy } from '../docker/compose/start/provision.js';
import { LocalNet } from '../local/relay/net.js';
import { capabilitiesOf } from './capabilities.js';
import { CopyWatch } from './copy-watch.js';
import { doorsOf, withPorts, type Door } from './doors.js';
import { redirect, redirectCommand } from './environment.js';
import { Fence, isEnforced } from './fence/fence.js';
import { describeFence } from './fence/messages.js';
import { runPreparations, startApplication } from './launch.js';
import { APP, APP_NODE, HostNode } from './node.js';
import { describeStart, instanceOfApp, launchOf, portVariable, wishOf, type Wish } from './plan.js';
import { refusal } from './refusal.js';
import { isFree } from './sockets.js';
import { tapDoors } from './taps/copy.js';
import { placedSettings } from './taps/mentions.js';
import { explicitSettings, type Variables } from './variables.js';

/** How the application is led to the copy. The commands and the variables have the placeholders of the doors. */
interface Wiring {
  readonly wish: Wish;
  readonly doors: readonly Door[];
  readonly variables: Variables;
}

export async function layoutWithCopy(
  deployment: Deployment,
  signal: AbortSignal,
  onProgress?: (line: string) => void,
): Promise<Layout> {
  const copy = (await composeProvider.layout?.(forCopy(deployment), signal, onProgress)) as Layout;
  const { wish, doors, variables } = await wiringOf(deployment, signal);
  const app = instanceBesideCopy(deployment);
  const placeholders = doors.map(({ placeholder }) => placeholder);
  const isFenced = isEnforced(deployment);
  if (!isFenced) await refuseUnfencedPreparation(doors, wish);
  const lines = [
    ...describeStart(wish, variables, placeholders),
    `Ports that will lead to the copy: ${placeholders.join(', ')}`,
    ...describeFence(deployment, isFenced),
    ...(app.whyNotStopped === undefined ? [] : [`Never killed: ${APP} (it is in neverKill)`]),
    ...copy.lines,
  ];
  return { ...copy, instances: [app, ...copy.instances], lines, startMs: Math.max(wish.startMs, copy.startMs ?? 0) };
}

export async function provisionWithCopy(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const { deployment = {}, clock, random, needs, nodeCount } = request;
  const wiring = await wiringOf(deployment, request.signal);
  const { doors } = wiring;
  const ofContainers = needs.filter((need) => !need.startsWith('link'));
  const copyRequest = { ...request, deployment: forCopy(deployment), nodeCount: nodeCount - 1, needs: ofContainers };
  // The copy's own proxies are for an application inside it.
  const parts = await provisionCopy({ ...copyRequest, tapsStatements: false }, context);

  const net = new LocalNet(context.names, clock, random.fork('links'));
  context.defer('collect', () => net[Symbol.asyncDispose]());
  const endpoints = await endpointsOf(doors, parts.nodes);
  const settings = placedSettings(wiring.wish.line, wiring.wish.settings, deployment.startEnv);
  const tapped = request.tapsStatements === true ? await tapDoors(endpoints, settings, context) : undefined;
  const { ports, taken } = await openDoors(net, tapped?.endpoints ?? endpoints);
  const node = await HostNode.create(instanceBesideCopy(deployment), request, context);
  const project = { ...wiring.wish, doors };
  const fence = await Fence.open({ node, deployment, project }, context);
  const watch = new CopyWatch({ net, fence, doors, taken, startEnv: deployment.startEnv ?? {} });

  const filled = (text: string): string => withPorts(text, ports);
  const variables = Object.fromEntries(Object.entries(wiring.variables).map(([name, text]) => [name, filled(text)]));
  const wish = { ...wiring.wish, line: filled(wiring.wish.line), prepare: wiring.wish.prepare.map(filled) };
  const launch = await launchOf(wish, variables, fence);
  await fence.guard(() => runPreparations(node, launch, request));
  watch.notePrepared();
  await fence.guard(() => startApplication(node, launch, request));

  const nodes = [node, ...parts.nodes];
  return {
    nodes,
    net,
    isFresh: true,
    copyCheck: watch,
    capabilities: capabilitiesOf(nodes.flatMap(({ instance }) => instance ?? [])),
    warnings: () => [...(parts.warnings?.() ?? []), ...watch.warnings(), ...fence.warnings()],
    ...(tapped && { statements: tapped.statements }),
    ...(parts.jobs && { jobs: parts.jobs }),
  };
}

/** A migration may ignore the variables, and only the kernel could stop it in every language. */
async function refuseUnfencedPreparation(doors: readonly Door[], { prepare }: Wish): Promise<void> {
  const ports = doors.flatMap(({ isDatabase, published }) => (isDatabase ? published : []));
  const areFree = await Promise.all(ports.map(isFree));
  const taken = ports.filter((_, i) => !areFree[i]).map((port) => `localhost:${port}`);
  if (taken.length === 0 || prepare.length === 0) return;
  throw refusal(
    `--start: a server of yours is running at ${andList(taken)}, and faultline cannot keep prepare from writing ` +
      'there, because the test file exports needsPrivileges',
    'Nothing has been started. Stop that server, as with docker compose stop, and its port will lead to the copy.',
  );
}

/** Leaves out what only concerns the application. */
export function forCopy(deployment: Deployment): Deployment {
  const { service = [], port: _port, neverKill = [], prepare = [], command = [], ...rest } = deployment;
  const isForService = (one: ServiceCommand): boolean => one.service !== undefined;
  return {
    ...rest,
    neverKill: neverKill.filter((name) => name !== APP && !service.includes(name)),
    prepare: prepare.filter(isForService),
    command: command.filter(isForService),
  };
}

function instanceBesideCopy(deployment: Deployment): Instance {
  const instance = { ...instanceOfApp(deployment), tier: APP };
  return instance.whyNotStopped === undefined ? { ...instance, isStateless: true } : instance;
}

/** Throws a usage error if the application would get the address of a database that is not in the copy. */
async function wiringOf(deployment: Deployment, signal: AbortSignal): Promise<Wiring> {
  const wish = await wishOf(deployment);
  const source = await loadProject(forCopy(deployment), signal);
  const doors = doorsOf(source);
  const variables = redirect(wish.settings, doors, deployment.startEnv);
  knownSecrets().addPrograms([{ env: variables, commands: [] }]);
  const inherited = [...wish.settings, ...explicitSettings(deployment.startEnv)];
  const line = redirectCommand(wish.line, '--start', doors, inherited);
  const prepare = wish.prepare.map((command) => redirectCommand(command, 'prepare', doors, inherited));
  return { wish: { ...wish, line, prepare }, doors, variables: { ...portVariable(wish), ...variables } };
}

async function endpointsOf(doors: readonly Door[], nodes: ClusterParts['nodes']): Promise<Map<Door, Endpoint>> {
  const endpoints = new Map<Door, Endpoint>();
  for (const door of doors) {
    const instance = nodes.find(({ name }) => name === door.node)?.instance;
    endpoints.set(door, (await instance?.endpointAt?.(door.port)) as Endpoint);
  }
  return endpoints;
}

/** A relay takes the published port if that is free, so that an address in the code leads to the copy as well. */
async function openDoors(net: LocalNet, endpoints: ReadonlyMap<Door, Endpoint>) {
  const ports = new Map<Door, number>();
  const taken: number[] = [];
  for (const [door, endpoint] of endpoints) {
    const { node, placeholder, published } = door;
    const areFree = await Promise.all(published.map(isFree));
    const usual = published.find((_, k) => areFree[k]);
    taken.push(...published.filter((_, k) => !areFree[k]));
    await net.open(APP_NODE, node, placeholder, endpoint, usual);
    ports.set(door, net.way(APP_NODE, node, placeholder).port);
  }
  return { ports, taken };
}
