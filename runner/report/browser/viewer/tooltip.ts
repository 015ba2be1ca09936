import { byId } from '../dom.js';
import type { View } from './view.js';

/** Shows a text beside the pointer, within the charts and the window. */
export function showTip(text: string | undefined, { clientX, clientY }: MouseEvent): void {
  const tip = byId('tip');
  tip.hidden = text === undefined;
  if (text === undefined) return;
  tip.textContent = text;
  const stage = byId('stage').getBoundingClientRect();
  const fitsBelow = clientY + 20 + tip.offsetHeight < Math.min(stage.bottom, innerHeight);
  tip.style.left = `${Math.max(0, Math.min(clientX - stage.left + 14, stage.width - tip.offsetWidth - 6))}px`;
  tip.style.top = `${Math.max(0, clientY - stage.top + (fitsBelow ? 18 : -10 - tip.offsetHeight))}px`;
}

export function hideTip(): void {
  byId('tip').hidden = true;
}

/** Hides the tooltip whenever the content under the pointer moves. */
export function hideTipOnMove(view: View): void {
  const state = (): readonly unknown[] => [view.from, view.to, view.axis, view.arrangement, view.finding];
  let before = state();
  view.onChange(() => {
    const now = state();
    if (now.some((part, n) => part !== before[n])) hideTip();
    before = now;
  });
  for (const type of ['scroll', 'resize', 'keydown']) window.addEventListener(type, hideTip);
}
