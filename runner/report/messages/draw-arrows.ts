import { html, type Markup } from '../html/escape.js';
import { messageText, SECOND_LINE } from './candidates.js';
import { round } from './draw-lanes.js';
import { lossText, type Label, type Labels } from './labels.js';
import { msText, type Arrow, type Scene } from './scene.js';

/**
 * Draws messages as arrows. Those that may have carried an operation of the finding are drawn on top. `prefix` makes
 * the ids unique within the page.
 */
export function drawArrows({ arrows, story }: Scene, prefix: string): Markup {
  const ordered = [...arrows.filter(({ carries }) => !carries), ...arrows.filter(({ carries }) => carries)];
  return html`<g class="arrows">${ordered.map((arrow) => drawArrow(arrow, story.window, prefix))}</g>`;
}

/** Everything about a message in one line. */
function arrowText(arrow: Arrow, window: Scene['story']['window']): string {
  const { sentNs, arrivedNs } = arrow.message;
  const end =
    arrow.fate === 'lost' || arrivedNs === undefined
      ? `lost: ${lossText(arrow)}`
      : `arrived ${msText(arrivedNs, window)} ms`;
  return `${arrow.between}: ${messageText(arrow)} (sent ${msText(sentNs, window)} ms, ${end})`;
}

/** Draws the labels and captions, and a dot for each note from a node. */
export function drawLabels({ labels, points }: Labels, { lanes, time, captions, divide }: Scene): Markup {
  const xOf = new Map(lanes.filter(({ kind }) => kind === 'node').map(({ id, x }) => [id, x]));
  const dots = points.map(
    ({ node, atNs, full }) =>
      html`<circle class="point" cx="${xOf.get(node) ?? 0}" cy="${round(time.y(atNs))}" r="2.6">
        <title>${full}</title></circle>`,
  );
  const rows = captions.map(
    ({ kind, text, y }) => html`<text class="caption of-${kind}" x="${divide + 10}" y="${round(y)}">${text}</text>`,
  );
  return html`<g class="labels" aria-hidden="true">${dots}${rows}${labels.map(drawLabel)}</g>`;
}

function drawLabel({ kind, arrows, text, full, x, y, angle, anchor, carries }: Label): Markup {
  const [first, second] = text.split('\n');
  const turn = angle === 0 ? undefined : html` transform="rotate(${round(angle)} ${round(x)} ${round(y)})"`;
  return html`<text class="label ${kind}${carries && ' carries'}" x="${round(x)}" y="${round(y)}"
    text-anchor="${anchor}"${turn}${arrows.length > 0 && html` data-arrows="${arrows.join(' ')}"`}>
    ${first !== full && html`<title>${full}</title>`}${first}
    ${second !== undefined && html`<tspan x="${round(x)}" dy="${SECOND_LINE}">${second}</tspan>`}</text>`;
}

function drawArrow(arrow: Arrow, window: Scene['story']['window'], prefix: string): Markup {
  const { x1, y1, x2, y2, fate, early, late, carries, message, id } = arrow;
  const length = Math.max(1, Math.hypot(x2 - x1, y2 - y1));
  const dx = (x2 - x1) / length;
  const dy = (y2 - y1) / length;
  const gapToLane = fate === 'lost' ? 0 : 5;
  const tipX = x2 - dx * gapToLane;
  const tipY = y2 - dy * gapToLane;
  const point = (x: number, y: number): string => `${round(x)} ${round(y)}`;
  const barb = (side: number): string => point(tipX - dx * 8 - dy * side, tipY - dy * 8 + dx * side);
  const line = `M${point(x1, y1)}L${point(tipX, tipY)}`;
  const end =
    fate === 'lost'
      ? html`<path class="cross" d="M${point(x2 - 4.5, y2 - 4.5)}l9 9m0 -9l-9 9"/>`
      : html`<path class="tip" d="M${point(tipX, tipY)}L${barb(3.6)}L${barb(-3.6)}z"/>`;
  const circle = (kind: string, x: number, y: number, radius: number): Markup =>
    html`<circle class="${kind}" cx="${round(x)}" cy="${round(y)}" r="${radius}"/>`;
  return html`<g class="arrow ${fate}${carries && ' carries'}${message.routine === true && ' routine'}"
    id="${prefix}${id}" data-y="${round(y1)}" role="img" tabindex="-1"><title>${arrowText(arrow, window)}</title>
    <path class="reach" d="${line}"/><path class="line" d="${line}"/>${end}
    ${early && circle('open', x1, y1, 3)}${late && circle('open', x2, y2, 3)}
    ${circle('end', x1, y1, 8)}${circle('end', x2, y2, 8)}</g>`;
}
