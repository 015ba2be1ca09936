/** Tells the user's databases from the files that builds, caches and logs overwrite. */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { tryOr } from '../../shared/fallback.js';
import { mainFileOf } from './permissions.js';
import { isNew, isWithin } from './places.js';

/** How the files of SQLite, DuckDB and H2 begin. */
const HEADER = /^(SQLite format 3.|.{8}DUCK|H:2,)/s;
const HEADER_BYTES = 16;
/** Tools such as Cargo keep databases of their own in hidden caches. */
const HIDDEN_CACHE = /\/\.[^/]*cache/;

/** `named` are the files and folders that settings or the compose file give as those of a database. */
export function isUsersDatabase(path: string, named: readonly string[]): boolean {
  const main = mainFileOf(path);
  if (isNew(main)) return false;
  const isNamed = named.some((one) => isWithin(main, one) || (isWithin(one, main) && existsSync(one)));
  if (isNamed) return true;
  return !HIDDEN_CACHE.test(main) && HEADER.test(tryOr(() => headerOf(main), ''));
}

function headerOf(path: string): string {
  const file = openSync(path, 'r');
  try {
    const header = Buffer.alloc(HEADER_BYTES);
    return header.toString('latin1', 0, readSync(file, header));
  } finally {
    closeSync(file);
  }
}
