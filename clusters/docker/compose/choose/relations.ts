import { basename } from 'node:path';
import type { Candidate, Hints } from '../../../shared/choose/candidate.js';
import { mentionedIn } from '../../../shared/choose/hosts.js';
import {
  coordinatorIn,
  isApplication,
  isClient,
  isLabeled,
  isProxy,
  onlyIdles,
  runsAnyTool,
  type Classified,
  type Group,
} from '../../../shared/choose/kinds.js';
import { alwaysRestarts, dependenciesOf, serviceIn, type Project, type Service } from '../read/project.js';
import { ProjectMentions } from './mentions.js';

/** Whether a service sets the nodes up, so that the test must wait for it: yes, perhaps, or no. */
export type Setup = 'job' | 'maybe' | 'server';

/** A command that runs a shell, a shell script, or code after `-e`. */
const SCRIPT = /(^|[ /])\w*sh |\.sh\b| -e /;
const EXPOSE_IN_DOCKERFILE = /^EXPOSE /m;

/**
 * How the services of a project relate to each other and to the nodes. Of a service that is not a node, it reads only
 * what the project's files declare, so that the answers do not depend on which images an engine has.
 */
export class Relations {
  readonly #mentions: ProjectMentions;
  readonly #nodes: Group;
  /** The first node, which has clients. */
  readonly #front: Classified | undefined;

  constructor(
    private readonly project: Project,
    private readonly services: Group,
    nodes: readonly string[],
    private readonly databases: Hints,
  ) {
    this.#mentions = new ProjectMentions(project, services);
    this.#nodes = services.filter(({ name }) => nodes.includes(name));
    this.#front = services.find(({ name }) => name === nodes[0]);
  }

