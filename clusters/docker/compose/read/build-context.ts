/** Lists the sources of an image. */
import { existsSync, readdirSync, type Dirent } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { textOf } from './env-file.js';
import { dockerignore } from './packages.js';
import { unescaped, type Build } from './project.js';

/** What changes from run to run although the code does not. A lock file shows a change in `node_modules`. */
const NO_SOURCE = /^(\.git|node_modules|__pycache__|(docker-)?compose.*\.ya?ml|(.*\.)?faultline\.[\w.]+|.*\.log)$/;
/** The files by which a folder of faultline's results or of a mounted database is known. */
const NO_SOURCES_BESIDE = /^((index|history)\.ndjson|PG_VERSION|ibdata1|WiredTiger|appendonlydir)$/;

/** The Dockerfile, and the sources that it can copy. */
export function filesOfBuild(build: Build, directory: string): string[] {
  const { context = '.', dockerfile = 'Dockerfile', additional_contexts = {} } = build;
  const root = resolve(directory, unescaped(context));
  const recipe = resolve(root, unescaped(dockerfile));
  const ownRules = `${recipe}.dockerignore`;
  const others = Object.values(additional_contexts).map((other) => resolve(directory, unescaped(other)));
  return [
    recipe,
    ...sourcesIn(root, existsSync(ownRules) ? ownRules : join(root, '.dockerignore')),
    ...others.flatMap((other) => sourcesIn(other, join(other, '.dockerignore'))),
  ];
}

function sourcesIn(root: string, rulesFile: string): string[] {
  const text = textOf(rulesFile);
  const rules = dockerignore()({ ignorecase: false }).add(text);
  const hasExceptions = /^\s*!/m.test(text);
  const files: string[] = [];
  const folders = [''];
  // The loop also visits the folders that it adds.
  for (const folder of folders) {
    const entries = entriesOf(join(root, folder));
    if (folder !== '' && entries.some((entry) => marksData(entry, join(root, folder)))) continue;
    for (const entry of entries.filter(({ name }) => !NO_SOURCE.test(name))) {
      const path = posix.join(folder, entry.name);
      const isIgnored = rules.ignores(path);
      if (entry.isDirectory() && (!isIgnored || hasExceptions)) folders.push(path);
      if (!entry.isDirectory() && !isIgnored) files.push(join(root, path));
    }
  }
  return files;
}

/** During its first run, a folder of results has no index yet, but already the link `latest`. */
function marksData(entry: Dirent, folder: string): boolean {
  if (NO_SOURCES_BESIDE.test(entry.name)) return true;
  if (entry.name !== 'latest' || !entry.isSymbolicLink()) return false;
  return ['plan.json', 'run.json'].some((name) => existsSync(join(folder, entry.name, name)));
}

function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
