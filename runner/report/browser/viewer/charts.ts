import { availabilityPanel, drawOverview, throughputPanel } from './rates.js';
import { byId } from '../dom.js';
import { clocksPanel } from './clocks.js';
import { latencyPanel } from './latency.js';
import { readColors, timeScale, wholeRun, type Colors, type Hit, type Panel, type Plot } from './plot.js';
import { rulerPanel } from './ruler.js';
import { timelinePanel } from './timeline.js';
import type { View } from './view.js';

/** A chart on the page. */
export interface Chart {
  readonly canvas: HTMLCanvasElement;
  readonly panel: Panel;
}

/** The charts that share the time axis, and the strip above them. */
export class Charts {
  readonly charts: readonly Chart[];
  readonly overview = canvasOf('overview');
  readonly #view: View;
  #colors: Colors = readColors();

  constructor(view: View) {
    this.#view = view;
    const panels = {
      'timeline-canvas': timelinePanel(),
      'ruler-canvas': rulerPanel(),
      'latency-canvas': latencyPanel(view),
      'availability-canvas': availabilityPanel(),
      'throughput-canvas': throughputPanel(),
      'clocks-canvas': clocksPanel(view),
    };
    this.charts = Object.entries(panels).flatMap(([id, panel]) =>
      panel === undefined ? [] : [{ canvas: canvasOf(id), panel }],
    );
  }

  /** Redraws with the page's current colors, after a switch between light and dark or for printing. */
  recolor(): void {
    this.#colors = readColors();
    this.draw();
  }

  draw(): void {
    for (const { canvas, panel } of this.charts) {
      const plot = this.#prepared(canvas, panel.height(this.#view), this.#view);
      if (plot !== undefined) panel.draw(plot);
    }
    const { run, matches, arrangement, tracks, brush, filter, from, to } = this.#view;
    const whole = this.#prepared(this.overview, 34, {
      run,
      matches,
      arrangement,
      selected: -1,
      finding: undefined,
      tracks,
      brush,
      filter,
      cursor: undefined,
      ...wholeRun(run),
    });
    if (whole !== undefined) drawOverview(whole, { from, to });
  }

  /** Hit-tests a point of a chart, given in the chart's pixels. */
  at({ canvas, panel }: Chart, x: number, y: number): Hit | undefined {
    const plot = this.#plot(canvas, panel.height(this.#view), this.#view);
    return plot === undefined ? undefined : panel.at(x, y, plot);
  }

  #plot(canvas: HTMLCanvasElement, height: number, seen: Plot['view']): Plot | undefined {
    const pen = canvas.getContext('2d');
    return pen === null || canvas.clientWidth === 0
      ? undefined
      : {
          pen,
          colors: this.#colors,
          view: seen,
          width: canvas.clientWidth,
          height,
          ...timeScale(seen, canvas.clientWidth),
        };
  }

  /** Sizes the canvas in device pixels and clears it. */
  #prepared(canvas: HTMLCanvasElement, height: number, seen: Plot['view']): Plot | undefined {
    canvas.style.height = `${height}px`;
    const plot = this.#plot(canvas, height, seen);
    if (plot === undefined) return undefined;
    const ratio = window.devicePixelRatio || 1;
    const width = Math.round(plot.width * ratio);
    const tall = Math.round(height * ratio);
    if (canvas.width !== width || canvas.height !== tall) {
      canvas.width = width;
      canvas.height = tall;
    }
    plot.pen.setTransform(ratio, 0, 0, ratio, 0, 0);
    plot.pen.fillStyle = this.#colors.paper;
    plot.pen.fillRect(0, 0, plot.width, height);
    plot.pen.font = '11px system-ui, sans-serif';
    plot.pen.textBaseline = 'middle';
    return plot;
  }
}

function canvasOf(id: string): HTMLCanvasElement {
  const element = byId(id);
  if (!(element instanceof HTMLCanvasElement)) throw new Error(`#${id} is not a canvas`);
  return element;
}
