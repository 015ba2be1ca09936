import { createRequire, registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { knownSecrets } from '../../src/secrets/known.js';
import { learnSecretsOfModule } from '../shared/code-secrets.js';
import { watchModuleIo } from '../shared/module-io.js';
import { moduleHooks } from './module-hooks.js';
import { watchThread } from '../shared/stalls/thread-watch.js';

/**
 * Imports a user's module by absolute path. TypeScript types are stripped without checking.
 * Imports of 'faultline' resolve to this copy, even if none is installed next to the module. Rejects with
 * any error that the module throws.
 */
export async function importModule(path: string): Promise<Readonly<Record<string, unknown>>> {
  return await importFile(path, '');
}

/**
 * Like `importModule`, for a file that belongs to no project. It may use `import` or `require`, whatever its extension
 * and the nearest package.json say. It runs once for each `instance`.
 */
export async function importScript(path: string, instance = 0): Promise<Readonly<Record<string, unknown>>> {
  // Keeps the line numbers in errors right.
  process.setSourceMapsEnabled(true);
  return await importFile(path, `?script${instance || ''}`);
}

async function importFile(path: string, query: string): Promise<Readonly<Record<string, unknown>>> {
  watchThread();
  readOthersModules();
  watchModuleIo();
  learnSecretsOfModule(path);
  try {
    return (await import(/* @vite-ignore */ pathToFileURL(path).href + query)) as Readonly<Record<string, unknown>>;
  } finally {
    knownSecrets().addEnvironment();
  }
}

let reading = false;

function readOthersModules(): void {
  if (reading) return;
  reading = true;
  registerHooks(moduleHooks(entryUrls()));
}

/** Returns the URLs of our entry points. Before a build there are none, and normal module resolution applies. */
function entryUrls(): Readonly<Record<string, string>> {
  const { resolve } = createRequire(import.meta.url);
  try {
    return Object.fromEntries(
      ['faultline', 'faultline/checkers'].map((name) => [name, pathToFileURL(resolve(name)).href]),
    );
  } catch {
    return {};
  }
}
