import { defineCluster } from '../../src/index.js';
import { cleanSsh } from './clean.js';
import { examineSsh } from './examine.js';
import { provisionSsh } from './provision.js';

/**
 * Nodes as processes on hosts that the user names and reaches over ssh: real machines, real networks, real clocks. See
 * docs/ssh-cluster.md for what the hosts need and what is done to them.
 */
export const sshProvider = defineCluster({
  name: 'ssh',
  description: 'Hosts of your own, reached over ssh (--hosts); faults on their packets need root or sudo.',
  hosts: true,
  examine: examineSsh,
  provision: provisionSsh,
  clean: cleanSsh,
});
