import { byId } from '../dom.js';
import type { View } from './view.js';

/** Shows a text beside the pointer, within the window. */
export function showTip(text: string | undefined, { clientX, clientY }: MouseEvent): void {
  const tip = byId('tip');
  tip.hidden = text === undefined;
  if (text === undefined) return;
  tip.textContent = text;
  const fitsBelow = clientY + 20 + tip.offsetHeight < innerHeight;
  const right = document.documentElement.clientWidth - tip.offsetWidth - 6;
  tip.style.left = `${Math.max(0, Math.min(clientX + 14, right))}px`;
  tip.style.top = `${Math.max(0, clientY + (fitsBelow ? 18 : -10 - tip.offsetHeight))}px`;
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
