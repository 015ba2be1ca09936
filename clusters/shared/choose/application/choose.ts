/** Chooses the nodes of a web application, and says which of them faults must not kill. */
import { orList, type Deployment, type Guess } from '../../../../src/internal.js';
import { namesOf, type Classified, type Group } from '../kinds.js';
import type { Mentions } from '../mentions.js';
import { nodeOf, type Choice, type NodeService } from '../nodes.js';
import { portOf } from '../ports.js';
import { refusal } from '../refusal.js';
import { stemOf, uses } from '../ties.js';
import { Application } from './application.js';
import { isPool, keepsFiles, whyDataIsAtRisk } from './data.js';
import { httpPortOf } from './http-port.js';
import { NeverKilled } from './never-killed.js';
import { usesDatabase } from './parts.js';
import { statementRouteTo } from './statements.js';
import { checkedWishes } from './wishes.js';

/** The nodes of an application. */
interface Cast {
  /** The sets of services that may answer the requests. The first one gets them. */
  readonly fronts: readonly Group[];
  readonly serving: Group;
  readonly backing: Group;
  /** Those that are nodes only until the trial has shown that they do not answer the requests. */
  readonly onTrial: Group;
}

export function chooseApplication(services: Group, mentions: Mentions, deployment: Deployment): Choice {
  const all = services.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const application = new Application(all, checkedWishes(all, deployment), mentions);
  const cast = castOf(application, deployment);
  const { fronts, serving, backing, onTrial } = cast;
  const { addressed, outside } = application.wishes;
  const members = [...serving, ...backing];
  const tiers = [serving, ...application.twinsAmong(backing)];
  const entrances = [...fronts.flat(), ...addressed];
  const frontPort = portAtFront(serving, deployment);
  const neverKilled = new NeverKilled(application, deployment, (service) => doubtAboutKill(service, application, cast));

  const nodes = members.map((service): NodeService => {
    const front = fronts.find((tier) => tier.includes(service));
    const port = nodePortOf(service, application, cast, deployment) ?? frontPort;
    const reason = neverKilled.reasonFor(service);
    const statements = statementRouteTo(service, application, { members, entrances });
    return {
      ...nodeOf(service, serving.includes(service), port),
      tier: tierNameOf(service, tiers, all),
      ...(isStateless(service, application, members) && reason === undefined && { isStateless: true }),
      ...(isBehindProxy(service, application, serving) && { isBehindProxy: true }),
      ...(hasHttpPort(service, application) && { hasHttpPort: true }),
      ...(addressed.includes(service) && { isAddressed: true }),
      ...(outside.includes(service) && { isOutside: true }),
      ...(reason !== undefined && { whyNotStopped: `${service.name} is never killed (${reason})` }),
      ...(front !== undefined && front !== serving && { mayServe: true }),
      ...(statements && { statements }),
      ...(service.database?.name === 'mongodb' && { unreadable: 'MongoDB' }),
    };
  });

  const settled = members.filter((service) => !onTrial.includes(service));
  const tested = settled.filter((service) => !outside.includes(service));
  const withPorts = (group: Group): string =>
    nodes
      .filter(({ service, hasClients }) => !hasClients && namesOf(group).includes(service))
      .map(({ service, port }) => `${service} (port ${port})`)
      .join(', ');
  const lines = [
    `Requests go to ${listOf(serving)}, port ${frontPort}${alternativesTo(fronts)}`,
    ...labeled('Reached with api.at', withPorts(addressed)),
    ...labeled('Also under test', listOf(backing.filter((service) => tested.includes(service)))),
    ...labeled('Outside, and never killed or paused', withPorts(outside)),
    ...neverKilled.linesAbout(tested),
  ];
  if (fronts.length === 1) return { nodes, lines };
  const guess: Guess = { parts: [namesOf(serving)], doubtful: [], fronts: application.describeFronts(fronts, settled) };
  return { nodes, lines, guess };
}

function castOf(application: Application, deployment: Deployment): Cast {
  const { planned, answers } = deployment;
  const find = (names: readonly string[]): Group =>
    [...new Set(names)].flatMap((service) => application.all.filter(({ name }) => name === service));
  const inPlan = (hasClients: boolean): Group =>
    find(planned?.filter((node) => node.hasClients === hasClients).map(({ service }) => service) ?? []);
  const settled = answers?.serving === undefined ? inPlan(true) : find(answers.serving);
  const isSilent = (tier: Group): boolean => tier.some(({ name }) => answers?.silent?.includes(name));
  const fronts = settled.length > 0 ? [settled] : application.fronts(deployment).filter((tier) => !isSilent(tier));
  const [serving = []] = fronts;
  const members = planned === undefined ? application.membersWith(serving) : inPlan(false);
  const ofOtherFronts = fronts.slice(1).flatMap((front) => application.membersWith(front));
  const onTrial = [...new Set(ofOtherFronts)].filter((service) => !members.includes(service));
  const backing = [...members, ...onTrial].filter((service) => !serving.includes(service));
  return { fronts, serving, backing, onTrial };
}

