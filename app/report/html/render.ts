import type { Op } from '../../../src/history/op.js';
import type { LogFile } from '../../store/node-logs.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../store/schema.js';
import { placeLines } from '../log-lines.js';
import { spansOf } from '../spans.js';
import { showCount, showMs } from '../../shared/text.js';
import { troublesOf, verdictWords } from '../verdict.js';
import { findingsSection } from './anomalies.js';
import { html, Markup } from './escape.js';
import {
  latenciesSection,
  exercisedSection,
  faultsSection,
  filesSection,
  nodesSection,
  planSection,
} from './tables.js';
import { operationsOf } from './operations.js';
import { packed, pageData } from './page-data.js';
import { timelineSection } from './timeline.js';
import { standalonePage } from './page.js';
import { COPY_BUTTON, factTiles, link, listItems, planSentence, section } from './parts.js';

/** A stored run: all that a report is made of. */
export interface ReportInput {
  readonly plan: StoredPlan;
  readonly run: StoredRun;
  readonly results: StoredResults;
  /** The whole history. */
  readonly ops: readonly Op[];
  /** What the bugs do that are switched on. */
  readonly bugs?: readonly { readonly name: string; readonly meaning: string }[];
  /** What the nodes and the runner logged; left out: nothing. */
  readonly logs?: readonly LogFile[];
  /** Name of the page beside the report that explains the findings; undefined: there is none. */
  readonly explanation?: string;
  /** Name of the page beside the report that shows who sent what to whom; undefined: there is none. */
  readonly messages?: string;
}

/**
 * The report of a run as one HTML file that needs no network. Its content security policy lets only the style and the
 * script written here run, by their hash. Throws FaultlineError `history-pairing` for a history that is none,
 * `no-viewer` if the build is not complete.
 */
export function renderHtml(input: ReportInput): string {
  const { plan, run, results, ops, logs = [], explanation, messages } = input;
  const operations = operationsOf(ops);
  const spans = spansOf(ops, plan.nemesisTraits);
  const { lines, undated } = placeLines(logs, ops, results.zeroWallMs ?? Date.parse(run.started));
  const omitted = Object.fromEntries(logs.flatMap((log) => (log.omitted === 0 ? [] : [[log.source, log.omitted]])));
  const data = pageData(ops, operations, spans, results, { lines, omitted });
  const troubles = listItems(troublesOf(results));
  const body = html`${head(input, operations.list.length)}<main>
    ${troubles.length > 0 && section('troubles', 'Trouble around the run', html`<ul>${troubles}</ul>`)}
    ${findingsSection(results, operations, { spans, nodes: data.nodes, log: lines }, { explanation, messages })}
    ${timelineSection(data, undated)}
    ${latenciesSection(operations, results)}
    ${faultsSection(results)}
    ${nodesSection(results)}
    ${exercisedSection(results)}
    ${planSection(plan, run, results)}
    ${filesSection({ explanation, messages }, data.clocks.length > 0)}
    </main><footer>faultline ${run.version}. This page holds the whole history and needs no network.</footer>
    <script type="text/plain" id="data">${new Markup(packed(data))}</script>`;
  const title = `${verdictWords(results)} – ${plan.workload}, seed ${plan.seed}`;
  return standalonePage({ title, body, script: 'report.js', styles: ['base.css'] });
}

function head({ results, plan, run, bugs = [] }: ReportInput, operations: number): Markup {
  const bit = results.faults.filter(({ effect }) => effect?.observed === true).length;
  const facts = factTiles([
    [showCount(operations), 'operations'],
    [showCount(results.operations.reduce((sum, { info }) => sum + info, 0)), 'of unknown outcome'],
    [`${bit} of ${results.faults.length}`, 'faults with effect'],
    [showCount(results.leaderChanges), 'leader changes'],
    [showMs(results.durationMs), 'in all'],
  ]);
  const links = [
    ['findings', 'Findings'],
    ['timeline', 'Over time'],
    ['latencies', 'Latencies'],
    ['faults', 'Faults'],
    ['nodes', 'Nodes'],
    ['plan', 'Plan'],
    ['files', 'Files'],
  ] as const;
  return html`<header><div class="verdict ${results.verdict}">
      <h1>${verdictWords(results)}</h1><p>${results.headline}</p>
      <p class="meta">${planSentence(plan, bugs.length > 0 ? [] : plan.bugs)} Started ${run.started}.</p>
      ${bugs.map(({ name, meaning }) => html`<p class="meta"><b>${name}</b> is switched on: ${meaning}</p>`)}
      ${results.endedEarly && endedEarly(results.endedEarly.event)}
      <p class="repeat">Run it again: <code id="command">${plan.command}</code> ${COPY_BUTTON}</p>
    </div>${facts}
    <nav aria-label="Parts of the report">${links.map(([id, words]) => link(`#${id}`, words))}</nav></header>`;
}

function endedEarly(event: number): Markup {
  return html`<p class="meta" id="ended-early">Ended early by --fail-fast, at event #${event}:
    the first violation that was proven while the run went on.</p>`;
}
