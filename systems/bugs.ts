import type { System } from '../src/internal.js';
import { ETCD_BUGS } from './etcd/bugs.js';
import { NATS_BUGS } from './nats/bugs.js';
import { PAXOS_BUGS, PAXOS_CONTROLS } from './paxos/bugs.js';
import { SYNOD_BUGS } from './synod/core/bugs.js';

/** The switchable bugs of the built-in systems as plain data, which `faultline bugs` lists without loading a system. */
export const BUG_CATALOGUES: readonly Pick<System, 'name' | 'bugs' | 'controls'>[] = [
  { name: 'paxos', bugs: PAXOS_BUGS, controls: PAXOS_CONTROLS },
  { name: 'synod', bugs: SYNOD_BUGS },
  { name: 'etcd', bugs: ETCD_BUGS },
  { name: 'nats', bugs: NATS_BUGS },
];
