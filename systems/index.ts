import type { System } from '../src/index.js';
import { etcdSystem } from './etcd/index.js';
import { mariadbSystem } from './mariadb/index.js';
import { natsSystem } from './nats/index.js';
import { paxosSystem } from './paxos/index.js';
import { postgresSystem } from './postgres/index.js';
import { rabbitmqSystem } from './rabbitmq/index.js';
import { redisSystem } from './redis/index.js';
import { synodSystem } from './synod/index.js';

/** The built-in systems under test. Systems with switchable bugs must also be listed in bugs.ts. */
export const SYSTEMS: readonly System[] = [
  paxosSystem,
  synodSystem,
  etcdSystem,
  redisSystem,
  natsSystem,
  mariadbSystem,
  rabbitmqSystem,
  postgresSystem,
];

/** The models for exhaustive exploration. */
export { replicaExploration } from './paxos/explore/replica/index.js';
export { synodExploration } from './paxos/explore/single-decree/index.js';
