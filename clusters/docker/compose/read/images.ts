import { createHash } from 'node:crypto';
import type Docker from 'dockerode';
import { EXIT, FaultlineError, messageOf, type Pull } from '../../../../src/internal.js';
import { addSetting, refusal, type Audience } from '../../../shared/choose/refusal.js';
import { statusOf, withDeadline } from '../../deadline.js';
import { imageId, mayPull } from '../../image/request.js';
import { startMsOf, type Inspected } from '../../inspect.js';
import { environmentOf } from '../../secrets.js';
import { imageOf, usersImageOf, type Build, type ImageFacts, type Project, type Service } from './project.js';
import { Recipe } from './recipe.js';
import type { Compose } from './resolve.js';

export interface ImageOptions {
  /** Builds even if an earlier build has left an image. Whatever plans or starts a run needs that. */
  readonly isFresh?: boolean;
  readonly onProgress?: ((line: string) => void) | undefined;
}

interface Options extends ImageOptions, Audience {
  readonly pull?: Pull | undefined;
  readonly signal?: AbortSignal | undefined;
}

const FETCH_MS = 30 * 60_000;
const COPY_HERE = 'copy the image here with `docker save` and `docker load`';

/**
 * Learns about the images of a project, pulls the missing ones, and builds those that have a `build`. Docker's cache
 * decides what a build has to do. The result gets a tag of faultline's own, so none of the user's tags moves.
 */
export class ProjectImages {
  /** For each service whose images cannot be had, why not. */
  readonly failures = new Map<string, FaultlineError>();
  readonly #fetched = new Set<string>();
  /** By tag. */
  readonly #builds = new Map<string, Promise<void>>();

  /** `project` gains the facts about each image that is found. */
  constructor(
    private readonly compose: Compose,
    private readonly docker: Docker,
    public project: Project,
    private readonly options: Options = {},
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

  /** Tries once to get the images of these services and of their hooks. Returns whether there was any to try. */
  async fetch(services: readonly string[]): Promise<boolean> {
    const untried = services.filter((name) => !this.#fetched.has(name));
    for (const name of untried) {
      this.#fetched.add(name);
      const ofHooks = this.project.file.services[name]?.pre_start?.flatMap(({ image }) => image ?? []) ?? [];
      try {
        for (const image of [usersImageOf(this.project, name), ...ofHooks]) await this.#obtain(image, name);
        await this.inspect([name]);
      } catch (error) {
        if (!(error instanceof FaultlineError) || error.exitCode !== EXIT.usage) throw error;
        this.failures.set(name, error);
      }
    }
    return untried.length > 0;
  }

  /** Throws a refusal if the image that this service needs cannot be had. */
  async #obtain(image: string, name: string): Promise<void> {
    const builder = this.#builderOf(image);
    if (builder !== undefined) return this.#buildOnce(image, builder, []);
    if (await this.#has(image)) return;
    const command = image === usersImageOf(this.project, name) ? `docker compose pull ${name}` : `docker pull ${image}`;
    if (!mayPull(this.options.pull))
      throw refusal(
        `the engine has no image ${image}, which ${name} needs, and --pull is never`,
        `Run \`${command}\`, or ${COPY_HERE}.`,
      );
    this.options.onProgress?.(`pulling ${image}`);
    const { platform } = this.project.file.services[name] ?? {};
    const error = await this.#call('pull', name, { image, platform });
    if (error !== undefined) throw this.#failure(`cannot pull ${image}, the image of ${name}. ${error}`, command, name);
  }

  /** `waiting` are the tags of the builds that start from this one. */
  async #buildOnce(image: string, builder: string, waiting: readonly string[]): Promise<void> {
    const tag = ownTagOf(this.project, builder);
    // An image that is built from its own name starts from the user's tag.
    if (waiting.includes(tag)) return;
    await this.#builds.getOrInsertComputed(tag, () => this.#build(builder, tag, waiting));
    this.project = { ...this.project, built: { ...this.project.built, [image]: tag } };
  }

  async #build(name: string, tag: string, waiting: readonly string[]): Promise<void> {
    const { isFresh = false, pull, onProgress } = this.options;
    const earlier = await imageId(this.docker, tag);
    if (earlier !== undefined && !isFresh) return;
    const { build = {}, platform } = this.project.file.services[name] ?? {};
    const recipe = new Recipe(this.project, build);
    for (const image of recipe.images) {
      const builder = this.#builderOf(image);
      if (builder !== undefined) await this.#buildOnce(image, builder, [...waiting, tag]);
    }
    const builtFor = (image: string): string | undefined => this.project.built?.[image];
    if (!mayPull(pull)) await this.#requireLocal(name, recipe, builtFor);

    onProgress?.(`building ${name}`);
    const error = await recipe.with(builtFor, (settings) =>
      this.#call('build', name, { image: tag, platform, build: withoutEffects(settings, mayPull(pull)) }),
    );
    if (error !== undefined)
      throw this.#failure(`cannot build the image of ${name}. ${error}`, `docker compose build ${name}`, name);
    if (earlier !== undefined) await this.#removeIfUntagged(earlier);
  }

