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
import { andList, plural } from '../../../runner/shared/text.js';
import { isMeantToPass, type FindingHistory, type Status } from '../finding-history.js';
import { SERVED, type Site } from '../site.js';
import type { ListedRun } from '../state.js';
import { historyText } from './finding-history.js';

const MAX_LISTED = 20;
const MAX_TESTS = 6;

const LABELS: Readonly<Record<Status, string>> = {
  first: 'Found',
  new: 'New',
  ongoing: 'Ongoing',
  gone: 'No longer seen',
  unchecked: 'Not tested again',
};

type Finding = DistinctFinding & { readonly history?: FindingHistory };

/** The distinct findings of the listed runs, without those of entries that are meant to find a bug. */
export function findingsSection(listed: readonly ListedRun[]): Markup | undefined {
  const findings = distinctFindings(listed.filter((run) => run.findings !== undefined && isMeantToPass(run)));
  if (findings.length === 0) return undefined;
  const more = findings.length - MAX_LISTED;
  return html`<details class="distinct" open><summary>${findingsTitle(findings)}</summary>
    ${findingList(findings.slice(0, MAX_LISTED), SERVED)}
    <p class="meta">${more > 0 && `Filter the runs to see ${plural(more, 'more finding')}. `}
      ${link('/night', 'See which findings of the latest night are new.')}</p></details>`;
}

/** A card for each finding, with its history if it has one. */
export function findingList(findings: readonly Finding[], site: Site): Markup {
  return html`<ul class="findings">${findings.map((finding) => card(finding, site))}</ul>
    ${findings.some(canBeSetAside) && html`<p class="meta">${HOW_TO_SET_ASIDE}</p>`}`;
}

function canBeSetAside({ isKnown, history }: Finding): boolean {
  return !isKnown && history?.status !== 'gone' && history?.status !== 'unchecked';
}

function card(finding: Finding, site: Site): Markup {
  const { name, isKnown, runs, brief, dir, history } = finding;
  const url = dir === undefined ? undefined : site.runUrl(dir);
  const tests = history?.tests ?? [];
  return html`<li class="${history?.status}${isKnown && ' known'}">
    <div class="title">${history && html`<span class="status">${LABELS[history.status]}</span> `}
      <b>${name}${isKnown && ' (known)'}</b> ${url !== undefined && link(url, 'Open its clearest run')}</div>
    <p>${brief} ${symptomsText(finding)}</p>
    ${history && historyText(history, site)}
    <p class="meta">In ${plural(runs, 'run')}${tests.length > 0 && ` of ${andList(tests, MAX_TESTS)}`}
      ${canBeSetAside(finding) && html` · <code>${knownOptions(finding)}</code>`}</p></li>`;
}
