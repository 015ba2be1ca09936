/** Fixed answers for the questions that planning asks of a machine. */
import { capabilitiesOf as besideStart } from '../../clusters/host/capabilities.js';
import { CLUSTER_CAPABILITIES } from '../../src/control/capability.js';
import type {
  ClusterCapability,
  Deployment,
  HostReport,
  Instance,
  Layout,
  LinkMode,
  Support,
} from '../../src/internal.js';
import { PROJECTS, type Project } from './projects.js';

type Capabilities = HostReport['capabilities'];

const YES = { ok: true, by: 'this host' } as const;
const NO = { ok: false, why: 'this host cannot', remedy: 'Use another host.' } as const;
const OF_SYSTEMS = ['membership', 'transfer'];
const OF_HOSTS = Object.keys(CLUSTER_CAPABILITIES).filter((name) => !OF_SYSTEMS.includes(name));
const OF_DISKS = ['disk-damage', 'full-disk', 'slow-disk', 'power-loss'] as const;
const OF_PACKETS = ['link-loss', 'link-duplicate', 'link-reorder', 'addresses', 'full-disk', 'power-loss'] as const;

/** What the built-in provider of this name reports on a well-equipped machine. */
export function reportOn(
  nodes: string,
  { links, deployment = {} }: { readonly links?: LinkMode; readonly deployment?: Deployment },
  project: Project,
): Omit<HostReport, 'provider'> {
  if (nodes === 'local') {
    const capabilities = allBut('out-of-memory', ...(links === 'packets' ? [] : OF_PACKETS));
    return { facts: [], capabilities, offersClockFile: true };
  }
  if (deployment.start !== undefined)
    return { facts: [], capabilities: besideStart(layoutOf(deployment, project).instances) };
  return { facts: [], capabilities: capabilitiesOf(nodes) };
}

function capabilitiesOf(nodes: string): Capabilities {
  if (nodes === 'at') return new Map([['power-loss', NO]]);
  if (nodes === 'ssh') return allBut('out-of-memory', 'full-disk');
  if (nodes === 'attach') return allBut(...OF_DISKS);
  if (nodes === 'kube') return allBut(...OF_DISKS, 'out-of-memory').set('terminate', { ...YES, evicts: true });
  return allBut();
}

function allBut(...lacking: readonly ClusterCapability[]): Map<ClusterCapability, Support> {
  return new Map<ClusterCapability, Support>([
    ...OF_HOSTS.map((name) => [name as ClusterCapability, YES] as const),
    ['links', { ...YES, holds: true }],
    ['link-delay', { ...YES, hitsMessages: true }],
    ...lacking.map((name) => [name, NO] as const),
  ]);
}

/** The nodes that a provider would choose. */
export function layoutOf(deployment: Deployment, project: Project): Layout {
  return { name: project, instances: instancesOf(deployment, project), lines: [] };
}

function instancesOf({ at, compose, start }: Deployment, project: Project): readonly Instance[] {
  if (start === undefined)
    return at?.map((address) => ({ service: address, label: address, hasClients: true })) ?? PROJECTS[project];
  const app = { service: 'app', label: 'app', hasClients: true };
  if (compose === undefined) return [app];
  const services = PROJECTS[project].filter(({ isStateless }) => isStateless !== true);
  return [{ ...app, tier: 'app', isStateless: true }, ...services];
}
