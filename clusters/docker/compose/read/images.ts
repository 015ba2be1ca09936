import { createHash } from 'node:crypto';
import { basename, relative, resolve } from 'node:path';
import type Docker from 'dockerode';
import { messageOf, wallClock, type FaultlineError, type Pull } from '../../../../src/index.js';
import { andList } from '../../../../src/internal.js';
import { addSetting, refusal, type Audience } from '../../../shared/choose/refusal.js';
import { statusOf, withDeadline } from '../../deadline.js';
import { mayPull } from '../../image/request.js';
import { startMsOf, type Inspected } from '../../inspect.js';
import { environmentOf } from '../../secrets.js';
import { latestChange, type Change } from './build-context.js';
import { imageOf, type ImageFacts, type Project } from './project.js';
import type { Compose } from './resolve.js';

interface ImageOptions extends Audience {
  readonly pull?: Pull | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((line: string) => void) | undefined;
}

const FETCH_MS = 30 * 60_000;

/** When this process last began to make each image. Some engines keep no trace of a build that was wholly cached. */
const madeAtMs = new Map<string, number>();

/**
 * Learns about the images of a project, and pulls or builds the missing ones. An application's image that is older than
 * its sources is built again under another name, so none of the user's tags moves.
 */
export class ProjectImages {
  /** For each service whose image cannot be had, why not. */
  readonly failures = new Map<string, FaultlineError>();
  /** The services whose images have been compared with their sources. */
  readonly #examined = new Set<string>();
  /** For each service that has to run an outdated image, a file that is newer. */
  readonly #outdated = new Map<string, string>();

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
        const facts = await this.#factsOf(imageOf(this.project, name));
        if (facts !== undefined) this.project = { ...this.project, images: { ...this.project.images, [name]: facts } };
      }),
    );
  }

  /** Tries once to get each missing or outdated image of these services. Returns whether there was any to try. */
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
    let hasTried = missing.length > 0;
    if (this.options.isApplication !== true) return hasTried;
    for (const name of services) if (await this.#renew(name)) hasTried = true;
    return hasTried;
  }

  /** What the reader of a verdict must know about the images of these services. */
  warningsAbout(services: readonly string[]): string[] {
    const outdated = [...this.#outdated].filter(([name]) => services.includes(name));
    const [first] = outdated;
    if (first === undefined) return [];
    const names = outdated.map(([name]) => name);
    const builders = [...new Set(names.map((name) => this.#builderOf(name)))];
    const images = names.length === 1 ? `image of ${first[0]} is` : `images of ${andList(names)} are`;
    if (outdated.every(([name, changed]) => this.#mounts(name, changed)))
      return [
        `the ${images} older than ${first[1]}. The current file is mounted, so that matters only if the build ` +
          `compiles or installs from it. In that case, run \`docker compose build ${builders.join(' ')}\`.`,
      ];
    return [
      `the ${images} older than ${first[1]}, so this run may test old code. ` +
        `With --pull never, nothing is built: run \`docker compose build ${builders.join(' ')}\`. ` +
        'If the warning stays, add --no-cache, or list that file in .dockerignore.',
    ];
  }

  /** Whether a service gets this file of the project from the host. A mount does not replace a Dockerfile. */
  #mounts(name: string, changed: string): boolean {
    const { file, directory } = this.project;
    const path = resolve(directory, changed);
    const folders = file.services[name]?.volumes?.flatMap(({ type, source }) => (type === 'bind' && source) || []);
    if (/dockerfile/i.test(basename(path))) return false;
    return folders?.some((folder) => !relative(resolve(directory, folder), path).startsWith('..')) === true;
  }

  /** Replaces an image that is older than its sources, if it may. Returns whether it has tried to. */
  async #renew(name: string): Promise<boolean> {
    if (this.#examined.has(name)) return false;
    this.#examined.add(name);
    const { file, directory, images } = this.project;
    const builder = this.#builderOf(name);
    const { build } = file.services[builder] ?? {};
    const facts = images[name];
    if (build === undefined || facts === undefined) return false;
    const change = latestChange(build, directory);
    if (change === undefined || isBuiltAfter(change, facts)) return false;

    const image = imageOf({ ...this.project, rebuilt: {} }, name);
    const tag = ownTagFor(image, directory);
    const changed = relative(directory, change.path);
    const earlier = await this.#factsOf(tag);
    if (earlier === undefined || !isBuiltAfter(change, earlier)) {
      if (!mayPull(this.options.pull)) {
        this.#outdated.set(name, changed);
        return false;
      }
      this.options.onProgress?.(`building ${builder} again, because ${changed} has changed`);
      const error = await this.#make(name, tag);
      if (error !== undefined) {
        const message = `the image of ${name} is older than ${changed}, and cannot be built again. ${error}`;
        const hint = `Run \`docker compose build ${builder}\`. To test the old image, add --pull never.`;
        this.failures.set(name, refusal(message, hint));
        return true;
      }
    }
    this.project = { ...this.project, rebuilt: { ...this.project.rebuilt, [image]: tag } };
    await this.inspect(Object.keys(file.services).filter((each) => imageOf(this.project, each) === tag));
    return true;
  }

  async #fetch(name: string): Promise<FaultlineError | undefined> {
    const { pull, onProgress } = this.options;
    const image = imageOf(this.project, name);
    const builder = this.#builderOf(name);
    const verb = this.project.file.services[builder]?.build === undefined ? 'pull' : 'build';
    // A build may pull the image that it starts from.
    if (!mayPull(pull))
      return refusal(
        `the engine has no image ${image}, which ${name} needs, and --pull is never`,
        `Run \`docker compose ${verb} ${builder}\`, or copy the image here with \`docker save\` and \`docker load\`.`,
      );
    onProgress?.(`${verb}ing ${image}`);
    const error = await this.#make(name, image);
    if (error === undefined) return undefined;
    return refusal(
      `cannot ${verb} ${image}, the image of ${name}. ${error}`,
      `Run \`docker compose ${verb} ${builder}\`, or ${addSetting(`leaveOut = ['${name}']`, this.options)}`,
    );
  }

  /** Pulls or builds the image of a service under this name. Returns the message of Compose if that fails. */
  async #make(name: string, image: string): Promise<string | undefined> {
    const { project } = this;
    const { signal } = this.options;
    const { build, platform } = project.file.services[this.#builderOf(name)] ?? {};
    const service = {
      image,
      platform,
      build: build && { ...build, tags: undefined, cache_to: undefined, pull: false },
    };
    const input = JSON.stringify({ services: { [name]: service }, secrets: project.file.secrets });
    const where = ['-f', '-', '--project-directory', project.directory, '-p', project.name];
    const startMs = wallClock().getTime();
    try {
      await this.compose([...where, build === undefined ? 'pull' : 'build'], { input, signal, timeoutMs: FETCH_MS });
      madeAtMs.set(image, startMs);
      return undefined;
    } catch (error) {
      signal?.throwIfAborted();
      return messageOf(error);
    }
  }

  /** One service may use the image that another builds. */
  #builderOf(name: string): string {
    const { project } = this;
    const builds = (each: string): boolean =>
      imageOf(project, each) === imageOf(project, name) && project.file.services[each]?.build !== undefined;
    return [name, ...Object.keys(project.file.services)].find(builds) ?? name;
  }

  /** Returns undefined if the engine has no such image. */
  async #factsOf(image: string): Promise<ImageFacts | undefined> {
    try {
      return await inspectImage(this.docker, image);
    } catch (error) {
      if (statusOf(error) === 404) return undefined;
      throw error;
    }
  }
}

const isBuiltAfter = ({ atMs }: Change, { builtAtMs = 0 }: ImageFacts): boolean => builtAtMs >= atMs;

/** The same in every run, so that a project leaves one tag for each image. Two checkouts do not share it. */
function ownTagFor(image: string, directory: string): string {
  const hash = createHash('sha256').update(`${directory} ${image}`).digest('hex');
  return `faultline-rebuilt:${hash.slice(0, 16)}`;
}

/** A build that finds everything in its cache makes no new image, and at most tags the old one again. */
function builtAtMsOf({ Created, Metadata }: { Created?: string; Metadata?: { LastTagTime?: string } }): number {
  return Math.max(...[Created, Metadata?.LastTagTime].map((time = '') => Date.parse(time) || 0));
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
    builtAtMs: Math.max(builtAtMsOf(info), madeAtMs.get(image) ?? 0),
  };
}
