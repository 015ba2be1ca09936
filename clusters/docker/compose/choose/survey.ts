import { FaultlineError, type DatabaseHints, type Deployment } from '../../../../src/internal.js';
import { chooseNodes } from '../../../shared/choose/nodes.js';
import type { Environment } from '../../engine/address.js';
import { connectEngine } from '../../engine/connect.js';
import { inspectImage } from '../read/images.js';
import { imageOf, replicasOf, type ImageFacts, type Project } from '../read/project.js';
import { findCompose, resolveProject } from '../read/resolve.js';
import { classifyProject } from './classify.js';
import { refuseIdle } from './idle.js';
import { layoutOf, servicesOf } from './layout.js';

export interface Survey {
  readonly nodes: readonly string[];
  readonly withoutClients?: readonly string[];
  /** The number of containers that are nodes. */
  readonly containers: number;
  readonly port?: number | undefined;
  /** For an application: whether other services may answer its requests instead. */
  readonly isInDoubt?: boolean;
  readonly database?: string | undefined;
  readonly lines: readonly string[];
}

/** Guesses what a compose file runs. It starts and pulls nothing, and uses the engine's images if there are any. */
export async function surveyCompose(
  files: string | readonly string[],
  environment: Environment,
  databases: readonly DatabaseHints[],
  choice: Deployment = {},
): Promise<Survey> {
  const project = await resolveProject(await findCompose(environment), [files].flat());
  const names = Object.keys(project.file.services);
  const engine = await connectEngine(environment).catch(() => undefined);
  const images: Record<string, ImageFacts> = {};
  for (const name of names) {
    const image = engine && (await inspectImage(engine.docker, imageOf(project, name)).catch(() => undefined));
    if (image !== undefined) images[name] = image;
  }
  const services = classifyProject({ ...project, images }, databases, choice);
  try {
    if (choice.isApplication === true) return surveyApplication({ ...project, images }, { ...choice, databases });
    const { nodes, lines } = chooseNodes(services, { ...choice, databases });
    const serving = nodes.filter(({ hasClients }) => hasClients).map(({ service }) => service);
    const first = services.find(({ name }) => name === serving[0]);
    return {
      nodes: serving,
      withoutClients: nodes.filter(({ hasClients }) => !hasClients).map(({ service }) => service),
      containers: nodes.reduce((sum, { service }) => sum + replicasOf(project.file.services[service] ?? {}), 0),
      port: nodes[0]?.port,
      database: first?.database?.name,
      lines,
    };
  } catch (error) {
    // The remedy is a setting in the client file, so the file must still be written.
    const isMisspelled = choice.service?.some((name) => !names.includes(name)) === true;
    if (!(error instanceof FaultlineError) || isMisspelled) throw error;
    return { nodes: names, containers: names.length, lines: [`warning: ${error.message}. ${error.hint}`] };
  }
}

function surveyApplication(project: Project, choice: Deployment): Survey {
  refuseIdle(servicesOf(project, choice), choice);
  const { nodes, lines, guess } = layoutOf(project, choice);
  const serving = nodes.filter(({ hasClients }) => hasClients);
  return {
    nodes: [...new Set(serving.map(({ service }) => service))],
    containers: nodes.length,
    port: serving[0]?.port,
    isInDoubt: guess?.fronts !== undefined,
    lines,
  };
}
