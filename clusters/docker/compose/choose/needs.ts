import type { Deployment, ServiceCommand } from '../../../../src/internal.js';
import { isApplication, isClient, isProxy, type Classified, type Group } from '../../../shared/choose/kinds.js';
import { withDependencies, type Project } from '../read/project.js';
import { Relations, type Setup } from './relations.js';

/** Why a service is started. */
export interface Need {
  /** Whether the test would be a different one without it. The others are skipped if a copy cannot have them. */
  readonly isEssential: boolean;
  readonly setup: Setup;
  /** Completes "It is started because". */
  readonly reason: string;
}

/** The reason for a service that lends its image to a command of `prepare`, but whose own command does not run. */
export const ONLY_PREPARES = 'prepare runs a command in it';

/** The part that a service has in the system under test. */
interface Part extends Omit<Need, 'setup'> {
  /** The services without which it cannot play that part. */
  readonly needs: readonly string[];
}

/**
 * Chooses the services that a copy starts: the nodes, what they rely on, and whatever else has a part in their system.
 * `absent` are those that a copy cannot or must not have.
 */
export function needsOf(
  project: Project,
  services: Group,
  nodes: readonly string[],
  { databases = [], alsoStart = [], prepare = [], needsUsers = false, isApplication: isWebApplication }: Deployment,
  absent: { has(service: string): boolean },
): ReadonlyMap<string, Need> {
  const available = services.filter(({ name }) => !absent.has(name));
  const list = new StartList(new Relations(project, services, nodes, databases), available, needsUsers);
  for (const name of nodes) list.addWithDependencies(name, true, 'it is a node');
  for (const name of alsoStart) list.addWithDependencies(name, true, 'alsoStart names it');
  // A setup job whose own command is one of `prepare` must not run a second time.
  list.addPrepared(prepare.filter(({ line }) => line === ''));
  if (isWebApplication === true) list.addHelpers();
  else {
    list.addNamedHosts();
    list.addParts();
  }
  list.addPrepared(prepare);
  return list.started;
}

/** The services to start, as they are found. */
class StartList {
  readonly started = new Map<string, Need>();

  constructor(
    private readonly relations: Relations,
    private readonly available: Group,
    private readonly needsUsers: boolean,
  ) {}

  addWithDependencies(name: string, isEssential: boolean, reason: string): void {
    if (!this.#isAvailable(name)) return;
    const dependenciesOf = (dependent: string): string[] =>
      this.relations.dependenciesOf(dependent).filter((other) => this.#isAvailable(other));
    for (const needed of withDependencies([name], dependenciesOf))
      this.#add(needed, isEssential, needed === name ? reason : `${name} depends on it`);
  }

  addPrepared(commands: readonly ServiceCommand[]): void {
    for (const name of commands.flatMap(({ service }) => service ?? []))
      this.addWithDependencies(name, true, ONLY_PREPARES);
  }

  /** The hosts of the started services are needed too, except for their users: a shared env_file names them all. */
  addNamedHosts(): void {
    const { relations } = this;
    const reasons = new Map([...this.started].map(([name, { reason }]) => [name, reason]));
    // The loop also visits the entries that it adds.
    for (const name of reasons.keys()) {
      for (const host of relations.hostsOf(name)) {
        const isUser = relations.dependenciesOf(host).includes(name);
        if (this.#isAvailable(host) && !isUser && !reasons.has(host)) reasons.set(host, `${name} names it as a host`);
      }
    }
    for (const [name, reason] of reasons) this.addWithDependencies(name, relations.isCoordinator(name), reason);
  }

  /** All that an application relies on is a node. That leaves its setup jobs, and what shares a node's network. */
  addHelpers(): void {
    const { relations } = this;
    for (const { name, kind } of this.available) {
      if (kind === 'setup job') this.addWithDependencies(name, relations.refersToNode(name), 'it is a setup job');
      else if (relations.sharesNodeNetwork(name)) this.addWithDependencies(name, false, "it shares a node's network");
    }
  }

  /** Each service that is added may give another one a part, so this repeats until nothing changes. */
  addParts(): void {
    let sizeBefore;
    do {
      sizeBefore = this.started.size;
      for (const service of this.available.filter(({ name }) => !this.started.has(name))) {
        const part = this.#partOf(service);
        if (part === undefined) continue;
        this.#add(service.name, part.isEssential, part.reason);
        for (const needed of part.needs) this.addWithDependencies(needed, false, `${service.name} needs it`);
      }
    } while (this.started.size > sizeBefore);
  }

  #isAvailable(name: string): boolean {
    return this.available.some((service) => service.name === name);
  }

  /** A service that is added again keeps its first reason. */
  #add(name: string, isEssential: boolean, reason: string): void {
    const earlier = this.started.get(name);
    this.started.set(name, {
      isEssential: isEssential || earlier?.isEssential === true,
      setup: this.relations.setupOf(name),
      reason: earlier?.reason ?? reason,
    });
  }

  #partOf(service: Classified): Part | undefined {
    if (this.relations.setupOf(service.name) === 'server')
      return this.#partInFailovers(service) ?? this.#partOfAnyKind(service) ?? this.#partAsMember(service);
    return this.#partOfAnyKind(service) ?? this.#partInSetup(service);
  }

