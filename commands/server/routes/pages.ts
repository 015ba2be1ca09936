import type { Hono } from 'hono';
import type { Clock } from '../../../src/time/clock.js';
import { within } from '../../../src/time/within.js';
import type { RunCatalog } from '../catalog.js';
import { liveEvents } from '../live/events.js';
import type { LiveRuns } from '../live/live-run.js';
import { chooseTwoPage, comparePage } from '../pages/compare.js';
import { latestNightOf } from '../night.js';
import { servedNightPage } from '../pages/night.js';
import { suiteLinks } from '../pages/suite-links.js';
import { nightUrl } from '../urls.js';
import { runsPage } from '../pages/runs.js';
import { trendsPage } from '../pages/trends.js';
import { readRunFiles, readSummary } from '../run-files.js';
import { FILES } from '../../../runner/store/run-folder.js';
import { readLoadProfile, type LoadProfile } from '../load-profile.js';
import { findInside, findRun, runAt, type RunPlace } from '../inside.js';
import { parseQuery } from '../run-query.js';
import type { StretchPages } from '../stretch/stretch-pages.js';
import { summarizedProfile } from '../summarized-profile.js';
import { RecordedBatches } from '../../../runner/store/latest-night.js';

/** The maximum lifetime of an event stream, in milliseconds. The client must reconnect after that. */
const FOLLOW_MS = 60 * 60_000;

export interface PageSources {
  readonly root: string;
  readonly catalog: RunCatalog;
  readonly live: LiveRuns;
  readonly stretches: StretchPages;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

/** The pages about several runs, and the events of a run in progress. */
export function addPages(router: Hono, sources: PageSources): void {
  const { root, catalog, live, clock, signal } = sources;
  router.get('/', (c) => c.html(runsPage(catalog.list(), parseQuery(new URL(c.req.url).searchParams))));
  const records = new RecordedBatches(root);
  router.get('/trends', (c) =>
    c.html(trendsPage(catalog.list(), c.req.query(), (suite) => records.isIncomplete(suite))),
  );
  router.get('/night', (c) => {
    const { history } = catalog.list();
    const suite = c.req.query('suite') ?? history.at(-1)?.suite ?? '';
    const night = latestNightOf(suite, history, records.isIncomplete(suite));
    return c.html(servedNightPage(night, suiteLinks(history, suite, nightUrl)));
  });
  router.get('/compare', async (c) => {
    const chosen = c.req.queries('run') ?? [];
    if (chosen.length !== 2) return c.html(chooseTwoPage(chosen, catalog.list().runs));
    const [a, b] = chosen.map((dir) => findRun(root, dir.split('/')));
    if (a === undefined || b === undefined) return c.notFound();
    return c.html(await comparisonOf(root, a, b, AbortSignal.any([signal, c.req.raw.signal])));
  });
  router.get('/events/*', (c) => {
    const place = runAt(root, c.req.url, '/events/');
    if (place === undefined) return c.notFound();
    const body =
      c.req.raw.method === 'HEAD' ? null : liveEvents(place, live.of(place.path), clock, within(FOLLOW_MS, signal));
    return new Response(body, { headers: { 'Content-Type': 'text/event-stream', 'Cache-Control': 'no-store' } });
  });
}

async function comparisonOf(root: string, a: RunPlace, b: RunPlace, signal: AbortSignal): Promise<string> {
  const first = { side: 'A', place: a, files: readRunFiles(a.path) } as const;
  const second = { side: 'B', place: b, files: readRunFiles(b.path) } as const;
  const lengthMs = Math.max(
    ...[first, second].map(({ files }) => files.results?.rounds?.loadMs ?? files.plan?.timeMs ?? 0),
  );
  const profileOf = async (place: RunPlace): Promise<LoadProfile | undefined> => {
    const summary = readSummary(root, place);
    if (summary !== undefined) return summarizedProfile(summary, lengthMs);
    const history = findInside(root, [...place.dir.split('/'), FILES.history]);
    return history?.stats.isFile() === true ? await readLoadProfile(history.path, lengthMs, signal) : undefined;
  };
  return comparePage({ ...first, profile: await profileOf(a) }, { ...second, profile: await profileOf(b) });
}
