/**
 * Gives each service one kind, with the reason. The choice of nodes (nodes.ts) and the choice of what else a
 * compose project must start both read it. Add no more patterns here: when a guess is wrong, the user has `--service`
 * and `alsoStart`.
 */
import {
  COORDINATOR,
  hasClientImage,
  imageName,
  namesTool,
  withHints,
  type Candidate,
  type Hints,
} from './candidate.js';
import { callsIn } from './command.js';
import type { ServiceFacts } from './facts.js';

export type Kind =
  /** Sets something up, and is then done. It is never a node, and the test waits for it. */
  | 'setup job'
  /** Has the signs of both. It may be a node. If it is not, the test waits for it as for a setup job. */
  | 'setup job or server'
  /** Runs a tool for some other purpose, such as a backup. It is never a node. */
  | 'other job'
  /** Only sleeps. It is never a node. */
  | 'idle'
  /** Helps to choose the primary, but holds none of the data. It gets faults, but no clients. */
  | 'voter'
  /** A server of a database that only its other servers talk to, such as a shard. It gets faults, but no clients. */
  | 'back end'
  /** etcd, Consul or ZooKeeper. It may be the system under test, or hold the lease of that system's leader. */
  | 'coordinator'
  | 'database'
  /** Decides on failovers. */
  | 'manager'
  | 'proxy'
  /** Uses a database for as long as it runs. */
  | 'client'
  /** Any other service that has a port. */
  | 'server'
  | 'unknown';

interface Classification {
  readonly kind: Kind;
  /** It is printed, so it quotes no command or variable. */
  readonly reason: string;
}

/** A service with all the evidence about it. */
interface Evidence extends Candidate {
  /**
   * The same service without what its image adds. Only this says whether it sets something up, so that the same
   * services start whichever images an engine happens to have.
   */
  readonly declared: Candidate;
  /** A service of another kind may manage failovers too, such as a script that runs a database's tool in a loop. */
  readonly managesFailovers: boolean;
}

export interface Classified extends Evidence, Classification {}

export type Group = readonly Classified[];

/** A sign that a service is a setup job. A member of a cluster may also have a weak one, as `seed1` does. */
interface JobSign {
  readonly reason: string;
  readonly isWeak: boolean;
}

const SETUP_NAME = /(^|[-_])(init|initdb|setup|seed|migrat\w+|creator|flyway|liquibase)($|[-_])/;
/** The start of a word in a name or an image, as in `create-topics` or `bootstrap`. */
const SETUP_STEM = /(^|[-_ ])(init|set-?up|seed|migrat|bootstrap|provision|creat|configur|install|flyway|liquibase)/i;
const OTHER_JOB_NAME = /(^|[-_])(backup|cli|client)($|[-_])/;
/** Tools that the hints about databases do not list. */
const UNLISTED_TOOL =
  /(^|\s)(mysql|mariadb|mongo|nats) (-|stream|kv)|\b(mysql-?sh(ell)?|nats-box|rabbitmq(ctl|admin)|cqlsh)\b/;
/** A command that consists of `sleep` or `tail -f`. */
const ONLY_IDLES = /^((\S*sh -c )?(sleep \w+|tail -f \S+))$/;
const VOTER_NAME = /(^|[-_])(monitor|arbiter|arbitrator|witness|garbd?)[-_]?\d*$/;
/** These decide on failovers, or vote in them. The hints add the names of watchers. */
const MANAGERS = String.raw`orchestrator pgpool repmgr maxscale garb arbiter arbitrator witness failover stolon
  keepalived pacemaker replication.manager ^mha`.split(/\s+/);
export const PROXY = /proxy|bouncer|pgcat|router/i;
export const CLIENT =
  /exporter|admin(er)?$|commander|insight|backup|dump|dashboard|cron|worker|consumer|celery|sidekiq|schedul|bench$/i;
const APPLICATION_NAME = /(^|[-_])(app|api|web|backend|frontend)$/;
const IMAGE_TAG = /:[^/]*$/;

