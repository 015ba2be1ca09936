import { html, type Markup } from '../html/escape.js';
import { printable } from '../../shared/text.js';
import { messageText } from './candidates.js';
import { callText, endText } from './operation-text.js';
import { lossText } from './labels.js';
import { msText, type Scene } from './scene.js';
import { link, scrolling } from '../html/parts.js';

interface Row {
  readonly atNs: number;
  readonly kind: string;
  readonly where: string;
  readonly what: string;
  readonly outcome?: string;
  /** The id of the corresponding item in the diagram, if any. */
  readonly target?: string;
  readonly atFault?: boolean;
}

/** The events of a diagram as a table in time order, for searching and for screen readers. */
export function eventTable(scene: Scene, prefix: string): Markup {
  const rows = rowsOf(scene).map(({ atNs, kind, where, what, outcome, target, atFault }) => {
    const time = msText(atNs, scene.story.window);
    return html`<tr${atFault && html` class="at-fault"`}${target && html` data-target="${prefix}${target}"`}>
      <td class="n">${target === undefined ? time : link(`#${prefix}${target}`, time)}</td>
      <td>${kind}</td><td>${printable(where)}</td><td><code>${what}</code></td><td>${outcome}</td></tr>`;
  });
  const headings = ['kind', 'where', 'what', 'outcome'].map((name) => html`<th scope="col">${name}</th>`);
  const table = html`<table class="trace"><thead><tr><th scope="col" class="n">ms</th>${headings}</tr></thead>
    <tbody>${rows}</tbody></table>`;
  return scrolling('Events of the diagram', table);
}

function rowsOf({ story, arrows, boxes, bands }: Scene): readonly Row[] {
  const rows: Row[] = [];
  for (const { fault } of bands) {
    const common = { kind: 'fault', where: '', what: printable(fault.label) };
    rows.push({ ...common, atNs: fault.from, outcome: 'begins' });
    if (fault.ended && fault.to <= story.window.toNs) rows.push({ ...common, atNs: fault.to, outcome: 'ends' });
  }
  for (const { operation, atFault, lane, id, ends } of boxes) {
    const { invoke, completion } = operation;
    const common = { where: `process ${lane}`, target: id, atFault };
    rows.push({ ...common, atNs: invoke.time, kind: 'invocation', what: `#${invoke.index} ${callText(operation)}` });
    if (!ends || completion === undefined) continue;
    const what = `#${completion.index} ${callText(operation)}`;
    rows.push({ ...common, atNs: completion.time, kind: 'completion', what, outcome: endText(operation) });
  }
  for (const arrow of arrows) {
    const { sentNs: atNs, arrivedNs } = arrow.message;
    const lost = arrow.fate === 'lost' || arrivedNs === undefined;
    const outcome = lost ? `lost: ${lossText(arrow)}` : `arrives at ${msText(arrivedNs, story.window)}`;
    rows.push({ atNs, kind: 'message', where: arrow.between, what: messageText(arrow), outcome, target: arrow.id });
  }
  for (const { node, fromNs, news } of story.changes)
    rows.push({ atNs: fromNs, kind: 'state', where: node, what: printable(news) });
  for (const { node, atNs, text } of story.notes) rows.push({ atNs, kind: 'note', where: node, what: printable(text) });
  return rows.sort((a, b) => a.atNs - b.atNs);
}
