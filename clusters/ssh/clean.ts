import { messageOf, type CleanOptions } from '../../src/index.js';
import { Host } from './access/host.js';
import { namedHosts } from './examine.js';
import { sweepReportSchema, type SweepRequest } from './host/sweep.js';
import { visit } from './programs.js';

/** Has every host that is named remove what runs left there whose controller is gone. */
export async function cleanSsh({ access, dryRun, runId, onFailure }: CleanOptions): Promise<readonly string[]> {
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
        onFailure?.(messageOf(error));
        return [];
      }
    }),
  );
  return lines.flat();
}
