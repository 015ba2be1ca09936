// The entry of dist/quick, a second bundle that has only `faultline check` of history files and starts much faster.
import { isModulePath } from '../check/file.js';
import type { CliContext } from '../../runner/shared/context.js';
import { isStoredRun } from './check.js';
import { pluginsNamed } from './main.js';

export { main } from './main.js';
export { runProcess } from './process.js';

/**
 * Whether this bundle can run a command line of `check`. It lacks stored runs and pages. A user's module would import
 * the main bundle, and must share its classes and registries with the command.
 */
export function suffices(argv: readonly string[], environment: CliContext['environment']): boolean {
  if (argv.some((word) => word.startsWith('--explain'))) return false;
  if (argv.some((word) => word.startsWith('--map') || isModulePath(word))) return false;
  if (argv.some(isStoredRun)) return false;
  try {
    return pluginsNamed(argv, { environment }).length === 0;
  } catch {
    // The command itself reports an invalid configuration file.
    return false;
  }
}
