import { Hono } from 'hono';
import type { Clock } from '../../src/time/clock.js';
import { RunCatalog } from './catalog.js';
import { guard } from './guard.js';
import { LiveRuns } from './live/live-run.js';
import { assetUrl, messagePage } from './pages/layout.js';
import { addPages } from './routes/pages.js';
import { addRunPages } from './routes/run.js';
import { addStored } from './routes/stored.js';
import { StretchPages } from './stretch/stretch-pages.js';
import { asset, type Asset } from '../../runner/report/html/page.js';

export interface BrowserOptions {
  /** The results folder. */
  readonly root: string;
  /** Whether only this machine can reach the server. */
  readonly local: boolean;
  readonly clock: Clock;
  /** Aborts responses that are still being sent. */
  readonly signal: AbortSignal;
}

/** Creates the request handler of the results browser. It only reads the results folder. */
export function browserRouter({ root, local, clock, signal }: BrowserOptions): Hono {
  const router = new Hono();
  const catalog = new RunCatalog(root);
  // Without an index the first listing is slow, so do it before the first request.
  catalog.list();
  router.use('*', guard(local));
  const sources = { root, catalog, live: new LiveRuns(), stretches: new StretchPages(root), clock, signal };
  addPages(router, sources);
  addRunPages(router, sources);
  addStored(router, sources);
  addAsset(router, 'results.css', 'text/css');
  addAsset(router, 'results.js', 'text/javascript');
  router.notFound((c) => c.html(messagePage('Not found', 'This page does not exist, or its run was deleted.'), 404));
  router.onError((error, c) => c.html(messagePage('Something went wrong', error.message), 500));
  return router;
}

function addAsset(router: Hono, name: Asset, type: string): void {
  const headers = { 'Content-Type': `${type}; charset=utf-8`, 'Cache-Control': 'private, max-age=31536000, immutable' };
  router.get(assetUrl(name), () => new Response(asset(name).text, { headers }));
}
