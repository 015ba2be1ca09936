/** Finds the services that a test file names in `api.at`, so that a copy can start them before any test runs. */
import { readFileSync } from 'node:fs';
import type { AppFile } from './file.js';

const NAMING_CALL = /\.at\(\s*['"`]([\w.-]+)['"`]\s*\)/g;
const COMMENT_LINE = /^\s*(\/\/|\/?\*).*/gm;

/** Returns undefined if there are none. A computed name is not found, so its service must start anyway. */
export function addressedIn({ path, tests, login }: AppFile): string[] | undefined {
  // These may be defined in other modules.
  const functions = [login, ...tests.flatMap(({ setup, actions, read }) => [setup, ...Object.values(actions), read])];
  const code = [readFileSync(path, 'utf8'), ...functions].join('\n').replaceAll(COMMENT_LINE, '');
  const names = new Set([...code.matchAll(NAMING_CALL)].map(([, name = '']) => name));
  return names.size === 0 ? undefined : [...names];
}
