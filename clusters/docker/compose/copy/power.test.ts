import type Docker from 'dockerode';
import { expect, it, vi } from 'vitest';
import { foldersOf, withSidecars } from './power.js';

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

it('a node with sidecars can wait for a write to a data file, or for a sync', async () => {
  const cache = { flush: vi.fn(), cut: vi.fn(), freezeAfter: vi.fn(), freezeBeforeSync: vi.fn() };
  await withSidecars(cache, {} as Docker, []).freezeAfter(['write'], 500, true);
  expect(cache.freezeAfter).toHaveBeenCalledWith(['write'], 500, true);
  await withSidecars(cache, {} as Docker, []).freezeBeforeSync?.(2, 500);
  expect(cache.freezeBeforeSync).toHaveBeenCalledWith(2, 500);
});