  /** Throws if the build needs an image that the engine lacks, because no builder can be told not to pull it. */
  async #requireLocal(name: string, recipe: Recipe, builtFor: (image: string) => string | undefined): Promise<void> {
    const prebuilt = 'To test an image that you have built, put `build: !reset null` and its name in a second file.';
    if (recipe.isRemote)
      throw refusal(`${name} is built from a remote context, which may pull images, and --pull is never`, prebuilt);
    for (const image of recipe.images)
      if (!(await this.#has(builtFor(image) ?? image)))
        throw refusal(
          `the engine has no image ${image}, from which ${name} is built, and --pull is never`,
          `Run \`docker pull ${image}\`, or ${COPY_HERE}. ${prebuilt}`,
        );
  }

  /** Every change of the sources would otherwise leave an image behind. One that is in use stays. */
  async #removeIfUntagged(id: string): Promise<void> {
    const image = this.docker.getImage(id);
    const remove = async (): Promise<void> => {
      if (((await image.inspect()).RepoTags ?? []).length === 0) await image.remove();
    };
    await withDeadline('removing an outdated image', remove()).catch(() => undefined);
  }

  /** Has Compose pull or build one service. Returns its message if that fails. */
  async #call(verb: 'pull' | 'build', name: string, service: Service): Promise<string | undefined> {
    const { project } = this;
    const { signal } = this.options;
    const input = JSON.stringify({ services: { [name]: service }, secrets: project.file.secrets });
    const where = ['-f', '-', '--project-directory', project.directory, '-p', project.name];
    try {
      await this.compose([...where, verb], { input, signal, timeoutMs: FETCH_MS });
      return undefined;
    } catch (error) {
      signal?.throwIfAborted();
      return messageOf(error);
    }
  }

  #failure(message: string, command: string, name: string): FaultlineError {
    return refusal(message, `Run \`${command}\`, or ${addSetting(`leaveOut = ['${name}']`, this.options)}`);
  }

  /** The service that builds an image. Others may use it too. */
  #builderOf(image: string): string | undefined {
    const { project } = this;
    const builds = (name: string): boolean =>
      project.file.services[name]?.build !== undefined && inFull(usersImageOf(project, name)) === inFull(image);
    return Object.keys(project.file.services).find(builds);
  }

  async #has(image: string): Promise<boolean> {
    return (await imageId(this.docker, image)) !== undefined;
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

/** Evens out the spellings of one name. */
const inFull = (image: string): string => image.replace(/^docker\.io\/(library\/)?|:latest$/g, '');

/** A build that moves no tag of the user's, writes to no shared cache, and asks no registry without need. */
function withoutEffects({ tags: _tags, cache_to: _to, cache_from, ...build }: Build, mayAsk: boolean): Build {
  return { ...build, ...(mayAsk && { cache_from }), pull: false };
}

/** The same in every run. Services share it if they are built alike, but two checkouts do not. */
function ownTagOf(project: Project, builder: string): string {
  const { services } = project.file;
  const settingsOf = (name: string): string => JSON.stringify([services[name]?.build, services[name]?.['platform']]);
  const settings = settingsOf(builder);
  const first = Object.keys(services).find((name) => settingsOf(name) === settings) ?? builder;
  const name =
    first
      .toLowerCase()
      .match(/[a-z\d]+/g)
      ?.join('-') ?? 'service';
  const hash = createHash('sha256').update(`${project.directory} ${settings}`).digest('hex');
  return `faultline-built/${name}:${hash.slice(0, 16)}`;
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
