import type { ClockLine, RunData } from '../browser/viewer/format.js';
import { html, type Markup } from './escape.js';

const LATENCY_KEY = html`<span><b class="ok">■</b> ok</span><span><b class="fail">▲</b> failed</span>
  <span><b class="unknown">◆</b> unknown</span><span><i class="line"></i>median</span>
  <span><i class="line dashed"></i>99th percentile of ok operations</span>`;
const THROUGHPUT_KEY = html`<span><i class="line ok"></i>ok</span><span><i class="line fail dashed"></i>failed</span>
  <span><i class="line unknown dotted"></i>unknown</span>`;

/** The containers for the charts of latency, throughput and clocks, which the viewer (runner/report/browser) fills. */
export function chartsBlock({ clocks }: RunData): Markup {
  return html`<p class="meta" id="charts-range">The charts show the same range as the timeline.
      <button type="button" id="charts-all" hidden>Show the whole run</button></p>
    <div class="stage" id="charts"><canvas id="ruler-canvas" role="img" aria-label="The time axis"></canvas>
      ${chart('latency', 'Latency', LATENCY_KEY)}
      ${chart('availability', 'Share of operations that were ok, by start time')}
      ${chart('throughput', 'Completed per second', THROUGHPUT_KEY)}
      ${clocks.length > 0 && clockChart(clocks)}</div>`;
}

function chart(name: string, title: string, key?: Markup): Markup {
  return html`<div class="chart-head"><h3>${title}</h3><div class="key">${key}</div></div>
    <canvas id="${name}-canvas" role="img" aria-label="${title}, over time"></canvas>`;
}

/** The legend cycles through colors and then dash patterns, in the same order as the viewer. */
function clockChart(clocks: readonly ClockLine[]): Markup {
  const dashes = (n: number): string | undefined => ['', ' dashed', ' dotted'][Math.floor(n / 5) % 3];
  const key = clocks.map(({ node }, n) => html`<span><i class="line s${n % 5}${dashes(n)}"></i>${node}</span>`);
  return chart('clocks', "Clock offsets: how far the nodes' wall clocks were ahead", html`${key}`);
}