/** `declared` has the same services without what their images add. Running containers do not show the difference. */
export function classifyServices(
  services: readonly ServiceFacts[],
  databases: Hints = [],
  declared: readonly ServiceFacts[] = [],
): Classified[] {
  const all = services.map((service) => withHints(service, databases));
  return all.map((service, i) => {
    const ownFacts = declared[i];
    const asDeclared = ownFacts === undefined ? service : withHints(ownFacts, databases);
    const evidence = {
      ...service,
      declared: asDeclared,
      managesFailovers: managesFailovers(asDeclared, all, databases),
    };
    return { ...evidence, ...classify(evidence, all, databases) };
  });
}

/** The first kind that fits. Jobs come first, because they often run a database's image and inherit its ports. */
function classify(service: Evidence, all: readonly Candidate[], databases: Hints): Classification {
  if (service.isJob) return { kind: 'setup job', reason: 'it has ended, or another service waits for its end' };
  const sign = signOfSetup(service, databases);
  const noServer = asIdle(service) ?? asOtherJob(service);
  if (sign === undefined) return noServer ?? asVoterOrCoordinator(service) ?? asServer(service);
  const doubt = noServer === undefined ? doubtAbout(sign, service, all) : undefined;
  if (doubt === undefined) return { kind: 'setup job', reason: sign.reason };
  return asVoterOrCoordinator(service) ?? { kind: 'setup job or server', reason: `${sign.reason}, but ${doubt}` };
}

function signOfSetup({ name, declared, managesFailovers }: Evidence, databases: Hints): JobSign | undefined {
  if (declared.published.length > 0 || declared.runsDatabase) return undefined;
  if (SETUP_NAME.test(name)) return { reason: 'its name suggests a setup', isWeak: false };
  if (SETUP_STEM.test(`${name} ${imageName(declared)}`))
    return { reason: 'its name or image suggests a setup', isWeak: true };
  // These may run a tool for as long as the project is up.
  if (isClient(declared) || managesFailovers || onlyIdles(declared)) return undefined;
  if (!runsAnyTool(declared, databases)) return undefined;
  return { reason: "it runs a database's tool", isWeak: !declared.runsTool };
}

/** To leave out a member would weaken the test unnoticed, whereas a job that is taken for a node fails to start. */
function doubtAbout(sign: JobSign, service: Candidate, all: readonly Candidate[]): string | undefined {
  const staysUp = signOfStayingUp(service);
  if (staysUp !== undefined || !sign.isWeak) return staysUp;
  if (service.database !== undefined) return `it may run ${service.database.name}`;
  if (service.hasVolume || service.exposed.length > 0) return 'it has a volume or a port';
  const twin = all.find(({ name, image }) => name !== service.name && image === service.image);
  return twin && `it has the image of ${twin.name}`;
}

function signOfStayingUp(service: Candidate): string | undefined {
  if (service.published.length > 0) return 'it publishes a port';
  if (service.hasHealthCheck) return 'it has a health check';
  if (service.runsServer || service.watches !== undefined) return 'its command starts a server';
  return undefined;
}

function asIdle({ sleeps, database, published, hasHealthCheck }: Candidate): Classification | undefined {
  // An entry point may have started a server in the background.
  const seemsToServe =
    database === undefined ? hasHealthCheck || published.length > 0 : published.includes(database.port);
  return sleeps && !seemsToServe ? { kind: 'idle', reason: 'its command only sleeps' } : undefined;
}

function asOtherJob(service: Candidate): Classification | undefined {
  if (signOfStayingUp(service) !== undefined) return undefined;
  if (OTHER_JOB_NAME.test(service.name)) return { kind: 'other job', reason: 'it is named like a backup or a client' };
  if (service.runsTool) return { kind: 'other job', reason: "it runs a database's tool" };
  if (service.endsAsleep) return { kind: 'other job', reason: 'its script ends asleep' };
  return undefined;
}

const asVoterOrCoordinator = (service: Candidate): Classification | undefined =>
  asVoter(service) ?? asCoordinator(service);

function asVoter({ name, argv, database, watches }: Candidate): Classification | undefined {
  if (watches?.watcher !== undefined) return { kind: 'voter', reason: `a ${watches.watcher.name} of ${watches.name}` };
  const program = callsIn(argv).at(-1)?.program ?? '';
  const isNamedSo = VOTER_NAME.test(name) || VOTER_NAME.test(program);
  if (database === undefined || !isNamedSo) return undefined;
  return { kind: 'voter', reason: `${database.name}, and named like an arbiter` };
}

