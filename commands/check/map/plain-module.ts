/** Imports users' modules that need no hooks of the module loader, which take longer to start than a short check. */
import { readFileSync, realpathSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { defineModel } from '../../../src/plugin/define-model.js';
import { anyOf, wrong } from '../../../src/plugin/next-states.js';

export type Exports = Readonly<Record<string, unknown>>;
export type Importer = (url: string) => Promise<Exports>;

/** Words of a module that needs other modules or CommonJS, or may wait for something. */
const NEEDS_HOOKS = /\b(import|from\s*['"]|require|exports|await|__dirname|__filename)/;
/** The one import that a plain module may have. It gets the functions through a global variable. */
const IMPORT_FOR_MODELS = /^import *(\{(?:\s*(?:anyOf|defineModel|wrong)\b\s*,?)+\s*\}) *from *['"]faultline['"]/m;
const GLOBAL = 'faultline.forModels';

/** The models that were imported before the command began, by path. */
export const preloaded = new Map<string, Exports>();

/** Returns undefined for any other module. A module runs once for each `instance`. */
export async function importIfPlain(path: string, instance: number, importer: Importer): Promise<Exports | undefined> {
  try {
    if (!path.endsWith('.mjs')) return undefined;
    const original = readFileSync(path, 'utf8');
    const source = original.replace(IMPORT_FOR_MODELS, `const $1 = globalThis[Symbol.for('${GLOBAL}')]`);
    if (NEEDS_HOOKS.test(source)) return undefined;
    const { href } = pathToFileURL(realpathSync(path));
    if (source === original) return await importer(`${href}?${instance}`);
    Object.assign(globalThis, { [Symbol.for(GLOBAL)]: { anyOf, defineModel, wrong } });
    // Stack traces show the URL of the comment.
    const named = Buffer.from(`${source}\n//# sourceURL=${href}`).toString('base64');
    return await importer(`data:text/javascript;base64,${named}#${instance}`);
  } catch {
    // The import with hooks fails too, and says why.
    return undefined;
  }
}
