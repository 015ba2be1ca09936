import { defineCluster, FaultlineError, messageOf, type CleanOptions } from '../../src/index.js';
import { examineSsh, namedHosts } from './examine.js';
import { provisionSsh } from './provision.js';
import { Host } from './access/host.js';
import { sweepReportSchema, type SweepRequest } from './host/sweep.js';
import { visit } from './programs.js';

/**
 * Nodes as processes on hosts that the user names and reaches over ssh: real machines, real networks, real clocks. See
 * docs/nodes/ssh-cluster.md for what the hosts need and what is done to them.
 */
export const sshProvider = defineCluster({
  name: 'ssh',
  description: 'Hosts of your own, reached over ssh (--hosts); faults on their packets need root or sudo.',
  hosts: true,
  examine: examineSsh,
  provision: provisionSsh,
  clean: cleanSsh,
});

/** Has every host that is named remove what runs left there whose controller is gone. */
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
