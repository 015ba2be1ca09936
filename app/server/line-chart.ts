import { html, type Markup, type Part } from '../report/html/escape.js';

/** A line over runs or seconds. */
export interface LineChart {
  /** What is drawn, for people who cannot see it. */
  readonly title: string;
  readonly show: (value: number) => string;
  /** Null: nothing was measured there, which leaves a gap. */
  readonly values: readonly (number | null)[];
  /** What each position is, for the title of its point. */
  readonly positions?: readonly string[];
}

const WIDTH = 320;
const HEIGHT = 110;
/** Room around the line, so that its points are whole. */
const MARGIN = 5;
/** Beyond so many positions points would touch. */
const MOST_POINTS = 90;

/** A small chart from zero up, as inline SVG without styles of its own. One value alone is written down. */
export function lineChart({ title, show, values, positions = [] }: LineChart): Markup {
  const known = values.filter((value) => value !== null);
  const last = known.at(-1);
  if (last === undefined) return html`<p class="meta">Nothing was measured.</p>`;
  if (known.length === 1) return html`<p><b>${show(last)}</b></p>`;
  const [least, most] = [known.reduce((a, b) => Math.min(a, b)), known.reduce((a, b) => Math.max(a, b))];
  const x = (i: number): string => (MARGIN + (i / (values.length - 1)) * (WIDTH - 2 * MARGIN)).toFixed(1);
  const y = (value: number): string => (HEIGHT - MARGIN - (value / (most || 1)) * (HEIGHT - 2 * MARGIN)).toFixed(1);
  const line = values
    .map((value, i) => (value === null ? '' : `${(values[i - 1] ?? null) === null ? 'M' : 'L'}${x(i)} ${y(value)}`))
    .join('');
  const point = (value: number | null, i: number): Part =>
    value !== null &&
    html`<circle cx="${x(i)}" cy="${y(value)}" r="2">
      <title>${positions[i] !== undefined && `${positions[i]}: `}${show(value)}</title></circle>`;
  return html`<figure class="chart-small"><svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img"
    aria-label="${title}: from ${show(least)} to ${show(most)}, last ${show(last)}">
    <path class="axis" d="M0 ${y(most)}H${WIDTH}M0 ${y(0)}H${WIDTH}"/><path class="line" d="${line}"/>
    ${values.length <= MOST_POINTS && values.map(point)}</svg>
    <figcaption>last <b>${show(last)}</b>, most ${show(most)}</figcaption></figure>`;
}
