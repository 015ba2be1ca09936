import {
  hasStockImage,
  isNameOf,
  isPlainlyServer,
  isSentinel,
  isVoter,
  looksLikeJob,
  startsAsUsual,
  type Candidate,
  type Group,
} from './roles.js';

/** Variables that name the members of a cluster, as opposed to the server that a client connects to. */
const MEMBERS =
  /FROM|PRIMARY|MASTER|LEADER|UPSTREAM|SOURCE|REPLIC|CLUSTER|SEED|PEER|JOIN|NODES|SERVERS|ROUTES|FLAGS|ARGS|OPTS/;
/** Settings that have the same value on all members of a cluster, and only there. */
const IDENTITY = /SCOPE$|CLUSTER.(NAME|ID|TOKEN)|ZOOKEEPER_CONNECT|VOTERS|REPLICA_SET_|GROUP.NAME|CTL_MONITOR/i;
const IDENTITY_FLAG = /(?:replSet|cluster.name|group.name)[ =]+[^\s;]+/gi;
const JOINS = /replicaof|slaveof|cluster|rs\.(initiate|add)|replSet|change (master|replication)|group_replication/i;
const CLUSTERED = /cluster|replica|repl.?set|server.id|wsrep|galera|standby|gtid|seeds|node.id|broker.id/i;
const FOLLOWER = /(?<![a-z])(replicas?|slaves?|standby|secondary|follower)(?![a-z])/;
const ROLE =
  /^(primary|master|main|leader|source|replicas?|slaves?|standby|secondary|follower|read|write|r[ow]|[a-z])$/;
const NUMBER = /^(one|two|three|four|five|first|second|third)$/;

/** Splits items into the sets that `isTied` connects, directly or through others. It keeps their order. */
export function connected<T>(items: readonly T[], isTied: (a: T, b: T) => boolean): T[][] {
  const left = new Set(items);
  const sets: T[][] = [];
  for (const first of left) {
    const found = new Set([first]);
    // The loop also visits the items that it adds.
    for (const a of found) for (const b of left) if (!found.has(b) && (isTied(a, b) || isTied(b, a))) found.add(b);
    for (const item of found) left.delete(item);
    sets.push(items.filter((item) => found.has(item)));
  }
  return sets;
}

/** Whether the project says that two servers are one cluster. If they then are not, it is broken. */
export function belongTogether(a: Candidate, b: Candidate, all: Group): boolean {
  if (a.database !== b.database || (a.database === undefined && a.image !== b.image)) return false;
  if (isFollower(a) && stemOf(a) === stemOf(b) && stemOf(a) !== '') return true;
  // Separate brokers often get the same cookie from one variable.
  if (stemOf(a) === stemOf(b) && Object.keys(a.env).some((key) => key.includes('COOKIE'))) return true;
  if (identitiesOf(a).some((identity) => identitiesOf(b).includes(identity))) return true;
  const isServer = a.image === b.image || isPlainlyServer(a);
  if (names(settingsOf(a, b, isServer), b)) return true;
  return scriptsFor(a, all).some((job) => {
    const text = textOf(job);
    return JOINS.test(text) && names(text, a) && names(text, b);
  });
}

/** The services that may set a server up: jobs, and other uses of its database's image. */
const scriptsFor = ({ database }: Candidate, all: Group): Group =>
  all.filter(
    (each) =>
      looksLikeJob(each) ||
      (database !== undefined && each.database === database && !each.runsServer && !startsAsUsual(each)),
  );

/** Whether a service has settings or scripts that faultline cannot read. */
function isOpaque({ argv, files, hasUnreadFiles }: Candidate): boolean {
  const paths = argv.join(' ').match(/[\w./-]+\.(conf|cnf|ya?ml|sh)\b/g) ?? [];
  return hasUnreadFiles || paths.some((path) => !/entrypoint|\/run\.sh/.test(path) && !Object.hasOwn(files, path));
}

/** Whether two servers may be one cluster, although the project does not say so. `isAlone`: nothing ties `a` yet. */
export function mayBelongTogether(a: Candidate, b: Candidate, all: Group, isAlone: boolean): boolean {
  if (a.image !== b.image || a.database !== b.database) return false;
  if (a.database === undefined || stemOf(a) === stemOf(b)) return true;
  const settings = [...a.argv, ...Object.keys(a.env), ...Object.values(a.files).map(withoutComments)].join(' ');
  const mayJoin = (job: Candidate): boolean =>
    isOpaque(job) && (job.database === a.database || CLUSTERED.test(job.name));
  return (
    isAlone &&
    (isOpaque(a) || !hasStockImage(a) || isFollower(a) || CLUSTERED.test(settings) || scriptsFor(a, all).some(mayJoin))
  );
}

