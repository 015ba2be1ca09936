import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { TestOptions } from '../../../src/options/test-options.js';
import { runCommand } from '../../run/plan/from-options.js';
import { packageFolder } from '../../shared/package-folder.js';
import { pluginFiles } from '../../shared/plugin-files.js';
import { version } from '../../shared/version.js';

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

const RELATIVE_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"`](\.[^'"`\n]*)['"`]/g;

/** Covers the plug-ins as they are on disk now, with all that they import by a relative path. */
export function pluginsDigest(plugins = pluginFiles()): string {
  const files = new Set(plugins);
  const digests: string[] = [];
  for (const file of files) {
    // Git changes line ends on some machines.
    const source = isFile(file) ? readFileSync(file, 'latin1').replaceAll('\r\n', '\n') : '';
    digests.push(digestOf([source]));
    for (const [, name = ''] of source.matchAll(RELATIVE_IMPORT)) {
      const path = resolve(dirname(file), name);
      const endings = ['.ts', '.js', '.json', '/index.js'].map((ending) => path + ending);
      const found = [path, path.replace(/js$/, 'ts'), ...endings].find(isFile);
      if (found !== undefined) files.add(found);
    }
  }
  return digestOf(digests.sort());
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Options that reach workers in another way, or that do not change a simulated run. */
const IGNORED = ['plugin', 'seed', 'failFast', 'keepRunning', 'pull', 'yesHarmIt'] as const;

/** The options that determine the runs of a search, as a command. */
export function decisiveOptions(options: TestOptions): string {
  return runCommand({ ...options, ...Object.fromEntries(IGNORED.map((key) => [key, undefined])) });
}
