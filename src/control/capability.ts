/** The faults that a cluster or a system can support, each with a description. Nemeses list the ones they need. */
export const CAPABILITIES = {
  links: 'cut directed links between nodes',
  'link-delay': 'delay messages, with jitter',
  'link-bandwidth': 'limit link bandwidth',
  'link-loss': 'lose packets',
  'link-duplicate': 'duplicate packets',
  'link-reorder': 'reorder packets',
  'client-links': 'cut or hold the messages of clients',
  kill: 'kill a program (SIGKILL) and start it again',
  terminate: 'stop a program gracefully (SIGTERM)',
  pause: 'pause and resume a program',
  'out-of-memory': 'make a program run out of memory',
  clock: 'set the wall clock that a program sees',
  'disk-damage': 'damage the files of a stopped node',
  'full-disk': 'fill the disk',
  'slow-disk': 'slow down or fail fsync',
  membership: 'remove and add cluster members',
  transfer: 'hand leadership over to another node',
  'power-loss': 'discard unsynced data',
} as const;

export type Capability = keyof typeof CAPABILITIES;

/** What a cluster can offer: the faults, and an address for each node. */
export const CLUSTER_CAPABILITIES = { ...CAPABILITIES, addresses: 'give each node its own address' } as const;

export type ClusterCapability = keyof typeof CLUSTER_CAPABILITIES;
