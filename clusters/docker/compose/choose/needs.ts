import { basename } from 'node:path';
import type { DatabaseHints, Deployment } from '../../../../src/index.js';
import { withDependencies } from '../start/launch.js';
import { dependenciesOf, Mentions } from './mentions.js';
import type { Project } from '../read/project.js';
import { withHints, type Candidate } from './roles.js';
import { factsOf } from './services.js';

/** Why a service is started. */
export interface Need {
  /** Whether the test would be a different one without it. The others are skipped if a copy cannot have them. */
  readonly isEssential: boolean;
  /** Whether it may set the nodes up. */
  readonly kind: 'job' | 'maybe' | 'server';
}

/** These decide on failovers, or vote in them. */
const MANAGERS =
  `sentinel orchestrator pgpool repmgr maxscale garb arbiter arbitrator witness failover stolon keepalived
  pacemaker replication.manager ^mha`
    .split(/\s+/)
    .map((word) => RegExp(word, 'i'));
const COORDINATOR = /etcd|consul|zookeeper/i;
const USES_COORDINATOR = /patroni|spilo|stolon/i;
const PROXY = /proxy|bouncer|pgcat|router/i;
/** These use a database for as long as they run. */
const USER =
  /exporter|admin(er)?$|commander|insight|backup|dump|dashboard|cron|worker|consumer|celery|sidekiq|schedul|bench$/i;
const APPLICATION = /(^|[-_])(app|api|web|backend|frontend)$/;
const JOB_NAME = /(^|[-_/ ])(init|set-?up|seed|migrat|bootstrap|provision|creat|configur|install|flyway|liquibase)/i;
/** Tools that the hints about databases do not list. */
const TOOL = /(^|\s)(mysql|mariadb|mongo|nats) (-|stream|kv)|\b(mysql-?sh(ell)?|nats-box|rabbitmq(ctl|admin)|cqlsh)\b/;
const ONLY_IDLES = /^((\S*sh -c )?(sleep \w+|tail -f \S+))$/;

/**
 * Chooses the services that a copy starts beside its nodes. It reads only the project's files, so that the choice does
 * not depend on which images an engine has. `absent` are those that a copy cannot or must not have.
 */
export function needsOf(
  project: Project,
  nodes: readonly string[],
  { databases, alsoStart = [], needsUsers = false }: Deployment,
  absent: { has(service: string): boolean },
): ReadonlyMap<string, Need> {
  const all = new Survey(project, nodes, databases);
  const needs = new Map<string, Need>();
  const add = (name: string, isEssential: boolean, others = (of: string) => all.dependencies(of)): void => {
    const present = (of: string): string[] => others(of).filter((other) => all.has(other) && !absent.has(other));
    for (const each of withDependencies([name], present))
      needs.set(each, { isEssential: isEssential || needs.get(each)?.isEssential === true, kind: all.kindOf(each) });
  };
  for (const name of [...nodes, ...alsoStart]) if (!absent.has(name)) add(name, true);
  // What they name is needed too, unless it is a user of theirs: a shared env_file names every service.
  const core = withDependencies(needs.keys(), (name) =>
    all.mentions.hostsOf(name).filter((host) => !absent.has(host) && !all.dependencies(host).includes(name)),
  );
  for (const name of core) add(name, all.isCoordinator(name));
  for (let size = 0; size < needs.size;) {
    size = needs.size;
    for (const name of Object.keys(project.file.services).filter((each) => !needs.has(each) && !absent.has(each))) {
      const part = all.partOf(name, needs, needsUsers);
      if (part === undefined) continue;
      add(name, part.isEssential, () => []);
      for (const other of part.needs) if (all.has(other) && !absent.has(other)) add(other, false);
    }
  }
  return needs;
}

/** Whether a service may be a database although the name of its image does not say so. */
export function mayHideDatabase(project: Project, name: string, databases: readonly DatabaseHints[] = []): boolean {
  const { build, volumes = [], healthcheck } = project.file.services[name] ?? {};
  const { database, image } = withHints(factsOf(project, name), databases);
  const products = databases.flatMap(({ name, imageWords = [name] }) => imageWords);
  // An image that is named after a database, but is not taken for it, holds one of its clients.
  const isClient = PROXY.test(image) || USER.test(name) || (!build && products.some((word) => image.includes(word)));
  if (database !== undefined || isClient) return false;
  const folder = basename(typeof build?.['context'] === 'string' ? build['context'] : '');
  const data = volumes.filter(({ read_only }) => read_only !== true).map(({ target }) => target);
  const words = ['db', 'database', 'pg', ...products];
  const signs = [name, build?.['context'] === project.directory ? '' : folder, ...data, healthcheck?.test?.[1] ?? ''];
  return RegExp(`(?<![a-z])(${words.join('|')})(?![a-z])`).test(signs.join(' ').toLowerCase());
}

