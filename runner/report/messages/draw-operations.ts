import { answeredBy } from '../../../src/history/op.js';
import { printable } from '../../shared/text.js';
import { html, type Markup } from '../html/escape.js';
import { outcomeOf } from '../html/operations.js';
import { round } from './draw-lanes.js';
import { BOX_LINE, callText, endText } from './operation-text.js';
import type { OperationBox, Scene } from './scene.js';

/** A box taller than this repeats its call above the result, since its top may be out of view. */
const TALL = 150;

/** Draws operations as boxes from invocation to completion. A box is open where the operation goes on. */
export function drawOperations(scene: Scene, prefix: string): Markup {
  return html`<g class="operations">${scene.boxes.map((box) => drawBox(box, scene, prefix))}</g>`;
}

function drawBox(box: OperationBox, { boxWidth, story }: Scene, prefix: string): Markup {
  const { operation, atFault, id, x, y1, y2, begins, ends, text } = box;
  const { invoke, completion } = operation;
  const outcome = outcomeOf(operation);
  const left = x - boxWidth;
  const top = round(y1 + 1);
  const bottom = round(y2 - 1);
  const edge = (y: number, closed: boolean): string => (closed ? `M${left} ${y}H${x}` : '');
  const outline =
    `M${left} ${top}V${bottom}M${x} ${top}V${bottom}` + edge(top, begins) + edge(bottom, ends && outcome !== 'unknown');
  const lines = (kind: string, words: readonly string[], y: number): readonly Markup[] =>
    words.map(
      (line, i) => html`<text class="${kind}" x="${left + 5}" y="${round(y + (i + 1) * BOX_LINE)}">${line}</text>`,
    );
  const resultY = bottom - 6 - text.result.length * BOX_LINE;
  const node = answeredBy(operation);
  const full =
    `${callText(operation)}: ${endText(operation)}, ` +
    `process ${invoke.process}${node === undefined ? '' : ` at ${node}`}, ` +
    `#${invoke.index}${completion === undefined ? '' : ` to #${completion.index}`}`;
  return html`<g class="operation ${outcome}${atFault && ' at-fault'}${operation === story.culprit && ' culprit'}"
    id="${prefix}${id}" data-y="${round(y1)}" role="img" tabindex="-1"><title>${printable(full)}</title>
    <rect x="${left}" y="${top}" width="${boxWidth}" height="${round(bottom - top)}"/><path d="${outline}"/>
    ${lines('index', [text.name], top)}${lines('call', text.call, top + BOX_LINE)}
    ${y2 - y1 > TALL && lines('call', text.call, resultY - text.call.length * BOX_LINE)}
    ${(ends || atFault) && lines('outcome', text.result, resultY)}</g>`;
}
