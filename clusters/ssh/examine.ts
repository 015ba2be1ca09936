import {
  FaultlineError,
  type ClusterCapability,
  type HostAccess,
  type HostFact,
  type HostReport,
  type Support,
} from '../../src/internal.js';
import { linkCapabilities, packetSupport, type LinkMeans } from '../shared/links/means.js';
import { parseAddress } from './access/address.js';
import { credentialsOf } from './access/connect.js';
import { Host } from './access/host.js';
import type { ExamineRequest } from './host/examine.js';
import { hostFactsSchema, type HostFacts } from './host/keeper-requests.js';
import { visit } from './programs.js';

/** Probes each host and reports the capabilities that they all have. */
export async function examineSsh({
  nodeCount,
  access,
  signal,
}: {
  readonly nodeCount: number;
  readonly access?: HostAccess;
  readonly signal: AbortSignal;
}): Promise<HostReport> {
  const { hosts, credentials } = await namedHosts(access, nodeCount);
  const reports = await Promise.all(
    hosts.map(async (address) => {
      await using host = new Host(address, credentials);
      signal.throwIfAborted();
      return {
        name: host.name,
        facts: hostFactsSchema.parse(
          await visit(host, 'examine', { ports: null, numbers: [], packets: true } satisfies ExamineRequest),
        ),
      };
    }),
  );
  return {
    provider: 'ssh',
    facts: reports.map(({ name, facts }): HostFact => ({
      what: name,
      ok: true,
      detail: `${facts.system}, ${(facts.memoryBytes / 2 ** 30).toFixed(1)} GiB, ${facts.processors} processors`,
    })),
    capabilities: capabilitiesOf(reports),
  };
}

/**
 * Returns the first `nodeCount` hosts and their credentials. Throws the usage error `no-hosts`, or one for an invalid
 * address or key.
 */
export async function namedHosts(
  access: HostAccess | undefined,
  nodeCount: number,
): Promise<{
  readonly hosts: readonly ReturnType<typeof parseAddress>[];
  readonly credentials: Awaited<ReturnType<typeof credentialsOf>>;
}> {
  if (access === undefined || access.hosts.length < nodeCount) {
    throw new FaultlineError(
      'no-hosts',
      `each node needs its own host: expected ${nodeCount}, got ${access?.hosts.length ?? 0}`,
      { kind: 'usage', hint: 'Pass --hosts user@h1,user@h2,user@h3, or a file with one host per line.' },
    );
  }
  const hosts = access.hosts.slice(0, nodeCount).map(parseAddress);
  return { hosts, credentials: await credentialsOf(access, hosts) };
}

/** The mechanisms for link faults that every host supports. */
export function meansOfHosts(reports: readonly { readonly name: string; readonly facts: HostFacts }[]): LinkMeans {
  return {
    nft: everywhere(reports, ({ nft }) => nft),
    packets: everywhere(reports, ({ packets, nft }) => (nft.ok ? hostRemedy(packetSupport(packets)) : nft)),
    duplicate: everywhere(reports, ({ duplicate }) => duplicate),
    rawSockets: everywhere(reports, ({ rawSockets }) => rawSockets),
  };
}

/** The capabilities that every host has. */
export function capabilitiesOf(
  reports: readonly { readonly name: string; readonly facts: HostFacts }[],
): ReadonlyMap<ClusterCapability, Support> {
  return new Map<ClusterCapability, Support>([
    ...linkCapabilities(meansOfHosts(reports)),
    ['addresses', addressSupport(reports)],
    ['kill', { ok: true, by: 'SIGKILL to all processes' }],
    ['terminate', { ok: true, by: 'SIGTERM to the process group' }],
    ['pause', { ok: true, by: 'SIGSTOP to all processes' }],
    [
      'out-of-memory',
      {
        ok: false,
        why: 'a program on an SSH host has no memory limit of its own',
        remedy: 'Use --cluster docker.',
      },
    ],
    ['clock', everywhere(reports, ({ clock }) => clock)],
    ['disk-damage', { ok: true, by: 'the files of the data folder' }],
    ['slow-disk', everywhere(reports, ({ tracer }) => tracer)],
    [
      'full-disk',
      { ok: false, why: 'faultline does not fill the disks of SSH hosts', remedy: 'Use --cluster docker.' },
    ],
    [
      'power-loss',
      {
        ok: false,
        why: 'faultline does not simulate power failures on SSH hosts',
        remedy: 'Use --cluster docker, or the local cluster with --links packets.',
      },
    ],
  ]);
}

/** Two names or addresses of one machine share its ports. */
function addressSupport(reports: readonly { readonly name: string; readonly facts: HostFacts }[]): Support {
  for (const [i, { name, facts }] of reports.entries()) {
    const twin = reports.slice(0, i).find((other) => other.facts.networkId === facts.networkId);
    if (twin !== undefined && facts.networkId !== null)
      return {
        ok: false,
        why: `${twin.name} and ${name} are the same machine`,
        remedy: 'Give each node its own host.',
      };
  }
  return { ok: true, by: 'a host for each node' };
}

function hostRemedy(support: Support): Support {
  return support.ok
    ? support
    : {
        ok: false,
        why: support.why,
        remedy: 'The host needs iptables, python3 and nfnetlink_queue, or a kernel with sch_netem and htb.',
      };
}

/** Combines the hosts' mechanisms, or returns the reason from the first host that has none. */
function everywhere(
  reports: readonly { readonly name: string; readonly facts: HostFacts }[],
  of: (facts: HostFacts) => Support,
): Support {
  const answers = reports.map(({ name, facts }) => ({ name, support: of(facts) }));
  for (const { name, support } of answers) if (!support.ok) return { ...support, why: `${name}: ${support.why}` };
  const [limit] = answers.flatMap(({ name, support }) =>
    support.ok && support.libcOnly !== undefined ? { libcOnly: `${name}: ${support.libcOnly}` } : [],
  );
  return {
    ok: true,
    ...limit,
    by: [...new Set(answers.flatMap(({ support }) => (support.ok ? [support.by] : [])))].join(' or '),
  };
}
