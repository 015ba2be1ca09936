import type { KnownDatabase } from '../src/plugin/known-database.js';
import { knownDatabases } from '../runner/registry/built-ins.js';

/** Looks up a database by any of its names. One whose first name it is comes before the others. */
export function knownDatabase(name: string | undefined): KnownDatabase | undefined {
  const lowercase = name?.toLowerCase() ?? '';
  const matches = knownDatabases().filter(({ names }) => names.includes(lowercase));
  return matches.find(({ names }) => names[0] === lowercase) ?? matches[0];
}
