// The entry of dist/quick, a second bundle that has only `faultline check` of history files and starts much faster.
import { existsSync, statSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import type { CliContext } from '../shared/context.js';
import { isStoredRun } from './check.js';
import { pluginsNamed } from './main.js';

export { main } from './main.js';
export { runProcess } from './process.js';

/** Files of up to this size are usually checked before optimized code would pay for itself. */
const SHORT_BYTES = 1 << 20;

/**
 * Whether this bundle can run a command line of `check`. It lacks stored runs and pages. A plug-in would import the
 * main bundle, and must share its classes and registries with the command.
 */
export function suffices(argv: readonly string[], environment: CliContext['environment']): boolean {
  if (argv.some((word) => word.startsWith('--explain'))) return false;
  if (argv.some(isStoredRun)) return false;
  try {
    return pluginsNamed(argv, { environment }).length === 0;
  } catch {
    // The command itself reports an invalid configuration file.
    return false;
  }
}

/**
 * If the command line names only short files, makes V8 wait six times as long before it optimizes a function. That
 * saves a fifth of the processor time, and costs a long search a few hundredths of a second. Later versions than that
 * of Node 20 lack the flag.
 */
export function optimizeLateIfShort(argv: readonly string[]): void {
  if (!process.versions.v8.startsWith('11.3.') || argv.includes('-')) return;
  const inputs = argv.filter((word) => existsSync(word)).map((path) => statSync(path));
  if (inputs.every((input) => input.isFile()) && inputs.reduce((bytes, { size }) => bytes + size, 0) <= SHORT_BYTES)
    setFlagsFromString('--interrupt-budget=400000');
}
