import { hasStockImage, isPlainlyServer, startsAsUsual, type Candidate } from './candidate.js';
import { clearlyMentions, withoutComments } from './hosts.js';
import { isNoServer, type Group } from './kinds.js';

/** Variables that name the members of a cluster, as opposed to the server that a client connects to. */
const MEMBERS =
  /FROM|PRIMARY|MASTER|LEADER|UPSTREAM|SOURCE|REPLIC|CLUSTER|SEED|PEER|JOIN|NODES|SERVERS|ROUTES|FLAGS|ARGS|OPTS/;
/** Variables such as `REPLICATION_USER`, whose values may look like hosts. */
const NOT_MEMBERS = /USER|PASS|MODE|ROLE|_DB$/;
/** Settings that have the same value on all members of a cluster, and only there. */
const IDENTITY = /SCOPE$|CLUSTER.(NAME|ID|TOKEN)|ZOOKEEPER_CONNECT|VOTERS|REPLICA_SET_|GROUP.NAME|CTL_MONITOR/i;
const IDENTITY_FLAG = /(?:replSet|configdb|cluster.name|group.name)[ =]+[^\s;]+/gi;
/** The commands with which a job joins servers. */
const JOINS = /replicaof|slaveof|cluster|rs\.(initiate|add)|replSet|change (master|replication)|group_replication/i;
/** Settings that a single server would not have. */
const CLUSTERED = /cluster|replica|repl.?set|server.id|wsrep|galera|standby|gtid|seeds|node.id|broker.id/i;
const FOLLOWER = /(?<![a-z])(replicas?|slaves?|standby|secondary|follower)(?![a-z])/;
const ROLE =
  /^(primary|master|main|leader|source|replicas?|slaves?|standby|secondary|follower|read|write|r[ow]|[a-z])$/;
const NUMBER = /^(one|two|three|four|five|first|second|third)$/;
const CONFIG_OR_SCRIPT = /[\w./-]+\.(conf|cnf|ya?ml|sh)\b/g;
/** The scripts that come with public images. */
const STOCK_SCRIPT = /entrypoint|\/run\.sh/;

/** Splits items into the sets that `isTied` connects, directly or through others. It keeps their order. */
export function connected<T>(items: readonly T[], isTied: (a: T, b: T) => boolean): T[][] {
  const left = new Set(items);
  const sets: T[][] = [];
  for (const first of left) {
    const reached = reachedFrom([first], [...left], (a, b) => isTied(a, b) || isTied(b, a));
    for (const item of reached) left.delete(item);
    sets.push(items.filter((item) => reached.includes(item)));
  }
  return sets;
}

/** The items that `leadsTo` reaches from `start`, directly or through others. They include `start`. */
export function reachedFrom<T>(start: readonly T[], items: readonly T[], leadsTo: (a: T, b: T) => boolean): T[] {
  const reached = new Set(start);
  // The loop also visits the items that it adds.
  for (const a of reached) {
    for (const b of items) if (!reached.has(b) && leadsTo(a, b)) reached.add(b);
  }
  return [...reached];
}

/** Whether the project says that two servers are one cluster. If they then are not, it is broken. */
export function belongTogether(a: Candidate, b: Candidate, all: Group): boolean {
  if (a.database !== b.database || areInOtherTiers(a, b)) return false;
  if (a.database === undefined && a.image !== b.image) return false;
  const isNamedAlike = stemOf(a) === stemOf(b);
  if (isNamedAlike && isFollower(a) && stemOf(a) !== '') return true;
  // Separate brokers often get the same cookie from one variable, so the names must agree too.
  if (isNamedAlike && Object.keys(a.env).some((key) => key.includes('COOKIE'))) return true;
  if (identitiesOf(a).some((identity) => identitiesOf(b).includes(identity))) return true;
  if (namesAsMember(a, b)) return true;
  return scriptsFor(a, all).some((script) => joins(script, a, b));
}

/** Whether two servers may be one cluster, although the project does not say so. `isAlone`: nothing ties `a` yet. */
export function mayBelongTogether(a: Candidate, b: Candidate, all: Group, isAlone: boolean): boolean {
  if (a.image !== b.image || a.database !== b.database || areInOtherTiers(a, b)) return false;
  if (a.database === undefined || stemOf(a) === stemOf(b)) return true;
  return isAlone && mayBeMember(a, all);
}

