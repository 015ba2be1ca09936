import {
  defineCluster,
  FaultlineError,
  messageOf,
  OWN_NODES,
  type CleanOptions,
  type NodeOfRun,
} from '../../src/internal.js';
import { examineSsh, namedHosts } from './examine.js';
import { provisionSsh } from './provision.js';
import { Host } from './access/host.js';
import { sweepReportSchema, type SweepRequest } from './host/sweep.js';
import { visit } from './programs.js';

/**
 * Runs nodes as processes on the user's SSH hosts, with real machines, networks and clocks. See
 * docs/guide/other-nodes.md for the requirements and the changes made to the hosts.
 */
export const sshProvider = defineCluster({
  name: 'ssh',
  description: 'Your own hosts, reached over SSH (--hosts). Network faults need root or sudo.',
  hosts: true,
  powerLayer: true,
  ownership: () => OWN_NODES,
  shellCommand,
  examine: examineSsh,
  provision: provisionSsh,
  clean: cleanSsh,
});

function shellCommand({ name, access }: NodeOfRun): readonly string[] | undefined {
  const host = access?.hosts[Number(name.slice(1)) - 1];
  if (access === undefined || host === undefined) return undefined;
  const { key, jump, knownHosts } = access;
  return [
    'ssh',
    ...(key === undefined ? [] : ['-i', key]),
    ...(jump === undefined ? [] : ['-J', jump]),
    ...(knownHosts === undefined ? [] : ['-o', `UserKnownHostsFile=${knownHosts}`]),
    `ssh://${host}`,
  ];
}

/** Removes the leftovers of killed runs from every given host. */
async function cleanSsh({ access, dryRun, runId, onFailure }: CleanOptions): Promise<readonly string[]> {
  if (access === undefined) return [];
  const { hosts, credentials } = await namedHosts(access, access.hosts.length);
  const lines = await Promise.all(
    hosts.map(async (address) => {
      await using host = new Host(address, credentials);
      try {
        const request: SweepRequest = { dryRun, ...(runId === undefined ? {} : { runId }) };
        const { removed, failed } = sweepReportSchema.parse(await visit(host, 'sweep', request));
        for (const line of failed) onFailure?.(`${host.name}: ${line}`);
        return removed.map((line) => `${host.name}: ${line}`);
      } catch (error) {
        const remedy = error instanceof FaultlineError && error.hint !== undefined ? ` (${error.hint})` : '';
        onFailure?.(`could not check ${host.name}: ${messageOf(error)}${remedy}`);
        return [];
      }
    }),
  );
  return lines.flat();
}
