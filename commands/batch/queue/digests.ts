import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestOptions } from '../../../src/options/test-options.js';
import { runCommand } from '../../../runner/run/plan/from-options.js';
import { packageFolder } from '../../../runner/shared/package-folder.js';
import { pluginFiles } from '../../../runner/shared/plugin-files.js';
import { version } from '../../../runner/shared/version.js';
import { sourcesOf } from './sources.js';

export function digestOf(parts: readonly (string | Buffer)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part).update('\0');
  return hash.digest('hex').slice(0, 24);
}

export function bundleFolder(): string {
  return join(packageFolder(), 'dist', 'bundle');
}

/** Names this copy of faultline by its version and its code. */
export function buildDigest(): string {
  const folder = bundleFolder();
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.js'));
  return `${version()}-${digestOf(names.sort().map((name) => readFileSync(join(folder, name)))).slice(0, 12)}`;
}

/** Covers the plug-ins as they are on disk now, with the code that they import. */
export function pluginsDigest(plugins = pluginFiles()): string {
  return digestOf([...sourcesOf(plugins)].map((source) => digestOf([source])).sort());
}

/** Options that reach workers in another way, or that do not change a simulated run. */
const IGNORED = ['plugin', 'seed', 'failFast', 'keepRunning', 'pull', 'timeoutFactor', 'yesHarmIt'] as const;

/** The options that determine the runs of a search, as a command. */
export function decisiveOptions(options: TestOptions): string {
  return runCommand({ ...options, ...Object.fromEntries(IGNORED.map((key) => [key, undefined])) });
}
