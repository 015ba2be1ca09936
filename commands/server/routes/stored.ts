import { readdirSync } from 'node:fs';
import type { Hono } from 'hono';
import { archiveOf, fileResponse } from '../stored-file.js';
import { findInside, namesOf, runAt } from '../inside.js';
import { folderPage } from '../pages/files.js';
import { topLevelFiles } from '../file-entries.js';
import { parseQuery } from '../run-query.js';
import type { PageSources } from './pages.js';

/** Serves stored files unchanged, folders as listings, and runs as zip archives. */
export function addStored(router: Hono, { root, signal }: PageSources): void {
  router.get('/files/*', async (c) => {
    const names = namesOf(new URL(c.req.url).pathname, '/files/');
    const target = names === undefined ? undefined : findInside(root, names);
    if (target?.stats.isFile() === true) return fileResponse(target, c.req.raw, signal);
    if (target?.stats.isDirectory() !== true) return c.notFound();
    const folders = readdirSync(target.path, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name);
    const { page } = parseQuery(new URL(c.req.url).searchParams);
    return c.html(folderPage(target.names, folders.sort(), topLevelFiles(target.path), page));
  });
  router.get('/zip/*', async (c) => {
    const place = runAt(root, c.req.url, '/zip/', '.zip');
    if (place === undefined) return c.notFound();
    const name = place.dir.split('/').at(-1) ?? 'run';
    const body = c.req.raw.method === 'HEAD' ? null : await archiveOf(place.path, name, signal);
    return new Response(body, {
      headers: {
        'Content-Type': 'application/zip',
        'Content-Disposition': `attachment; filename*=UTF-8''${encodeURIComponent(name)}.zip`,
        'Cache-Control': 'no-store',
      },
    });
  });
}
