import type { ClockLine } from '../viewer/format.js';
import { html, type Markup } from './escape.js';

/** The key of the clocks' chart: colors in order, then dashes, as the viewer draws them. */
export function clockOrder(clocks: readonly ClockLine[]): Markup {
  return html`${clocks.map(({ node }, n) => html`<span><i class="line s${n % 5}${['', ' dashed', ' dotted'][Math.floor(n / 5) % 3] ?? ''}"></i>${node}</span>`)}`;
}
