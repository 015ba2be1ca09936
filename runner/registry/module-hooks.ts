import type * as Fs from 'node:fs';
import type Path from 'node:path';
import type * as Url from 'node:url';
import type * as Esbuild from 'esbuild';

export interface HookSettings {
  /** The URL of a module of faultline. Its dependencies serve for packages that the user has not installed. */
  readonly home: string;
  /** The URLs of faultline's entry points, by name. */
  readonly entries: Readonly<Record<string, string>>;
  /** Whether the hooks are for `registerHooks`, and must not return promises. */
  readonly areSynchronous: boolean;
}

interface Context {
  readonly parentURL?: string | undefined;
  readonly conditions?: readonly string[] | undefined;
}

/** The next hook in the chain. It returns a promise unless the hooks are synchronous. */
type Next = (name: string, context: Context) => unknown;

/**
 * Returns the hooks with which Node imports users' modules (node:module, "Customization hooks"). As in TypeScript,
 * `./other.js` may refer to `./other.ts`. The text of this function may run in another thread, so it must not use
 * anything outside itself.
 */
export function moduleHooks({ home, entries, areSynchronous }: HookSettings, requireAtHome: NodeJS.Require) {
  const { readFileSync } = requireAtHome('node:fs') as typeof Fs;
  const path = requireAtHome('node:path') as typeof Path;
  const { fileURLToPath } = requireAtHome('node:url') as typeof Url;
  const TYPESCRIPT = /\.[mc]?ts(\?script\d*)?$/;
  const SCRIPT = /\?script\d*$/;

  function resolve(name: string, context: Context, next: Next): unknown {
    if (Object.hasOwn(entries, name)) return { url: entries[name], shortCircuit: true };
    return orElse(
      () => next(name, context),
      (error) => resolveMissing(error, name, context, next),
    );
  }

  function resolveMissing(error: unknown, name: string, context: Context, next: Next): unknown {
    const rethrow = (): never => {
      throw error;
    };
    // Yarn's Plug'n'Play has codes of its own.
    const { code, pnpCode } = error as { readonly code?: string; readonly pnpCode?: string };
    if (code !== 'ERR_MODULE_NOT_FOUND' && pnpCode !== 'UNDECLARED_DEPENDENCY') return rethrow();
    const isPackage = /^[@\w]/.test(name);
    if (isPackage) return orElse(() => next(name, { ...context, parentURL: home }), rethrow);
    if (!TYPESCRIPT.test(context.parentURL ?? '')) return rethrow();
    const typed = /\.[mc]?js$/.test(name) ? name.replace(/js$/, 'ts') : `${name}.ts`;
    return orElse(() => next(typed, context), rethrow);
  }

  /** Calls `recover` if `attempt` throws, or if it returns a promise that rejects. */
  function orElse(attempt: () => unknown, recover: (error: unknown) => unknown): unknown {
    try {
      const result = attempt();
      return result instanceof Promise ? result.catch(recover) : result;
    } catch (error) {
      return recover(error);
    }
  }

  function load(url: string, context: Context, next: Next): unknown {
    // Only synchronous hooks see what `require` loads.
    if (context.conditions?.includes('require') === true) return next(url, context);
    const isScript = SCRIPT.test(url);
    const isTyped = url.startsWith('file:') && TYPESCRIPT.test(url) && !url.includes('/node_modules/');
    if (!isScript && !isTyped) return next(url, context);
    const sourcefile = fileURLToPath(url);
    return compile(readFileSync(sourcefile, 'utf8'), {
      loader: isTyped ? 'ts' : 'js',
      format: 'esm',
      target: 'node20',
      sourcemap: 'inline',
      sourcefile,
      logLevel: 'silent',
      ...(isScript && commonJsGlobals(sourcefile)),
    });
  }

  function compile(source: string, options: Esbuild.TransformOptions): unknown {
    const esbuild = requireAtHome('esbuild') as typeof Esbuild;
    const moduleOf = ({ code }: Esbuild.TransformResult) => ({ format: 'module', source: code, shortCircuit: true });
    if (areSynchronous) return moduleOf(esbuild.transformSync(source, options));
    return esbuild.transform(source, options).then(moduleOf);
  }

  /** Gives an ES module `require`, `__filename` and `__dirname`. */
  function commonJsGlobals(file: string): Esbuild.TransformOptions {
    const banner = `import { createRequire as __requireAt } from 'node:module';
      const __requireAnywhere = Object.assign((name) => {
        const local = __requireAt(${JSON.stringify(file)});
        try { local.resolve(name); } catch { if (name[0] !== '.') return __requireAt(${JSON.stringify(home)})(name); }
        return local(name);
      }, __requireAt(${JSON.stringify(file)}));`;
    const define = {
      require: '__requireAnywhere',
      __filename: JSON.stringify(file),
      __dirname: JSON.stringify(path.dirname(file)),
    };
    return { banner, define };
  }

  return { resolve, load };
}
