import type { System } from '../../src/plugin/system.js';
import { isWorkloadOperation } from '../client-file/status-export.js';
import { FileStatus } from '../client-file/status.js';

/**
 * Lets an adapter's client program answer `status`, as that of a client file does, if it lists that among its
 * operations. A `status` of the adapter itself comes first.
 */
export function withProgramStatus(system: System): System {
  const { command, operations = [] } = system.client;
  if (system.status !== undefined || command === undefined) return system;
  if (!operations.includes('status')) return system;
  const { oneLeaderPerTerm = false } = system;
  if (isWorkloadOperation('status') && oneLeaderPerTerm === false) return system;
  const source = { ask: command, isCertain: true, oneLeaderPerTerm: oneLeaderPerTerm === true, tiered: [] };
  const status = new FileStatus(`the client of ${system.name}`, source, system.primaries !== undefined);
  const client = { ...system.client, operations: operations.filter((name) => name !== 'status') };
  return { ...status.addTo({ ...system, client }), oneLeaderPerTerm };
}
