import {
  distinctFindings,
  findingsTitle,
  HOW_TO_SET_ASIDE,
  knownOptions,
  symptomsText,
  type DistinctFinding,
} from '../../../runner/report/distinct-findings.js';
import { html, type Markup } from '../../../runner/report/html/escape.js';
import { link } from '../../../runner/report/html/parts.js';
import { plural } from '../../../runner/shared/text.js';
import type { ListedRun } from '../state.js';
import { runUrl } from '../urls.js';

const MAX_LISTED = 20;

/** The distinct findings of the listed runs, without those of entries that are meant to find a bug. */
export function findingsSection(listed: readonly ListedRun[]): Markup | undefined {
  const findings = distinctFindings(listed.filter((run) => run.findings !== undefined && run.expected === undefined));
  if (findings.length === 0) return undefined;
  const more = findings.length - MAX_LISTED;
  return html`<details class="distinct" open><summary>${findingsTitle(findings)}</summary>
    <ul>${findings.slice(0, MAX_LISTED).map(item)}</ul>
    <p class="meta">${more > 0 && `Filter the runs to see ${plural(more, 'more finding')}.`}
      ${findings.some(({ isKnown }) => !isKnown) && HOW_TO_SET_ASIDE}</p></details>`;
}

function item(finding: DistinctFinding): Markup {
  const { name, isKnown, runs, brief, dir } = finding;
  return html`<li><span>${plural(runs, 'run')}</span><div>
    <b>${name}</b>${isKnown && ' (known)'} · ${dir !== undefined && link(runUrl(dir), 'Open its clearest run')}
    <div>${brief} ${symptomsText(finding)}</div>
    ${!isKnown && html`<code>${knownOptions(finding)}</code>`}</div></li>`;
}
