import { resolve } from 'node:path';
import type { ServiceFacts } from '../../../shared/choose/facts.js';
import { Mentions } from '../../../shared/choose/mentions.js';
import { dependenciesOf, unescaped, type Mount, type Project } from '../read/project.js';
import { textAt } from './facts.js';

/** Also reads what only a compose file shows, such as health checks, hooks and the sources of builds. */
export class ProjectMentions extends Mentions {
  readonly #files = new Map<string, string>();
  readonly #referred = new Map<string, readonly string[]>();

  constructor(
    private readonly project: Project,
    services: readonly ServiceFacts[],
  ) {
    super(services);
  }

  /** The services that it depends on, shares a volume with, or names in any way. */
  referredBy(name: string): readonly string[] {
    const known = this.#referred.get(name);
    if (known !== undefined) return known;
    const dependencies = dependenciesOf(this.project.file.services[name] ?? {});
    const referred = new Set([...dependencies, ...this.#sharingVolumesWith(name), ...this.namedIn(this.textOf(name))]);
    referred.delete(name);
    this.#referred.set(name, [...referred]);
    return [...referred];
  }

  #sharingVolumesWith(name: string): string[] {
    const used = this.#volumesOf(name);
    const names = Object.keys(this.project.file.services);
    return names.filter((other) => this.#volumesOf(other).some((volume) => used.includes(volume)));
  }

  #volumesOf(name: string): string[] {
    const { volumes = [] } = this.project.file.services[name] ?? {};
    return volumes.filter(({ type }) => type === 'volume').flatMap(({ source }) => source ?? []);
  }

  protected override gather(name: string): string {
    const { file } = this.project;
    const service = file.services[name] ?? {};
    const { entrypoint, command, environment = {}, healthcheck, volumes = [], configs = [], secrets = [] } = service;
    const { build, pre_start = [], post_start = [], extra_hosts = [] } = service;
    const resources = [
      ...configs.map(({ source }) => file.configs?.[source]),
      ...secrets.map(({ source }) => file.secrets?.[source]),
    ];
    const texts = [
      ...[entrypoint, command, healthcheck?.test, extra_hosts].map((words) => words?.join(' ')),
      ...Object.entries(environment).map(([key, value]) => `${key}=${value ?? ''}`),
      ...pre_start.flatMap((hook) => [hook.command?.join(' '), ...Object.values(hook.environment ?? {})]),
      ...post_start.map((hook) => String(hook['command'])),
      ...volumes.map((mount) => this.#mounted(mount)),
      ...resources.flatMap((resource) => [resource?.['content'], this.#read(resource?.['file'])]),
      build?.['dockerfile_inline'],
      this.#read(build?.['context']),
    ];
    return texts.filter((text) => typeof text === 'string').join('\n');
  }

  #mounted({ type, source = '' }: Mount): string | undefined {
    const path = type === 'bind' ? this.project.paths[source] : undefined;
    if (path?.kind === 'file') return path.text;
    return path?.kind === 'folder' && path.isSmall === true ? this.#read(source) : undefined;
  }

  /** The text of a file, or of the first files in a folder. */
  #read(source: unknown): string {
    if (typeof source !== 'string') return '';
    const text = this.#files.get(source) ?? textAt(resolve(this.project.directory, unescaped(source)));
    this.#files.set(source, text);
    return text;
  }
}
