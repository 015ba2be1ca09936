/** Chooses the nodes of a web application, and says which of them faults must not kill. */
import type { Deployment, Guess } from '../../../../src/index.js';
import { orList } from '../../../../src/internal.js';
import { productOf, startsAsUsual } from '../candidate.js';
import { namesOf, type Classified, type Group } from '../kinds.js';
import type { Mentions } from '../mentions.js';
import { nodeOf, type Choice, type NodeService } from '../nodes.js';
import { portOf } from '../ports.js';
import { refusal } from '../refusal.js';
import { stemOf, uses } from '../ties.js';
import { tmpfsUseOf } from '../tmpfs.js';
import { Application } from './application.js';
import { isPool, keepsFiles, whyDataIsAtRisk } from './data.js';
import { httpPortOf } from './http-port.js';
import { usesDatabase } from './parts.js';

/** The nodes of an application. */
interface Cast {
  /** The sets of services that may answer the requests. The first one gets them. */
  readonly fronts: readonly Group[];
  readonly serving: Group;
  readonly backing: Group;
  /** Those that are nodes only until the trial has shown that they do not answer the requests. */
  readonly outsiders: Group;
}

export function chooseApplication(services: Group, mentions: Mentions, deployment: Deployment): Choice {
  const all = services.toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const application = new Application(all, askedAmong(all, deployment), mentions);
  const cast = castOf(application, deployment);
  const { fronts, serving, backing, outsiders } = cast;
  const members = [...serving, ...backing];
  const tiers = [serving, ...application.twinsAmong(backing)];
  const frontPort = portAtFront(serving, deployment);
  const reasons = new Map(members.map((service) => [service, whyNeverKilled(service, application, cast, deployment)]));

  const nodes = members.map((service): NodeService => {
    const front = fronts.find((tier) => tier.includes(service));
    const ownPort = portOf(service, [service], deployment.databases ?? []) ?? frontPort;
    const port = front === undefined ? ownPort : portAtFront([service, ...front], deployment);
    const reason = reasons.get(service);
    return {
      ...nodeOf(service, serving.includes(service), port),
      tier: tierNameOf(service, tiers, all),
      ...(isStateless(service, application, members) && reason === undefined && { isStateless: true }),
      ...(isBehindProxy(service, application, serving) && { isBehindProxy: true }),
      ...(reason !== undefined && { whyNotStopped: `${service.name} is never killed (${reason})` }),
      ...(front !== undefined && front !== serving && { mayServe: true }),
    };
  });

  const inside = members.filter((service) => !outsiders.includes(service));
  const spared = inside.filter((service) => reasons.get(service) !== undefined);
  const lines = [
    `Requests go to ${listOf(serving)}, port ${frontPort}${alternativesTo(fronts)}`,
    ...labeled('Also under test', listOf(backing.filter((service) => inside.includes(service)))),
    ...labeled('Never killed', spared.map((service) => `${service.name} (${reasons.get(service)})`).join(', ')),
  ];
  if (fronts.length === 1) return { nodes, lines };
  const guess: Guess = { parts: [namesOf(serving)], doubtful: [], fronts: application.describeFronts(fronts, inside) };
  return { nodes, lines, guess };
}

function askedAmong(all: Group, deployment: Deployment): Group {
  const { service: names = [] } = deployment;
  const unknown = names.find((name) => !namesOf(all).includes(name));
  if (unknown !== undefined)
    throw refusal(
      `the requests cannot go to "${unknown}", because there is no such service`,
      `The services are ${namesOf(all).join(', ')}. One that is in a profile needs COMPOSE_PROFILES.`,
    );
  const asked = all.filter(({ name }) => names.includes(name));
  const database = asked.find((service) => service.runsDatabase || startsAsUsual(service));
  if (database === undefined) return asked;
  throw refusal(
    `${database.name} runs ${productOf(database)}, so it cannot answer the requests of the tests`,
    'Name the service that answers HTTP. Faults hit its databases too.',
  );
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
  const onTrial = fronts.slice(1).flatMap((front) => application.membersWith(front));
  const outsiders = [...new Set(onTrial)].filter((service) => !members.includes(service));
  const backing = [...members, ...outsiders].filter((service) => !serving.includes(service));
  return { fronts, serving, backing, outsiders };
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
  if (application.is(service, 'dependency', 'unknown')) return isPool(service);
  const isBehind = (other: Classified): boolean => application.is(other, 'server', 'worker') && other !== service;
  if (application.is(service, 'proxy', 'frontend') && members.some(isBehind)) return true;
  return !keepsFiles(service) && members.some(({ database }) => database !== undefined);
}

function whyNeverKilled(
  service: Classified,
  application: Application,
  { serving }: Cast,
  { neverKill = [] }: Deployment,
): string | undefined {
  const { all, mentions } = application;
  if (neverKill.includes(service.name)) return 'it is in neverKill';
  const { dataOnTmpfs } = tmpfsUseOf(service);
  if (dataOnTmpfs !== undefined) return `its data is on the tmpfs ${dataOnTmpfs}`;
  if (serving.includes(service)) {
    const hasStore = keepsFiles(service) || all.some((other) => application.is(other, 'dependency', 'unknown'));
    return hasStore ? undefined : 'it has no database and no data folder, so its data may be in memory';
  }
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
