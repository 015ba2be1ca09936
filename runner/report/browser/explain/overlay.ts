import { shorten } from '../../../../src/history/call-text.js';
import { classes, shape } from '../dom.js';
import type { Diagram } from './diagram.js';
import { SIZE } from './layout.js';
import { precedes, type VisibleOrder } from './view.js';

/** Draws what depends on the reader's choice: highlights, linearization points and the states between them. */
export function drawOverlay(diagram: Diagram): void {
  const { view, bars, overlay, underlay, lanesBottom } = diagram;
  const order = view.visibleOrder;
  const active = view.hovered ?? view.selected;
  for (const { op, group, relation } of bars) {
    const before = active !== undefined && precedes(op, active);
    const after = active !== undefined && precedes(active, op);
    const chosen = op === view.selected;
    const highlights = { before, after, chosen, active: op === active, 'left-out': op.id === order?.without };
    for (const [name, on] of Object.entries(highlights)) group.classList.toggle(name, on);
    group.setAttribute('aria-pressed', String(chosen));
    relation.textContent = relationMark(before, after);
  }
  overlay.replaceChildren();
  underlay.replaceChildren();
  if (order !== undefined) {
    drawStates(diagram, order);
    drawPoints(diagram, order);
  } else if (view.data.orders.length > 0)
    shape(overlay, 'text', { class: 'none', x: SIZE.edge, y: lanesBottom + 24 }, 'no order includes them all');
  if (order === undefined || (order.whole && order.without < 0)) drawDeadEnd(diagram, order);
}

function relationMark(isBefore: boolean, isAfter: boolean): string {
  if (isBefore) return '◂';
  return isAfter ? '▸' : '';
}

/** A strip with one box per state; consecutive steps with the same state share a box. */
function drawStates({ view, overlay, width, lanesBottom, xAt }: Diagram, order: VisibleOrder): void {
  const y = lanesBottom + 8;
  const endsAtCut = order.without < 0 && order.steps.every(({ at }) => at < view.data.cut);
  const limit = endsAtCut ? xAt(view.data.cut) : width - SIZE.edge;
  const changes = [...order.steps.entries()].filter(([i, { state }]) => state !== order.steps[i - 1]?.state);
  changes.forEach(([step, { state, at }], i) => {
    const next = changes[i + 1]?.[1];
    const from = xAt(at);
    const endIfLast = order.whole ? Math.max(from + 12, limit) : Math.min(limit, from + 46);
    const to = next ? xAt(next.at) : endIfLast;
    const box = shape(overlay, 'g', { class: next ? 'state' : 'state now' });
    shape(box, 'title', {}, `state ${state} after step ${step + 1}`);
    shape(box, 'rect', { x: from, y, width: Math.max(1, to - from - 1), height: SIZE.states - 10, rx: 3 });
    const room = Math.floor((to - from - 6) / SIZE.char);
    if (room >= Math.min(2, state.length))
      shape(box, 'text', { x: from + (to - from) / 2, y: y + 16, 'text-anchor': 'middle' }, shorten(state, room));
  });
}

/** Where the badges of an operation go: on its bar, but below a label inside it. */
function badgeY({ view, barTop, bar, labels }: Diagram, id: number): number {
  return barTop(view.operation(id).lane) + (labels === 'inside' ? bar : bar / 2);
}

function drawDeadEnd(diagram: Diagram, order: VisibleOrder | undefined): void {
  const { view, overlay, underlay, xAt } = diagram;
  if (view.deadEnd === undefined) return;
  const x = xAt(view.deadEnd.end) - 1;
  const y = badgeY(diagram, view.deadEnd.id);
  const last = order?.steps.findLast(({ at }) => at < view.data.cut);
  if (last !== undefined)
    shape(underlay, 'line', {
      class: 'way stuck',
      x1: xAt(last.at),
      y1: badgeY(diagram, last.operation),
      x2: x,
      y2: y,
    });
  shape(overlay, 'circle', { class: 'badge stuck', cx: x, cy: y, r: SIZE.badge + 1 });
  shape(overlay, 'text', { class: 'number stuck', x, y: y + 4.5, 'text-anchor': 'middle' }, '×');
}

function drawPoints(diagram: Diagram, { steps }: VisibleOrder): void {
  const { overlay, underlay, xAt, bar, labels } = diagram;
  const points = steps.map(({ at, operation }) => ({ x: xAt(at), y: badgeY(diagram, operation) }));
  if (points.length > 1)
    shape(underlay, 'polyline', { class: 'way', points: points.map(({ x, y }) => `${x.toFixed(1)},${y}`).join(' ') });
  points.forEach(({ x, y }, i) => {
    const now = i === points.length - 1;
    const r = SIZE.badge + (i >= 99 ? 3 : 0) + (now ? 1.5 : 0);
    if (labels === 'inside')
      shape(overlay, 'line', { class: classes('at', { now }), x1: x, x2: x, y1: y - bar - 4, y2: y - bar + 3 });
    shape(overlay, 'circle', { class: classes('badge', { now }), cx: x, cy: y, r });
    shape(overlay, 'text', { class: classes('number', { now }), x, y: y + 3.5, 'text-anchor': 'middle' }, `${i + 1}`);
  });
}