function asCoordinator(service: Candidate): Classification | undefined {
  const { name, argv, database } = service;
  // A tool only borrows the coordinator's image.
  if (service.runsTool && !service.runsServer) return undefined;
  if (database !== undefined)
    return COORDINATOR.test(database.name) ? { kind: 'coordinator', reason: whyDatabase(service) } : undefined;
  if (service.isAccessory || hasClientImage(service)) return undefined;
  const programs = callsIn(argv).map(({ program }) => program);
  // A name such as `etcd-setup` only says which server the service works on.
  const ownName = SETUP_STEM.test(name) ? '' : name;
  const product = coordinatorIn([ownName, imageName(service), ...programs]);
  if (product === undefined) return undefined;
  return { kind: 'coordinator', reason: `its name, image or program says ${product}` };
}

function asServer(service: Evidence): Classification {
  const { declared, database, published, exposed } = service;
  if (isBackEnd(service)) return { kind: 'back end', reason: `${database?.name}, in the tier ${service.tier?.name}` };
  if (database !== undefined) return { kind: 'database', reason: whyDatabase(service) };
  const byLabel = 'by its name, image or program';
  if (service.managesFailovers) return { kind: 'manager', reason: `of failovers, ${byLabel}` };
  if (isProxy(declared)) return { kind: 'proxy', reason: byLabel };
  if (isClient(declared)) return { kind: 'client', reason: byLabel };
  if (published.length > 0 || exposed.length > 0) return { kind: 'server', reason: 'it has a port' };
  return { kind: 'unknown', reason: 'nothing shows what it does' };
}

function whyDatabase({ database, runsDatabase }: Candidate): string {
  return `${runsDatabase ? 'its command starts' : 'its program, image or port suggests'} ${database?.name}`;
}

/** A database's image may be named after its manager, and then says nothing about the other services that use it. */
function managesFailovers(service: Candidate, all: readonly Candidate[], databases: Hints): boolean {
  if (isApplication(service)) return false;
  const watchers = databases.flatMap(({ watcher }) => watcher?.name ?? []);
  const databaseImages = all.filter(({ database, watches }) => database && !watches).map(({ image }) => image);
  return [...MANAGERS, ...watchers].some((word) => {
    const manager = RegExp(word, 'i');
    if (manager.test(service.name)) return true;
    return isLabeled(manager, service) && !databaseImages.some((image) => manager.test(image));
  });
}

/** Whether its name, its image or its program matches. */
export function isLabeled(pattern: RegExp, { name, image, argv }: ServiceFacts): boolean {
  const firstWords = argv.slice(0, 3).filter((word) => !/[\s=]/.test(word));
  return [name, image.replace(IMAGE_TAG, ''), ...firstWords].some((word) => pattern.test(word));
}

export const isBackEnd = ({ tier }: Candidate): boolean => tier !== undefined && tier.hasClients !== true;
export const isProxy = (service: ServiceFacts): boolean => isLabeled(PROXY, service);
export const isClient = (service: ServiceFacts): boolean => isLabeled(CLIENT, service);
export const isApplication = ({ name }: ServiceFacts): boolean => APPLICATION_NAME.test(name);
export const onlyIdles = ({ argv }: ServiceFacts): boolean => ONLY_IDLES.test(argv.join(' '));

/** The coordinator that one of these words names, such as `etcd`. */
export const coordinatorIn = (words: readonly string[]): string | undefined =>
  COORDINATOR.exec(words.join(' '))?.[0].toLowerCase();

/** Whether its image, its command or `scripts` name any tool of a database. */
export function runsAnyTool({ image, argv, runsTool }: Candidate, databases: Hints, scripts = ''): boolean {
  const text = [image, argv.join(' '), scripts].join('\n');
  return runsTool || UNLISTED_TOOL.test(text) || namesTool(text, databases);
}

/** Whether its kind rules out that it is a server. */
export const isNoServer = ({ kind }: Classified): boolean =>
  kind === 'setup job' || kind === 'other job' || kind === 'idle';

/** How many containers the services have together. */
export const instanceCount = (group: Group): number => group.reduce((sum, { replicas }) => sum + replicas, 0);

export const namesOf = (group: Group): string[] => group.map(({ name }) => name);
