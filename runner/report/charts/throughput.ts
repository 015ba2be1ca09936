import type { History } from '../../../src/history/history.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { showCount } from '../../shared/text.js';
import { forEachCompleted, OUTCOME_WORDS, OUTCOMES } from './completed.js';
import { peakAbove, topWithoutBurst } from './burst.js';
import { draw, drawPath, lineEntry, drawGrid, drawLegend, frame, SIZE } from './frame.js';

/** Candidate window lengths. The chart uses the first that yields at most MAX_WINDOWS windows. */
const WINDOWS_NS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 30, 60, 300, 600, 3600].map((seconds) => seconds * NS_PER_S);
const MAX_WINDOWS = 160;

/** Returns an SVG chart of the operations completed per second, by outcome. */
export function throughputChart({ recorded, spans }: AnalyzedHistory): string {
  const chart = frame(
    { title: 'Throughput', description: 'Operations completed per second over time, by outcome.' },
    spans,
  );
  const windowNs = WINDOWS_NS.find((length) => chart.end / length <= MAX_WINDOWS) ?? chart.end / MAX_WINDOWS;
  const series = ratesOf(recorded, windowNs, chart.end);
  const healing = spans.phases.find(({ label }) => label === 'heal')?.from ?? Infinity;
  const top = topWithoutBurst(series, Math.floor(healing / windowNs));
  const y = chart.node.d3
    .scaleLinear()
    .domain([0, top * 1.05])
    .nice()
    .range([SIZE.height - SIZE.bottom, SIZE.top]);
  drawGrid(
    chart.svg,
    y.ticks(6).map((rate) => ({ y: y(rate), label: `${rate < 10 ? rate : showCount(rate)}/s` })),
  );
  const line = chart.node.d3.line().curve(chart.node.d3.curveStepAfter);
  const [, ceiling] = y.domain();
  for (const [n, outcome] of OUTCOMES.entries()) {
    const perSecond = series[n] ?? [];
    if (outcome !== 'ok' && perSecond.every((rate) => rate === 0)) continue;
    const points = [...perSecond, perSecond.at(-1) ?? 0].map(
      (rate, i) =>
        [
          Math.round(chart.x(Math.min(i * windowNs, chart.end)) * 10) / 10,
          Math.round(y(Math.min(rate, ceiling)) * 10) / 10,
        ] as const,
    );
    drawPath(chart.svg, `line ${outcome}`, line(points) ?? '');
  }
  const peak = peakAbove(series, ceiling);
  if (peak !== undefined) {
    const x = chart.x(Math.min((peak.window + 0.5) * windowNs, chart.end));
    const text = `${showCount(peak.rate)}/s after healing`;
    const onLeft = x > SIZE.width / 2;
    const place = { x: (onLeft ? x + 3 : x - 3).toFixed(1), y: SIZE.top - 5, 'text-anchor': onLeft ? 'end' : 'start' };
    draw(chart.svg, 'text', { class: 'tag', ...place }, onLeft ? `${text} ↑` : `↑ ${text}`);
  }
  const entries = OUTCOMES.map((outcome) => lineEntry(chart.svg, OUTCOME_WORDS[outcome], `line ${outcome}`));
  drawLegend(chart.svg, entries);
  return chart.node.svgString();
}

/** The rates by outcome. The last window may be short. Its rate uses its actual length, but at least half a window. */
function ratesOf(history: History, windowNs: number, end: number): readonly (readonly number[])[] {
  const windows = Math.max(1, Math.ceil(end / windowNs));
  const series = OUTCOMES.map(() => new Uint32Array(windows));
  forEachCompleted(history, (outcome, _invoked, ended) => {
    const counts = series[outcome] as Uint32Array;
    const at = Math.min(windows - 1, Math.floor(ended / windowNs));
    counts[at] = (counts[at] as number) + 1;
  });
  const lengthOf = (window: number): number => Math.max(windowNs / 2, Math.min(windowNs, end - window * windowNs));
  return series.map((counts) => Array.from(counts, (count, window) => (count * NS_PER_S) / lengthOf(window)));
}
