/**
 * Finds what a module imports by reading its text. Node.js cannot list the modules that it has loaded. A bundler would
 * need a process of its own, leave out imports of types, and report nothing if one file has a syntax error. Babel's
 * parser gives up on such a file too, and es-module-lexer does not see `require`.
 */
import { statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { isAbsolute, join, resolve } from 'node:path';

const IMPORT = /\b(?:(?:from|import)\s*["']|(?:import|require)\s*\(\s*["'`])([^"'`\n]+)["'`]/g;
const PACKAGE_NAME = /^(@[^/]+\/)?[^/]*/;
const IMPLIED_ENDINGS = ['.ts', '.js', '.json', '/index.ts', '/index.js'];

export interface Imports {
  /** The existing files that are imported by their paths. */
  readonly files: readonly string[];
  /** The other specifiers, such as `mysql2/promise`, except those of Node.js and faultline. */
  readonly packages: readonly string[];
}

/** The direct imports of a module in `folder`. */
export function importsIn(source: string, folder: string): Imports {
  return resolveImports(capturesIn(source, IMPORT), folder);
}

export function resolveImports(specifiers: readonly string[], folder: string): Imports {
  return {
    files: specifiers.filter(isPath).flatMap((path) => moduleAt(resolve(folder, path)) ?? []),
    packages: specifiers.filter((specifier) => !isPath(specifier) && !isProvided(specifier)),
  };
}

/** The file that an import of this path loads. As in TypeScript, `other.js` may refer to `other.ts`. */
export function moduleAt(path: string): string | undefined {
  return [path, path.replace(/js$/, 'ts'), ...IMPLIED_ENDINGS.map((ending) => path + ending)].find(isFile);
}

export function packageNameOf(specifier: string): string {
  return PACKAGE_NAME.exec(specifier)?.[0] ?? '';
}

/** The package.json of what a module in `folder` imports. */
export function manifestOf(specifier: string, folder: string): string | undefined {
  const name = packageNameOf(specifier);
  const { resolve: find } = createRequire(join(resolve(folder), 'package.json'));
  const installed = (find.paths(name) ?? []).map((modules) => join(modules, name, 'package.json')).find(isFile);
  return installed ?? manifestByPlugAndPlay(name, folder);
}

/** Yarn's Plug'n'Play has no node_modules. Its interface also finds a package that exports no package.json. */
function manifestByPlugAndPlay(name: string, folder: string): string | undefined {
  if (process.versions['pnp'] === undefined) return undefined;
  try {
    const pnp = createRequire(import.meta.url)('pnpapi') as {
      resolveToUnqualified(name: string, from: string): string;
    };
    return join(pnp.resolveToUnqualified(name, `${resolve(folder)}/`), 'package.json');
  } catch {
    return undefined;
  }
}

/** The first group of each match. */
export function capturesIn(source: string, pattern: RegExp): string[] {
  return [...source.matchAll(pattern)].map(([, capture = '']) => capture);
}

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function isPath(specifier: string): boolean {
  return specifier.startsWith('.') || isAbsolute(specifier);
}

function isProvided(specifier: string): boolean {
  return isBuiltin(specifier) || packageNameOf(specifier) === 'faultline';
}
