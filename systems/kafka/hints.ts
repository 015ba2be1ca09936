import type { DatabaseHints } from '../../src/internal.js';
import { clientListeners } from './listeners.js';

/** How to spot Kafka and Redpanda among the services of a project. */
export const KAFKA_HINTS: DatabaseHints = {
  name: 'kafka',
  port: 9092,
  imageWords: ['kafka', 'redpanda', 'cp-server'],
  listeners: clientListeners,
  dataVariables: ['KAFKA_LOG_DIRS', 'KAFKA_CFG_LOG_DIRS', 'log.dirs'],
  dataFolders: [
    '/var/lib/kafka/data',
    '/bitnami/kafka/data',
    '/var/lib/redpanda/data',
    '/tmp/kafka-logs',
    '/tmp/kraft-combined-logs',
  ],
  serverCommand: /\b(rpk )?redpanda start\b/,
  toolCommand: /\bkafka-(topics|configs|acls|console-\w+)\b|\brpk (topic|cluster|acl|security)\b/,
  tiers: [
    {
      name: 'controller',
      command: /^[^#]*PROCESS.ROLES\s*=\s*controller\b(?!\s*,)/i,
      port: 9093,
      portVariables: ['KAFKA_LISTENERS', 'KAFKA_CFG_LISTENERS', 'listeners'],
    },
  ],
  coordinatedBy: /zookeeper/i,
  rank: 70,
};
