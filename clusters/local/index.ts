import { defineCluster } from '../../src/index.js';
import { cleanProcesses, leftoverProcesses } from '../shared/programs/clean.js';
import { examineLocal } from './examine.js';
import { provisionLocal } from './provision.js';

/**
 * Runs nodes as local processes, without root or containers. Every directed link goes through a relay in the
 * controller, so it can be cut, slowed and healed instantly. See docs/nodes/local-cluster.md for the limits.
 */
export const localProvider = defineCluster({
  name: 'local',
  description: 'Processes on this machine, linked through TCP relays. Faults need no privileges.',
  examine: examineLocal,
  provision: provisionLocal,
  clean: cleanProcesses,
  // Without /proc the search takes seconds.
  ...(process.platform === 'linux' ? { leftovers: leftoverProcesses } : {}),
});