/** What the files of a project say about its services. */
class Survey {
  readonly mentions: Mentions;
  readonly #services: ReadonlyMap<string, Candidate>;
  readonly #referred = new Map<string, readonly string[]>();

  constructor(
    private readonly project: Project,
    private readonly nodes: readonly string[],
    private readonly databases: readonly DatabaseHints[] = [],
  ) {
    this.mentions = new Mentions(project);
    const facts = (name: string) => factsOf(nodes.includes(name) ? project : { ...project, images: {} }, name);
    this.#services = new Map(Object.keys(project.file.services).map((n) => [n, withHints(facts(n), databases)]));
  }

  has = (name: string): boolean => this.#services.has(name);
  dependencies = (name: string): string[] => dependenciesOf(this.project.file.services[name] ?? {});

  /** Whether its name, its image or its program matches. */
  is(pattern: RegExp, name: string): boolean {
    const { image = '', argv = [] } = this.#services.get(name) ?? {};
    const words = argv.slice(0, 3).filter((word) => !/[\s=]/.test(word));
    return [name, image.replace(/:[^/]*$/, ''), ...words].some((word) => pattern.test(word));
  }

  isCoordinator(name: string): boolean {
    const { entrypoint, command } = this.project.file.services[name] ?? {};
    // Another entry point may only borrow the image.
    return entrypoint ? COORDINATOR.test([name, entrypoint, command].join(' ')) : this.is(COORDINATOR, name);
  }