/** The port to which the tests send their requests. For other services, it is the one that the application uses. */
function nodePortOf(service: Classified, application: Application, cast: Cast, deployment: Deployment) {
  if (application.is(service, 'outside')) return deployment.outside?.[service.name];
  const isAddressed = application.wishes.addressed.includes(service);
  const hasClients = cast.serving.includes(service);
  if (isAddressed && !hasClients && service.database === undefined) return addressedPortOf(service);
  const front = cast.fronts.find((tier) => tier.includes(service));
  if (front !== undefined) return portAtFront([service, ...front], deployment);
  if (hasHttpPort(service, application)) return httpPortOf(service);
  return portOf(service, [service], deployment.databases ?? []);
}

function hasHttpPort(service: Classified, application: Application): boolean {
  return application.is(service, 'server', 'frontend', 'proxy') && httpPortOf(service) !== undefined;
}

function addressedPortOf(service: Classified): number {
  const port = httpPortOf(service);
  if (port !== undefined) return port;
  throw refusal(
    `a test calls api.at('${service.name}'), but the project does not say on which port ${service.name} answers HTTP`,
    'Declare that port, as with expose: [3000] in a compose file. If the service stands in for that of another ' +
      `company, write: export const outside = ${JSON.stringify({ [service.name]: 3000 })};`,
  );
}

/** The port of the first of these twins. Often only one of them publishes it. */
function portAtFront(twins: Group, { port }: Deployment): number {
  const known = port ?? twins.map(httpPortOf).find((found) => found !== undefined);
  if (known !== undefined) return known;
  throw refusal(
    `the project does not say on which port ${twins[0]?.name} answers HTTP`,
    'Write the port inside the container into the test file, as in: export const port = 3000;',
  );
}

/** Twins share what their names have in common, unless another service is called that. */
function tierNameOf(service: Classified, tiers: readonly Group[], all: Group): string {
  const twins = tiers.find((tier) => tier.includes(service)) ?? [];
  const [first = service] = twins;
  const stem = stemOf(first);
  const namesakes = all.filter((other) => stemOf(other) === stem);
  const isOfAll = namesakes.length === twins.length && namesakes.every((other) => twins.includes(other));
  return twins.length > 1 && stem !== '' && isOfAll ? stem : first.name;
}

/** A worker that a proxy calls speaks another protocol, such as FastCGI. */
function isBehindProxy(service: Classified, application: Application, serving: Group): boolean {
  const proxy = serving.find((one) => application.is(one, 'proxy'));
  if (proxy === undefined) return false;
  return (
    application.is(service, 'server') || (application.is(service, 'worker') && application.reliesOn(proxy, service))
  );
}

/** Without a dependency, an application can only keep its data itself. */
function isStateless(service: Classified, application: Application, members: Group): boolean {
  if (application.is(service, 'outside')) return false;
  if (application.is(service, 'dependency', 'unknown')) return isPool(service);
  const isBehind = (other: Classified): boolean => application.is(other, 'server', 'worker') && other !== service;
  if (application.is(service, 'proxy', 'frontend') && members.some(isBehind)) return true;
  return !keepsFiles(service) && members.some(({ database }) => database !== undefined);
}

function doubtAboutKill(service: Classified, application: Application, { serving }: Cast): string | undefined {
  const { all, mentions, wishes } = application;
  const hasStore = keepsFiles(service) || all.some((other) => application.is(other, 'dependency', 'unknown'));
  const isEntrance = serving.includes(service) || wishes.addressed.includes(service);
  const getsRequests = isEntrance || isBehindProxy(service, application, serving);
  if (getsRequests && !hasStore) return 'it has no database and no data folder, so its data may be in memory';
  if (serving.includes(service)) return undefined;
  if (application.is(service, 'dependency', 'unknown'))
    return whyDataIsAtRisk(service, mentions.textOf(service.name), all);
  return mayBeStandIn(service, application) ? 'it uses no database, so its data may be in memory' : undefined;
}

/** A project may build a stand-in for another company's service, such as a payment provider. */
function mayBeStandIn(service: Classified, application: Application): boolean {
  const { all } = application;
  const isCaller = (other: Classified): boolean => application.is(other, 'server', 'worker') && uses(other, service);
  const isCalledByProxy = all.some((other) => application.is(other, 'proxy') && application.reliesOn(other, service));
  const isOwnCode = application.is(service, 'server', 'worker');
  return isOwnCode && all.some(isCaller) && !usesDatabase(service, all) && !isCalledByProxy;
}

function alternativesTo([, ...others]: readonly Group[]): string {
  if (others.length === 0) return '';
  const names = orList(others.map((tier) => tier[0]?.name ?? ''));
  return ` (or to ${names}; export \`service\` in the test file to skip that trial)`;
}

const listOf = (group: Group): string =>
  group.map(({ name, replicas }) => (replicas > 1 ? `${name} x${replicas}` : name)).join(', ');

const labeled = (label: string, list: string): string[] => (list === '' ? [] : [`${label}: ${list}`]);
