import type { Hono } from 'hono';
import type { Clock } from '../../../src/time/clock.js';
import { within } from '../../../src/time/within.js';
import type { RunCatalog } from '../catalog.js';
import { liveEvents } from '../live/events.js';
import type { LiveRuns } from '../live/live-run.js';
import { progressOf } from '../live/progress.js';
import { chooseTwoPage, comparePage, type ComparedRun } from '../pages/compare.js';
import { liveView } from '../pages/live.js';
import { runPage } from '../pages/run.js';
import { runsPage } from '../pages/runs.js';
import { trendsPage } from '../pages/trends.js';
import { fileEntries, topLevelFiles, readRunFiles } from '../run-files.js';
import { findRun, runAt, type RunPlace } from '../inside.js';
import { parseQuery } from '../run-query.js';
import { neighbours, seriesOf } from '../series.js';
import { runUrl } from '../urls.js';

/** Nobody follows a run for longer without asking again, milliseconds. */
const FOLLOW_MS = 60 * 60_000;

export interface PageSources {
  readonly root: string;
  readonly catalog: RunCatalog;
  readonly live: LiveRuns;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The pages that are made from stored runs, and the events of a run in progress. */
export function addPages(app: Hono, sources: PageSources): void {
  const { root, catalog, live, clock, signal } = sources;
  app.get('/', (c) => c.html(runsPage(catalog.list(), parseQuery(new URL(c.req.url).searchParams))));
  app.get('/trends', (c) => c.html(trendsPage(seriesOf(catalog.list().runs), c.req.query())));
  app.get('/compare', (c) => {
    const chosen = c.req.queries('run') ?? [];
    if (chosen.length !== 2) return c.html(chooseTwoPage(chosen.length));
    const [first, second] = chosen.map((dir) => comparedRun(root, dir));
    return first === undefined || second === undefined ? c.notFound() : c.html(comparePage(first, second));
  });
  app.get('/runs/*', async (c) => {
    const place = runAt(root, c.req.url, '/runs/');
    if (place === undefined) return c.notFound();
    // By way of `latest`: the page of the run itself can be shared.
    return new URL(c.req.url).pathname === runUrl(place.dir)
      ? c.html(await runPageOf(place, sources))
      : c.redirect(runUrl(place.dir));
  });
  app.get('/events/*', (c) => {
    const place = runAt(root, c.req.url, '/events/');
    if (place === undefined) return c.notFound();
    const body =
      c.req.raw.method === 'HEAD'
        ? null
        : liveEvents(place, live.of(place.path), { clock, signal: within(FOLLOW_MS, signal) });
    return new Response(body, { headers: { 'Content-Type': 'text/event-stream', 'Cache-Control': 'no-store' } });
  });
}

async function runPageOf(place: RunPlace, { catalog, live }: PageSources): Promise<string> {
  const { runs } = catalog.list();
  const listed = runs.find(({ dir }) => dir === place.dir);
  const files = readRunFiles(place.path);
  const page = {
    place,
    files,
    entries: await fileEntries(place.path),
    listed,
    ...(listed === undefined ? {} : neighbours(runs, listed)),
  };
  if (files.results !== undefined || files.plan === undefined) return runPage(page);
  const run = live.of(place.path);
  await run.update();
  return runPage({ ...page, live: liveView(place, run, progressOf(place.path)) });
}

function comparedRun(root: string, dir: string): ComparedRun | undefined {
  const place = findRun(root, dir.split('/'));
  return place === undefined
    ? undefined
    : { place, files: readRunFiles(place.path), entries: topLevelFiles(place.path) };
}
