import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { serviceIn, unescaped, type Project, type Service } from '../read/project.js';

const MAX_PATHS = 300;
const MAX_BYTES = 256 * 1024;
/** What a build's folder holds besides the image's own files. */
const UNRELATED = /^(\.|node_modules$|docs?$|tests?$|results$)|compose.*\.ya?ml$|\.(md|rst|lock)$/;
/** Marks a line in which a bare word may be a host. */
const ABOUT_HOSTS =
  /host|server|addr|point|peer|seed|join|ur[li]|conn|node|member|cluster|primary|master|monitor|wait|ping|nc | -h/i;
/** Accounts and databases are often named after a service, as in `postgres://app:secret@db/app`. */
const NOT_HOSTS =
  /\w+:\/\/([^\s/@]*@)?|\/[\w.-]+| -[Uud] ?\S+|(user(name)?|db(name)?|database|password)["']?[=:] ?\S+/gi;

/** The services that must exist before this one can start. */
export function dependenciesOf({ depends_on = {}, network_mode, pid, ipc, volumes_from = [] }: Service): string[] {
  const partners = [network_mode, pid, ipc].flatMap((mode) => serviceIn(mode) ?? []);
  return [...Object.keys(depends_on), ...partners, ...volumes_from.map((from) => from.replace(/:.*/, ''))];
}

/** Finds out which services a service names: in its variables, its commands, and the files that it gets. */
export class Mentions {
  readonly #texts = new Map<string, string>();
  readonly #files = new Map<string, string>();

  constructor(private readonly project: Project) {}

  /** The text of a service's settings and files, without comments. It contains passwords. */
  textOf(name: string): string {
    const text = this.#texts.get(name) ?? this.#gather(name).replaceAll(/^\s*(#|-- |\/\/ ).*/gm, '');
    this.#texts.set(name, text);
    return text;
  }

  /** The services that it depends on, shares a volume with, or names in any way. */
  referredBy(name: string): string[] {
    const { services } = this.project.file;
    const volumesOf = ({ volumes = [] }: Service = {}): string[] =>
      volumes.flatMap(({ type, source }) => (type === 'volume' && source !== undefined ? source : []));
    const used = volumesOf(services[name]);
    const sharing = Object.keys(services).filter((other) => volumesOf(services[other]).some((v) => used.includes(v)));
    const all = [...dependenciesOf(services[name] ?? {}), ...sharing, ...this.namedIn(this.textOf(name))];
    return [...new Set(all)].filter((other) => other !== name);
  }

  /** The services that it names where a host would stand. */
  hostsOf(name: string): string[] {
    const lines = this.textOf(name).split('\n');
    const places = lines.flatMap((line) => {
      const rest = line.replaceAll(NOT_HOSTS, ' ');
      return ABOUT_HOSTS.test(line) || line.includes('://') ? rest : (rest.match(/[\w.-]+:\d{2,5}\b/g) ?? []);
    });
    return this.namedIn(places.join('\n')).filter((other) => other !== name);
  }

  /** A script may count through its hosts, as in `etcd$i` or `etcd{1..3}`. */
  namedIn(text: string): string[] {
    const { name: project, file } = this.project;
    const words = new Set([...(text.match(/[\w.-]+/g) ?? []), ...(text.match(/[\w-]+/g) ?? [])]);
    const stems = new Set(text.match(/(?<![\w-])[\w-]+(?=[${])/g));
    const links = Object.values(file.services).flatMap((service) => service.links ?? []);
    return Object.entries(file.services).flatMap(([name, { container_name, hostname, networks = {} }]) => {
      const hosts = [
        ...[name, container_name, hostname, `${project}-${name}-1`],
        ...Object.values(networks).flatMap((each) => [...(each?.aliases ?? []), each?.ipv4_address]),
        ...links.filter((link) => link.startsWith(`${name}:`)).map((link) => link.slice(name.length + 1)),
      ].flatMap((host) => host ?? []);
      return hosts.some((host) => words.has(host) || (/\d$/.test(host) && stems.has(host.replace(/\d+$/, ''))))
        ? [name]
        : [];
    });
  }

  #gather(name: string): string {
    const { file, paths } = this.project;
    const service = file.services[name] ?? {};
    const { entrypoint, command, environment = {}, healthcheck, volumes = [], configs = [], secrets = [] } = service;
    const { build, post_start = [], extra_hosts = [] } = service;
    const mounted = volumes.flatMap(({ type, source = '' }) => {
      const path = type === 'bind' ? paths[source] : undefined;
      if (path?.kind === 'file') return path.text ?? [];
      return path?.kind === 'folder' && path.isSmall === true ? this.#read(source) : [];
    });
    const resources = [
      ...configs.map(({ source }) => file.configs?.[source]),
      ...secrets.map(({ source }) => file.secrets?.[source]),
    ];
    return [
      ...[entrypoint, command, healthcheck?.test, extra_hosts].map((words) => words?.join(' ')),
      ...Object.entries(environment).map(([key, value]) => `${key}=${value ?? ''}`),
      ...post_start.map((hook) => String(hook['command'])),
      ...mounted,
      ...resources.flatMap((resource) => [resource?.['content'], this.#read(resource?.['file'])]),
      ...[build?.['dockerfile_inline'], this.#read(build?.['context'])],
    ]
      .filter((text) => typeof text === 'string')
      .join('\n');
  }

  /** The text of a file, or of the first files in a folder. */
  #read(source: unknown): string {
    if (typeof source !== 'string') return '';
    const text = this.#files.get(source) ?? textAt(resolve(this.project.directory, unescaped(source)));
    this.#files.set(source, text);
    return text;
  }
}

export function textAt(root: string): string {
  const [paths, texts] = [[root], ['']];
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    if (path !== root && UNRELATED.test(basename(path))) continue;
    try {
      const stats = statSync(path);
      if (stats.isFile() && stats.size <= MAX_BYTES) texts.push(readFileSync(path, 'utf8'));
      const names = stats.isDirectory() ? readdirSync(path).slice(0, MAX_PATHS - paths.length) : [];
      paths.push(...names.map((name) => join(path, name)));
    } catch {
      continue;
    }
  }
  return texts.filter((text) => !text.includes('\0')).join('\n');
}
