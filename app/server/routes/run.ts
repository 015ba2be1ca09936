import { join } from 'node:path';
import type { Hono } from 'hono';
import { defined } from '../../shared/defined.js';
import { FILES } from '../../store/run-folder.js';
import { planSchema } from '../../store/schema.js';
import { salvage } from '../../store/stored-json.js';
import { findRun, namesOf, type RunPlace } from '../inside.js';
import { progressOf } from '../live/progress.js';
import { liveView } from '../pages/live.js';
import { navigation, withNavigation, type RunContext } from '../pages/navigation.js';
import { rememberedRunPage, runFilesPage, runPage } from '../pages/run.js';
import { fileEntries, readRunFiles } from '../run-files.js';
import { neighbours } from '../series.js';
import type { ListedRun } from '../state.js';
import { PAGE_HEADERS, readStoredPage } from '../stored-file.js';
import { fileUrl, runFilesUrl, runUrl } from '../urls.js';
import type { PageSources } from './pages.js';

/** The pages of one run: its report, the pages that the report links to, and the list of its files. */
export function addRunPages(app: Hono, sources: PageSources): void {
  const { root, catalog } = sources;
  app.get('/runs/*', async (c) => {
    const { pathname } = new URL(c.req.url);
    const names = namesOf(pathname, '/runs/') ?? [];
    // `latest` stands for both the suite and the run.
    const depth = findRun(root, names.slice(0, 1)) === undefined ? 2 : 1;
    const place = findRun(root, names.slice(0, depth));
    if (place === undefined) {
      // An artifact has no symbolic links.
      const at = names.slice(0, 2).indexOf('latest');
      const { runs, history } = catalog.list();
      const latest = runs.findLast(({ dir }) => at === 0 || (at === 1 && dir.startsWith(`${names[0]}/`)));
      if (latest !== undefined && !latest.dir.split('/').includes('latest'))
        return c.redirect(runUrl([latest.dir, ...names.slice(at + 1)].join('/')));
      const asked = names.join('/');
      const remembered = history.find(({ dir, isGone }) => isGone === true && dir === asked);
      return remembered === undefined ? c.notFound() : c.html(rememberedRunPage(remembered));
    }
    const { dir, path } = place;
    const name = names.slice(depth).join('/');
    const isReport = name === '' || name === FILES.report;
    // Every page has one address, which stays valid when `latest` moves on.
    const address = runUrl(isReport ? dir : `${dir}/${name}`);
    if (pathname !== address) return c.redirect(address);

    const { runs } = catalog.list();
    const listed = runs.find((run) => run.dir === dir);
    const context = {
      dir,
      listed,
      ...(listed && neighbours(runs, listed)),
      ...defined({ origin: originOf(path, runs) }),
    };
    if (address === runFilesUrl(dir))
      return c.html(runFilesPage({ place, context, files: readRunFiles(path), entries: await fileEntries(path) }));
    const stored = await readStoredPage(root, dir, isReport ? FILES.report : name);
    const page = withNavigation(stored ?? '', dir, navigation(isReport ? 'Report' : undefined, context));
    if (page !== undefined) return new Response(page, { headers: PAGE_HEADERS });
    return isReport ? c.html(await pageWithoutReport(place, context, sources)) : c.redirect(fileUrl(`${dir}/${name}`));
  });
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
