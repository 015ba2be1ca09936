import { basename } from 'node:path';
import { messageOf, type Deployment } from '../../../../src/internal.js';
import { isNamedServer, partsOf } from '../../../shared/choose/application/parts.js';
import { withHints, wordsOf, type Candidate, type Hints } from '../../../shared/choose/candidate.js';
import { explainServices } from '../../../shared/choose/explain.js';
import { CLIENT, isApplication, namesOf, PROXY, type Classified, type Group } from '../../../shared/choose/kinds.js';
import { requireServices } from '../../../shared/choose/nodes.js';
import { addSetting, refusal } from '../../../shared/choose/refusal.js';
import { connectEngine, type Engine } from '../../engine/connect.js';
import { ProjectImages, type ImageOptions } from '../read/images.js';
import type { Project } from '../read/project.js';
import { findCompose, resolveProject, type Compose } from '../read/resolve.js';
import { withCommands } from './commands.js';
import { factsOf } from './facts.js';
import { idleAmong, onlyWaits, refuseIdle } from './idle.js';
import { layoutOf, servicesOf, type CopyLayout } from './layout.js';
import { needsOf, type Need } from './needs.js';
import { omittedServices, selectServices, sharedPart } from './omitted.js';
import { describePreparation, preparationOf, type Preparation } from './preparation.js';
import { Relations } from './relations.js';

const SHOWN_NAMES = 6;
/** All of a message after its first sentence. */
const LATER_SENTENCES = /\. [^]*/;

type Images = Pick<ProjectImages, 'project' | 'failures' | 'inspect' | 'fetch'>;

/** What a copy of a project consists of. */
interface Selection {
  /** Its `leaveOut` also lists the services that are not started. */
  readonly deployment: Deployment;
  readonly project: Project;
  readonly layout: CopyLayout;
  /** The services that are started. */
  readonly needs: ReadonlyMap<string, Need>;
  /** Those that could be started, but that no node seems to need. */
  readonly unneeded: Group;
  readonly preparation: Preparation;
  /** The services of an application whose commands seem to start no server. */
  readonly idle: readonly string[];
}

/** A project and the means to copy it. */
export interface Source extends Selection {
  readonly engine: Engine;
  readonly compose: Compose;
}

/** Reads the compose files, and chooses the nodes and the other services of a copy. It starts nothing. */
export async function loadProject(
  deployment: Deployment | undefined,
  signal: AbortSignal,
  options: ImageOptions = {},
): Promise<Source> {
  if (deployment?.compose === undefined)
    throw refusal('the cluster "compose" needs a compose file', 'Use --compose FILE instead of --cluster.');
  const [engine, compose] = await Promise.all([connectEngine(process.env), findCompose()]);
  const project = await resolveProject(compose, deployment.compose, signal);
  const images = new ProjectImages(compose, engine.docker, project, { ...deployment, ...options, signal });
  return { engine, compose, ...(await select(images, deployment)) };
}

/** Chooses the nodes and what they need, and fetches no other image unless it may be that of the database. */
export async function select(images: Images, deployment: Deployment): Promise<Selection> {
  const all = Object.keys(images.project.file.services);
  for (const setting of ['alsoStart', 'leaveOut', 'neverKill', 'alsoKill'] as const)
    requireServices(setting, deployment[setting] ?? [], all, deployment);
  const omitted = omittedServices(images.project, deployment.leaveOut);
  requireHosts('prepare', all, omitted, deployment);
  requireHosts('command', all, omitted, deployment);
  const possible = all.filter((name) => !omitted.has(name));
  if (deployment.isApplication === true) await fetchApplication(images, possible, deployment);
  else await fetchPossibleNodes(images, possible, deployment);
  for (;;) {
    const selection = selectWith(images, omitted, deployment);
    // A new image may change which services are nodes.
    const hasFetched = await images.fetch(all.filter((name) => selection.needs.has(name)));
    if (!hasFetched) return selection;
  }
}

