/** The faults that a cluster or a system can support, each with a description. Nemeses list the ones they need. */
export const CAPABILITIES = {
  links: 'cut directed links between nodes',
  'link-delay': 'delay messages, with jitter',
  'link-bandwidth': 'narrow links',
  'link-loss': 'lose packets',
  'link-duplicate': 'duplicate packets',
  'link-reorder': 'reorder packets',
  kill: 'kill a program (SIGKILL) and start it again',
  terminate: 'end a program in order (SIGTERM)',
  pause: 'pause a program and let it go on',
  'out-of-memory': 'let a program run out of memory',
  clock: 'set the wall clock that a program sees',
  'disk-damage': 'damage the files of a stopped node',
  'full-disk': 'fill the disk',
  'slow-disk': 'slow down or fail fsync',
  membership: 'take nodes out of the cluster, and new ones in',
  transfer: 'hand leadership over to another node',
  'power-loss': 'take back what was not made durable',
} as const;

export type Capability = keyof typeof CAPABILITIES;

/**
 * To cut or hold the messages of clients, which only built-in clusters offer. It is not in `CAPABILITIES`, because a
 * released plug-in may have a case for each of those, or claim them all.
 */
export const CLIENT_LINKS = 'client-links' as string as Capability;

/** What a cluster can offer: the faults, and `addresses`, which means that each node has its own address. */
export type ClusterCapability = Capability | 'addresses';
