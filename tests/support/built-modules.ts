import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import type { Plugin } from 'vite';
import { ROOT } from './source-files.js';

const BUILD = join(ROOT, 'dist/');

/** Vitest must leave these modules to Node.js. */
export const BUILT_MODULE = new RegExp(`^${BUILD.replace(/\W/g, '\\$&')}`);

/**
 * Makes tests import the compiled product instead of its sources. Vitest would transform each module again, and turn
 * every use of an import into the call of a getter. Test helpers stay sources, because they find files beside them.
 */
export const builtModules: Plugin = {
  name: 'built-modules',
  enforce: 'pre',
  resolveId(id, importer) {
    if (importer === undefined || !id.startsWith('.') || !id.endsWith('.js')) return undefined;
    const name = relative(ROOT, resolve(dirname(importer), id));
    const built = join(BUILD, name);
    // The build keeps the compiled copy of a source that has been deleted.
    const hasSource = existsSync(join(ROOT, name.replace(/\.js$/, '.ts')));
    return hasSource && existsSync(built) && !name.includes('/testing/') ? built : undefined;
  },
};