/** Whether a service has the name of a database only because it connects to one, as `orders-postgres-sync` would. */
export function isClient(service: Candidate, all: Group): boolean {
  if (service.database === undefined || isPlainlyServer(service)) return false;
  const servers = all.filter((other) => other.database === service.database && isPlainlyServer(other));
  return servers.some((server) => server.image !== service.image && names(textOf(service), server));
}

/** Whether two services have the same image, and are started or named alike. */
export const areTwins = (a: Candidate, b: Candidate): boolean =>
  a.image === b.image && (a.argv.join() === b.argv.join() || stemOf(a) === stemOf(b));

export const isFollower = ({ name }: Candidate): boolean => FOLLOWER.test(name);

/** The services that decide which of the nodes is the primary. A partition must cut them off too. */
export function votersFor(nodes: Group, others: Group): Group {
  if (nodes.some(({ database }) => database?.name === 'redis')) {
    const strangers = others.filter((other) => other.database?.name === 'redis' && !isSentinel(other));
    const watches = (sentinel: Candidate, servers: Group): boolean =>
      servers.some((server) => names(textOf(sentinel), server));
    return others.filter((other) => isSentinel(other) && (watches(other, nodes) || !watches(other, strangers)));
  }
  const knows = (a: Candidate, b: Candidate): boolean =>
    a.database === b.database && (names(textOf(a), b) || belongTogether(a, b, others));
  const voters = others.filter(
    (other) => isVoter(other) && nodes.some((node) => knows(node, other) || knows(other, node)),
  );
  return [...voters, ...storesOf(nodes, others)];
}

/** The store in which a manager of failovers, such as Patroni, keeps the leader's lease. */
function storesOf(nodes: Group, others: Group): Group {
  const isManaged = (node: Candidate): boolean =>
    node.database?.name === 'postgres' &&
    /patroni|spilo|stolon/i.test([node.image, ...node.argv, ...Object.keys({ ...node.env, ...node.files })].join(' '));
  if (!nodes.some(isManaged)) return [];
  const stores = others.filter(({ database, image, argv }) =>
    /^(etcd|zookeeper)$|(^|[ /])consul([ :]|$)/.test(database?.name ?? [image, ...argv].join(' ')),
  );
  const clusters = connected(stores, (a, b) => belongTogether(a, b, others));
  const named = clusters.filter((cluster) => cluster.some((store) => nodes.some((node) => names(textOf(node), store))));
  return named.length > 0 || clusters.length > 1 ? named.flat() : stores;
}

/** The name without its number and role: `db` for `db-2` and `db_replica`. */
function stemOf({ name }: Candidate): string {
  return name
    .split(/[-_.\d]+/)
    .filter((word) => word !== '' && !ROLE.test(word) && !NUMBER.test(word))
    .join('-');
}

function identitiesOf({ env, argv }: Candidate): string[] {
  const variables = Object.entries(env).filter(([key, value]) => IDENTITY.test(key) && Boolean(value));
  return [...variables.map((entry) => entry.join('=')), ...(argv.join(' ').match(IDENTITY_FLAG) ?? [])];
}

const withoutComments = (text: string): string => text.replaceAll(/^\s*(#|--\s).*/gm, '');

function textOf({ argv, env, files }: Candidate, counts: (key: string) => boolean = () => true): string {
  const values = Object.entries(env).flatMap(([key, value]) => (counts(key) ? `${key}=${value}` : []));
  return [argv.join(' '), ...values, ...Object.values(files).map(withoutComments)].join('\n');
}

/** What a service says about its cluster. A client also has a host, and a shared `env_file` gives it to everyone. */
function settingsOf(service: Candidate, other: Candidate, isServer: boolean): string {
  const isOwnHost = (key: string): boolean => isServer && /HOST/.test(key) && service.env[key] !== other.env[key];
  return textOf(service, (key) => (MEMBERS.test(key) || isOwnHost(key)) && !/USER|PASS|MODE|ROLE|_DB$/.test(key));
}

/** Whether a text has the service as a host. A name such as `postgres` is also a user, a program and a folder. */
function names(text: string, service: Candidate): boolean {
  return [service.name, ...service.aliases].some((host) => {
    const word = String.raw`${host.replaceAll(/[^\w-]/g, '.')}(?![\w-])`;
    const isCommon = isNameOf(service, host) || /^(master|primary|replica|slave|source|db|.)$/.test(host);
    const pattern = isCommon
      ? String.raw`((-h|host|from|of|monitor \S+)[ ='"]+|@|//)${word}(?![:\w]*@)|(?<![\w./-])${word}:\d`
      : String.raw`(?<![\w.-]|[^/]/)${word}`;
    return RegExp(pattern, 'i').test(text);
  });
}
