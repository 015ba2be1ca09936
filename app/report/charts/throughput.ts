import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { showCount } from '../../shared/text.js';
import { completedOps, OUTCOME_WORDS, OUTCOMES, type Completed, type Outcome } from './completed.js';
import { peakAbove, topWithoutBurst } from './burst.js';
import { draw, drawPath, lineEntry, drawGrid, drawLegend, frame, SIZE } from './frame.js';

/** Candidate window lengths. The chart uses the first that yields at most MAX_WINDOWS windows. */
const WINDOWS_NS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 30, 60, 300, 600, 3600].map((seconds) => seconds * NS_PER_S);
const MAX_WINDOWS = 160;

/** Returns an SVG chart of the operations completed per second, by outcome. */
export function throughputChart({ ops, spans }: AnalyzedHistory): string {
  const chart = frame(
    { title: 'Throughput', description: 'Operations completed per second over time, by outcome.' },
    spans,
  );
  const windowNs = WINDOWS_NS.find((length) => chart.end / length <= MAX_WINDOWS) ?? chart.end / MAX_WINDOWS;
  const completed = completedOps(ops);
  const series = OUTCOMES.map((outcome) => ratesOf(completed, outcome, windowNs, chart.end));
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

/** The last window may be short. Its rate uses its actual length, but at least half a window. */
function ratesOf(completed: readonly Completed[], outcome: Outcome, windowNs: number, end: number): readonly number[] {
  const counts = Array.from({ length: Math.max(1, Math.ceil(end / windowNs)) }, () => 0);
  for (const { outcome: actual, ended } of completed) {
    if (actual !== outcome) continue;
    const at = Math.min(counts.length - 1, Math.floor(ended / windowNs));
    counts[at] = (counts[at] ?? 0) + 1;
  }
  return counts.map((count, i) => (count * NS_PER_S) / Math.max(windowNs / 2, Math.min(windowNs, end - i * windowNs)));
}
