import { byId } from '../dom.js';
import type { Chart, Charts } from './charts.js';
import { recognize, type Drag } from './gestures.js';
import { milliseconds, seconds } from './load.js';
import { innerWidth, timeScale, wholeRun, type TimeScale } from './plot.js';
import { rulerHeight } from './ruler.js';
import { hideTip, hideTipOnMove, showTip } from './tooltip.js';
import type { View } from './view.js';

/** The frame in the overview can be grabbed from this many pixels away, however narrow it is. */
const GRIP = 8;
/** Fingers closer than this many pixels would make a pinch jump. */
const CLOSEST = 24;

/** Connects mouse and touch: selecting a time range, panning, zooming, tooltips and clicks. */
export function followPointer(view: View, charts: Charts): void {
  for (const chart of charts.charts) followChart(chart, view, charts);
  followOverview(view, charts.overview);
  hideTipOnMove(view);
  // On the whole stage: as fault rows come and go, a heading may slide under the pointer.
  for (const id of ['stage', 'charts'])
    byId(id).addEventListener('wheel', (event) => wheel(event, view, byId(id)), { passive: false });
}

function followChart(chart: Chart, view: View, charts: Charts): void {
  const { canvas } = chart;
  const scale = (): TimeScale => timeScale(view, canvas.clientWidth);
  recognize(canvas, {
    drag: ({ offsetX, offsetY, shiftKey, pointerType }) => {
      const onRuler = ['timeline-canvas', 'ruler-canvas'].includes(canvas.id) && offsetY < rulerHeight(view);
      return view.zoomed && (shiftKey || onRuler || pointerType === 'touch')
        ? pan(view, offsetX, (pixels) => view.move(-pixels / innerWidth(scale())))
        : selectRange(view, scale(), offsetX);
    },
    click: ({ offsetX, offsetY }) => {
      const hit = charts.at(chart, offsetX, offsetY);
      if (hit?.isFold === true) view.toggleFolds();
      else if (hit?.range !== undefined) view.show(hit.range.from, hit.range.to);
      else if (hit?.operation !== undefined) view.select(hit.operation);
      else {
        view.select(-1, hit?.words);
        view.focusOn(scale().time(offsetX));
      }
    },
    hover: (event) => {
      view.cursor = scale().time(event.offsetX);
      view.changed();
      showTip(charts.at(chart, event.offsetX, event.offsetY)?.words, event);
    },
    pinch: (anchor, from, to) => {
      const distance = (x: number): number => Math.max(CLOSEST, Math.abs(x - anchor));
      view.zoom(distance(from) / distance(to), scale().time(anchor));
    },
  });
  canvas.addEventListener('pointerleave', () => {
    hideTip();
    view.cursor = undefined;
    view.changed();
  });
  canvas.addEventListener('dblclick', (event) => view.zoom(0.4, scale().time(event.offsetX)));
}

/** In the overview, dragging the frame pans, dragging elsewhere selects, and a click centers the view. */
function followOverview(view: View, canvas: HTMLCanvasElement): void {
  const scale = (): TimeScale => timeScale(wholeRun(view.run), canvas.clientWidth);
  const shift = (time: number): void => view.show(view.from + time, view.to + time);
  recognize(canvas, {
    drag: ({ offsetX }) =>
      view.zoomed && offsetX >= scale().x(view.from) - GRIP && offsetX <= scale().x(view.to) + GRIP
        ? pan(view, offsetX, (pixels) => shift((pixels / innerWidth(scale())) * view.run.end))
        : selectRange(view, scale(), offsetX),
    click: ({ offsetX }) => shift(scale().time(offsetX) - (view.from + view.to) / 2),
  });
}

function selectRange(view: View, { time, left, right }: TimeScale, start: number): Drag {
  const timeAt = (x: number): number => time(Math.max(left, Math.min(right, x)));
  return {
    cursor: 'crosshair',
    move: (x, event) => {
      const from = timeAt(Math.min(start, x));
      const to = timeAt(Math.max(start, x));
      view.setBrush({ from, to });
      showTip(`${seconds(from)} – ${seconds(to)} (${milliseconds(to - from)})`, event);
    },
    end: (completed) => {
      const { brush } = view;
      if (completed && brush !== undefined && brush.to > brush.from) view.show(brush.from, brush.to);
      view.setBrush(undefined);
      hideTip();
    },
  };
}

function pan(view: View, start: number, moveBy: (pixels: number) => void): Drag {
  let last = start;
  return {
    cursor: 'grab',
    move: (x) => {
      view.holdTracks(true);
      moveBy(x - last);
      last = x;
    },
    end: () => view.holdTracks(false),
  };
}

/** The wheel alone scrolls the page; with Ctrl it zooms, sideways it pans. */
function wheel(event: WheelEvent, view: View, stage: HTMLElement): void {
  const sideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
  const zooms = event.ctrlKey || event.metaKey;
  if (!zooms && !sideways) return;
  event.preventDefault();
  const time = timeScale(view, stage.clientWidth).time(event.clientX - stage.getBoundingClientRect().left);
  if (zooms) view.zoom(Math.exp(Math.max(-60, Math.min(60, event.deltaY)) * 0.01), time);
  else view.move((event.deltaX === 0 ? event.deltaY : event.deltaX) / 1000);
}
