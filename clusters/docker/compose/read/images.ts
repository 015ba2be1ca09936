import type Docker from 'dockerode';
import { messageOf, type FaultlineError, type Pull } from '../../../../src/index.js';
import { statusOf, withDeadline } from '../../deadline.js';
import { mayPull } from '../../image/request.js';
import { startMsOf, type Inspected } from '../../inspect.js';
import { environmentOf } from '../../secrets.js';
import { imageOf, refusal, type ImageFacts, type Project } from './project.js';
import type { Compose } from './resolve.js';

interface ImageOptions {
  readonly pull?: Pull | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((line: string) => void) | undefined;
}

const FETCH_MS = 30 * 60_000;

/** Learns about the images of a project. Only missing images are pulled or built, so none of the user's tags moves. */
export class ProjectImages {
  /** For each service whose image cannot be had, why not. */
  readonly failures = new Map<string, FaultlineError>();

  /** `project` gains the facts about each image that is found. */
  constructor(
    private readonly compose: Compose,
    private readonly docker: Docker,
    public project: Project,
    private readonly options: ImageOptions = {},
  ) {}

  /** Looks at those images of these services that the engine has. */
  async inspect(services: readonly string[]): Promise<void> {
    await Promise.all(
      services.map(async (name) => {
        const facts = await inspectImage(this.docker, imageOf(this.project, name)).catch((error: unknown) => {
          if (statusOf(error) !== 404) throw error;
        });
        if (facts !== undefined) this.project = { ...this.project, images: { ...this.project.images, [name]: facts } };
      }),
    );
  }

  /** Tries once to get each missing image of these services. Returns whether there was any to try. */
  async fetch(services: readonly string[]): Promise<boolean> {
    const missing = services.filter((name) => !(name in this.project.images) && !this.failures.has(name));
    for (const name of missing) {
      await this.inspect([name]);
      if (name in this.project.images) continue;
      const failure = await this.#fetch(name);
      if (failure !== undefined) this.failures.set(name, failure);
      else {
        const facts = await inspectImage(this.docker, imageOf(this.project, name));
        this.project = { ...this.project, images: { ...this.project.images, [name]: facts } };
      }
    }
    return missing.length > 0;
  }

  async #fetch(name: string): Promise<FaultlineError | undefined> {
    const { project } = this;
    const { pull, signal, onProgress } = this.options;
    const image = imageOf(project, name);
    // One service may use the image that another builds.
    const [builder = name] = [name, ...Object.keys(project.file.services)].filter(
      (each) => imageOf(project, each) === image && project.file.services[each]?.build !== undefined,
    );
    const { build, platform } = project.file.services[builder] ?? {};
    const verb = build === undefined ? 'pull' : 'build';
    // A build may pull the image that it starts from.
    if (!mayPull(pull))
      return refusal(
        `the engine has no image ${image}, which ${name} needs, and --pull is never`,
        `Run \`docker compose ${verb} ${builder}\`, or copy the image here with \`docker save\` and \`docker load\`.`,
      );
    onProgress?.(`${verb}ing ${image}`);
    const service = {
      image,
      platform,
      build: build && { ...build, tags: undefined, cache_to: undefined, pull: false },
    };
    const input = JSON.stringify({ services: { [name]: service }, secrets: project.file.secrets });
    const args = ['-f', '-', '--project-directory', project.directory, '-p', project.name, verb];
    try {
      await this.compose(args, { input, signal, timeoutMs: FETCH_MS });
      return undefined;
    } catch (error) {
      signal?.throwIfAborted();
      return refusal(
        `cannot ${verb} ${image}, the image of ${name}. ${messageOf(error)}`,
        `Run \`docker compose ${verb} ${builder}\`, ` +
          `or add to a file for --client: export const leaveOut = ['${name}'];`,
      );
    }
  }
}

export async function inspectImage(docker: Docker, image: string): Promise<ImageFacts> {
  const info = await withDeadline(`inspecting ${image}`, docker.getImage(image).inspect());
  const config: Partial<typeof info.Config> & Pick<Inspected['Config'], 'Healthcheck'> = info.Config;
  return {
    entrypoint: [config.Entrypoint ?? []].flat(),
    command: config.Cmd ?? [],
    volumes: Object.keys(config.Volumes ?? {}),
    exposed: Object.keys(config.ExposedPorts ?? {}),
    startMs: startMsOf({ Config: config }),
    env: environmentOf(info),
    workingDir: config.WorkingDir,
  };
}