  /** A setup job is awaited in any case. For other kinds, it depends on what their command has to do with the nodes. */
  setupOf(name: string): Setup {
    const service = this.#find(name);
    if (service?.isJob === true) return 'job';
    if (service === undefined || this.#isNode(name)) return 'server';
    if (service.kind === 'setup job' || service.kind === 'setup job or server') return 'job';
    if (isDeclaredServer(service)) return 'server';
    return this.#maySetUpNodes(service) ? 'maybe' : 'server';
  }

  #maySetUpNodes(service: Classified): boolean {
    const { declared } = service;
    const command = declared.argv.join(' ');
    const isScript = SCRIPT.test(command);
    const namesNode = mentionedIn(command, this.#nodes).length > 0;
    const isOwnWork = isScript || namesNode || this.#runsMountedFile(service);
    if (!isOwnWork && isApplication(service)) return false;
    if (command !== '' && this.isLikeNode(service)) return true;
    if (command === '' && this.#isDatabase(service)) return false;
    if (this.#runsLikePublishedTwin(service)) return false;
    if (!isScript && this.#isMeantToStayUp(service)) return false;
    return isOwnWork || !this.#looksLikeApplication(service);
  }

  #runsMountedFile({ name, declared }: Classified): boolean {
    const { volumes = [], configs = [] } = this.#definitionOf(name);
    const mounts = [...volumes.filter(({ type }) => type === 'bind'), ...configs];
    const command = declared.argv.join(' ');
    return mounts.some(({ source, target = `/${source}` }) => command.includes(basename(target)));
  }

  #runsLikePublishedTwin(service: Classified): boolean {
    const twins = this.twinsOf(service).map((twin) => this.#factsOf(twin));
    return twins.some(
      ({ argv, published }) => published.length > 0 && argv.join(' ') === service.declared.argv.join(' '),
    );
  }

  #isMeantToStayUp({ name, hasHealthCheck }: Classified): boolean {
    return hasHealthCheck || alwaysRestarts(this.#definitionOf(name));
  }

  #looksLikeApplication(service: Classified): boolean {
    const { depends_on = {} } = this.#definitionOf(service.name);
    const awaitsJob = Object.values(depends_on).some(({ condition }) => condition.endsWith('successfully'));
    const isBuiltAsServer = EXPOSE_IN_DOCKERFILE.test(this.#mentions.textOf(service.name));
    return awaitsJob || isBuiltAsServer || this.twinsOf(service).length > 0;
  }

  /** A node's image may have its coordinator baked in. One that nothing else uses can only be meant for the nodes. */
  mayCoordinateNodes({ name, image, declared }: Classified): boolean {
    if (this.#nodes.some(({ usesCoordinator }) => usesCoordinator)) return true;
    const word = coordinatorIn([name, image, ...declared.argv]);
    if (word === undefined) return false;
    const product = RegExp(word, 'i');
    const isOfProduct = (service: Classified): boolean => isLabeled(product, this.#factsOf(service));
    // The nodes are another cluster of the same product.
    if (this.#nodes.some(isOfProduct)) return false;
    if (this.#nodes.some((node) => product.test(this.#mentions.textOf(node.name)))) return true;
    const ofProduct = this.services.filter(isOfProduct).map((service) => service.name);
    const others = this.services.filter((service) => !isOfProduct(service));
    return !others.some((other) => this.referredBy(other.name).some((used) => ofProduct.includes(used)));
  }

  /** The services that must exist before it can start. */
  dependenciesOf(name: string): string[] {
    return dependenciesOf(this.#definitionOf(name));
  }

  /** The services that it names where a host would stand. */
  hostsOf(name: string): readonly string[] {
    return this.#mentions.hostsOf(name);
  }

  reliedOnBy(name: string): string[] {
    return [...this.dependenciesOf(name), ...this.hostsOf(name)];
  }

  /** The services that it depends on, shares a volume with, or names in any way. */
  referredBy(name: string): readonly string[] {
    return this.#mentions.referredBy(name);
  }

  refersToNode(name: string): boolean {
    return this.referredBy(name).some((other) => this.#isNode(other));
  }

  /** The proxies through which it may reach a node. */
  proxiesBetween(name: string): string[] {
    return this.referredBy(name).filter((other) => this.#isProxy(other) && this.refersToNode(other));
  }

  sharesNodeNetwork(name: string): boolean {
    return this.#isNode(serviceIn(this.#definitionOf(name).network_mode) ?? '');
  }

  /** Whether the clients connect to something other than a database, which may still be behind it. */
  isUnknownSystem(): boolean {
    return this.#front?.database === undefined;
  }

  /** Whether it has the image of a node, or another image of the same database. */
  isLikeNode({ declared: { image, database } }: Classified): boolean {
    return this.#nodes.some((node) => node.image === image || (database !== undefined && node.database === database));
  }

  /** The other services with its image. */
  twinsOf({ name, image }: Classified): Group {
    return this.services.filter((other) => other.name !== name && other.image === image);
  }

  /** The sources of a build may mention anything, so only mounted files count. */
  runsToolInScripts({ name, declared }: Classified): boolean {
    const scripts = this.#definitionOf(name).build ? '' : this.#mentions.textOf(name);
    return runsAnyTool(declared, this.databases, scripts);
  }

  isCoordinator(name: string): boolean {
    return this.#find(name)?.kind === 'coordinator';
  }

  isDatabaseOrProxy(name: string): boolean {
    const service = this.#find(name);
    return service !== undefined && (this.#isDatabase(service) || this.#isProxy(name));
  }

  #isDatabase({ kind, name, image, declared }: Classified): boolean {
    const isDeclaredCoordinator =
      kind === 'coordinator' && coordinatorIn([name, image, ...declared.argv]) !== undefined;
    return declared.database !== undefined || isDeclaredCoordinator;
  }

  #isProxy(name: string): boolean {
    const service = this.#find(name);
    return service !== undefined && isProxy(this.#factsOf(service));
  }

  #isNode(name: string): boolean {
    return this.#nodes.some((node) => node.name === name);
  }

  /** The images of the nodes are always fetched. */
  #factsOf(service: Classified): Candidate {
    return this.#nodes.includes(service) ? service : service.declared;
  }

  #find(name: string): Classified | undefined {
    return this.services.find((service) => service.name === name);
  }

  #definitionOf(name: string): Service {
    return this.project.file.services[name] ?? {};
  }
}

/** Whether the compose file shows that a service runs for as long as the project is up. */
function isDeclaredServer({ declared, managesFailovers }: Classified): boolean {
  const hasPort = declared.published.length > 0 || declared.exposed.length > 0;
  const hasLastingTask = managesFailovers || isProxy(declared) || isClient(declared);
  return hasPort || hasLastingTask || declared.runsDatabase || onlyIdles(declared);
}