const areInOtherTiers = (a: Candidate, b: Candidate): boolean => a.tier !== b.tier;

/** Whether anything suggests, or could hide, that a server is part of some cluster. */
function mayBeMember(server: Candidate, all: Group): boolean {
  if (isOpaque(server) || !hasStockImage(server) || isFollower(server)) return true;
  const settings = [...server.argv, ...Object.keys(server.env), ...Object.values(server.files).map(withoutComments)];
  if (CLUSTERED.test(settings.join(' '))) return true;
  const unreadScripts = scriptsFor(server, all).filter(isOpaque);
  return unreadScripts.some(({ name, database }) => database === server.database || CLUSTERED.test(name));
}

/** Whether a service has the name of a database only because it connects to one, as `orders-postgres-sync` would. */
export function onlyConnects(service: Candidate, all: Group): boolean {
  if (service.database === undefined || isPlainlyServer(service)) return false;
  const servers = all.filter((other) => other.database === service.database && isPlainlyServer(other));
  return servers.some((server) => server.image !== service.image && names(service, server));
}

/** Whether two services have the same image, and are started or named alike. */
export const areTwins = (a: Candidate, b: Candidate): boolean =>
  a.image === b.image && (a.argv.join() === b.argv.join() || stemOf(a) === stemOf(b));

export const isFollower = ({ name }: Candidate): boolean => FOLLOWER.test(name);

/** The name without its number and role: `db` for `db-2` and `db_replica`. */
export function stemOf({ name }: Candidate): string {
  return name
    .split(/[-_.\d]+/)
    .filter((word) => word !== '' && !ROLE.test(word) && !NUMBER.test(word))
    .join('-');
}

function identitiesOf({ env, argv }: Candidate): string[] {
  const variables = Object.entries(env).filter(([key, value]) => IDENTITY.test(key) && Boolean(value));
  return [...variables.map((entry) => entry.join('=')), ...(argv.join(' ').match(IDENTITY_FLAG) ?? [])];
}

/** The services that may set a server up: jobs, and other uses of its database's image. */
function scriptsFor({ database }: Candidate, all: Group): Group {
  const borrowsImage = (service: Candidate): boolean =>
    database !== undefined && service.database === database && !service.runsServer && !startsAsUsual(service);
  return all.filter((service) => isNoServer(service) || borrowsImage(service));
}

function joins(script: Candidate, a: Candidate, b: Candidate): boolean {
  return JOINS.test(settingsOf(script)) && names(script, a) && names(script, b);
}

/** Whether a service has settings or scripts that faultline cannot read. */
function isOpaque({ argv, files, hasUnreadFiles }: Candidate): boolean {
  const paths = argv.join(' ').match(CONFIG_OR_SCRIPT) ?? [];
  return hasUnreadFiles || paths.some((path) => !STOCK_SCRIPT.test(path) && !Object.hasOwn(files, path));
}

/** Whether the command, the variables or the files of a service have the host name of another. */
export const names = (service: Candidate, other: Candidate): boolean => clearlyMentions(settingsOf(service), other);

/** Whether a service depends on another, or names it. */
export function uses(service: Candidate, other: Candidate): boolean {
  return service !== other && (service.dependsOn?.includes(other.name) === true || names(service, other));
}

/** Like `names`, but not in the variables that a client would have. A shared `env_file` gives those to everyone. */
function namesAsMember(service: Candidate, other: Candidate): boolean {
  const isServer = service.image === other.image || isPlainlyServer(service);
  const isOwnHost = (key: string): boolean => isServer && key.includes('HOST') && service.env[key] !== other.env[key];
  const keys = Object.keys(service.env).filter((key) => MEMBERS.test(key) || isOwnHost(key));
  const memberKeys = keys.filter((key) => !NOT_MEMBERS.test(key));
  return clearlyMentions(settingsOf(service, memberKeys), other);
}

/** Its command, these of its variables, and its files. */
function settingsOf({ argv, env, files }: Candidate, keys = Object.keys(env)): string {
  const variables = keys.map((key) => `${key}=${env[key]}`);
  return [argv.join(' '), ...variables, ...Object.values(files).map(withoutComments)].join('\n');
}
