import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { refusal } from '../../../shared/choose/refusal.js';

/** The files that Compose finds by itself, in its order of preference. */
const DEFAULT_FILES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

/** The compose file that Compose would use in a folder. */
export function defaultFile(folder: string): string | undefined {
  return DEFAULT_FILES.map((name) => join(folder, name)).find((path) => existsSync(path));
}

/** The absolute paths of the files that Compose must read for these arguments of --compose. */
export function composeFiles(files: readonly string[]): readonly string[] {
  return withOverride(files.map(locate));
}

function locate(file: string): string {
  const path = existsSync(file) && statSync(file).isDirectory() ? defaultFile(file) : file;
  if (path !== undefined && existsSync(path)) return resolve(path);
  const nearby = defaultFile(dirname(file));
  throw refusal(
    `there is no compose file at ${file}`,
    nearby === undefined ? 'Pass the path of your compose file to --compose.' : `Did you mean ${nearby}?`,
  );
}

/** With `-f`, Compose ignores the override file. Without it, COMPOSE_FILE could select a different project. */
function withOverride(paths: readonly string[]): readonly string[] {
  const [path] = paths;
  if (path === undefined || paths.length > 1 || path !== defaultFile(dirname(path))) return paths;
  const override = ['compose', 'docker-compose']
    .flatMap((stem) => ['yml', 'yaml'].map((extension) => join(dirname(path), `${stem}.override.${extension}`)))
    .find((candidate) => existsSync(candidate));
  return override === undefined ? paths : [path, override];
}
