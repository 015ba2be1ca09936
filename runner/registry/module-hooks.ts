/** The hooks with which Node.js imports users' modules (node:module, "Customization hooks"). */
import { readFileSync } from 'node:fs';
import { createRequire, type LoadHookSync, type RegisterHooksOptions, type ResolveHookSync } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as Esbuild from 'esbuild';
import { ownCall } from '../../src/fence/own-work.js';

/** A module of faultline. Its dependencies serve for packages that the user has not installed. */
const HOME = import.meta.url;
const TYPESCRIPT = /\.[mc]?ts(\?script\d*)?$/;
const SCRIPT = /\?script\d*$/;

/** `entries` has the URLs of faultline's entry points, by name. */
export function moduleHooks(entries: Readonly<Record<string, string>>): RegisterHooksOptions {
  const urls = new Map(Object.entries(entries));
  return {
    resolve(name, context, next) {
      const url = urls.get(name);
      return url === undefined ? resolve(name, context, next) : { url, shortCircuit: true };
    },
    load,
  };
}

/** As in TypeScript, `./other.js` may refer to `./other.ts`. */
const resolve: ResolveHookSync = (name, context, next) => {
  try {
    return next(name, context);
  } catch (error) {
    const isPackage = /^[@\w]/.test(name);
    if (!isMissing(error) || !(isPackage || TYPESCRIPT.test(context.parentURL ?? ''))) throw error;
    const typed = /\.[mc]?js$/.test(name) ? name.replace(/js$/, 'ts') : `${name}.ts`;
    try {
      return isPackage ? next(name, { ...context, parentURL: HOME }) : next(typed, context);
    } catch {
      throw error;
    }
  }
};

/** Yarn's Plug'n'Play has codes of its own. */
function isMissing(error: unknown): boolean {
  const { code, pnpCode } = error as { readonly code?: string; readonly pnpCode?: string };
  return code === 'ERR_MODULE_NOT_FOUND' || pnpCode === 'UNDECLARED_DEPENDENCY';
}

const load: LoadHookSync = (url, context, next) => {
  if (context.conditions?.includes('require')) return next(url, context);
  const isScript = SCRIPT.test(url);
  const isTyped = url.startsWith('file:') && TYPESCRIPT.test(url) && !url.includes('/node_modules/');
  if (!isScript && !isTyped) return next(url, context);
  const sourcefile = fileURLToPath(url);
  const esbuild = createRequire(HOME)('esbuild') as typeof Esbuild;
  const { code } = ownCall(() =>
    esbuild.transformSync(readFileSync(sourcefile, 'utf8'), {
      loader: isTyped ? 'ts' : 'js',
      format: 'esm',
      target: 'node26',
      sourcemap: 'inline',
      sourcefile,
      logLevel: 'silent',
      ...(isScript && commonJsGlobals(sourcefile)),
    }),
  );
  return { format: 'module', source: code, shortCircuit: true };
};

/** Gives an ES module `require`, `__filename` and `__dirname`. */
function commonJsGlobals(file: string): Esbuild.TransformOptions {
  const banner = `import { createRequire as __requireAt } from 'node:module';
      const __requireAnywhere = Object.assign((name) => {
        const local = __requireAt(${JSON.stringify(file)});
        try { local.resolve(name); } catch { if (name[0] !== '.') return __requireAt(${JSON.stringify(HOME)})(name); }
        return local(name);
      }, __requireAt(${JSON.stringify(file)}));`;
  const define = {
    require: '__requireAnywhere',
    __filename: JSON.stringify(file),
    __dirname: JSON.stringify(dirname(file)),
  };
  return { banner, define };
}
