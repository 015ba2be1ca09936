import { createRequire, register } from 'node:module';
import { pathToFileURL } from 'node:url';
import { knownSecrets } from '../../src/secrets/known.js';
import { learnSecretsOfModule } from '../shared/code-secrets.js';

/**
 * Imports a user's module by absolute path. TypeScript types are stripped without checking, in the same way on every
 * Node version. Imports of 'faultline' resolve to this copy, even if none is installed next to the module. Rejects with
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
  readOthersModules();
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
  register(`data:text/javascript,${encodeURIComponent(HOOKS)}`, {
    data: {
      home: import.meta.url,
      entries: entryUrls(),
      esbuild: pathToFileURL(createRequire(import.meta.url).resolve('esbuild')).href,
    },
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
 * TypeScript, `./other.js` may refer to `./other.ts`. A package that is not installed is taken from our dependencies.
 */
const HOOKS = `
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
const TYPESCRIPT = /\\.[mc]?ts(\\?script\\d*)?$/;
let home, entries, esbuild;
export function initialize(data) { ({ home, entries, esbuild } = data); }
export async function resolve(name, context, next) {
  if (entries[name] !== undefined) return { url: entries[name], shortCircuit: true };
  try {
    return await next(name, context);
  } catch (error) {
    if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
    const rethrow = () => { throw error; };
    if (/^[@\\w]/.test(name)) return next(name, { ...context, parentURL: home }).catch(rethrow);
    if (!TYPESCRIPT.test(context.parentURL ?? '')) throw error;
    return next(/\\.[mc]?js$/.test(name) ? name.replace(/js$/, 'ts') : name + '.ts', context).catch(rethrow);
  }
}
export async function load(url, context, next) {
  const isScript = /\\?script\\d*$/.test(url);
  const isTyped = url.startsWith('file:') && TYPESCRIPT.test(url) && !url.includes('/node_modules/');
  if (!isScript && !isTyped) return next(url, context);
  const sourcefile = fileURLToPath(url);
  const { default: { transform } } = await import(esbuild);
  const { code } = await transform(await readFile(sourcefile, 'utf8'), {
    loader: isTyped ? 'ts' : 'js', format: 'esm', target: 'node20', sourcemap: 'inline', sourcefile, logLevel: 'silent',
    ...(isScript ? commonJsGlobals(sourcefile) : {}),
  });
  return { format: 'module', source: code, shortCircuit: true };
}
function commonJsGlobals(file) {
  const banner = \`import { createRequire as __requireAt } from 'node:module';
    const __requireAnywhere = Object.assign((name) => {
      const local = __requireAt(import.meta.url);
      try { local.resolve(name); } catch { if (name[0] !== '.') return __requireAt(\${JSON.stringify(home)})(name); }
      return local(name);
    }, __requireAt(import.meta.url));\`;
  const [__filename, __dirname] = [file, dirname(file)].map((path) => JSON.stringify(path));
  return { banner, define: { require: '__requireAnywhere', __filename, __dirname } };
}`;