  #partInFailovers(service: Classified): Part | undefined {
    const { relations } = this;
    const { name, kind } = service;
    const isCoordinator = kind === 'coordinator' && relations.mayCoordinateNodes(service);
    if (!isCoordinator && !service.managesFailovers) return undefined;
    const needs = relations.reliedOnBy(name);
    if (isCoordinator) return { isEssential: false, reason: 'the nodes may use it as their coordinator', needs };
    if (relations.refersToNode(name))
      return { isEssential: true, reason: "it takes part in the nodes' failovers", needs };
    // Its hosts may be baked into its image.
    if (relations.referredBy(name).length === 0)
      return { isEssential: false, reason: "it may take part in the nodes' failovers", needs };
    return undefined;
  }

  #partOfAnyKind({ name }: Classified): Part | undefined {
    const { relations } = this;
    if (relations.sharesNodeNetwork(name))
      return { isEssential: false, reason: "it shares a node's network", needs: relations.dependenciesOf(name) };
    if (relations.isUnknownSystem() && this.#refersToStarted(name))
      return { isEssential: false, reason: 'it may be part of an unknown system', needs: relations.reliedOnBy(name) };
    if (this.needsUsers && relations.refersToNode(name))
      return { isEssential: false, reason: 'the client file may rely on it', needs: relations.reliedOnBy(name) };
    return undefined;
  }

  /** A server of the nodes' database that was not chosen as a node may still belong to their cluster. */
  #partAsMember(service: Classified): Part | undefined {
    const { name, declared } = service;
    const isUser = isApplication(declared) || isClient(declared) || isProxy(declared);
    if (isUser || !this.relations.isLikeNode(service) || !this.#refersToStarted(name)) return undefined;
    const needs = this.relations.dependenciesOf(name).filter((other) => this.#isInfrastructure(other));
    return { isEssential: false, reason: "it may be a member of the nodes' cluster", needs };
  }

  #partInSetup(job: Classified): Part | undefined {
    const { relations } = this;
    if (!this.#mayAimAtNodes(job.name)) return undefined;
    const proxies = relations.proxiesBetween(job.name);
    const isOfDatabase = relations.isLikeNode(job) || relations.runsToolInScripts(job);
    const needs = isOfDatabase
      ? relations.reliedOnBy(job.name).filter((other) => this.#isInfrastructure(other))
      : this.#needsOfForeignJob(job, proxies);
    if (needs === undefined) return undefined;
    const isEssential = isOfDatabase && relations.refersToNode(job.name);
    return { isEssential, reason: 'it may set the nodes up', needs: [...proxies, ...needs] };
  }

  #mayAimAtNodes(job: string): boolean {
    const { relations } = this;
    if (relations.refersToNode(job) || relations.proxiesBetween(job).length > 0) return true;
    const isStartedJob = (name: string): boolean => this.started.has(name) && relations.setupOf(name) !== 'server';
    if (relations.dependenciesOf(job).some(isStartedJob)) return true;
    // The hosts of a job may be baked into its image.
    return relations.setupOf(job) === 'job' && relations.referredBy(job).length === 0;
  }

  /** Returns undefined for a job that needs the application, because that one is not about the nodes. */
  #needsOfForeignJob(job: Classified, proxies: readonly string[]): string[] | undefined {
    const { relations } = this;
    const hosts = relations.hostsOf(job.name).filter((host) => this.#isInfrastructure(host));
    const direct = [...relations.dependenciesOf(job.name), ...hosts];
    const needs = [
      ...withDependencies(direct, (name) => (this.started.has(name) ? [] : relations.dependenciesOf(name))),
    ];
    // A job in the image of an application must not bring in that application's other databases either.
    const hasImageOfServer = relations.twinsOf(job).some(({ name }) => relations.setupOf(name) === 'server');
    const isAllowed = (name: string): boolean =>
      hasImageOfServer ? this.#isStartedOrJob(name) || proxies.includes(name) : this.#isInfrastructure(name);
    return needs.every(isAllowed) ? needs : undefined;
  }

  #refersToStarted(name: string): boolean {
    return this.relations.referredBy(name).some((other) => this.started.has(other));
  }

  #isStartedOrJob(name: string): boolean {
    return this.started.has(name) || this.relations.setupOf(name) !== 'server';
  }

  /** Whether a service is not part of the application. */
  #isInfrastructure(name: string): boolean {
    return this.#isStartedOrJob(name) || this.relations.isDatabaseOrProxy(name);
  }
}