/** Throws unless the copy has the services that the commands of a setting name. */
function requireHosts(
  setting: 'prepare' | 'command',
  all: readonly string[],
  omitted: ReadonlyMap<string, string>,
  deployment: Deployment,
): void {
  const named = (deployment[setting] ?? []).flatMap(({ service }) => service ?? []);
  requireServices(setting, named, all, deployment);
  const absent = named.find((name) => omitted.has(name));
  if (absent === undefined) return;
  throw refusal(
    `${setting} names ${absent}, but the copy lacks that service, because it ${omitted.get(absent)}`,
    'Name another service, or change this one in a second file: --compose FILE,OVERRIDE.',
  );
}

/** Gets the images without which the nodes cannot be chosen. */
async function fetchPossibleNodes(images: Images, possible: readonly string[], deployment: Deployment): Promise<void> {
  const { databases = [], service: asked = [] } = deployment;
  await images.inspect(possible);
  const named = deployment.planned?.map(({ service }) => service) ?? deployment.nodes;
  const suspects = possible.filter((name) => {
    if (named !== undefined) return named.includes(name);
    return asked.includes(name) || mayHideDatabase(images.project, name, databases);
  });
  const hasFetched = await images.fetch(suspects);
  // Other services may use the same images.
  if (hasFetched) await images.inspect(possible);
  if (named !== undefined) return requireImages(images, suspects);

  const current = (name: string): Candidate => withHints(factsOf(images.project, name), databases);
  if (possible.some((name) => current(name).database !== undefined)) return;
  // Only the images can tell which of the services has data and ports.
  await images.fetch(possible);
  const haveAllFailed = images.failures.size === possible.length;
  requireImages(images, haveAllFailed ? possible : possible.filter((name) => current(name).hasVolume));
}

/** Gets the images that show the command and the port of an application. Those of its consoles are not needed. */
async function fetchApplication(images: Images, possible: readonly string[], deployment: Deployment): Promise<void> {
  await images.inspect(possible);
  // With --start, a server among the services is refused, which needs no image.
  if (deployment.start !== undefined) return;
  const project = withCommands(images.project, deployment);
  const services = servicesOf(project, deployment).filter(({ name }) => possible.includes(name));
  const asked = services.filter(({ name }) => deployment.service?.includes(name));
  const servers = [...partsOf(services, asked)].flatMap(([{ name }, part]) => (part === 'server' ? name : []));
  await images.fetch(servers);
  await images.inspect(possible);
  requireImages(images, servers);
}

/** Whether a service may be a database although the name of its image does not say so. */
function mayHideDatabase(project: Project, name: string, databases: Hints): boolean {
  const { build, volumes = [], healthcheck } = project.file.services[name] ?? {};
  const { database, image } = withHints(factsOf(project, name), databases);
  if (database !== undefined || PROXY.test(image) || CLIENT.test(name)) return false;
  const products = databases.flatMap(wordsOf);
  // An image that is named after a database, but is not taken for it, holds one of its clients.
  if (!build && products.some((word) => image.includes(word))) return false;
  const context = build?.['context'];
  const folder = typeof context === 'string' && context !== project.directory ? basename(context) : '';
  const dataPaths = volumes.filter(({ read_only }) => read_only !== true).map(({ target }) => target);
  const signs = [name, folder, ...dataPaths, healthcheck?.test?.[1] ?? ''];
  const databaseWord = RegExp(`(?<![a-z])(${['db', 'database', 'pg', ...products].join('|')})(?![a-z])`);
  return databaseWord.test(signs.join(' ').toLowerCase());
}

function requireImages({ failures }: Images, services: readonly string[]): void {
  for (const [name, error] of failures) if (services.includes(name)) throw error;
}

