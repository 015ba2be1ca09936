import { callText } from '../../../src/history/call-text.js';
import type { Operation } from '../../../src/history/op.js';
import { briefOf, groupFindings, keyToName, MAX_SENTENCE, operationAt, titleOf } from '../../shared/findings.js';
import { clip, plural, showTime } from '../../shared/text.js';
import type { StoredAnomaly, StoredChecker, StoredResults } from '../../store/schema.js';
import type { NodeNames } from '../../store/node-names.js';
import { moreNote } from '../long/omissions.js';
import { html, type Markup, type Part } from './escape.js';
import type { ReportFinding, Findings } from './finding.js';
import { hitsTable } from './hits.js';
import type { Circumstances } from './circumstances.js';
import { nodeLabel, outcomeOf, resultOf } from './operations.js';
import { checkerMark, folded, jumpButton, link, outcomeMark, section, tableOf } from './parts.js';
import { abridged, proofFigure } from './proof.js';

/** This many findings get a picture and a table, shared among the kinds; the others get only their text. */
const DETAILED = 40;
const MAX_TABLE_ROWS = 50;
const WORST_FIRST: readonly StoredChecker['valid'][] = [false, 'crash', 'unknown', true];

/** The details of `lead`, the finding in the headline, and then all `findings`, folded by kind. */
export function findingsSection(
  { checkers }: StoredResults,
  findings: Findings,
  lead: ReportFinding | undefined,
  circumstances: Circumstances,
): Markup {
  const anomalies = checkers.flatMap((checker) => (checker.valid === false ? checker.anomalies : []));
  if (anomalies.length === 0) return html`<span id="findings"></span>`;
  const groups = groupFindings(anomalies);
  const item = (anomaly: StoredAnomaly, position: number): Part => {
    const finding = findings.get(anomaly);
    if (finding === undefined) return undefined;
    if (finding === lead) return html`<p>${briefOf(anomaly)} (${link('#findings', 'shown above')})</p>`;
    const isDetailed = position < Math.round(DETAILED / groups.length);
    return html`<details id="anomaly-${finding.number}"><summary>${briefOf(anomaly)}</summary>
      <div id="example-${finding.number}">${isDetailed && proofFigure(finding, circumstances)}</div>
      ${description(finding, isDetailed && evidence(finding, circumstances))}</details>`;
  };
  const lists = groups.map(
    ({ label, anomalies: ofKind }) => html`<details class="kind"><summary>${label}</summary>${ofKind.map(item)}
      ${moreNote(ofKind.filter((anomaly) => !findings.has(anomaly)).length, 'finding')}</details>`,
  );
  const first =
    lead && html`<div id="anomaly-${lead.number}">${description(lead, evidence(lead, circumstances))}</div>`;
  const hasOthers = anomalies.some((anomaly) => anomaly !== lead?.anomaly);
  return section('findings', 'Findings', first, hasOthers && [html`<h3>All findings</h3>`, lists]);
}

/** The verdict of each checker, the worst first, with what it noted besides findings. */
export function checkersSection({ checkers, headline }: StoredResults, findings: Findings): Markup {
  const remark = (anomaly: StoredAnomaly): Markup => {
    const finding = findings.get(anomaly);
    return html`<li id="anomaly-${finding?.number}">${anomaly.message} ${finding && jumpButton(finding)}</li>`;
  };
  const rows = checkers
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ name, judges, valid, summary, anomalies }) => {
      const remarks = valid === false ? [] : anomalies;
      const shown = remarks.filter((anomaly) => findings.has(anomaly));
      const items = html`<ul>${shown.map(remark)}</ul>${moreNote(remarks.length - shown.length, 'remark')}`;
      const list = remarks.length > 0 && folded(plural(remarks.length, 'remark'), items);
      return html`<dt>${checkerMark(valid)} <b>${name}</b> <small>(${judges} check)</small></dt>
        <dd>${summary}${list}</dd>`;
    });
  const fullHeadline = headline.length > MAX_SENTENCE && html`<p>${headline}</p>`;
  return section('checkers', 'Checkers', fullHeadline, html`<dl>${rows}</dl>`);
}

function rank({ valid }: StoredChecker): number {
  return WORST_FIRST.indexOf(valid);
}

function description(finding: ReportFinding, details: Part): Markup {
  const { message, ops, cast = [] } = finding.anomaly;
  const key = keyToName(finding.anomaly);
  const events = finding.operations.length === 0 && ops.length > 0 && ` Events: ${clip(`#${ops.join(' #')}`, 200)}`;
  const name = `${titleOf(finding.anomaly)}${key === undefined ? '' : ` on key ${key}`}`;
  // The picture of the transactions already includes the message.
  const isTold = details !== false && cast.length > 0;
  return html`<p><b>${name}${!isTold && ':'}</b> ${!isTold && [message, events]}</p>
    ${details}<p>${jumpButton(finding)} ${finding.explanation && link(finding.explanation, 'Why this is wrong')}</p>`;
}

/** The messages that were cut or held at the time, and the operations in full. */
function evidence(finding: ReportFinding, circumstances: Circumstances): Part {
  const { anomaly, operations, culprit } = finding;
  if (operations.length === 0) return undefined;
  const actors = new Map(anomaly.cast?.map(({ event, name }) => [operationAt(operations, event), name]));
  const { names } = circumstances.spans;
  const rows = abridged(finding, MAX_TABLE_ROWS).map((one) => row(one, one === culprit, names, actors.get(one)));
  const head = ['operation', 'key', 'result', 'node', 'outcome', 'began', 'ended', 'process', 'events'];
  const count = (rows.length < operations.length ? `${rows.length} of ` : '') + plural(operations.length, 'operation');
  return [
    hitsTable(anomaly, operations, circumstances),
    folded(`Values and times of ${count}`, tableOf('Operations of the finding', head, rows, 5)),
  ];
}

function row(operation: Operation, isWrong: boolean, names: NodeNames, name?: string): readonly Part[] {
  const { invoke, completion } = operation;
  return [
    html`${name !== undefined && html`<b>${name}</b> `}<code>${callText({ invoke }, 200)}</code>`,
    invoke.key,
    html`<code>${clip(resultOf(operation, 200), 200)}</code> ${isWrong && html`<b class="wrong-mark">✗ wrong</b>`}`,
    nodeLabel(operation, names),
    outcomeMark(outcomeOf(operation)),
    showTime(invoke.time, 4),
    completion ? showTime(completion.time, 4) : 'never',
    invoke.process,
    html`#${invoke.index}${completion && ` – #${completion.index}`}`,
  ];
}
