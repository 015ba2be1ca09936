import { defineCluster, OWN_NODES } from '../../src/internal.js';
import { cleanProcesses, leftoverProcesses } from '../shared/programs/clean.js';
import { examineLocal } from './examine.js';
import { namespaces } from './namespaces/enclosure.js';
import { provisionLocal } from './provision.js';

/**
 * Runs nodes as local processes, without root or containers. Each node has its own network namespace, or else every
 * directed link goes through a TCP relay. See docs/guide/other-nodes.md for the limits.
 */
export const localProvider = defineCluster({
  name: 'local',
  description: 'Processes on this machine, in network namespaces or behind TCP relays. Faults need no privileges.',
  isolatesRuns: true,
  namespaces,
  powerLayer: true,
  ownership: () => OWN_NODES,
  examine: examineLocal,
  provision: provisionLocal,
  clean: cleanProcesses,
  // Without /proc the search takes seconds.
  ...(process.platform === 'linux' ? { leftovers: leftoverProcesses } : {}),
});
