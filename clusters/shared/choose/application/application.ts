import type { Deployment, FrontTier } from '../../../../src/internal.js';
import { namesOf, type Classified, type Group } from '../kinds.js';
import type { Mentions } from '../mentions.js';
import { byPurpose } from '../purpose.js';
import { refusal } from '../refusal.js';
import { connected, reachedFrom, stemOf, uses } from '../ties.js';
import { declaresPort, httpPortOf, isUnlikely } from './http-port.js';
import { isNamedServer, partsAsWished, usesDatabase, type Part, type Parts } from './parts.js';
import type { Wishes } from './wishes.js';

/** The parts that may get the requests, the likeliest first. */
const FRONT_PARTS: readonly Part[] = ['proxy', 'server', 'unknown', 'frontend'];
const COLOR = /-?\b(blue|green)\b/;

/** How the services of a web application relate to each other. */
export class Application {
  readonly #parts: Parts;

  constructor(
    readonly all: Group,
    readonly wishes: Wishes,
    readonly mentions: Mentions,
  ) {
    this.#parts = partsAsWished(all, wishes);
  }

  is(service: Classified, ...parts: readonly Part[]): boolean {
    return parts.includes(this.#parts.get(service) ?? 'no node');
  }

  /** Whether a service depends on another, or names it as a host in its settings, its files or its sources. */
  reliesOn(user: Classified, used: Classified): boolean {
    return uses(user, used) || this.mentions.hostsOf(user.name).includes(used.name);
  }

  /** Splits services into the sets that are copies of each other, such as `api1` and `api2`. */
  twinsAmong(services: Group): Group[] {
    const nameOf = (service: Classified): string => stemOf(service).replace(COLOR, '');
    return connected(services, (a, b) => {
      if (a.image !== b.image || nameOf(a) !== nameOf(b) || this.is(a, 'dependency', 'outside', 'no node'))
        return false;
      return this.#parts.get(a) === this.#parts.get(b) && byPurpose([a, b]).length === 1;
    });
  }

  /** The sets of services that may answer the requests, the likeliest first. Throws if there is none. */
  fronts({ port }: Deployment): Group[] {
    const { all } = this;
    const { asked } = this.wishes;
    if (asked.length > 1) return [asked];
    const tiers = this.twinsAmong(all);
    if (asked.length === 1) return tiers.filter((tier) => tier.some((service) => asked.includes(service)));
    const possible = tiers.filter((tier) => tier.some((service) => this.#mayAnswer(service)));
    const hasPort = (service: Classified): boolean => httpPortOf(service) !== undefined;
    const hasNamedPort = (service: Classified): boolean =>
      port !== undefined && [httpPortOf(service), ...service.published, ...service.exposed].includes(port);
    // An API without a known port must not lose its requests to the pages.
    const isOfServer = (service: Classified): boolean => this.is(service, 'server', 'proxy');
    const isLikely = (service: Classified): boolean => hasPort(service) && isOfServer(service);
    const isOpen = (service: Classified): boolean => service.published.length > 0 || declaresPort(service);
    const withPort = possible.filter((tier) => tier.some(hasPort));
    const choices = [
      possible.filter((tier) => tier.some(hasNamedPort)),
      port === undefined && possible.flat().some(isLikely) ? withPort : [],
      possible.filter((tier) => tier.some((service) => isOfServer(service) && !hasPort(service))),
      withPort,
      possible,
      tiers.filter((tier) => tier.some((service) => this.is(service, 'worker') && isOpen(service))),
    ];
    const fronts = choices.find((choice) => choice.length > 0) ?? noFront(this);
    const aboveCount = (tier: Group): number => fronts.filter((other) => this.#isPreferred(other, tier)).length;
    const publishes = (tier: Group): number => Number(tier.some(({ published }) => published.length > 0));
    const isNamed = (tier: Group): number => Number(tier.some(isNamedServer));
    return fronts.toSorted(
      (a, b) => aboveCount(a) - aboveCount(b) || publishes(b) - publishes(a) || isNamed(b) - isNamed(a),
    );
  }

  /** The fronts as their trial needs them. `members` are the nodes if the first one is right. */
  describeFronts(fronts: readonly Group[], members: Group): FrontTier[] {
    return fronts.map((tier) => ({
      services: namesOf(tier),
      above: namesOf(fronts.filter((other) => this.#isPreferred(other, tier)).flat()),
      ...(!tier.some((service) => members.includes(service)) && { isOutsider: true }),
    }));
  }

  /** The front, the application's other code, the services that the tests name, and all that they rely on. */
  membersWith(front: Group): Group {
    const possible = this.all.filter((service) => !this.is(service, 'no node'));
    // The sources may have its address where faultline does not look.
    const isUnclaimed = (service: Classified): boolean =>
      service.database !== undefined && !possible.some((other) => other !== service && uses(other, service));
    const core = possible.filter((service) => this.is(service, 'server', 'worker') || isUnclaimed(service));
    const { addressed, outside } = this.wishes;
    const members = reachedFrom([...front, ...core, ...addressed, ...outside], possible, (user, used) => {
      if (user.dependsOn?.includes(used.name) === true) return true;
      if (used.kind === 'voter') return uses(used, user);
      // A server names its pages and its proxy for the sake of links and CORS.
      if (this.is(used, 'frontend', 'proxy') && !this.is(user, 'proxy')) return false;
      return this.reliesOn(user, used);
    });
    return this.all.filter((service) => members.includes(service));
  }

  /** A program of another maker that the application calls is a dependency, unless it works on a database itself. */
  #mayAnswer(service: Classified): boolean {
    if (!this.is(service, 'unknown')) return this.is(service, ...FRONT_PARTS);
    const isCalled = this.all.some((other) => this.is(other, 'server', 'worker') && this.reliesOn(other, service));
    const hasServer = this.all.some((other) => this.is(other, 'server'));
    return !hasServer || (!isCalled && usesDatabase(service, this.all));
  }

  /** Whether `a` should get the requests if both answer them. */
  #isPreferred([a]: Group, [b]: Group): boolean {
    if (a === undefined || b === undefined || a === b) return false;
    const rankOf = (service: Classified): number => FRONT_PARTS.findIndex((part) => this.is(service, part));
    if (rankOf(a) !== rankOf(b)) return rankOf(a) < rankOf(b);
    // A test need not name the service that gets its requests anyway. If it names both, either will do.
    const { addressed } = this.wishes;
    if (addressed.includes(a) || addressed.includes(b)) return addressed.indexOf(a) < addressed.indexOf(b);
    if (opennessOf(a) !== opennessOf(b)) return opennessOf(a) > opennessOf(b);
    // A shared env_file makes every service name every other, so depends_on says more.
    if (b.dependsOn?.includes(a.name) === true) return false;
    return a.dependsOn?.includes(b.name) === true || (uses(a, b) && !uses(b, a));
  }
}

/** A published port is meant for users, unless it may be that of a debugger. */
function opennessOf(service: Classified): number {
  const port = httpPortOf(service);
  if (port === undefined || service.published.length === 0) return 0;
  return isUnlikely(port) ? 1 : 2;
}

function noFront(application: Application): never {
  const { all } = application;
  const stores = all.filter((service) => application.is(service, 'dependency'));
  const mayRunCode = (service: Classified): boolean => application.is(service, 'worker') || service.kind === 'idle';
  if (stores.length > 0 && !all.some(mayRunCode)) throw onlyDatabases(stores);
  throw refusal(
    'no service seems to answer HTTP',
    `Name it in the test file, as in: export const service = 'api'; The services are ${namesOf(all).join(', ')}.`,
  );
}

function onlyDatabases(stores: Group): Error {
  const kinds = stores.every(({ database }) => database !== undefined) ? 'databases' : 'databases and the like';
  const remedies = [
    "To run the application on this machine, add --start 'npm start' --at http://localhost:3000, with its own " +
      'command and address.',
    'Or add it as a service, in this file or in a second one (--compose FILE,OTHER):',
    `  services: { app: { build: ., ports: ['3000:3000'], depends_on: [${namesOf(stores).join(', ')}] } }`,
    'If it is in a profile, set COMPOSE_PROFILES.',
  ];
  return refusal(
    `the project has only ${kinds} (${namesOf(stores).join(', ')}), and no application`,
    remedies.join('\n  '),
  );
}
