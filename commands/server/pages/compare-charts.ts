import { html, type Markup } from '../../../runner/report/html/escape.js';
import { linearAxis, logAxis, rateLabel, showLength, timeAxis, type Axis } from '../axis.js';
import { lineChart, valuesOf } from '../line-chart.js';
import type { Interval, LoadProfile } from '../load-profile.js';
import type { RunFiles } from '../run-files.js';
import { FIGURES, type Figure } from '../trend.js';

/** One of the two runs in the charts. */
export interface ChartedRun {
  readonly side: 'A' | 'B';
  readonly files: RunFiles;
  /** Undefined if it has no history. */
  readonly profile: LoadProfile | undefined;
}

/** Throughput and latency over time. Both runs are drawn in the same charts, so they share every scale. */
export function comparedCharts(runs: readonly ChartedRun[]): Markup {
  const missing = runs.filter(({ profile }) => (profile?.intervals.length ?? 0) === 0).map(({ side }) => side);
  if (missing.length === runs.length) return html`<p class="meta">Neither run has a recorded load to draw.</p>`;
  const x = timeAxis(0, Math.max(...runs.map(({ profile }) => profile?.seconds ?? 0)));
  const linesOf = (field: keyof Interval) =>
    runs.map(({ side, profile }) => ({
      look: `run-${side}`,
      points: profile?.intervals.map((interval) => ({ x: interval.seconds, y: interval[field] })) ?? [],
      faults: profile?.faults ?? [],
    }));
  const legend = (figure?: Figure): readonly Markup[] =>
    runs.map(({ side, files: { results } }) => {
      const overall = figure && `: ${figure.show(results?.figures?.[figure.field] ?? null)}`;
      return html`<span class="sample run-${side}">${side}${overall}</span> `;
    });
  const chart = (figure: Figure & { field: keyof Interval }, y: Axis, scale = ''): Markup => {
    const { title, better, field } = figure;
    return lineChart({
      title,
      hint: `${better} is better${scale}`,
      summary: legend(figure),
      x,
      y,
      lines: linesOf(field),
    });
  };
  const notOk = linesOf('notOkPerSecond');
  const rates = linearAxis(valuesOf([...linesOf('okPerSecond'), ...notOk]), rateLabel);
  const latencies = logAxis(valuesOf([...linesOf('p50Ms'), ...linesOf('p99Ms')]), showLength);
  const title = 'Failed or unknown per second';
  return html`<section class="pair" aria-label="Charts">${chart(FIGURES.throughput, rates)}
      ${lineChart({ title, hint: 'lower is better', summary: legend(), x, y: rates, lines: notOk })}
      ${[FIGURES.p50, FIGURES.p99].map((figure) => chart(figure, latencies, ', log scale'))}</section>
    <p class="meta">The charts show the load phase. A gap in a latency line means that no operation succeeded.
      ${missing.map((side) => `${side} has no recorded load.`)}</p>`;
}
