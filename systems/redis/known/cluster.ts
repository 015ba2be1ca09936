import { labelOf, plural, SeparateServers, type DatabaseFacts, type Node } from '../../../src/internal.js';
import { isContainer, refusal, unrelated } from '../../deployed.js';
import { CLUSTER_POWER_RISK, powerRisk } from '../power.js';
import { introduction } from './compatible.js';
import { requireRoom } from './eviction.js';
import { ask, configOf, look, modeOf, type Seen } from './servers.js';
import { persistenceOf, portsOf, productSetting, risksOf, syncsWrites, type Settings } from './settings.js';
import { hasSlots, isAbsent, replaceable, SLOTS, viewsAt, type Member, type View } from './slots.js';

const DEFAULT_TIMEOUT_MS = 15_000;
/** A member joins as a primary without slots. One that has just started is probably about to become a replica. */
const JOINING_S = 40;

/** Reads the settings of a Redis Cluster. Some members suffice, so that a project can be split into its clusters. */
export async function inspectCluster(seen: readonly Seen[], signal: AbortSignal): Promise<DatabaseFacts> {
  const nodes = seen.map(({ node }) => node);
  const stranger = seen.find((server) => modeOf(server) !== 'cluster');
  if (stranger !== undefined) throw unrelated(nodes, `${labelOf(stranger.node)} is not in cluster mode`);
  const views = await viewsAt(nodes, signal);
  const members = await agreedMembers(views, signal);
  const serversWith = (matches: (self: Member) => boolean): readonly Seen[] =>
    seen.filter((server) => views.some(({ node, self }) => node === server.node && matches(self)));
  for (const server of serversWith(hasNoRole)) requireNotJoining(server);

  const failover = replaceable(members).length > 0;
  // Without failover, a replica that has lost its data gets it back from its primary.
  const keepers = failover ? seen : serversWith(hasSlots);
  for (const { node, info } of keepers) {
    if (!isContainer(node)) requireRoom(node, info);
  }
  const configs = await Promise.all(keepers.map((server) => persistenceOf(server, signal)));
  const [risk] = configs.flatMap((config) => powerRisk(config) ?? []);
  const timeouts = await Promise.all(nodes.map((node) => timeoutAt(node, signal)));
  const timeoutMs = Math.max(...timeouts.map((ms) => ms ?? DEFAULT_TIMEOUT_MS));
  const { info } = seen[0] as Seen;
  const settings: Settings = {
    ...productSetting(info),
    ports: portsOf(seen),
    sentinels: [],
    cluster: { timeoutMs, replicas: replicasAmong(members), shards: members.filter(hasSlots).length },
    failover,
    appendOnly: keepers.every(({ info }) => info.get('aof_enabled') === '1'),
    syncsWrites: syncsWrites(configs),
    survivesPower: risk ?? CLUSTER_POWER_RISK,
  };

  const failoverText = `a failover (${timeouts.includes(undefined) ? 'presumably ' : ''}after ${timeoutMs / 1000} s)`;
  const risks = risksOf(info, configs, failover ? failoverText : undefined);
  return { summary: introduction(info, shapeOf(members, failover), risks), settings };
}

function hasNoRole(member: Member): boolean {
  return member.follows === undefined && !hasSlots(member);
}

function requireNotJoining({ node, info }: Seen): void {
  const hasJustStarted = isContainer(node) && Number(info.get('uptime_in_seconds')) < JOINING_S;
  if (hasJustStarted) throw new Error(`${labelOf(node)} has just started, and has neither slots nor a primary`);
}

function shapeOf(members: readonly Member[], failover: boolean): string {
  const shards = `a cluster of ${plural(members.filter(hasSlots).length, 'shard')}`;
  const replicas = replicasAmong(members);
  if (replicas === 0) return `${shards}, no replicas`;
  return `${shards}, ${plural(replicas, 'asynchronous replica')}${failover ? '' : ', no automatic failover'}`;
}

async function timeoutAt(node: Node, signal: AbortSignal): Promise<number | undefined> {
  const [value] = (await configOf(node, ['cluster-node-timeout'], signal)).values();
  return value === undefined ? undefined : Number(value);
}

/** Rejects until the nodes agree on their roles, suspect no one, and every replica has its primary's data. */
export async function requireWhole(nodes: readonly Node[], replicas: number, signal: AbortSignal): Promise<void> {
  const views = await viewsAt(nodes, signal);
  const members = await agreedMembers(views, signal);
  const missing = members.filter(({ id }) => !views.some(({ self }) => self.id === id));
  if (missing.length > 0)
    throw refusal(
      `the cluster has ${members.length} members, and the test lacks ${missing.map(({ address }) => address).join()}`,
      'List every member, with --service or --at. faultline connects only to the nodes that it is given.',
    );
  if (replicasAmong(members) < replicas)
    throw new Error(`only ${replicasAmong(members)} of ${plural(replicas, 'replica')} have joined`);
  for (const { node, info } of await look(nodes, signal))
    if (info.get('master_link_status') === 'down') throw new Error(`${labelOf(node)} is not in sync with its primary`);
}

/** Returns the living members. Throws unless the nodes belong to one cluster that is up, and see each other alike. */
async function agreedMembers(views: readonly View[], signal: AbortSignal): Promise<readonly Member[]> {
  for (const view of views) {
    requireAgreement(view, views);
    await requireUp(view.node, signal);
  }
  const members = (views[0]?.members ?? []).filter((member) => !isAbsent(member));
  if (!members.some(hasSlots)) throw new Error('no primary has a slot');
  return members.map((member) => views.find(({ self }) => self.id === member.id)?.self ?? member);
}

/** Throws unless one node reaches every other, and knows the role that each claims for itself. */
function requireAgreement({ node, members }: View, views: readonly View[]): void {
  const name = labelOf(node);
  if (members.length === 1 && !members.some(hasSlots)) {
    throw new SeparateServers(
      `the nodes do not form one cluster: ${name} has neither slots nor peers`,
      'Join them with redis-cli --cluster create. With --compose, a service of the project must run that command.',
    );
  }
  const nodes = views.map((view) => view.node);
  for (const { node: other, self } of views) {
    const known = members.find(({ id }) => id === self.id);
    if (known === undefined) throw unrelated(nodes, `${name} does not know ${labelOf(other)}`);
    if (isAbsent(known)) throw new Error(`${name} cannot reach ${labelOf(other)} at ${known.address}`);
    const knowsRole = known.follows === self.follows && hasSlots(known) === hasSlots(self);
    if (!knowsRole) throw new Error(`${name} has not learned the role of ${labelOf(other)}`);
  }
}

async function requireUp(node: Node, signal: AbortSignal): Promise<void> {
  const state = await ask(node, ['CLUSTER', 'INFO'], signal);
  if (typeof state !== 'string' || state.includes('cluster_state:ok')) return;
  const served = /cluster_slots_ok:(\d+)/.exec(state)?.[1] ?? 0;
  throw new Error(`${labelOf(node)} says that the cluster is down, with a primary for ${served} of ${SLOTS} slots`);
}

function replicasAmong(members: readonly Member[]): number {
  return members.filter(({ follows }) => follows !== undefined).length;
}
