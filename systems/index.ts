import type { System } from '../src/internal.js';
import { BUNDLED } from './databases.js';
import { paxosSystem } from './paxos/index.js';
import { synodSystem } from './synod/index.js';

/** The built-in systems under test. Systems with switchable bugs must also be listed in bugs.ts. */
export const SYSTEMS: readonly System[] = [paxosSystem, synodSystem, ...BUNDLED.map(({ bundled }) => bundled)];

/** The models for exhaustive exploration. */
export { replicaExploration } from './paxos/explore/replica/index.js';
export { synodExploration } from './paxos/explore/single-decree/index.js';
