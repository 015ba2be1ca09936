import { expect, it } from 'vitest';
import { foldersOf } from './power.js';

it.each([
  [{ '/data': 'a' }, ['']],
  [{ '/data': 'a', '/again': 'a' }, ['']],
  [{ '/var/lib/postgresql/data': 'a', '/var/lib/postgresql/data/pg_wal/': 'b' }, ['data', 'pg_wal']],
  [{ '/one/data': 'a', '/two/data': 'b' }, ['data', 'data-copy']],
  [{ '/root/.db': 'a', '/my $$data': 'b' }, ['_db', 'my___data']],
])('the volumes %j lie in the folders %j of their layer', (mounts, expected) => {
  const disks = Object.entries(mounts).map(([target, source]) => ({ source, target }));
  expect([...foldersOf(disks).values()]).toEqual(expected);
});
