import { existsSync } from 'node:fs';
import { isAbsolute, join, sep } from 'node:path';
import { usageError } from '../../../src/options/option-spec.js';
import { pluginsInUse, usePlugins } from '../../registry/registered.js';
import { notice, type CliContext } from '../../shared/context.js';
import { foldersUp, portablePath } from '../../shared/paths.js';
import { printable } from '../../shared/text.js';
import type { StoredPlan } from '../../store/schema.js';
import { manifestOf } from '../../shared/module-lookup.js';

/** Matches the name of a JavaScript or TypeScript file. */
const MODULE_FILE = /\.[mc]?[jt]s$/;
/** Matches the first folder of a path that could be a package or a scope, unlike `.` or `..`. */
const PACKAGE_START = /^[@\w]/;

/**
 * Loads the plug-ins of a stored run, which may come from another machine. A missing file is searched for in this
 * checkout. If it is not found, the user's own --plugin replaces it; without one, this throws a usage error.
 */
export async function useStoredPlugins({ plugins = [] }: StoredPlan, context: CliContext): Promise<void> {
  const hasReplacement = pluginsInUse().length > 0;
  for (const name of plugins) {
    const isMissing = MODULE_FILE.test(name) && !existsSync(name) && !isInPackage(name);
    const path = isMissing ? placesOf(name).find((place) => existsSync(place)) : name;
    if (path === undefined && hasReplacement) continue;
    if (path === undefined) {
      throw usageError(
        `this run needs the plug-in ${name}, which was not found`,
        'Run the command in a checkout of the tested project, or name the file with --plugin.',
      );
    }
    if (isMissing) notice(context, printable(`Using ${portablePath(path)} for the run's plug-in ${name}.`));
    await usePlugins([path]);
  }
}

function isInPackage(name: string): boolean {
  const [first = ''] = name.split('/');
  return PACKAGE_START.test(first) && manifestOf(name, '.') !== undefined;
}

/** An absolute path may have started in another checkout, and a relative one in a folder above this one. */
function placesOf(path: string): readonly string[] {
  if (!isAbsolute(path)) return foldersUp(process.cwd()).map((folder) => join(folder, path));
  return path.split(sep).map((_, start, parts) => join(...parts.slice(start)));
}
