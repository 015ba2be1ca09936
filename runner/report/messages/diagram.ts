import { printable } from '../../shared/text.js';
import { html, type Markup } from '../html/escape.js';
import { drawArrows, drawLabels } from './draw-arrows.js';
import { drawAxis, drawFaults, drawLanes, round } from './draw-lanes.js';
import { drawOperations } from './draw-operations.js';
import { labelsOf } from './labels.js';
import { msText, type Scene } from './scene.js';

/** With more arrows than this, those unrelated to the finding are dimmed. */
const CROWDED = 80;

/** The fill patterns that all diagrams of a page share. */
export const PATTERNS = html`<svg class="fl-messages patterns" width="0" height="0" aria-hidden="true">
  <pattern id="fl-paused" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
    <path class="hatch" d="M1 0V6"/></pattern>
  <pattern id="fl-cut" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(-45)">
    <path class="cut-hatch" d="M1 0V7"/></pattern></svg>`;

/**
 * Draws a space-time diagram (Lamport, CACM 21(7), 1978) with time running down. The ids of its operations and
 * messages start with `prefix`.
 */
export function drawScene(scene: Scene, prefix: string): Markup {
  const { width, story } = scene;
  const { window } = story;
  const height = round(scene.height);
  const about =
    `Messages between ${story.lanes.map(({ label }) => label).join(', ')} from ${msText(window.fromNs, window)} to ` +
    `${msText(window.toNs, window)} ms`;
  return html`<svg class="fl-messages drawing${story.messages.length > CROWDED && ' crowded'}"
    width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="group" aria-label="${printable(about)}">
    <g aria-hidden="true">${drawAxis(scene)}${drawLanes(scene)}${drawFaults(scene)}</g>
    ${drawArrows(scene, prefix)}${drawOperations(scene, prefix)}${drawLabels(labelsOf(scene), scene)}</svg>`;
}
