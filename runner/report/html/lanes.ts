import { html, type Markup, type Part } from './escape.js';

/** A stretch of a track, in fractions of its width. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
}

/**
 * One row of a picture: a label, and shapes on a track. Labels are HTML and shapes are placed in percent, so the
 * picture fits every width without a script and its text keeps its size. Screen readers get only the label.
 */
export function lane(kind: string, label: Part, ...shapes: readonly Part[]): Markup {
  return html`<li class="lane ${kind}"><div class="label">${label}</div>${track(shapes)}</li>`;
}

/** A row of captions below the tracks. */
export function axis(...captions: readonly Part[]): Markup {
  return html`<div class="lane axis">${track(captions)}</div>`;
}

/** A bar in the middle of a track. */
export function bar(kind: string, { from, to }: Stretch): Markup {
  return html`<rect class="${kind}" x="${percent(from)}" width="${percent(to - from)}" y="20%" height="60%" rx="3"/>`;
}

/** Columns side by side across a track. Their heights are in percent. */
export function columns(kind: string, heights: readonly number[]): Markup {
  const steps = heights.map((height) => `V${100 - height}h1`).join('');
  return html`<svg y="10%" height="80%" viewBox="0 0 ${heights.length} 100" preserveAspectRatio="none">
    <path class="${kind}" d="M0 100${steps}V100z"/></svg>`;
}

/** A background as high as the track. */
export function band(kind: string, { from, to }: Stretch): Markup {
  return html`<rect class="${kind}" x="${percent(from)}" width="${percent(to - from)}" height="100%"/>`;
}

/** Text on a track, centered on `at` except at the track's ends. */
export function caption(kind: string, at: number, text: string): Markup {
  return html`<text class="${kind}" x="${percent(at)}" y="50%" text-anchor="${anchorAt(at)}">${text}</text>`;
}

function anchorAt(at: number): string {
  if (at === 0) return 'start';
  return at === 1 ? 'end' : 'middle';
}

/** Shapes, and the text that lies on them. */
export function track(shapes: Part, content?: Markup): Markup {
  return html`<div class="track"><svg aria-hidden="true">${shapes}</svg>${content}</div>`;
}

export function middle({ from, to }: Stretch): number {
  return (from + to) / 2;
}

export function percent(fraction: number): string {
  return `${(fraction * 100).toFixed(2)}%`;
}
