import type { DatabaseHints } from '../../../src/internal.js';
import type { Candidate, Hints } from './candidate.js';
import type { Group } from './kinds.js';
import { bestListener } from './listeners.js';
import { settingOf } from './settings.js';

type Usual = Pick<DatabaseHints, 'port' | 'portVariables'>;

/** Many databases serve an administration page here. */
const ADMIN_PORT = 8080;
/** The options and variables that commonly set the port of an unknown program. */
const ANY_SERVER = ['--port', 'PORT', '--listen', '--listen-addr', '--http-addr'];
/** A bare number, or the end of an address such as `http://0.0.0.0:2379/`. */
const FINAL_PORT = /(?:^|:)(\d+)\W*$/;

const lowest = (ports: readonly number[]): number | undefined => (ports.length > 0 ? Math.min(...ports) : undefined);

/** The port on which a service takes clients. `group` holds the servers of its cluster. */
export function portOf(service: Candidate, group: Group, databases: Hints): number | undefined {
  const { database, tier, watches } = service;
  if (watches?.watcher !== undefined) return portOfKnown(service, watches.watcher, group, databases);
  if (tier !== undefined) return portOfTier(service, tier);
  if (database === undefined) return portOfUnknown(service, group);
  return bestListener(service)?.port ?? portOfKnown(service, database, group, databases);
}

/** What such a server publishes says nothing, because it is often a status page. */
function portOfTier(service: Candidate, tier: Usual): number {
  const variables = tier.portVariables ?? service.database?.portVariables ?? [];
  const settings = ['--port', ...variables];
  const configured = settings.flatMap((setting) => portsIn(settingOf(service, setting).split(',')));
  const [inFile] = portsIn([settingOf(service, 'port', 'any level')]);
  return configured[0] ?? inFile ?? tier.port;
}

/** What the compose file declares comes first, unless only the settings tell the members' ports apart. */
function portOfUnknown(service: Candidate, group: Group): number | undefined {
  const [configured] = configuredPorts(service, ANY_SERVER);
  const published = publishedPorts(service, group);
  const declared = lowest(published.length > 0 ? published : service.exposed);
  const isSetPerMember = group.some((member) => configuredPorts(member, ANY_SERVER)[0] !== configured);
  if (isSetPerMember && service.published.length === 0) return configured ?? declared;
  return declared ?? configured;
}

/** The port in its settings, or else a published one, or else the usual one. */
function portOfKnown(service: Candidate, usual: Usual, group: Group, databases: Hints): number {
  const otherPorts = [ADMIN_PORT, ...databases.flatMap((database) => database.otherPorts ?? [])];
  const isForClients = (port: number): boolean => port === usual.port || !otherPorts.includes(port);
  const startedAlike = group.filter(({ argv }) => argv.join() === service.argv.join());
  const published = [...new Set(publishedPorts(service, startedAlike))].filter(isForClients);
  const settings = ['--port', '-p', ...(usual.portVariables ?? []), 'port'];
  const configured = configuredPorts(service, settings).filter(isForClients);
  const both = configured.filter((port) => published.includes(port));
  if (both.length > 0) return usualOrLowest(both, usual);
  if (configured.length > 0) return usualOrLowest(configured, usual);
  if (published.length === 0) return usual.port;
  // Ports that all members publish may be for other protocols, but not those that differ from one to the next.
  const first = Math.min(...published);
  const differs = group.some((member) => member.published.length > 0 && !member.published.includes(first));
  return published.length === 1 || differs ? usualOrLowest(published, usual) : usual.port;
}

const usualOrLowest = (ports: readonly number[], usual: Usual): number =>
  ports.includes(usual.port) ? usual.port : Math.min(...ports);

/** A member that publishes nothing has the ports of the others. */
function publishedPorts(service: Candidate, members: Group): readonly number[] {
  return service.published.length > 0 ? service.published : members.flatMap((member) => member.published);
}

/**
 * The ports in the first of these settings that the service has. Only the database's own variables count, because a
 * shared `env_file` also gives a service those of the others.
 */
function configuredPorts(service: Candidate, settings: readonly string[]): number[] {
  for (const setting of settings) {
    const ports = portsIn(settingOf(service, setting).split(','));
    if (ports.length > 0) return ports;
  }
  return [];
}

function portsIn(addresses: readonly string[]): number[] {
  return addresses.map((address) => Number(FINAL_PORT.exec(address.trim())?.[1])).filter((port) => port > 0);
}
