import type { PlacedLines } from '../../analysis/log-lines.js';
import { lastOutput } from '../../../src/log-tail.js';
import { plural } from '../../shared/text.js';
import { OUTCOME_LABELS, OUTCOMES, type RunData, type ClockLine } from '../browser/viewer/format.js';
import type { Spans } from '../../analysis/spans.js';
import { html, type Markup, type Part } from './escape.js';
import type { OutcomeName } from './operations.js';
import { MAX_GROUP_TRACKS } from './tracks.js';

/** The maximum number of keys that the filter suggests. Others can be typed. */
const MAX_SUGGESTED_KEYS = 500;

/** The maximum number of lines shown from a log without timestamps. */
const MAX_UNDATED_LINES = 200;

const LATENCY_KEY = html`<span><b class="ok">■</b> ok</span><span><b class="fail">▲</b> failed</span>
  <span><b class="unknown">◆</b> unknown</span><span><i class="line"></i>median</span>
  <span><i class="line dashed"></i>99th percentile of ok operations</span>`;
const THROUGHPUT_KEY = html`<span><i class="line ok"></i>ok</span><span><i class="line fail dashed"></i>failed</span>
  <span><i class="line unknown dotted"></i>unknown</span>`;

/**
 * The containers for the charts and the event list, which the viewer (runner/report/browser) fills. `note` says what an
 * abridged page leaves out.
 */
export function timelineSection(
  data: RunData,
  undated: PlacedLines['undated'],
  { names, groups }: Spans,
  mayHaveLeader: boolean,
  note?: Markup,
): Markup {
  const leaders = mayHaveLeader && 'leaders, ';
  const fewerGroups =
    groups.length > MAX_GROUP_TRACKS && ` Of ${groups.length} groups, those with the most leaders have a row.`;
  return html`<section id="timeline"><h2>The run over time</h2>${note}${controls(data, mayHaveLeader)}
    <div class="stage" id="stage">
      <canvas id="overview" role="img" aria-label="The whole run, with a frame around the visible range"></canvas>
      <canvas id="timeline-canvas" tabindex="0" role="application"
        aria-label="Timeline of ${data.invoke.length} operations, with phases, ${leaders}faults and nodes above"
        aria-describedby="timeline-keys"></canvas>
      ${chart('latency', 'Latency', LATENCY_KEY)}
      ${chart('availability', 'Share of operations that were ok, by start time')}
      ${chart('throughput', 'Completed per second', THROUGHPUT_KEY)}
      ${data.clocks.length > 0 && clockChart(data.clocks)}
      <div id="tip" hidden></div></div>
    <p class="note" id="timeline-keys">Drag to select a time range. To pan, drag with Shift, or drag the time axis or
      the frame in the overview. Ctrl + wheel or a pinch zooms. Keys in the timeline: ← → pan, + − zoom, 0 whole run,
      n / p next and previous operation, a / A next and previous finding, f fold or unfold its proof, Esc clear.
      The page's address keeps the view, so you can share it.
      A + after a process means that later processes share its row.${fewerGroups}</p>
    <p id="said" role="status"></p>${eventList(data, leaders)}
    ${undated.map(({ source, lines }) => undatedLog(names.source(source), lines))}
    <noscript><p>The charts and the list of events need JavaScript; the rest of the page works without it.</p>
    </noscript></section>`;
}

function controls(data: RunData, mayHaveLeader: boolean): Markup {
  const collator = new Intl.Collator('en', { numeric: true });
  const names = (ids: readonly number[]): readonly string[] =>
    [...new Set(ids)].flatMap((id) => data.strings[id] ?? []).sort((a, b) => collator.compare(a, b));
  const options = (values: readonly string[], labels = values): Markup =>
    html`<option value="">all</option>${values.map((name, n) => html`<option value="${name}">${labels[n]}</option>`)}`;
  const keys = names(data.key).slice(0, MAX_SUGGESTED_KEYS);
  return html`<div class="controls">
    <label>search<input id="filter-words" type="search" autocomplete="off" placeholder="value, error, log, #event">
    </label>
    <label>operation<select id="filter-f">${options(names(data.f))}</select></label>
    <label>outcome<select id="filter-outcome">${options(OUTCOMES, OUTCOME_LABELS)}</select></label>
    <label>key<input id="filter-key" list="keys" autocomplete="off" placeholder="all"></label>
    <datalist id="keys">${keys.map((key) => html`<option value="${key}"></option>`)}</datalist>
    <label>process<input id="filter-process" inputmode="numeric" autocomplete="off" placeholder="all"></label>
    <label>rows by<select id="group-by"><option value="client">process</option><option value="key">key</option>
      <option value="node">node</option></select></label>
    <span class="buttons" id="timeline-buttons"><button type="button" id="zoom-in">Zoom in</button>
      <button type="button" id="zoom-out">Zoom out</button><button type="button" id="zoom-all">Whole run</button>
      ${data.findings.length > 0 && html`<button type="button" id="next-finding">Next finding</button>`}
      ${data.abridged && html`<a id="load-stretch" hidden>Load the operations of this range</a>`}</span></div>
    <p class="meta" id="matched" role="status"></p>
    <div class="key">${OUTCOMES.map((name) => html`<span><i class="${name}"></i>${OUTCOME_KEYS[name]}</span>`)}
      <span><b class="bad">▼</b> part of a finding</span>
      ${mayHaveLeader && html`<span><i class="leads"></i>leader</span>`}</div>`;
}

const OUTCOME_KEYS: Readonly<Record<OutcomeName, string>> = {
  ok: 'ok',
  fail: 'failed: no effect',
  unknown: 'unknown: may take effect',
  open: 'never completed',
};

function chart(name: string, title: string, key?: Markup): Markup {
  return html`<div class="chart-head"><h3>${title}</h3><div class="key">${key}</div></div>
    <canvas id="${name}-canvas" role="img" aria-label="${title}, over time"></canvas>`;
}

function eventList({ log }: RunData, leaders: Part): Markup {
  const omitted = Object.entries(log.omitted).map(([source, lines]) => `${lines} from ${source}`);
  const note = html`<p class="note">Log lines omitted here (see the log files): ${omitted.join(', ')}.</p>`;
  return html`<div class="chart-head"><h3 id="events-head">Events and logs, in time order</h3>
    <label><input type="checkbox" id="show-operations" checked> operations</label>
    <label><input type="checkbox" id="show-faults" checked> faults, ${leaders}phases</label>
    <label><input type="checkbox" id="show-logs" checked> logs</label>
    <span class="meta" id="events-count"></span></div>
    <div id="events" tabindex="0" role="group" aria-labelledby="events-head"><div id="events-space"></div></div>
    ${omitted.length > 0 && note}`;
}

function undatedLog(source: string, lines: readonly string[]): Markup {
  const which = `${lines.length > MAX_UNDATED_LINES ? 'the end of ' : ''}${plural(lines.length, 'line')}`;
  return html`<details class="note">
    <summary>The log of ${source} has no timestamps: ${which}, in file order</summary>
    <pre>${lastOutput(lines.join('\n'), MAX_UNDATED_LINES)}</pre></details>`;
}

/** The legend cycles through colors and then dash patterns, in the same order as the viewer. */
function clockChart(clocks: readonly ClockLine[]): Markup {
  const dashes = (n: number): string | undefined => ['', ' dashed', ' dotted'][Math.floor(n / 5) % 3];
  const key = clocks.map(({ node }, n) => html`<span><i class="line s${n % 5}${dashes(n)}"></i>${node}</span>`);
  return chart('clocks', "Clock offsets: how far the nodes' wall clocks were ahead", html`${key}`);
}
