// The script of messages.html. It highlights and describes the item (an arrow or an operation) that is hovered or
// focused, and lets the arrow keys walk through the messages.
import { byId } from './dom.js';

const ITEM = '.arrow,.operation';
const description = byId('said');
const prompt = description.textContent;
let highlighted: readonly Element[] = [];

document.addEventListener('pointerover', ({ target }) => highlight(itemAt(target)));
document.addEventListener('focusin', () => highlight(null));
document.addEventListener('focusout', () => setTimeout(() => highlight(null)));
for (const picture of document.querySelectorAll<HTMLElement>('.picture')) {
  picture.addEventListener('click', ({ target }) => itemAt(target)?.focus({ preventScroll: true }));
  picture.addEventListener('keydown', (event) => walk(picture, event));
}
addEventListener('hashchange', revealLinkedItem);
revealLinkedItem();

/** Highlights the hovered item, or else the focused one. */
function highlight(hovered: Element | null): void {
  const item = hovered ?? document.activeElement?.closest(ITEM);
  for (const part of highlighted) part.classList.remove('lit');
  highlighted = item ? [item, ...labelsOf(item)] : [];
  for (const part of highlighted) part.classList.add('lit');
  description.textContent = item ? (item.querySelector('title')?.textContent ?? '') : prompt;
}

function labelsOf(item: Element): Iterable<Element> {
  const id = item.id.slice(idPrefixAt(item).length);
  return item.closest('.picture')?.querySelectorAll(`[data-arrows~="${id}"]`) ?? [];
}

/** The item at an event's target. A label or a table row stands for the item that it describes. */
function itemAt(target: EventTarget | null): HTMLElement | SVGElement | null {
  if (!(target instanceof Element)) return null;
  const arrow = target.closest<SVGElement>('[data-arrows]')?.dataset['arrows']?.split(' ')[0];
  if (arrow !== undefined) return document.getElementById(idPrefixAt(target) + arrow);
  const id = target.closest<HTMLElement>('[data-target]')?.dataset['target'];
  return id === undefined ? target.closest<SVGElement>(ITEM) : document.getElementById(id);
}

function idPrefixAt(part: Element): string {
  return part.closest<HTMLElement>('.picture')?.dataset['prefix'] ?? '';
}

function walk(picture: HTMLElement, event: KeyboardEvent): void {
  const numberOf = (arrow: Element): number => Number(arrow.id.replace(/^.*m/, ''));
  const arrows = [...picture.querySelectorAll<SVGElement>('.arrow')].sort((a, b) => numberOf(a) - numberOf(b));
  const at = arrows.findIndex((arrow) => arrow === document.activeElement);
  const last = arrows.length - 1;
  const to = { Home: 0, End: last, ArrowUp: Math.max(0, at - 1), ArrowDown: Math.min(last, at + 1) }[event.key];
  if (to === undefined || event.ctrlKey || event.altKey || event.metaKey) return;
  event.preventDefault();
  reveal(arrows[to], 'nearest');
}

function revealLinkedItem(): void {
  const linked = document.getElementById(location.hash.slice(1));
  if (linked?.matches(ITEM)) reveal(linked, 'center');
}

function reveal(item: HTMLElement | SVGElement | undefined, block: ScrollLogicalPosition): void {
  item?.focus({ preventScroll: true });
  item?.scrollIntoView({ block, inline: 'nearest' });
}
