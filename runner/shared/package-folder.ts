import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { FaultlineError } from '../../src/errors.js';

/**
 * Finds the package's root folder by searching upward, because its depth differs between the source and dist. Throws
 * FaultlineError `package` if there is none.
 */
export function packageFolder(): string {
  for (let folder = dirname(fileURLToPath(import.meta.url)); folder !== dirname(folder); folder = dirname(folder)) {
    if (nameIn(join(folder, 'package.json')) === 'faultline') return folder;
  }
  throw new FaultlineError('package', 'cannot find the files of the faultline package', {
    hint: 'Reinstall faultline.',
  });
}

function nameIn(path: string): string | undefined {
  if (!existsSync(path)) return undefined;
  return (JSON.parse(readFileSync(path, 'utf8')) as { readonly name?: string }).name;
}

/** The script and its argument that run a program of the bundle with the compile cache. */
export function cachedProgram(name: string): readonly [string, string] {
  return [join(packageFolder(), 'bin/cached.js'), join(packageFolder(), 'dist/bundle', name)];
}
