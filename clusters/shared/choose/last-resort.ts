/** Many projects have an object store beside the system that their owner wants to test. */
import type { Deployment } from '../../../src/internal.js';
import { withHints, type Hints } from './candidate.js';
import type { ServiceFacts } from './facts.js';

/** Leaves out the hints that are only a last resort, unless the test is meant for their database. */
export function hintsFor(services: readonly ServiceFacts[], choice: Deployment): Hints {
  const { databases = [] } = choice;
  const usual = databases.filter(({ isLastResort }) => isLastResort !== true);
  return isMeantForLastResort(services, choice, usual) ? databases : usual;
}

function isMeantForLastResort(services: readonly ServiceFacts[], choice: Deployment, usual: Hints): boolean {
  const { databases, database, hasOperations, isApplication } = choice;
  if (hasOperations === true || isApplication === true) return false;
  if (database !== undefined) return !usual.some(({ name }) => name === database);
  const planned = choice.planned?.flatMap(({ service, hasClients }) => (hasClients ? service : []));
  const names = planned ?? choice.service ?? choice.nodes;
  if (names === undefined) return !services.some((service) => isRival(service, services, choice, usual));
  const named = services.filter(({ name }) => names.includes(name));
  return named.some((service) => withHints(service, databases).database?.isLastResort === true);
}

/** A database, or a server without hints that may answer a database's handshake. */
function isRival(service: ServiceFacts, all: readonly ServiceFacts[], choice: Deployment, usual: Hints): boolean {
  if (withHints(service, usual).database !== undefined) return true;
  if (withHints(service, choice.databases).database !== undefined) return false;
  const hasTwin = all.some((other) => other !== service && other.image === service.image);
  return service.hasVolume || service.replicas > 1 || hasTwin;
}
