import { createRequire, register } from 'node:module';
import { pathToFileURL } from 'node:url';

/**
 * Imports a user's module by absolute path. TypeScript types are stripped without checking, in the same way on every
 * Node version. Imports of 'faultline' resolve to this copy, even if none is installed next to the module. Rejects with
 * any error that the module throws.
 */
export async function importModule(path: string): Promise<Readonly<Record<string, unknown>>> {
  readOthersModules();
  return (await import(/* @vite-ignore */ pathToFileURL(path).href)) as Readonly<Record<string, unknown>>;
}

let reading = false;

function readOthersModules(): void {
  if (reading) return;
  reading = true;
  register(`data:text/javascript,${encodeURIComponent(HOOKS)}`, {
    data: { entries: entryUrls(), esbuild: pathToFileURL(createRequire(import.meta.url).resolve('esbuild')).href },
  });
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

/**
 * Module hooks, which Node runs in a separate thread for every import (node:module, "Customization hooks"). As in
 * TypeScript, `./other.js` may refer to `./other.ts`.
 */
const HOOKS = `
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
const TYPESCRIPT = /\\.[mc]?ts$/;
let entries, esbuild;
export function initialize(data) { ({ entries, esbuild } = data); }
export async function resolve(name, context, next) {
  if (entries[name] !== undefined) return { url: entries[name], shortCircuit: true };
  try {
    return await next(name, context);
  } catch (error) {
    if (error.code !== 'ERR_MODULE_NOT_FOUND' || !TYPESCRIPT.test(context.parentURL ?? '')) throw error;
    if (!/^\\.{1,2}\\/.*\\.[mc]?js$/.test(name)) throw error;
    return next(name.replace(/js$/, 'ts'), context);
  }
}
export async function load(url, context, next) {
  if (!url.startsWith('file:') || !TYPESCRIPT.test(url) || url.includes('/node_modules/')) return next(url, context);
  const sourcefile = fileURLToPath(url);
  const { default: { transform } } = await import(esbuild);
  const { code } = await transform(await readFile(sourcefile, 'utf8'), {
    loader: 'ts', format: 'esm', target: 'node20', sourcemap: 'inline', sourcefile, logLevel: 'silent',
  });
  return { format: 'module', source: code, shortCircuit: true };
}`;
