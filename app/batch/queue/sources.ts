/** Finds the code that modules depend on by reading them. Node 20 cannot list the modules that it has loaded. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { basename, dirname, join, resolve, sep } from 'node:path';

const IMPORT = /\b(?:from|import|require)\s*\(?\s*['"`]([^'"`\n]+)['"`]/g;
/** Other files beside a module may be its output, or programs that each machine builds for itself. */
const CODE_URL = /\bURL\(\s*['"`]([^'"`\n]+\.(?:[cm]?[jt]s|wasm))['"`]\s*,\s*import\.meta\.url/g;
/** The modules that a package.json names, under whichever condition. */
const ENTRY_POINT = /(?:"main"\s*:\s*"|"(?=\.\/))([^"]+)"/g;

/** Yields the text of these files and of all that they import. An installed package is represented by its version. */
export function* sourcesOf(roots: readonly string[]): Iterable<string> {
  const files = new Set(roots);
  for (const file of files) {
    // Git changes line ends on some machines.
    const source = isFile(file) ? readFileSync(file, 'latin1').replaceAll('\r\n', '\n') : '';
    const all = (pattern: RegExp): string[] => [...source.matchAll(pattern)].map(([, name = '']) => name);
    const beside = (name: string): string[] => moduleAt(resolve(dirname(file), name));
    const isManifest = basename(file) === 'package.json';
    if (isManifest && isInstalled(file)) {
      yield all(/"(?:name|version)"\s*:\s*"([^"]*)"/g).join(' ');
      continue;
    }
    yield source;
    const found = isManifest
      ? all(ENTRY_POINT).flatMap(beside)
      : [
          ...all(IMPORT).flatMap((name) => (name.startsWith('.') ? beside(name) : packageFiles(name, file))),
          ...all(CODE_URL).flatMap(beside),
        ];
    for (const path of found) files.add(realpathSync(path));
  }
}

function moduleAt(path: string): string[] {
  const endings = ['.ts', '.js', '.json', '/index.ts', '/index.js'].map((ending) => path + ending);
  return [path, path.replace(/js$/, 'ts'), ...endings].filter(isFile).slice(0, 1);
}

/** The package.json of an imported package, and the module itself if it is part of the project, as in a workspace. */
function packageFiles(specifier: string, importer: string): string[] {
  const [name = ''] = /^(@[^/]+\/)?[^/]*/.exec(specifier) ?? [];
  if (name === 'faultline' || isBuiltin(specifier)) return [];
  const loader = createRequire(importer);
  const manifests = (loader.resolve.paths(specifier) ?? []).map((folder) => join(folder, name, 'package.json'));
  const found = manifests.filter(isFile).slice(0, 1);
  try {
    return [...found, ...[loader.resolve(specifier)].filter((path) => isFile(path) && !isInstalled(path))];
  } catch {
    // `require` does not find a package that has only ES modules.
    return found;
  }
}

function isInstalled(path: string): boolean {
  return path.split(sep).includes('node_modules');
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
