import type { PlacedLines } from '../../analysis/log-lines.js';
import { lastOutput } from '../../../src/log-tail.js';
import { plural } from '../../shared/text.js';
import { OUTCOME_LABELS, OUTCOMES, type RunData } from '../browser/viewer/format.js';
import type { Spans } from '../../analysis/spans.js';
import { html, type Markup, type Part } from './escape.js';
import type { OutcomeName } from './operations.js';
import { MAX_GROUP_TRACKS } from './tracks.js';

/** The maximum number of keys that the filter suggests. Others can be typed. */
const MAX_SUGGESTED_KEYS = 500;

/** The maximum number of lines shown from a log without timestamps. */
const MAX_UNDATED_LINES = 200;

/** Below a node's roles, these states are drawn as strips without a label. */
const STRIPS = ['cut off', 'partly cut', 'disturbed'];

/**
 * The containers for the lanes and the log below them, which the viewer (runner/report/browser) fills. `note` says
 * what an abridged page leaves out.
 */
export function timelineSection(
  data: RunData,
  undated: PlacedLines['undated'],
  { names, groups }: Spans,
  mayHaveLeader: boolean,
  note?: Markup,
): Markup {
  const roles = mayHaveLeader && 'roles, ';
  const title = data.incident === undefined ? 'The run over time' : 'The incident';
  const fewerGroups =
    groups.length > MAX_GROUP_TRACKS && ` Of ${groups.length} groups, those with the most leaders have a row.`;
  return html`<section id="timeline"><h2>${title}</h2>${data.incident === undefined && note}${controls(data)}
    <div id="viewer"><div class="stage" id="stage">
      <canvas id="overview" role="img" aria-label="The whole run, with a frame around the visible range"></canvas>
      <canvas id="timeline-canvas" tabindex="0" role="application"
        aria-label="Timeline of ${data.invoke.length} operations, with phases, ${roles}faults and nodes above"
        aria-describedby="timeline-keys"></canvas></div>
      ${eventList(data, roles)}<p id="said" role="status"></p></div>
    <div id="tip" hidden></div>${operationFilters(data)}${legend(data)}${data.incident && note}${omittedNote(data)}
    <p class="note" id="timeline-keys">Drag to select a time range, and click to bring the log to that moment. To pan,
      drag with Shift, or drag the time axis or the frame in the overview. Ctrl + wheel or a pinch zooms.
      Keys in the timeline: ← → pan, + − zoom, 0 whole run, n / p next and previous operation,
      ${mayHaveLeader && 'r / R next and previous change of role, '}a / A next and previous finding,
      f fold or unfold its proof, Esc clear. The page's address keeps the view, so you can share it.
      A search for #123 finds that event.
      A + after a process means that later processes share its row.${fewerGroups}</p>
    ${undated.map(({ source, lines }) => undatedLog(names.source(source), lines))}
    <noscript><p>The timeline, the log and the charts need JavaScript; the rest of the page works without it.</p>
    </noscript></section>`;
}

function controls({ incident, findings, abridged }: RunData): Markup {
  return html`<div class="controls" id="timeline-controls">
    <input id="filter-words" type="search" autocomplete="off" aria-label="Search operations and logs"
      placeholder="Search operations and logs">
    <span class="buttons" id="timeline-buttons"><button type="button" id="zoom-in">Zoom in</button>
      <button type="button" id="zoom-out">Zoom out</button><button type="button" id="zoom-all">Whole run</button>
      ${incident && html`<button type="button" id="show-incident">Incident</button>`}
      ${findings.length > 0 && html`<button type="button" id="next-finding">Next finding</button>`}
      ${abridged && html`<a id="load-stretch" hidden>Load the operations of this range</a>`}</span></div>
    <p class="meta" id="matched" role="status"></p>`;
}

function operationFilters(data: RunData): Markup {
  const collator = new Intl.Collator('en', { numeric: true });
  const names = (ids: readonly number[]): readonly string[] =>
    [...new Set(ids)].flatMap((id) => data.strings[id] ?? []).sort((a, b) => collator.compare(a, b));
  const options = (values: readonly string[], labels = values): Markup =>
    html`<option value="">all</option>${values.map((name, n) => html`<option value="${name}">${labels[n]}</option>`)}`;
  const keys = names(data.key).slice(0, MAX_SUGGESTED_KEYS);
  return html`<div class="controls" role="group" aria-label="Filters for the operations">
    <label>operation<select id="filter-f">${options(names(data.f))}</select></label>
    <label>outcome<select id="filter-outcome">${options(OUTCOMES, OUTCOME_LABELS)}</select></label>
    <label>key<input id="filter-key" list="keys" autocomplete="off" placeholder="all"></label>
    <datalist id="keys">${keys.map((key) => html`<option value="${key}"></option>`)}</datalist>
    <label>process<input id="filter-process" inputmode="numeric" autocomplete="off" placeholder="all"></label>
    <label>rows by<select id="group-by"><option value="client">process</option><option value="key">key</option>
      <option value="node">node</option></select></label></div>`;
}

function legend({ tracks, log }: RunData): Markup {
  const has = (kind: string): boolean => tracks.some(({ spans }) => spans.some((span) => span[3] === kind));
  const hasRoles = tracks.some(({ group }) => group === 'role');
  const outcomes = OUTCOMES.map((name) => html`<span><i class="${name}"></i>${OUTCOME_KEYS[name]}</span>`);
  const strip = (state: string): Markup => html`<span><i class="strip ${state.replace(' ', '-')}"></i>${state}</span>`;
  return html`<div class="key">${outcomes}
    <span><b class="bad">▼</b> part of a finding</span>
    ${has('leading') && html`<span><i class="leads"></i>known leader</span>`}
    ${hasRoles && html`<span><i class="role"></i>leader (a gap: no role was seen)</span>`}
    ${hasRoles && STRIPS.filter(has).map(strip)}
    ${log.atTurns.length > 0 && html`<span><i class="turn"></i>logged as the node's role changed</span>`}</div>`;
}

const OUTCOME_KEYS: Readonly<Record<OutcomeName, string>> = {
  ok: 'ok',
  fail: 'failed: no effect',
  unknown: 'unknown: may take effect',
  open: 'never completed',
};

/** Among thousands of operations, the log of an incident could not be read. Those of its proof are always listed. */
function eventList({ incident }: RunData, roles: Part): Markup {
  return html`<div class="chart-head"><h3 id="events-head">Log of all nodes</h3>
    <label><input type="checkbox" id="show-logs" checked> log lines</label>
    <label><input type="checkbox" id="show-faults" checked> faults, ${roles}phases</label>
    <label><input type="checkbox" id="show-operations" ${incident === undefined && 'checked'}> all operations</label>
    <span class="meta" id="events-count"></span></div>
    <div id="events" tabindex="0" role="group" aria-labelledby="events-head"><div id="events-space"></div></div>`;
}

function omittedNote({ log }: RunData): Markup | false {
  const omitted = Object.entries(log.omitted).map(([source, lines]) => `${lines} from ${source}`);
  return (
    omitted.length > 0 && html`<p class="note">Log lines omitted here (see the log files): ${omitted.join(', ')}.</p>`
  );
}

function undatedLog(source: string, lines: readonly string[]): Markup {
  const which = `${lines.length > MAX_UNDATED_LINES ? 'the end of ' : ''}${plural(lines.length, 'line')}`;
  return html`<details class="note">
    <summary>The log of ${source} has no timestamps: ${which}, in file order</summary>
    <pre>${lastOutput(lines.join('\n'), MAX_UNDATED_LINES)}</pre></details>`;
}
