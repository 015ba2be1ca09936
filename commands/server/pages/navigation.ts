import { html, type Markup } from '../../../runner/report/html/escape.js';
import { asset } from '../../../runner/report/html/page.js';
import { seriesName } from '../series.js';
import type { ListedRun } from '../state.js';
import { compareUrl, nightUrl, runFilesUrl, runUrl, trendsUrl } from '../urls.js';

/** A run and its neighbors in its series. */
export interface RunContext {
  readonly dir: string;
  /** Its row in the list; undefined if it is damaged. */
  readonly listed: ListedRun | undefined;
  readonly previous?: ListedRun;
  readonly next?: ListedRun;
  /** The run that it was shrunk from or repeats, if that is in the same results folder. */
  readonly origin?: ListedRun;
}

/** The entry of the navigation that a page belongs to. */
export type Tab = 'Runs' | 'Night' | 'Trends' | 'Report' | 'Files';

/** The bar at the top of every page. On the pages of a run it also has the links of that run. */
export function navigation(current: Tab | undefined, run?: RunContext): Markup {
  const tab = (name: Tab, url: string): Markup =>
    html`<a href="${url}"${name === current && html` aria-current="page"`}>${name}</a>`;
  const trends = run?.listed ? trendsUrl(run.listed.suite, seriesName(run.listed)) : '/trends';
  const night = run?.listed ? nightUrl(run.listed.suite) : '/night';
  const ofRun =
    run &&
    html`<span>${tab('Report', runUrl(run.dir))}${tab('Files', runFilesUrl(run.dir))}${neighbourLinks(run)}</span>`;
  return html`<nav id="site" aria-label="Results browser">
    <b>faultline</b>${tab('Runs', '/')}${tab('Night', night)}${tab('Trends', trends)}${ofRun}</nav>`;
}

/** The start of a link to a file next to the page. Text on a page has its `<` and `"` escaped, so it cannot match. */
const RELATIVE_LINK = /<a (?:[^<>]* )?href="(?=[\w.-]+[/#"])/g;

/**
 * A stored page with the navigation on top. It is not put into a frame, so the address, the tab's title and printing
 * work as they do for the file. The result is still a stored file's content and must be served in the same sandbox.
 * Undefined if it is not a whole page.
 */
export function withNavigation(page: string, dir: string, bar: Markup): string | undefined {
  const body = /<body[^<>]*>/;
  if (!page.includes('<head>') || !body.test(page)) return undefined;
  // The page's own policy applies only to what follows it, so the style goes first and the policy stays untouched.
  return page
    .replace(RELATIVE_LINK, (start) => `${start}${runUrl(dir)}/`)
    .replace('<head>', (tag) => tag + html`<style>${asset('navigation.css')}</style>`.text)
    .replace(body, (tag) => tag + bar.text);
}

function neighbourLinks({ dir, previous, next, origin }: RunContext): Markup {
  const step = (rel: string, name: string, run: ListedRun): Markup => {
    const words = `${name} run (${run.state})`;
    return html`<a rel="${rel}" href="${runUrl(run.dir)}" aria-label="${words}"><i>${words}</i></a>`;
  };
  const compare = previous
    ? html`<a href="${compareUrl(previous.dir, dir)}">Compare<i> with previous</i></a>`
    : html`<a href="${compareUrl(dir)}">Compare</a>`;
  return html`${origin && html`<a href="${runUrl(origin.dir)}">Original<i> run</i></a>`}
    ${compare}${previous && step('prev', 'Previous', previous)}${next && step('next', 'Next', next)}`;
}
