import { resolve } from 'node:path';
import { dependenciesOf, unescaped, type Mount, type Project } from '../read/project.js';
import { textAt, type ServiceFacts } from './facts.js';
import { hostPlacesIn, mentionedIn, withoutComments } from './hosts.js';

/** Finds out which services a service names: in its variables, its commands, and the files that it gets. */
export class Mentions {
  readonly #texts = new Map<string, string>();
  readonly #files = new Map<string, string>();
  readonly #hosts = new Map<string, readonly string[]>();
  readonly #referred = new Map<string, readonly string[]>();

  constructor(
    private readonly project: Project,
    private readonly services: readonly ServiceFacts[],
  ) {}

  /** The text of a service's settings and files, without comments. It contains passwords. */
  textOf(name: string): string {
    const text = this.#texts.get(name) ?? withoutComments(this.#gather(name));
    this.#texts.set(name, text);
    return text;
  }

  /** The services that it depends on, shares a volume with, or names in any way. */
  referredBy(name: string): readonly string[] {
    const known = this.#referred.get(name);
    if (known !== undefined) return known;
    const dependencies = dependenciesOf(this.project.file.services[name] ?? {});
    const referred = new Set([...dependencies, ...this.#sharingVolumesWith(name), ...this.#namedIn(this.textOf(name))]);
    referred.delete(name);
    this.#referred.set(name, [...referred]);
    return [...referred];
  }

  /** The services that it names where a host would stand. */
  hostsOf(name: string): readonly string[] {
    const hosts = this.#hosts.get(name) ?? this.#namedIn(hostPlacesIn(this.textOf(name)));
    this.#hosts.set(name, hosts);
    return hosts.filter((other) => other !== name);
  }

  #namedIn(text: string): string[] {
    return mentionedIn(text, this.services).map(({ name }) => name);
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

  #gather(name: string): string {
    const { file } = this.project;
    const service = file.services[name] ?? {};
    const { entrypoint, command, environment = {}, healthcheck, volumes = [], configs = [], secrets = [] } = service;
    const { build, post_start = [], extra_hosts = [] } = service;
    const resources = [
      ...configs.map(({ source }) => file.configs?.[source]),
      ...secrets.map(({ source }) => file.secrets?.[source]),
    ];
    const texts = [
      ...[entrypoint, command, healthcheck?.test, extra_hosts].map((words) => words?.join(' ')),
      ...Object.entries(environment).map(([key, value]) => `${key}=${value ?? ''}`),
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
