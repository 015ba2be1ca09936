import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { Deployment } from '../../../../src/index.js';
import { isSecretName } from '../../../shared/secret-names.js';
import { textOf } from '../read/env-file.js';
import { Mounts } from './mounts.js';
import { unescaped, type Project } from '../read/project.js';
import type { UserFile } from './public-copies.js';
import { loadProject } from '../choose/source.js';
import { inputsOf, valuesOf } from '../read/variables.js';

const MAX_FILES = 100;
/** A folder with such an entry holds a database's data or faultline's results, however it is mounted. */
const DATA = /^(PG_VERSION|WiredTiger|ibdata1|appendonlydir|.*\.(aof|rdb|wal)|(index|history)\.ndjson)$/;

/** The files and variables from which a private copy is made, and in `lacking` whatever else it needs. */
export async function ingredientsOf(deployment: Deployment, signal: AbortSignal) {
  const { project, needs, layout } = await loadProject({ ...deployment, pull: 'never' }, signal);
  const nodes = layout.nodes.map(({ service }) => service);
  return ingredientsIn(deployment.compose ?? [], project, [...needs.keys()], nodes);
}

export function ingredientsIn(named: readonly string[], project: Project, started: string[], nodes: string[]) {
  const { directory, file } = project;
  const inputs = inputsOf(named, valuesOf(inputsOf(named), process.env));
  const envFiles = [...inputs.envFiles.map(({ path }) => path), ...inputs.files.map((path) => join(path, '../.env'))];
  const files: UserFile[] = [
    ...inputs.files.map((path) => ({ path, kind: 'compose' as const })),
    ...envFiles.filter((path) => existsSync(path)).map((path) => ({ path, kind: 'env' as const })),
  ];
  const written = files.map(({ path }) => textOf(path)).join('\n');
  const data = dataFolders(project, (name) => nodes.includes(name) || !started.includes(name));
  const used = ['COMPOSE_PROFILES', 'COMPOSE_PROJECT_NAME', ...inputs.variables.map(({ name }) => name)];
  const referred = envFiles.flatMap((path) => textOf(path).match(/(?<=\$\{?)\w+|^\w+$/gm) ?? []);
  used.push(...referred.filter((name) => name in process.env));
  const lacking: string[] = [];
  const add = (source: unknown, what: string, isSecret: (below: string) => boolean = () => false): void => {
    if (typeof source !== 'string') return;
    const top = resolve(directory, unescaped(source));
    if (data.includes(top)) return;
    const ways = inputs.files.map((path) => relative(dirname(path), top));
    const isOwn = ways.some((way) => !way.startsWith('..') || written.includes(way));
    const found = isOwn ? filesBelow(top, data, lacking) : [];
    if (!isOwn) lacking.push(`${what}: it lies outside the project`);
    else if (found.length > MAX_FILES) lacking.push(`${what}: it has more than ${MAX_FILES} files`);
    else for (const path of found) files.push({ path, kind: isSecret(relative(top, path)) ? 'secret' : 'other' });
  };
  for (const name of started) {
    const { volumes = [], configs = [], secrets = [], environment = {}, build } = file.services[name] ?? {};
    const isSecret = (target: string): boolean =>
      target.startsWith('/run/secrets/') ||
      Object.entries(environment).some(([key, value]) => value === target && isSecretName(key.replace(/_FILE$/, '')));
    for (const { source, target } of volumes.filter(({ type }) => type === 'bind'))
      add(source, `what ${name} mounts at ${target}`, (below) => isSecret(join(target, below)));
    for (const { source } of configs) add(file.configs?.[source]?.file, `the config ${source}`);
    for (const { source } of secrets) add(file.secrets?.[source]?.file, `the secret ${source}`, () => true);
    const { context, dockerfile = 'Dockerfile' } = (build ?? {}) as { context?: string; dockerfile?: string };
    if (context === undefined) continue;
    add(resolve(context, dockerfile), `the Dockerfile of ${name}`);
    // A context that contains the project is usually the source of a whole application.
    if (relative(context, directory).startsWith('..')) add(context, `the build context of ${name}`);
    else lacking.push(`any files that the Dockerfile of ${name} copies: its context is the whole project`);
  }
  const passed = started.flatMap((name) => Object.keys(file.services[name]?.environment ?? {}));
  return { files, used, passed, lacking };
}

function dataFolders(project: Project, mayHaveData: (service: string) => boolean): string[] {
  const mounts = new Mounts(project, Object.keys(project.file.services).filter(mayHaveData));
  for (const [name, service] of Object.entries(project.file.services)) mounts.of(name, service);
  return [...mounts.emptied].map((path) => resolve(project.directory, unescaped(path)));
}

/** Stops soon after MAX_FILES. It follows no link inside a folder, because that may lead anywhere. */
function filesBelow(path: string, data: readonly string[], lacking: string[], found: string[] = []): string[] {
  if (data.includes(path) || found.length > MAX_FILES || !existsSync(path)) return found;
  try {
    const entries = statSync(path).isDirectory() ? readdirSync(path, { withFileTypes: true }) : undefined;
    if (entries === undefined) found.push(path);
    else if (entries.some(({ name }) => DATA.test(name))) lacking.push(`the folder ${basename(path)}: it holds data`);
    else
      for (const entry of entries.filter(({ name }) => !['.git', 'node_modules'].includes(name)))
        if (entry.isSymbolicLink()) lacking.push(`${basename(path)}/${entry.name}: it is a link`);
        else filesBelow(join(path, entry.name), data, lacking, found);
  } catch {
    lacking.push(`the folder ${basename(path)}: it cannot be read`);
  }
  return found;
}
