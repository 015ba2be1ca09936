import { html, type Markup } from '../../../runner/report/html/escape.js';
import { revisionOf } from '../../../runner/store/since.js';
import type { FindingHistory } from '../finding-history.js';
import { showStarted } from '../run-columns.js';
import { runLink, type Site } from '../site.js';
import type { ListedRun } from '../state.js';

/** When a finding came or went, in a sentence or two. A first night has nothing to say. */
export function historyText(history: FindingHistory, site: Site): Markup | undefined {
  const { status, lastWith } = history;
  if (status === 'first') return undefined;
  if (status === 'new' || status === 'ongoing') return html`<p class="since">${arrival(history, site)}</p>`;
  const outcome =
    status === 'gone'
      ? 'The tests that showed it have run again without it. A rare bug can hide for a night.'
      : 'A test that showed it has not been completed since, so it may still be there.';
  return html`<p class="since">${lastWith && html`Last seen at ${nightName(lastWith, site)}. `}${outcome}</p>`;
}

function arrival({ status, lastWithout, firstWith, lastWith }: FindingHistory, site: Site): Markup {
  const at = (run: ListedRun): Markup => nightName(run, site);
  if (lastWithout === undefined || firstWith === undefined) {
    if (status === 'ongoing' && firstWith !== undefined) return html`First seen at ${at(firstWith)}.`;
    return html`No earlier night completed a test that shows it, so the bug may be older.`;
  }
  if (lastWithout.revision !== undefined && lastWithout.revision === firstWith.revision)
    return html`The same revision did not show it before, at ${at(lastWithout)}. It may be rare, or depend on something
      outside the revision.`;
  const before = nightName(lastWithout, site, 'the last night without it');
  const after = nightName(firstWith, site, 'the first with it');
  const range = html`It came between ${before} and ${after}.`;
  if (status === 'ongoing' || lastWith === undefined) return range;
  return html`${range} It was also seen at ${at(lastWith)}, so it may be an older bug that shows only on some nights.`;
}

/** The revision and the day, or the time if there is no revision. */
function nightName(run: ListedRun, site: Site, remark?: string): Markup {
  const name = runLink(site, run.dir, html`<code>${revisionOf(run)}</code>`);
  const day = run.revision === undefined ? undefined : showStarted(run.started).slice(0, 10);
  const details = [remark, day].filter((text) => text !== undefined);
  return details.length === 0 ? name : html`${name} <span>(${details.join(', ')})</span>`;
}
