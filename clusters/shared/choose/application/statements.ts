/** Tells which databases of an application can have a proxy for its statements, and whose connections it gets. */
import { isIP } from 'node:net';
import type { Protocol } from '../../../../src/internal.js';
import { namesOf, type Classified, type Group } from '../kinds.js';
import type { StatementRoute } from '../nodes.js';
import type { Application } from './application.js';
import { isPool } from './data.js';

const PROTOCOL_OF: Readonly<Record<string, Protocol>> = { postgres: 'postgres', mariadb: 'mysql', redis: 'redis' };

/** The settings with which a driver would notice a proxy in its TLS. */
const CHECKS_CERTIFICATE: Readonly<Record<Protocol, RegExp>> = {
  postgres: /verify-?(ca|full)|channel_?binding\W+require|ssl_?(root_?)?cert|\bssl=true/i,
  mysql: /verify[-_]?(ca|full|identity|server)|ssl[-_]?(ca|cert)\b|sslaccept=strict|\btls=true/i,
  redis: /\b(redis|valkey)s:\/\//i,
};

/** `members` are the nodes, and `entrances` those that may get the requests of a test. */
export function statementRouteTo(
  service: Classified,
  application: Application,
  { members, entrances }: Record<'members' | 'entrances', Group>,
): StatementRoute | undefined {
  const protocol = PROTOCOL_OF[service.database?.name ?? ''];
  if (protocol === undefined || service.kind === 'voter' || !application.is(service, 'dependency')) return undefined;
  const runsApplication = (other: Classified): boolean =>
    application.is(other, 'server', 'worker', 'frontend') || (entrances.includes(other) && !other.database);
  const senders = members.filter(runsApplication);
  const pools = members.filter((other) => isPool(other) && !senders.includes(other));
  const isChecking = ({ name }: Classified): boolean =>
    CHECKS_CERTIFICATE[protocol].test(application.mentions.textOf(name));
  const clients = [...senders, ...pools];
  const route = { protocol, senders: namesOf(senders), pools: namesOf(pools), endsTls: !clients.some(isChecking) };
  const admitted = admittedByAddress(clients, application.mentions.textOf(service.name));
  if (admitted === undefined) return route;
  return { ...route, obstacle: `${service.name} may admit ${admitted.name} by its address, which a proxy would hide` };
}

/** The client whose fixed address is among the settings of a database, as in a line of pg_hba.conf. */
function admittedByAddress(clients: Group, settings: string): Classified | undefined {
  const addresses = settings.split(/[^\w.:]+/).filter((word) => isIP(word) !== 0);
  return clients.find(({ aliases }) => aliases.some((alias) => addresses.includes(alias)));
}
