import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import type { ServiceFacts, StorageFacts } from '../../../shared/choose/facts.js';
import { isInMemory, plainPath, tcpPorts } from '../../inspect.js';
import { hasOwnNetwork, replicasOf, tmpfsOf, unescaped } from '../read/project.js';
import type { ImageFacts, Mount, Project, Service } from '../read/project.js';

const ABSOLUTE_PATH = /(?<![\w:/])\/[\w./-]+/g;
/** One part of a duration such as `1m30s`. */
const DURATION_PART = /([\d.]+)(ms|h|m|s)/g;
const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };
const MAX_PATHS = 300;
const MAX_BYTES = 256 * 1024;
/** What a build's folder holds besides the image's own files. */
const UNRELATED = /^(\.|node_modules$|docs?$|tests?$|results$)|compose.*\.ya?ml$|\.(md|rst|lock)$/;

/** What the compose file says about a service, together with its image if `project.images` has that. */
export function factsOf(project: Project, name: string): ServiceFacts {
  const service = project.file.services[name] ?? {};
  const { build, volumes = [], ports = [], expose = [], environment = {} } = service;
  const image = project.images[name] ?? { entrypoint: [], command: [], volumes: [], exposed: [] };
  // An entry point in the compose file also discards the image's command.
  const command = service.command ?? (service.entrypoint ? [] : image.command);
  const argv = [...(service.entrypoint ?? image.entrypoint), ...command].map(unescaped);
  return {
    name,
    aliases: aliasesOf(project, name),
    files: filesOf(project, service, argv),
    hasUnreadFiles: build !== undefined || volumes.some((mount) => isFolder(project, mount)),
    isBuilt: build !== undefined,
    image: service.image ?? firstBuilderOf(project, service) ?? name,
    replicas: replicasOf(service),
    argv,
    env: Object.fromEntries(Object.entries(environment).map(([key, value]) => [key, unescaped(value ?? '')])),
    hasVolume: image.volumes.length > 0 || volumes.some((mount) => mayHoldData(project, mount)),
    published: ports.filter(({ protocol = 'tcp' }) => protocol === 'tcp').map(({ target }) => target),
    exposed: tcpPorts([...expose, ...image.exposed]),
    hasHealthCheck: healthMs(service) > 0,
    isJob: Object.values(project.file.services).some(
      ({ depends_on }) => depends_on?.[name]?.condition === 'service_completed_successfully',
    ),
    dependsOn: Object.keys(service.depends_on ?? {}),
    sharesNetwork: !hasOwnNetwork(service),
    storage: storageOf(project, service, image),
  };
}

function storageOf(project: Project, service: Service, image: ImageFacts): StorageFacts {
  const isTmpfs = ({ type, source = '' }: Mount): boolean =>
    type === 'tmpfs' || isInMemory(project.file.volumes?.[source]?.driver_opts);
  const writable = (service.volumes ?? []).filter((mount) => isTmpfs(mount) || mayHoldData(project, mount));
  const mounts = [
    ...writable.map((mount) => ({ target: plainPath(mount.target), isTmpfs: isTmpfs(mount) })),
    ...tmpfsOf(service).map((target) => ({ target: plainPath(target), isTmpfs: true })),
  ];
  const imageVolumes = image.volumes.map(plainPath);
  const implied = imageVolumes.filter((path) => !mounts.some(({ target }) => target === path));
  return {
    mounts: [...mounts, ...implied.map((target) => ({ target, isTmpfs: false }))],
    imageVolumes,
    imageEnv: image.env,
    workingDir: service.working_dir ?? image.workingDir,
  };
}

function aliasesOf({ name: project, file }: Project, name: string): string[] {
  const { hostname, container_name, networks = {} } = file.services[name] ?? {};
  const inNetworks = Object.values(networks).flatMap((network) => [...(network?.aliases ?? []), network?.ipv4_address]);
  const inLinks = Object.values(file.services)
    .flatMap(({ links = [] }) => links)
    .filter((link) => link.startsWith(`${name}:`))
    .map((link) => link.slice(name.length + 1));
  const aliases = [hostname, container_name, `${project}-${name}-1`, ...inNetworks, ...inLinks];
  return aliases.filter((alias) => alias !== undefined);
}

/** Services with the same build get images with different names, so the first of these services stands for all. */
function firstBuilderOf({ file }: Project, { build }: Service): string | undefined {
  return Object.keys(file.services).find(
    (name) => JSON.stringify(file.services[name]?.build) === JSON.stringify(build),
  );
}

const isFolder = ({ paths }: Project, { source = '' }: Mount): boolean => paths[source]?.kind === 'folder';

function mayHoldData({ paths }: Project, { type, source = '', read_only }: Mount): boolean {
  return read_only !== true && type !== 'tmpfs' && paths[source]?.kind !== 'file';
}

/** Of a mounted folder, only the files that the command names count, because services often share one. */
function filesOf(project: Project, service: Service, argv: readonly string[]): Record<string, string> {
  const { volumes = [], configs = [] } = service;
  const files = new Map<string, string>();
  const namedPaths = argv.join(' ').match(ABSOLUTE_PATH) ?? [];
  for (const { source = '', target } of volumes.filter((mount) => isFolder(project, mount))) {
    for (const path of namedPaths) {
      const inFolder = posix.relative(target, path);
      const onHost = join(unescaped(source), inFolder);
      if (!inFolder.startsWith('..') && isFile(onHost)) files.set(path, textAt(onHost));
    }
  }
  for (const { source, target } of volumes) {
    const text = mountedText(project, source);
    if (text !== undefined) files.set(target, text);
  }
  for (const { source, target = `/${source}` } of configs) {
    const { content, file: path } = project.file.configs?.[source] ?? {};
    const text = typeof content === 'string' ? content : mountedText(project, path);
    if (text !== undefined) files.set(target, text);
  }
  return Object.fromEntries(files);
}

function mountedText({ paths }: Project, source: unknown): string | undefined {
  const path = paths[String(source)];
  return path?.kind === 'file' ? path.text : undefined;
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** The text of a file, or of the first text files in a folder. */
export function textAt(root: string): string {
  const paths = [root];
  const texts = [''];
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

/** The time that a service's health check allows for its start. `inheritedMs` is that of its image. */
export function healthMs({ healthcheck }: Service, inheritedMs = 0): number {
  if (healthcheck === undefined) return inheritedMs;
  if (healthcheck.disable === true || healthcheck.test?.[0] === 'NONE') return 0;
  const { interval = '30s', retries = 3, start_period = '0s' } = healthcheck;
  return durationMs(interval) * retries + durationMs(start_period);
}

function durationMs(duration: string): number {
  let sum = 0;
  for (const [, count, unit = ''] of duration.matchAll(DURATION_PART)) sum += Number(count) * (UNIT_MS[unit] ?? 0);
  return sum;
}