  /** Whether it has a part in the system under test, given what is started so far, and what it needs for that. */
  partOf(
    name: string,
    started: ReadonlyMap<string, Need>,
    needsUsers: boolean,
  ): { isEssential: boolean; needs: string[] } | undefined {
    const referred = this.#referredBy(name);
    const dependencies = this.dependencies(name);
    const namesNode = referred.some((other) => this.nodes.includes(other));
    const isTied = referred.some((other) => started.has(other));
    const all = () => [...dependencies, ...this.mentions.hostsOf(name)];
    const kind = this.kindOf(name);
    if (kind === 'server' && this.isCoordinator(name) && this.#coordinates(name))
      return { isEssential: false, needs: all() };
    if (kind === 'server' && this.#isManager(name) && (namesNode || referred.length === 0))
      return { isEssential: namesNode, needs: all() };
    const { network_mode = '' } = this.project.file.services[name] ?? {};
    if (this.nodes.includes(network_mode.replace('service:', ''))) return { isEssential: false, needs: dependencies };
    // Of an unknown system, any service may be a part.
    if (isTied && this.nodes.every((node) => this.#services.get(node)?.database === undefined))
      return { isEssential: false, needs: all() };
    if (namesNode && needsUsers) return { isEssential: false, needs: all() };
    const isInfrastructure = (other: string): boolean =>
      started.has(other) || this.kindOf(other) !== 'server' || this.#isDatabase(other) || this.is(PROXY, other);
    const infrastructure = dependencies.filter(isInfrastructure);
    if (kind === 'server')
      return isTied && this.#isKin(name) && !APPLICATION.test(name) && !this.is(USER, name) && !this.is(PROXY, name)
        ? { isEssential: false, needs: infrastructure }
        : undefined;
    const proxies = referred.filter(
      (other) => this.is(PROXY, other) && this.#referredBy(other).some((node) => this.nodes.includes(node)),
    );
    const followsJob = dependencies.some((other) => (started.get(other)?.kind ?? 'server') !== 'server');
    // The hosts of a job may be baked into its image.
    if (!namesNode && !followsJob && proxies.length === 0 && (kind !== 'job' || referred.length > 0)) return undefined;
    if (this.#isKin(name) || this.#runsTool(name, true))
      return { isEssential: namesNode, needs: [...proxies, ...all().filter(isInfrastructure)] };
    // A job of the application that needs the application is not about the nodes.
    const direct = [...dependencies, ...this.mentions.hostsOf(name).filter(isInfrastructure)];
    const needs = [...withDependencies(direct, (other) => (started.has(other) ? [] : this.dependencies(other)))];
    const isOfNodes = (other: string): boolean =>
      started.has(other) || this.kindOf(other) !== 'server' || proxies.includes(other);
    const isOfApplication = this.#twinsOf(name).some((twin) => this.kindOf(twin) === 'server');
    if (!needs.every(isOfApplication ? isOfNodes : isInfrastructure)) return undefined;
    return { isEssential: false, needs: [...proxies, ...needs] };
  }

  kindOf(name: string): Need['kind'] {
    const facts = this.#services.get(name);
    if (facts?.isJob === true) return 'job';
    if (facts === undefined || facts.published.length > 0 || this.nodes.includes(name)) return 'server';
    const command = facts.argv.join(' ');
    const hasJobName = JOB_NAME.test(`${name} ${facts.image.replace(/.*\//, '')}`);
    if (!hasJobName && (this.is(USER, name) || this.#isManager(name) || ONLY_IDLES.test(command))) return 'server';
    if (facts.runsDatabase) return 'server';
    if (hasJobName || this.#runsTool(name)) return 'job';
    if (facts.exposed.length > 0 || this.is(PROXY, name)) return 'server';
    const isScript = /(^|[ /])\w*sh |\.sh\b| -e /.test(command);
    const { restart = 'no', depends_on = {}, volumes = [], configs = [] } = this.project.file.services[name] ?? {};
    const mounted = [...volumes.filter(({ type }) => type === 'bind'), ...configs];
    const runsMounted = mounted.some(({ source, target = `/${source}` }) => command.includes(basename(target)));
    const isAimed =
      isScript || runsMounted || this.mentions.namedIn(command).some((other) => this.nodes.includes(other));
    if (!isAimed && APPLICATION.test(name)) return 'server';
    if (this.#isKin(name) && command !== '') return 'maybe';
    if (command === '' && (facts.database !== undefined || this.isCoordinator(name))) return 'server';
    const twins = this.#twinsOf(name).flatMap((twin) => this.#services.get(twin) ?? []);
    if (twins.some(({ argv, published }) => argv.join(' ') === command && published.length > 0)) return 'server';
    const staysUp = facts.hasHealthCheck || /always|unless-stopped/.test(restart);
    if (staysUp && !isScript) return 'server';
    const awaitsJob = Object.values(depends_on).some(({ condition }) => condition.endsWith('successfully'));
    const isApplication = awaitsJob || twins.length > 0 || /^EXPOSE /m.test(this.mentions.textOf(name));
    return isApplication && !isAimed ? 'server' : 'maybe';
  }

  /** The other services with its image. */
  #twinsOf(name: string): string[] {
    const { image } = this.#services.get(name) ?? {};
    return [...this.#services.values()].flatMap((each) =>
      each.name !== name && each.image === image ? each.name : [],
    );
  }

  /** The image of the nodes may be named after their manager, and so says nothing about its other users. */
  #isManager(name: string): boolean {
    if (APPLICATION.test(name)) return false;
    const images = this.nodes.map((node) => this.#services.get(node)?.image ?? '');
    return MANAGERS.some((word) => word.test(name) || (this.is(word, name) && !images.some((each) => word.test(each))));
  }

  #referredBy(name: string): readonly string[] {
    const referred = this.#referred.get(name) ?? this.mentions.referredBy(name);
    this.#referred.set(name, referred);
    return referred;
  }

  #isDatabase(name: string): boolean {
    return this.#services.get(name)?.database !== undefined || this.isCoordinator(name);
  }

  /** Whether it has the image of a node, or another image of the same database. */
  #isKin(name: string): boolean {
    const { image, database } = this.#services.get(name) ?? {};
    return this.nodes
      .map((node) => this.#services.get(node))
      .some((node) => node?.image === image || (database !== undefined && node?.database === database));
  }

  /** The sources of a build may mention anything, so only mounted files count. */
  #runsTool(name: string, inFiles = false): boolean {
    const { argv = [], image = '' } = this.#services.get(name) ?? {};
    const files = inFiles && !this.project.file.services[name]?.build ? this.mentions.textOf(name) : '';
    const command = [image, argv.join(' '), files].join('\n');
    const tools = [TOOL, ...this.databases.flatMap(({ toolCommand }) => toolCommand ?? [])];
    return tools.some((tool) => command.search(tool) >= 0);
  }

  /** A node's image may have its coordinator baked in. One that nothing else uses can only be meant for the nodes. */
  #coordinates(name: string): boolean {
    const product = [/etcd/i, /consul/i, /zookeeper/i].find((pattern) => this.is(pattern, name)) ?? COORDINATOR;
    if (this.nodes.some((node) => this.is(USES_COORDINATOR, node))) return true;
    if (this.nodes.some((node) => this.is(product, node))) return false;
    const others = [...this.#services.keys()].filter((other) => !this.is(product, other));
    return (
      this.nodes.some((node) => product.test(this.mentions.textOf(node))) ||
      !others.some((other) => this.#referredBy(other).some((used) => this.is(product, used)))
    );
  }
}
