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
import { asset, type Asset } from '../report/html/page.js';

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
export function browserApp({ root, local, clock, signal }: BrowserOptions): Hono {
  const app = new Hono();
  const catalog = new RunCatalog(root);
  // Without an index the first listing is slow, so do it before the first request.
  catalog.list();
  app.use('*', guard(local));
  const sources = { root, catalog, live: new LiveRuns(), stretches: new StretchPages(root), clock, signal };
  addPages(app, sources);
  addRunPages(app, sources);
  addStored(app, sources);
  addAsset(app, 'results.css', 'text/css');
  addAsset(app, 'results.js', 'text/javascript');
  app.notFound((c) => c.html(messagePage('Not found', 'This page does not exist, or its run was deleted.'), 404));
  app.onError((error, c) => c.html(messagePage('Something went wrong', error.message), 500));
  return app;
}

function addAsset(app: Hono, name: Asset, type: string): void {
  const headers = { 'Content-Type': `${type}; charset=utf-8`, 'Cache-Control': 'private, max-age=31536000, immutable' };
  app.get(assetUrl(name), () => new Response(asset(name).text, { headers }));
}
