import type { StoredPlan, StoredResults } from '../../store/schema.js';
import { livesTitle, recurrenceText, stoppedText } from '../lives.js';
import { html, type Markup } from './escape.js';
import { link } from './parts.js';

/** The distinct findings of the whole run. The rest of the page is about one life. */
export function livesBlock({ lives }: StoredResults, { life }: StoredPlan): Markup | false {
  if (lives === undefined || lives.findings.length === 0) return false;
  const items = lives.findings.map((finding) => {
    const { name, isKnown, headline, cause, folder } = finding;
    const isThis = finding.lives[0] === life?.number;
    const page = isThis
      ? 'This page has its proof.'
      : link(`../${encodeURIComponent(folder)}/report.html`, 'Its report');
    return html`<li><b>${name}${isKnown && ' (known)'}:</b> ${headline} ${page}
      <p class="meta">${!isThis && cause} ${recurrenceText(finding)}</p></li>`;
  });
  const stopped = stoppedText(lives);
  return html`<section id="lives"><h2>${livesTitle(lives)}</h2><ol>${items}</ol>
    ${stopped !== undefined && html`<p class="meta">${stopped}</p>`}</section>`;
}
