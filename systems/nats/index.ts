import { defineSystem, majoritySize } from '../../src/index.js';
import { natsClients } from './client.js';
import { natsProgram } from './command.js';
import { NATS_BUGS } from './bugs.js';
import { natsOptions, replicasOf } from './options.js';
import { leadersOf, statusOf } from './status.js';

/** NATS with JetStream, as it is installed on the nodes: 2.9 or newer. */
export const natsSystem = defineSystem({
  name: 'nats',
  description: 'NATS 2.9 or newer with JetStream, as it is installed: replicated streams of messages.',
  ports: ['client', 'peer', 'monitor'],
  peerPorts: ['peer'],
  options: natsOptions,
  bugs: NATS_BUGS,
  promise: (options) => (natsOptions.parse(options).reads === 'confirmed' ? undefined : 'monotonic-reads'),
  quorum: (options, nodes) => {
    const replicas = replicasOf(natsOptions.parse(options), nodes);
    // The others may be those that have no replica.
    return Math.max(majoritySize(nodes), nodes - replicas + majoritySize(replicas));
  },
  // Its elections take four to nine seconds, and one may fail.
  recoveryMs: 60_000,
  workloads: ['register', 'set', 'append', 'counter', 'lock'],
  packages: ['nats-server'],
  unbearable: { 'disk lost-directory': 'a NATS server with an empty folder begins anew under its old name' },
  start: natsProgram,
  status: statusOf,
  primaries: leadersOf,
  client: natsClients,
});
