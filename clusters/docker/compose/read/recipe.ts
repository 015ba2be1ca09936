/** What the `build` of a service needs, and how Compose gets it. */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import { imagesIn, replaceImages, type Stages } from './dockerfile.js';
import { textOf } from './env-file.js';
import { escaped, unescaped, usersImageOf, type Build, type Project } from './project.js';

const IMAGE_CONTEXT = 'docker-image://';
const SERVICE_CONTEXT = 'service:';

export class Recipe {
  readonly #build: Build;
  readonly #stages: Stages;
  /** The path of the Dockerfile, which need not exist. */
  readonly #path: string;
  readonly #text: string;
  /** The additional contexts that are images. */
  readonly #contexts = new Map<string, string>();

  constructor(project: Project, build: Build) {
    const { context = '.', dockerfile, dockerfile_inline: inline, args = {}, target, additional_contexts = {} } = build;
    this.#build = build;
    this.#stages = { args: JSON.parse(unescaped(JSON.stringify(args))) as typeof args, target };
    this.#path = resolve(project.directory, unescaped(context), unescaped(dockerfile || 'Dockerfile'));
    this.#text = inline ? unescaped(inline) : textOf(this.#path);
    for (const [name, source] of Object.entries(additional_contexts)) {
      if (source.startsWith(IMAGE_CONTEXT)) this.#contexts.set(name, source.slice(IMAGE_CONTEXT.length));
      if (source.startsWith(SERVICE_CONTEXT))
        this.#contexts.set(name, usersImageOf(project, source.slice(SERVICE_CONTEXT.length)));
    }
  }

  /** Whether the Dockerfile is in a remote context, so that `images` may be incomplete. */
  get isRemote(): boolean {
    const { context, dockerfile_inline: inline } = this.#build;
    return context !== undefined && !isAbsolute(context) && !inline;
  }

  /** The images that the build uses. */
  get images(): string[] {
    const named = imagesIn(this.#text, this.#stages).filter((image) => !this.#isContext(image));
    return [...named, ...this.#contexts.values()];
  }

  /** Calls `use` with a `build` that takes other images wherever `replace` returns one. */
  async with<T>(replace: (image: string) => string | undefined, use: (build: Build) => Promise<T>): Promise<T> {
    const contexts = { ...this.#build.additional_contexts };
    for (const [name, image] of this.#contexts) contexts[name] = IMAGE_CONTEXT + (replace(image) ?? image);
    const build = { ...this.#build, ...(this.#contexts.size > 0 && { additional_contexts: contexts }) };
    const text = replaceImages(this.#text, this.#stages, (image) =>
      this.#isContext(image) ? undefined : replace(image),
    );
    // The classic builder cannot read an inline Dockerfile.
    if (text === this.#text && !build.dockerfile_inline) return use(build);
    using folder = mkdtempDisposableSync(join(tmpdir(), 'faultline-build-'));
    const path = join(folder.path, 'Dockerfile');
    writeFileSync(path, text);
    const ownRules = textOf(`${this.#path}.dockerignore`);
    if (ownRules !== '') writeFileSync(`${path}.dockerignore`, ownRules);
    return await use({ ...build, dockerfile: escaped(path), dockerfile_inline: '' });
  }

  #isContext(name: string): boolean {
    return Object.hasOwn(this.#build.additional_contexts ?? {}, name);
  }
}
