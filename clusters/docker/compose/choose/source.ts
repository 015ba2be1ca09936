import { messageOf, type Deployment } from '../../../../src/index.js';
import { connectEngine, type Engine } from '../../engine/connect.js';
import { ProjectImages } from '../read/images.js';
import { mayHideDatabase, needsOf, type Need } from './needs.js';
import { requireServices, withHints } from './nodes.js';
import { refusal, type Project } from '../read/project.js';
import { findCompose, resolveProject, type Compose } from '../read/resolve.js';
import { factsOf, layoutOf, omittedServices, selectServices, sharedPart } from './services.js';

const SHOWN_NAMES = 6;

/** What a copy of a project consists of. */
interface Selection {
  /** Its `leaveOut` also lists the services that are not started. */
  readonly deployment: Deployment;
  readonly project: Project;
  readonly layout: ReturnType<typeof layoutOf>;
  /** The services that are started. */
  readonly needs: ReadonlyMap<string, Need>;
  /** Those that could be started, but that no node seems to need. */
  readonly unneeded: readonly string[];
}

/** A project and the means to copy it. */
export interface Source extends Selection {
  readonly engine: Engine;
  readonly compose: Compose;
}

export async function loadProject(
  deployment: Deployment | undefined,
  signal: AbortSignal,
  onProgress?: (line: string) => void,
): Promise<Source> {
  if (deployment?.compose === undefined)
    throw refusal('the cluster "compose" needs a compose file', 'Use --compose FILE instead of --cluster.');
  const [engine, compose] = await Promise.all([connectEngine(process.env), findCompose()]);
  const project = await resolveProject(compose, deployment.compose, signal);
  const images = new ProjectImages(compose, engine.docker, project, { pull: deployment.pull, signal, onProgress });
  return { engine, compose, ...(await select(images, deployment)) };
}

/** Chooses the nodes and what they need, and fetches no other image unless it may be that of the database. */
export async function select(
  images: Pick<ProjectImages, 'project' | 'failures' | 'inspect' | 'fetch'>,
  deployment: Deployment,
): Promise<Selection> {
  const all = Object.keys(images.project.file.services);
  requireServices('alsoStart', deployment.alsoStart ?? [], all);
  const omitted = omittedServices(images.project, deployment.leaveOut);
  const possible = all.filter((name) => !omitted.has(name));
  const require = (names: readonly string[]): void => {
    for (const [name, error] of images.failures) if (names.includes(name)) throw error;
  };
  await images.inspect(possible);
  const hinted = (name: string) => withHints(factsOf(images.project, name), deployment.databases);
  const named = deployment.planned?.map(({ service }) => service) ?? deployment.nodes;
  const suspects = possible.filter(
    (name) =>
      named?.includes(name) ??
      (deployment.service?.includes(name) === true || mayHideDatabase(images.project, name, deployment.databases)),
  );
  if (await images.fetch(suspects)) await images.inspect(possible);
  if (named !== undefined) require(suspects);
  else if (possible.every((name) => hinted(name).database === undefined)) {
    // Only the images can tell which of the services has data and ports.
    await images.fetch(possible);
    require(possible.filter((name) => hinted(name).hasVolume || images.failures.size === possible.length));
  }
  for (;;) {
    const { project } = images;
    const layout = layoutOf(project, deployment);
    const nodes = [...new Set(layout.nodes.map(({ service }) => service))];
    const chosen = needsOf(project, nodes, deployment, omitted);
    const essential = [...chosen].flatMap(([name, { isEssential }]) => (isEssential ? name : []));
    const skipped = new Map<string, string>();
    for (const name of [...chosen.keys()].filter((each) => !essential.includes(each))) {
      const [shared, failure] = [sharedPart(project, project.file.services[name] ?? {}), images.failures.get(name)];
      if (shared !== undefined) skipped.set(name, `it uses ${shared}`);
      else if (failure !== undefined) skipped.set(name, messageOf(failure).replace(/\. [^]*/, ''));
    }
    const unneeded = possible.filter((name) => !chosen.has(name));
    const leaveOut = [...(deployment.leaveOut ?? []), ...unneeded, ...skipped.keys()];
    const kept = Object.keys(selectServices(project, leaveOut).kept);
    require(essential);
    // An image may change which services are nodes.
    if (await images.fetch(kept)) continue;
    const lines = [
      ...layout.lines,
      ...(unneeded.length > 0 ? [`Not started, because no node needs them: ${shortList(unneeded)}`] : []),
      ...[...skipped].map(([name, why]) => `warning: ${name} may matter to the nodes, but is not started: ${why}`),
    ];
    const needs = new Map([...chosen].filter(([name]) => kept.includes(name)));
    return { project, deployment: { ...deployment, leaveOut }, layout: { ...layout, lines }, needs, unneeded };
  }
}

function shortList(names: readonly string[]): string {
  const shown = names.slice(0, names.length > SHOWN_NAMES ? SHOWN_NAMES - 1 : SHOWN_NAMES);
  return shown.join(', ') + (shown.length < names.length ? ` and ${names.length - shown.length} more` : '');
}

/** The remedy if a start has failed because the choice was wrong. */
export function unneededHint({ unneeded }: Pick<Selection, 'unneeded'>): string | undefined {
  if (unneeded.length === 0) return undefined;
  const which = unneeded.length === 1 ? `${unneeded[0]}` : `a service that was not started (${shortList(unneeded)})`;
  return `If the nodes need ${which}, add to a file for --client: export const alsoStart = ['${unneeded[0]}'];`;
}
