import type { KnownDatabase } from '../src/index.js';
import { knownEtcd } from './etcd/known.js';
import { knownMariadb } from './mariadb/known.js';
import { knownNats } from './nats/known.js';
import { knownPostgres } from './postgres/known.js';
import { knownRabbitmq } from './rabbitmq/known.js';
import { knownRedis } from './redis/known/index.js';

/** The databases that need no client file, in the order in which their handshakes are tried. */
export const KNOWN_DATABASES: readonly KnownDatabase[] = [
  knownRedis,
  knownEtcd,
  knownNats,
  knownRabbitmq,
  knownPostgres,
  knownMariadb,
];
