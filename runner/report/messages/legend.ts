import { html, Markup } from '../html/escape.js';

const box = (kind: string): string =>
  `<g class="operation ${kind}"><rect x="2" y="2" width="30" height="14"/><path d="M2 2h30v14h-30z"/></g>`;

/** The meaning of each symbol, with a sample in a box of 34 by 18 pixels. */
const SAMPLES = {
  'the operation at fault': box('at-fault culprit'),
  'another operation of the finding': box('at-fault'),
  'any other operation (dashed: failed, dotted: unknown)': box('ok'),
  'a message that may have carried an operation of the finding':
    '<g class="arrow carries"><path class="line" d="M2 5L25 12"/><path class="tip" d="M32 14L24 16L26 9z"/></g>',
  'another message':
    '<g class="arrow"><path class="line" d="M2 5L25 12"/><path class="tip" d="M32 14L24 16L26 9z"/></g>',
  'a message that never arrived, and why':
    '<g class="arrow lost"><path class="line" d="M2 5L24 11"/><path class="cross" d="M20 7l9 9m0 -9l-9 9"/></g>',
  leader: '<path class="life leader" d="M17 1V17"/>',
  'old leader: another node was elected since': '<path class="life leader old" d="M17 1V17"/>',
  candidate: '<rect class="life candidate" x="13" y="1" width="8" height="16"/>',
  'any other role': '<path class="life" d="M17 1V17"/>',
  paused: '<rect class="life paused" x="11" y="1" width="12" height="16"/>',
  stopped: '<path class="stop" d="M8 2h18"/><path class="life stopped" d="M17 2V18"/>',
  'cut off from the majority':
    '<rect class="cut-off" x="2" y="1" width="30" height="16"/><path class="life" d="M17 1V17"/>',
  'cut off from some nodes, or otherwise disturbed':
    '<rect class="partly-cut" x="2" y="1" width="30" height="16"/><path class="life" d="M17 1V17"/>',
  'a note from the node': '<circle class="point" cx="17" cy="9" r="2.6"/>',
  'folded time': '<path class="break" d="M2 9l6 -5l6 5l6 -5l6 5l6 -5"/>',
};

/** The legend of the diagram. */
export function legend(): Markup {
  const item = ([meaning, sample]: [string, string]): Markup => html`<li>
    <svg class="fl-messages" width="34" height="18" viewBox="0 0 34 18" aria-hidden="true">${new Markup(sample)}</svg>
    ${meaning}</li>`;
  return html`<ul class="key-of" aria-label="Legend">${Object.entries(SAMPLES).map(item)}</ul>`;
}
