import { groupBy } from '../../../src/history/group-by.js';
import { printable } from '../../shared/text.js';
import { html, type Markup } from '../html/escape.js';
import type { PlacedLane } from './columns.js';
import { round } from './draw-lanes.js';
import { stateText } from './lives.js';
import type { Scene } from './scene.js';
import { BOLD, fit, widthOf } from './text-width.js';

const HEIGHT = 48;
/** Columns narrower than this, in pixels, get smaller letters. */
const TIGHT = 90;

/**
 * The column heads, which stay above the diagram while it scrolls. A node's head lists the heights at which its state
 * changes; the page's script shows the states that are in view.
 */
export function drawHead({ lanes, segments, width, axis, boxWidth, nodeWidth }: Scene): Markup {
  const name = (text: string, x: number, room: number): Markup =>
    html`<text class="name" x="${x}" y="16">${fit(printable(text), room, 13 * BOLD)}</text>`;
  const head = ([{ id, kind, label, x }, ...sharing]: readonly [PlacedLane, ...PlacedLane[]]): Markup => {
    if (kind === 'client') {
      const process = widthOf(label, 13 * BOLD) <= boxWidth ? label : `p${id}`;
      return name(sharing.length > 0 ? 'clients' : process, x - boxWidth / 2, boxWidth);
    }
    const states = segments
      .filter(({ life }) => life.node === id)
      .map(({ life, y1 }) => [round(y1), fit(printable(stateText(life)), nodeWidth - 7, nodeWidth < TIGHT ? 9 : 10.5)]);
    return html`<g data-states="${JSON.stringify(states)}">${name(label, x, nodeWidth)}
      <text class="state" x="${x}" y="30"/><text class="state" x="${x}" y="43"/></g>`;
  };
  return html`<svg class="fl-messages head${nodeWidth < TIGHT && ' tight'}" width="${width}" height="${HEIGHT}"
    viewBox="0 0 ${width} ${HEIGHT}" aria-hidden="true">
    ${axis > 0 && html`<text class="tick" x="${axis - 12}" y="16">ms</text>`}
    ${[...groupBy(lanes, ({ x }) => x).values()].map(head)}</svg>`;
}
