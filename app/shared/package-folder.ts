import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { FaultlineError } from '../../src/errors.js';

/**
 * The folder of the installed package, which lies above this file, at a distance that differs between source and dist.
 * Throws FaultlineError `package`.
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
