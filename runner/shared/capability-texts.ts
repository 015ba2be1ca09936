import { CLIENT_LINKS, CAPABILITIES, type ClusterCapability } from '../../src/control/capability.js';

/**
 * How messages describe each capability. The texts in `CAPABILITIES` are part of its released type and cannot change.
 */
export const CAPABILITY_TEXTS: Readonly<Record<ClusterCapability, string>> = {
  ...CAPABILITIES,
  [CLIENT_LINKS]: 'cut or hold the messages of clients',
  addresses: 'give each node its own address',
  'link-bandwidth': 'limit link bandwidth',
  terminate: 'stop a program gracefully (SIGTERM)',
  pause: 'pause and resume a program',
  'out-of-memory': 'make a program run out of memory',
  membership: 'remove and add cluster members',
  'power-loss': 'discard unsynced data',
};