/** Chooses with the images that are known so far. Throws if a copy cannot have an essential service. */
function selectWith(images: Images, omitted: ReadonlyMap<string, string>, deployment: Deployment): Selection {
  const project = withCommands(images.project, deployment);
  const services = servicesOf(project, deployment);
  const runsApplication = deployment.isApplication === true && deployment.start === undefined;
  const runnable = runsApplication ? services.filter(({ name }) => !omitted.has(name)) : [];
  refuseIdle(runnable, deployment);
  const layout = layoutOf(project, deployment, services);
  const nodes = [...new Set(layout.nodes.map(({ service }) => service))];
  const allNeeds = needsOf(project, services, nodes, deployment, omitted);
  const skipped = skippedAmong(allNeeds, images);
  const unneeded = services.filter(({ name }) => !omitted.has(name) && !allNeeds.has(name));
  const leaveOut = [...(deployment.leaveOut ?? []), ...unneeded.map(({ name }) => name), ...skipped.keys()];
  const { omitted: absent } = selectServices(project, leaveOut, deployment);
  const essential = [...allNeeds].filter(([, { isEssential }]) => isEssential).map(([name]) => name);
  requireImages(images, essential);
  const needs = new Map([...allNeeds].filter(([name]) => !absent.has(name)));

  const preparation = preparationOf(services, layout.nodes, deployment);
  const lines = [...layout.lines, ...describePreparation(preparation)];
  const title = deployment.isApplication === true ? 'Not started' : 'Not started, because no node needs them';
  if (unneeded.length > 0) lines.push(`${title}: ${shortList(unneeded)}`);
  for (const [name, why] of skipped) lines.push(`warning: ${name} may matter to the nodes, but is not started: ${why}`);
  const idle = namesOf(idleAmong(runnable));
  for (const { name } of idleAmong(runnable).filter((service) => isNamedServer(service) && onlyWaits(service.argv)))
    lines.push(`warning: ${name} seems to start no server. If it should, export its command in the test file.`);
  const details = explainServices(services, layout.nodes, (name) => {
    if (needs.has(name)) return `started, because ${needs.get(name)?.reason}`;
    if (skipped.has(name)) return `not started: ${skipped.get(name)}`;
    if (omitted.has(name) || allNeeds.has(name)) return `left out, because it ${omitted.get(name) ?? absent.get(name)}`;
    return 'not started, because no node needs it';
  });
  const relations = new Relations(project, services, nodes, deployment.databases ?? []);
  const unstartedUsers = services
    .filter((service) => !needs.has(service.name) && service.replicas > 0 && mayUseNodes(service, relations))
    .map(({ name }) => name);
  const described = { ...layout, lines, details, unstartedUsers };
  return { project, deployment: { ...deployment, leaveOut }, layout: described, needs, unneeded, preparation, idle };
}

/** Whether a service that keeps running may use the nodes. An application may have their address in its image. */
function mayUseNodes(service: Classified, relations: Relations): boolean {
  const { name, kind } = service;
  if (service.isJob || kind === 'idle') return false;
  return relations.refersToNode(name) || relations.proxiesBetween(name).length > 0 || isApplication(service);
}

/** The services that a copy cannot have and can do without, each with the reason. */
function skippedAmong(allNeeds: ReadonlyMap<string, Need>, { project, failures }: Images): Map<string, string> {
  const skipped = new Map<string, string>();
  for (const [name, { isEssential }] of allNeeds) {
    if (isEssential) continue;
    const shared = sharedPart(project, name);
    const failure = failures.get(name);
    if (shared !== undefined) skipped.set(name, `it uses ${shared}`);
    else if (failure !== undefined) skipped.set(name, messageOf(failure).replace(LATER_SENTENCES, ''));
  }
  return skipped;
}

function shortList(services: Group): string {
  const names = services.map(({ name }) => name);
  if (names.length <= SHOWN_NAMES) return names.join(', ');
  const shown = names.slice(0, SHOWN_NAMES - 1);
  return `${shown.join(', ')} and ${names.length - shown.length} more`;
}

/** The remedy if a start has failed because the choice was wrong. */
export function unneededHint({
  unneeded,
  deployment = {},
}: Pick<Selection, 'unneeded'> & Partial<Selection>): string | undefined {
  const [first] = unneeded;
  if (first === undefined) return undefined;
  const which = unneeded.length === 1 ? first.name : `a service that was not started (${shortList(unneeded)})`;
  const who = deployment.isApplication === true ? 'the application needs' : 'the nodes need';
  return `If ${who} ${which}, ${addSetting(`alsoStart = ['${first.name}']`, deployment)}`;
}
