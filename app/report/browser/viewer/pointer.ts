import type { Chart, Charts } from './charts.js';
import { byId } from '../dom.js';
import { LEFT, RIGHT, type Hit } from './plot.js';
import type { View } from './view.js';

/** Pixels by which the pointer may slip in a click. */
const SLIP = 3;

interface Place {
  readonly x: number;
  readonly y: number;
}

interface Drag extends Place {
  readonly from: number;
  readonly to: number;
  moved: boolean;
}

/**
 * Mouse and touch on the charts: drag to move, Ctrl and wheel or a double click to zoom, point for words, click to
 * choose.
 */
export function followPointer(view: View, charts: Charts): void {
  for (const chart of charts.charts) followOn(chart, view, charts);
  followOverview(view, charts.overview);
}

function followOn(chart: Chart, view: View, charts: Charts): void {
  const { canvas } = chart;
  let drag: Drag | undefined;
  const time = ({ x }: Place): number => timeAt(view, canvas, x);
  canvas.addEventListener('pointerdown', (event) => {
    drag = { ...placeOf(event, canvas), from: view.from, to: view.to, moved: false };
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener('pointermove', (event) => {
    const place = placeOf(event, canvas);
    view.cursor = time(place);
    view.changed();
    if (drag === undefined) return showTip(charts.at(chart, place.x, place.y), place, canvas);
    if (Math.abs(place.x - drag.x) > SLIP) drag.moved = true;
    if (!drag.moved) return;
    hideTip();
    canvas.classList.add('dragged');
    const shift = timeAt(drag, canvas, drag.x) - timeAt(drag, canvas, place.x);
    view.show(drag.from + shift, drag.to + shift);
  });
  const release = (event: PointerEvent): void => {
    canvas.classList.remove('dragged');
    if (drag !== undefined && !drag.moved && event.type === 'pointerup') choose(view, charts.at(chart, drag.x, drag.y));
    drag = undefined;
  };
  canvas.addEventListener('pointerup', release);
  canvas.addEventListener('pointercancel', release);
  canvas.addEventListener('pointerleave', () => {
    hideTip();
    view.cursor = undefined;
    view.changed();
  });
  canvas.addEventListener('dblclick', (event) => view.zoom(0.4, time(placeOf(event, canvas))));
  canvas.addEventListener('wheel', (event) => wheel(event, view, time(placeOf(event, canvas))), { passive: false });
}

function choose(view: View, hit: Hit | undefined): void {
  view.select(hit?.operation ?? -1, hit?.operation === undefined ? hit?.words : '');
}

/** The wheel alone scrolls the page; with Ctrl it zooms, sideways it moves. */
function wheel(event: WheelEvent, view: View, time: number): void {
  const sideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
  const zooms = event.ctrlKey || event.metaKey;
  if (!zooms && !sideways) return;
  event.preventDefault();
  if (zooms) view.zoom(Math.exp(Math.max(-60, Math.min(60, event.deltaY)) * 0.01), time);
  else view.move((event.deltaX === 0 ? event.deltaY : event.deltaX) / 1000);
}

/** The strip of the whole run: what is seen goes where the pointer is. */
function followOverview(view: View, canvas: HTMLCanvasElement): void {
  let held = false;
  const move = (event: PointerEvent): void => {
    const time = timeAt({ from: 0, to: view.run.end }, canvas, placeOf(event, canvas).x);
    const half = (view.to - view.from) / 2;
    view.show(time - half, time + half);
  };
  canvas.addEventListener('pointerdown', (event) => {
    held = true;
    canvas.setPointerCapture(event.pointerId);
    move(event);
  });
  canvas.addEventListener('pointermove', (event) => {
    if (held) move(event);
  });
  for (const end of ['pointerup', 'pointercancel'] as const) canvas.addEventListener(end, () => (held = false));
}

function timeAt(
  { from, to }: { readonly from: number; readonly to: number },
  canvas: HTMLCanvasElement,
  x: number,
): number {
  const length = to - from;
  const { width } = canvas.getBoundingClientRect();
  return from + ((x - LEFT) / Math.max(1, width - LEFT - RIGHT)) * length;
}

function placeOf(event: MouseEvent, canvas: HTMLCanvasElement): Place {
  const box = canvas.getBoundingClientRect();
  return { x: event.clientX - box.left, y: event.clientY - box.top };
}

function showTip(hit: Hit | undefined, { x, y }: Place, canvas: HTMLCanvasElement): void {
  const tip = byId('tip');
  tip.hidden = hit === undefined;
  if (hit === undefined) return;
  tip.textContent = hit.words;
  const left = Math.min(x + 14, canvas.clientWidth - tip.offsetWidth - 6);
  tip.style.left = `${Math.max(0, left)}px`;
  tip.style.top = `${canvas.offsetTop + y + 18}px`;
}

function hideTip(): void {
  byId('tip').hidden = true;
}
