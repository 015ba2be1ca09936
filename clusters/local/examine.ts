import { cpus, totalmem } from 'node:os';
import type { ClusterCapability, HostFact, HostReport, LinkMode, Support } from '../../src/internal.js';
import { clockSupport } from '../shared/clocks/node-clock.js';
import { tracerSupport } from '../shared/disks/tracer.js';
import { clientLinkCapability, linkCapabilities, type LinkMeans } from '../shared/links/means.js';
import { namespaceMeans } from '../shared/links/namespace-means.js';
import { namespaces } from './namespaces/enclosure.js';
import { diskMib, fullDiskSupport } from './namespaces/memory-disk.js';
import { powerSupport } from './namespaces/power-layer.js';
import { platformFact, requirePlatform } from './platform.js';

type Capabilities = HostReport['capabilities'];
type Refusal = Extract<Support, { ok: false }>;

const RELAYS = { ok: true, by: 'TCP relays in the controller' } as const;
const RELAYS_BY_CHOICE: Refusal = { ok: false, why: 'all nodes share 127.0.0.1', remedy: 'Use --links packets.' };

/** Reports the local cluster's capabilities on this machine: with packets if requested and possible, else relays. */
export async function examineLocal({
  links,
  nodeCount,
  keepsPower,
  prepare,
}: {
  readonly links?: LinkMode;
  readonly nodeCount: number;
  readonly keepsPower?: boolean;
  /** It is set only if a run will follow. */
  readonly prepare?: unknown;
}): Promise<HostReport> {
  if (prepare !== undefined) requirePlatform();
  const support = namespaces.support();
  if (links === 'packets' && support.ok) {
    const trial = namespaceMeans();
    const tracer = tracerSupport(namespaces);
    const power = powerSupport(keepsPower);
    const means = await trial;
    const capabilities = new Map([...packetCapabilities(means, nodeCount), ['power-loss', power] as const]);
    return reportOf(packetFact(means), capabilities, tracer);
  }
  const refusal = support.ok ? RELAYS_BY_CHOICE : support;
  const fact = { what: 'links', ok: true, detail: `relays: ${refusalText(refusal)}` };
  return reportOf(fact, relayCapabilities(refusal), tracerSupport());
}

function reportOf(links: HostFact, capabilities: Capabilities, tracer: Support): HostReport {
  return {
    provider: 'local',
    facts: [
      platformFact(),
      { what: 'processors', ok: true, detail: `${cpus().length}, ${Math.round(totalmem() / 2 ** 30)} GiB of memory` },
      links,
    ],
    capabilities: new Map([...capabilities, ...processCapabilities(clockSupport(), tracer)]),
    offersClockFile: true,
  };
}

function packetFact({ nft, packets }: LinkMeans): HostFact {
  const by = [nft, packets].flatMap((means) => (means.ok ? [means.by] : [])).join(' and ');
  const rest = packets.ok ? 'every node has its own address' : `no packet faults: ${refusalText(packets)}`;
  const detail = nft.ok ? `packets, by ${by}; ${rest}` : `packets, but no cuts: ${refusalText(nft)}`;
  return { what: 'links', ok: true, detail };
}

function refusalText({ why, remedy }: Refusal): string {
  return remedy === undefined ? why : `${why}. ${remedy}`;
}

export function packetCapabilities(means: LinkMeans, nodeCount: number): Capabilities {
  return new Map([
    ...linkCapabilities(means),
    clientLinkCapability(means),
    ['addresses', { ok: true, by: 'a network namespace for each node' }],
    ['full-disk', fullDiskSupport(diskMib(nodeCount))],
  ]);
}

/** `refusal` says why the nodes have no namespaces, and how to get them. */
export function relayCapabilities(refusal = RELAYS_BY_CHOICE): Capabilities {
  const noPackets = { ...refusal, why: 'links are TCP relays, which forward byte streams rather than packets' };
  return new Map<ClusterCapability, Support>([
    ['links', { ...RELAYS, holds: true }],
    ['link-delay', { ...RELAYS, hitsMessages: true }],
    ['link-bandwidth', RELAYS],
    ['link-loss', noPackets],
    ['link-duplicate', noPackets],
    ['link-reorder', noPackets],
    ['client-links', noPackets],
    ['addresses', refusal],
    ['full-disk', { ...refusal, why: 'nodes share the disk of this machine' }],
    ['power-loss', { ...refusal, why: 'nodes have no mounts of their own' }],
  ]);
}

/** The capabilities that do not depend on the links, given the support for setting clocks and tracing programs. */
export function processCapabilities(clock: Support, tracer: Support): Capabilities {
  return new Map<ClusterCapability, Support>([
    ['kill', { ok: true, by: 'SIGKILL to all processes' }],
    ['terminate', { ok: true, by: 'SIGTERM to the process group' }],
    ['pause', { ok: true, by: 'SIGSTOP to all processes' }],
    ['out-of-memory', { ok: false, why: 'a process has no memory limit of its own', remedy: 'Use --cluster docker.' }],
    ['clock', clock],
    ['disk-damage', { ok: true, by: 'the files of the data folder' }],
    ['slow-disk', tracer],
  ]);
}
