import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join } from 'node:path';
import { packageManagerOf, usesPlugAndPlay } from '../../runner/shared/package-manager.js';
import { foldersUp, isInside, portablePath } from '../../runner/shared/paths.js';
import { shellWord } from '../../runner/shared/text.js';

type Environment = Readonly<Record<string, string | undefined>>;

const LINK = join('node_modules', '.bin', 'faultline');

/** Returns the command that starts `script`, this process's main module, from `cwd`. */
export function invocationOf(script: string, environment: Environment, cwd = process.cwd()): string {
  // If the script is not ours, faultline is embedded in another program.
  if (!existsSync(script) || basename(realpathSync(script)) !== 'faultline.js') return 'faultline';
  // Anywhere else npx would ask the registry for a package of this name.
  const project = foldersUp(cwd).find((folder) => hasInstalled(folder, script));
  if (project !== undefined) return `${packageManagerOf(project).exec} faultline`;
  if (environment['npm_command'] === 'exec' && script.endsWith(LINK)) return 'npx faultline';
  if (isOnPath(script, environment)) return 'faultline';
  const path = portablePath(script, cwd);
  const namesFolder = path.includes('/') || isAbsolute(path);
  const word = shellWord(namesFolder ? path : `./${path}`);
  const isExecutable = (statSync(script).mode & 0o111) !== 0;
  return isExecutable ? word : `node ${word}`;
}

/** Whether the script belongs to a package that is installed in this folder. */
function hasInstalled(folder: string, script: string): boolean {
  if (usesPlugAndPlay(folder)) return isInside(join(folder, '.yarn'), script);
  return existsSync(join(folder, LINK)) && isInside(join(folder, 'node_modules'), script);
}

function isOnPath(script: string, environment: Environment): boolean {
  const found = (environment['PATH'] ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'faultline'))
    .find((path) => existsSync(path));
  return found !== undefined && realpathSync(found) === realpathSync(script);
}
