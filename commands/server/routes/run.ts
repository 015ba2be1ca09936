import { join } from 'node:path';
import type { Context, Hono } from 'hono';
import { defined } from '../../../runner/shared/defined.js';
import { FILES } from '../../../runner/store/run-folder.js';
import { planSchema } from '../../../runner/store/schema.js';
import { salvage } from '../../../runner/store/stored-json.js';
import { findRun, namesOf, type RunPlace } from '../inside.js';
import { progressOf } from '../live/progress.js';
import { liveView } from '../pages/live.js';
import { navigation, withNavigation, type RunContext } from '../pages/navigation.js';
import { rememberedRunPage, runFilesPage, runPage } from '../pages/run.js';
import { fileEntries } from '../file-entries.js';
import { readRunFiles } from '../run-files.js';
import { neighbours } from '../series.js';
import type { ListedRun } from '../state.js';
import { PAGE_HEADERS, readStoredPage } from '../stored-file.js';
import { fileUrl, runFilesUrl, runUrl } from '../urls.js';
import type { PageSources } from './pages.js';

/** The pages of one run: its report, the pages that the report links to, and the list of its files. */
export function addRunPages(router: Hono, sources: PageSources): void {
  const { root } = sources;
  router.get('/runs/*', (c) => {
    const names = namesOf(new URL(c.req.url).pathname, '/runs/') ?? [];
    // `latest` stands for both the suite and the run.
    const depth = findRun(root, names.slice(0, 1)) === undefined ? 2 : 1;
    const place = findRun(root, names.slice(0, depth));
    if (place === undefined) return answerWithoutFolder(c, names, sources);
    return answerWithPage(c, place, names.slice(depth).join('/'), sources);
  });
}

/** The address may stand for the latest run, or for one that only the index remembers. */
function answerWithoutFolder(
  c: Context,
  names: readonly string[],
  { catalog }: PageSources,
): Response | Promise<Response> {
  const { runs, history } = catalog.list();
  const latest = pathWithoutLatest(names, runs);
  if (latest !== undefined) return c.redirect(runUrl(latest));
  const asked = names.join('/');
  const remembered = history.find(({ dir, isGone }) => isGone === true && dir === asked);
  return remembered === undefined ? c.notFound() : c.html(rememberedRunPage(remembered));
}

/** Resolves `latest` or `SUITE/latest` by the list of runs, because an artifact has no symbolic links. */
function pathWithoutLatest(names: readonly string[], runs: readonly ListedRun[]): string | undefined {
  const at = names.slice(0, 2).indexOf('latest');
  if (at < 0) return undefined;
  const suitePrefix = at === 0 ? '' : `${names[0]}/`;
  const latest = runs.findLast(({ dir }) => dir.startsWith(suitePrefix));
  // A folder that is itself named `latest` would redirect forever.
  if (latest === undefined || latest.dir.split('/').includes('latest')) return undefined;
  return [latest.dir, ...names.slice(at + 1)].join('/');
}

/**
 * `name` is the path of the page within the run's folder. It is empty for the report. If that is abridged, `?at=` asks
 * for another stretch of the run instead.
 */
async function answerWithPage(c: Context, place: RunPlace, name: string, sources: PageSources): Promise<Response> {
  const { dir, path } = place;
  const isReport = name === '' || name === FILES.report;
  // Every page has one address, which stays valid when `latest` moves on.
  const address = runUrl(isReport ? dir : `${dir}/${name}`);
  const { pathname, search } = new URL(c.req.url);
  if (pathname !== address) return c.redirect(address + search);

  const context = contextOf(place, sources.catalog.list().runs);
  if (address === runFilesUrl(dir))
    return c.html(runFilesPage({ place, context, files: readRunFiles(path), entries: await fileEntries(path) }));
  const at = isReport ? c.req.query('at') : undefined;
  const stretch = at === undefined ? undefined : await sources.stretches.pageOf(place, at);
  const text = stretch ?? (await readStoredPage(sources.root, dir, isReport ? FILES.report : name));
  const page = withNavigation(text ?? '', dir, navigation(isReport ? 'Report' : undefined, context));
  if (page !== undefined) return new Response(page, { headers: PAGE_HEADERS });
  return isReport ? c.html(await pageWithoutReport(place, context, sources)) : c.redirect(fileUrl(`${dir}/${name}`));
}

function contextOf({ dir, path }: RunPlace, runs: readonly ListedRun[]): RunContext {
  const listed = runs.find((run) => run.dir === dir);
  return { dir, listed, ...(listed && neighbours(runs, listed)), ...defined({ origin: originOf(path, runs) }) };
}

/** The plan has the path that its origin had when the run was made. The results may have moved since. */
function originOf(path: string, runs: readonly ListedRun[]): ListedRun | undefined {
  const { origin } = salvage(join(path, FILES.plan), planSchema.pick({ origin: true }));
  const dir = origin?.split(/[/\\]/).slice(-2).join('/');
  return runs.find((run) => run.dir === dir);
}

async function pageWithoutReport(place: RunPlace, context: RunContext, { live }: PageSources): Promise<string> {
  const files = readRunFiles(place.path);
  const page = { place, context, files, entries: await fileEntries(place.path) };
  if (files.results !== undefined || files.plan === undefined) return runPage(page);
  const run = live.of(place.path);
  await run.update();
  return runPage(page, liveView(place, run, progressOf(place.path)));
}
