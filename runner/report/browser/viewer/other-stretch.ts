import { byId } from '../dom.js';
import { stretchAround } from './stretches.js';
import type { View } from './view.js';

/** Offers to load the visible range if the page lacks some of it. Only the results browser can do that. */
export function offerOtherStretch(view: View): void {
  const isServed = document.getElementById('site') !== null;
  if (view.run.abridged === undefined || !isServed) return;
  const link = byId('load-stretch');
  view.onChange(() => {
    link.hidden = !view.zoomed || stretchAround(view) !== undefined;
    link.setAttribute('href', `?at=${(view.from / 1e6).toFixed(6)}-${(view.to / 1e6).toFixed(6)}`);
  });
}
