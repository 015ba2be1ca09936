/** The code that must be the same on all machines of a search. Unlike a run's sources, it includes no data files. */
import { readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, resolve, sep } from 'node:path';
import { capturesIn, importsIn, isFile, manifestOf, moduleAt } from '../../../runner/shared/module-lookup.js';

/** Other files beside a module may be its output, or programs that each machine builds for itself. */
const CODE_URL = /\bURL\(\s*['"`]([^'"`\n]+\.(?:[cm]?[jt]s|wasm))['"`]\s*,\s*import\.meta\.url/g;
/** The modules that a package.json names, under whichever condition. */
const ENTRY_POINT = /(?:"main"\s*:\s*"|"(?=\.\/))([^"]+)"/g;
const NAME_OR_VERSION = /"(?:name|version)"\s*:\s*"([^"]*)"/g;

/** Yields the text of these files and of all that they import. An installed package is represented by its version. */
export function* sourcesOf(roots: readonly string[]): Iterable<string> {
  const files = new Set(roots);
  for (const file of files) {
    // Git changes line ends on some machines.
    const source = isFile(file) ? readFileSync(file, 'latin1').replaceAll('\r\n', '\n') : '';
    if (isManifest(file) && isInstalled(file)) {
      yield capturesIn(source, NAME_OR_VERSION).join(' ');
      continue;
    }
    yield source;
    for (const path of codeUsedBy(file, source)) files.add(realpathSync(path));
  }
}

function codeUsedBy(file: string, source: string): string[] {
  const folder = dirname(file);
  const namedBy = (pattern: RegExp): string[] =>
    capturesIn(source, pattern).flatMap((name) => moduleAt(resolve(folder, name)) ?? []);
  if (isManifest(file)) return namedBy(ENTRY_POINT);
  const { files, packages } = importsIn(source, folder);
  return [...files, ...packages.flatMap((specifier) => packageFiles(specifier, file)), ...namedBy(CODE_URL)];
}

/** The package.json of an imported package, and the module itself if it is part of the project, as in a workspace. */
function packageFiles(specifier: string, importer: string): string[] {
  const loader = createRequire(importer);
  const manifest = manifestOf(specifier, dirname(importer));
  const found = manifest === undefined ? [] : [manifest];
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

function isManifest(path: string): boolean {
  return basename(path) === 'package.json';
}
