/** Decides what happens in a copy before the application starts: its stores come up, and `prepare` runs. */
import { andList, plural, type Deployment, type ServiceCommand } from '../../../../src/internal.js';
import { partsOf, usesDatabase } from '../../../shared/choose/application/parts.js';
import { isClient, namesOf, type Classified, type Group } from '../../../shared/choose/kinds.js';
import type { NodeService } from '../../../shared/choose/nodes.js';

export interface Step extends ServiceCommand {
  readonly service: string;
}

/** A node that the application keeps something in: a database, a broker, a cache or the like. */
export interface Store {
  readonly service: string;
  /** The name of its known database. */
  readonly database: string | undefined;
  readonly hasPorts: boolean;
}

export interface Preparation {
  readonly steps: readonly Step[];
  readonly stores: readonly Store[];
  /** The nodes that may need the tables, but that no command needs. */
  readonly workers: readonly string[];
}

export function preparationOf(services: Group, nodes: readonly NodeService[], deployment: Deployment): Preparation {
  const { prepare = [] } = deployment;
  // Otherwise the databases are the nodes themselves, and may need each other to start.
  if (deployment.isApplication !== true) return { steps: [], stores: [], workers: [] };
  const asked = services.filter(({ name }) => deployment.service?.includes(name));
  const parts = partsOf(services, asked);
  const members = services.filter(({ name }) => nodes.some(({ service }) => service === name));
  const isStore = (service: Classified): boolean => parts.get(service) === 'dependency';
  // Only a command is worth a wait for a store about which nothing is known.
  const stores = members.filter(isStore).filter(({ database }) => database !== undefined || prepare.length > 0);
  return {
    steps: prepare.map((command) => ({ ...command, service: command.service ?? ownServiceOf(services, nodes) })),
    stores: stores.map(({ name, database, published, exposed }) => ({
      service: name,
      database: database?.name,
      hasPorts: published.length + exposed.length > 0,
    })),
    workers: namesOf(members.filter((service) => !isStore(service) && isClient(service))),
  };
}

/** The service with the application's own code. A proxy or the pages may be in front of it. */
function ownServiceOf(services: Group, nodes: readonly NodeService[]): string {
  const candidates = [
    ...nodes.filter(({ isBehindProxy }) => isBehindProxy),
    ...nodes.filter(({ hasClients, mayServe }) => hasClients || mayServe),
    ...nodes,
  ].flatMap((node) => services.filter(({ name, database }) => name === node.service && database === undefined));
  const likeliest =
    candidates.find((service) => !isClient(service) && usesDatabase(service, services)) ?? candidates[0];
  return likeliest?.name ?? nodes[0]?.service ?? '';
}

/** It quotes no command, because one may contain a password. */
export function describePreparation({ steps }: Preparation): string[] {
  const services = [...new Set(steps.map(({ service }) => service))];
  return steps.length === 0 ? [] : [`Prepared by ${plural(steps.length, 'command')} in ${andList(services)}`];
}
