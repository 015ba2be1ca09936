// The script of explain.html. It connects pointer, keyboard and URL to the view, and redraws after each change.
import type { ExplainData } from '../explain/page-data.js';
import { byId } from './dom.js';
import { drawDiagram, type Diagram } from './explain/diagram.js';
import { drawOverlay } from './explain/overlay.js';
import { writeFacts, writeSteps, writeSummary } from './explain/panels.js';
import { View, type Actions } from './explain/view.js';

const SHORTCUTS: Readonly<Record<string, () => void>> = {
  ArrowLeft: () => goToStep(view.stepCount - 1),
  ArrowRight: () => goToStep(view.stepCount + 1),
  Home: () => goToStep(0),
  End: () => goToStep(Infinity),
  n: () => selectNeighbor(1),
  p: () => selectNeighbor(-1),
  o: toggleOthers,
  t: toggleRealTime,
  Escape: () => {
    view.step = undefined;
    select(-1);
  },
};

const keys = JSON.parse(byId('data').textContent) as readonly ExplainData[];
const keyMenu = document.querySelector<HTMLSelectElement>('#key');
const scroller = byId('scroller');
const actions: Actions = { hover, select, goToStep };
let view: View;
let diagram: Diagram;
let drawnWidth: number;

byId('view').hidden = false;
restoreFromUrl();
window.addEventListener('hashchange', () => {
  if (location.hash !== view.hash) restoreFromUrl();
});
document.addEventListener('keydown', onKey);
scroller.addEventListener('scroll', keepOpenLabelsInView);
byId('by-time').addEventListener('click', toggleRealTime);
byId('others').addEventListener('click', toggleOthers);
byId('walk').addEventListener('click', startStepping);
keyMenu?.addEventListener('change', () => switchTo({ key: Number(keyMenu.value), op: undefined, all: 0 }));
new ResizeObserver(() => {
  // Drawing resizes the stage, which an observer must not do within the same frame.
  requestAnimationFrame(() => {
    if (byId('stage').clientWidth === drawnWidth) return;
    drawKey();
    drawChoice();
  });
}).observe(byId('stage'));

function restoreFromUrl(): void {
  view = new View(keys, location.hash, actions);
  drawKey();
  drawChoice();
  revealChoice();
}

function onKey(event: KeyboardEvent): void {
  if (event.ctrlKey || event.metaKey || event.altKey || document.activeElement?.tagName === 'SELECT') return;
  const bar = diagram.bars.find(({ group }) => group === event.target);
  const action = bar && ['Enter', ' '].includes(event.key) ? () => select(bar.op.id) : SHORTCUTS[event.key];
  if (action === undefined) return;
  event.preventDefault();
  action();
}

function hover(id: number, preview = true): void {
  if (view.hovered === view.operations.get(id)) return;
  view.hovered = view.operations.get(id);
  view.preview = preview;
  drawOverlay(diagram);
  writeFacts(view);
}

function select(id: number): void {
  const previousOrder = view.order;
  view.selected = view.operations.get(id);
  view.hovered = undefined;
  if (view.order !== previousOrder) view.step = undefined;
  commitChoice();
}

function goToStep(step: number): void {
  if (view.order === undefined) return;
  view.hovered = undefined;
  view.step = Math.max(0, Math.min(view.order.steps.length, step));
  commitChoice();
}

/** Selects and focuses the next or previous operation in order of invocation, wrapping around. */
function selectNeighbor(direction: 1 | -1): void {
  const { bars, xAt } = diagram;
  const at = bars.findIndex(({ op }) => op === view.selected);
  const neighbor = bars.at(Math.max(-1, at + direction) % bars.length);
  if (neighbor === undefined) return;
  select(neighbor.op.id);
  neighbor.group.focus();
  reveal(xAt(neighbor.op.begin), 80);
}

function toggleOthers(): void {
  if (view.otherCount > 0) switchTo({ all: Number(!view.showsAll) });
}

/** Goes to the start of the order shown, or else of one that involves other operations. */
function startStepping(): void {
  const order = view.finding.all.orders.find(({ steps }) => steps.length > 0);
  if (view.order?.steps[0] === undefined) switchTo({ all: Number(view.otherCount > 0), op: order?.without });
  goToStep(view.order?.steps.length === 1 ? 0 : 1);
  byId('go-next').focus();
}

function switchTo(changes: Parameters<View['hashWith']>[0]): void {
  view = new View(keys, view.hashWith({ step: undefined, ...changes }), actions);
  drawKey();
  commitChoice();
}

function toggleRealTime(): void {
  view.realTime = view.data.timed && !view.realTime;
  drawKey();
  commitChoice();
}

/** Shows the reader's choice and records it in the URL. */
function commitChoice(): void {
  drawChoice();
  revealChoice();
  try {
    history.replaceState(null, '', view.hash);
  } catch {
    location.hash = view.hash;
  }
}

function drawKey(): void {
  writeSummary(view);
  const focused = byId('diagram').querySelector(':focus')?.getAttribute('data-op');
  drawnWidth = byId('stage').clientWidth;
  diagram = drawDiagram(view);
  diagram.bars.find(({ op }) => String(op.id) === focused)?.group.focus({ preventScroll: true });
  for (const symbol of document.querySelectorAll<HTMLElement>('[data-for]'))
    symbol.hidden = byId('stage').querySelector(symbol.dataset['for'] ?? '*') === null;
  if (keyMenu !== null) keyMenu.value = String(view.keyIndex);
}

function drawChoice(): void {
  drawOverlay(diagram);
  writeSteps(view);
  writeFacts(view);
}

/** Scrolls to the selected operation, or at first to the blocked one; while an order is followed, to its last step. */
function revealChoice(): void {
  const { xAt, barEnd } = diagram;
  const op = view.selected ?? (view.step === undefined ? view.blocked : undefined);
  const lastStep = view.visibleOrder?.steps.at(-1);
  if (op && !view.orderWithout(view.selected)) reveal(xAt(op.begin), Math.min(200, barEnd(op) - xAt(op.begin)));
  else if (lastStep) reveal(xAt(lastStep.at), 0);
}

function reveal(x: number, width: number): void {
  const { scrollLeft, clientWidth } = scroller;
  if (x - 30 < scrollLeft || x + width + 30 > scrollLeft + clientWidth)
    scroller.scrollLeft = Math.max(0, x + width / 2 - clientWidth / 2);
}

function keepOpenLabelsInView(): void {
  if (!view.showsAll || view.realTime) return;
  const { scrollLeft } = scroller;
  for (const { op, label } of diagram.bars)
    if (op.end < 0) label?.setAttribute('x', String(Math.max(diagram.xAt(op.begin), scrollLeft) + 6));
}
