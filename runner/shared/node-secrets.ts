import type { Node } from '../../src/control/cluster.js';
import { hide } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';

/** Learns the passwords of nodes. The built-in providers have added theirs already, but a plug-in cannot. */
export function learnSecretsOfNodes(nodes: readonly Node[]): void {
  const instances = nodes.flatMap(({ instance }) => instance ?? []);
  // An address has faultline's own environment.
  const programs = instances.filter(({ env }) => env !== process.env);
  knownSecrets().addPrograms(programs.map(({ env, argv, service }) => ({ env, commands: [argv], names: [service] })));
  const redact = instances[0]?.redact;
  if (redact !== undefined && redact !== hide) knownSecrets().providerFilter = redact;
}
