import { required } from '../dom.js';

const ITEM = '.arrow,.operation';
/** Pixels kept free around the selected item. */
const MARGIN = 30;

/**
 * The diagram of one finding. It has several views (folded for each screen width, and unfolded), of which one is
 * visible. An item, which is an operation or a message, has the same name in all of them.
 */
export class Diagram {
  readonly #section: HTMLElement;
  readonly #frame: HTMLElement;
  readonly #unfold: HTMLInputElement;
  #selectedName = '';

  constructor(section: HTMLElement) {
    const frame = required(section.querySelector<HTMLElement>('.picture'), 'diagram');
    this.#section = section;
    this.#frame = frame;
    this.#unfold = required(section.querySelector('input'), 'switch');
    this.#unfold.addEventListener('change', () => this.#setUnfolded(this.#unfold.checked));
    section.addEventListener('pointerover', ({ target }) => this.#highlight(this.#itemAt(target)));
    frame.addEventListener('focusin', ({ target }) => this.#select(this.#itemAt(target)));
    frame.addEventListener('click', ({ target }) => this.#click(target));
    frame.addEventListener('keydown', (event) => this.#step(event));
    frame.addEventListener('scroll', () => updateHeads(frame, this.#view));
    let width = innerWidth;
    addEventListener('resize', () => {
      // Phones change the height while the page is scrolled, which must not move the diagram.
      if (innerWidth === width) updateHeads(frame, this.#view);
      else this.showSelection();
      width = innerWidth;
    });
  }

  /** Scrolls the frame so that it ends with the selected item, below what led up to it. */
  showSelection(): void {
    this.#highlight(null);
    const { bottom, left } = (this.#selected ?? this.#view).getBoundingClientRect();
    const frame = this.#frame.getBoundingClientRect();
    this.#frame.scrollBy(left - frame.left - 6, bottom - frame.top - this.#frame.clientHeight + MARGIN);
    updateHeads(this.#frame, this.#view);
  }

  /** Selects and focuses an item of any view, and unfolds the diagram if it is hidden. */
  goTo(item: Element): void {
    this.#select(item);
    this.#setUnfolded(this.#unfold.checked || this.#find(item.id) === null);
    this.#selected?.focus({ preventScroll: true });
  }

  get #view(): HTMLElement {
    return [...this.#frame.querySelectorAll<HTMLElement>('.view')].find((view) => view.offsetWidth > 0) ?? this.#frame;
  }

  /** Until the reader selects something else, the operation at fault. */
  get #selected(): SVGElement | null {
    return this.#find(this.#selectedName) ?? this.#view.querySelector('.culprit');
  }

  /** The item of the visible view for a name, or for its id in any view. */
  #find(id: string): SVGElement | null {
    return this.#view.querySelector(`[id$="-${nameOf(id)}"]`);
  }

  /** The visible items from top to bottom; an operation comes before its request. */
  #items(): readonly SVGElement[] {
    return ['.operation', '.arrow']
      .flatMap((kind) => [...this.#view.querySelectorAll<SVGElement>(kind)])
      .sort((a, b) => Number(a.dataset['y']) - Number(b.dataset['y']));
  }

  /** The item at an event's target. A label or a table row stands for the item that it describes. */
  #itemAt(target: EventTarget | null): SVGElement | null {
    if (!(target instanceof Element)) return null;
    const data = target.closest<SVGElement>('[data-arrows],[data-target]')?.dataset;
    const id = data?.['arrows']?.split(' ')[0] ?? data?.['target'];
    return id === undefined ? target.closest<SVGElement>(ITEM) : this.#find(id);
  }

  #select(item: Element | null): void {
    if (item !== null) this.#selectedName = nameOf(item.id);
    this.#highlight(null);
  }

  #setUnfolded(unfolded: boolean): void {
    this.#unfold.checked = unfolded;
    this.#section.classList.toggle('unfolded', unfolded);
    this.showSelection();
  }

  /** Highlights and describes the hovered item, or else the selected one. */
  #highlight(hovered: Element | null): void {
    const item = hovered ?? this.#selected;
    for (const part of this.#frame.querySelectorAll('.lit')) part.classList.remove('lit');
    const parts = item === null ? [] : [item, ...this.#view.querySelectorAll(`[data-arrows~="${nameOf(item.id)}"]`)];
    for (const part of parts) part.classList.add('lit');
    required(this.#section.querySelector('.said'), 'description').textContent =
      item?.querySelector('title')?.textContent ?? '';
  }

  #click(target: EventTarget | null): void {
    if (target instanceof Element && target.matches('.of-fold') && !this.#unfold.checked) {
      this.#select(
        this.#items().find(({ dataset }) => Number(dataset['y']) > Number(target.getAttribute('y'))) ?? null,
      );
      this.#setUnfolded(true);
    } else this.#itemAt(target)?.focus({ preventScroll: true });
  }

  #step(event: KeyboardEvent): void {
    const items = this.#items();
    const selected = this.#selected;
    const at = items.findIndex((item) => item === selected);
    const last = items.length - 1;
    const to = { Home: 0, End: last, ArrowUp: Math.max(0, at - 1), ArrowDown: Math.min(last, at + 1) }[event.key];
    if (to === undefined || event.ctrlKey || event.altKey || event.metaKey) return;
    event.preventDefault();
    items[to]?.focus({ preventScroll: true });
    items[to]?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
  }
}

/** Labels each node's column with its state at the top of the visible part and, if it differs, at the bottom. */
function updateHeads(frame: HTMLElement, view: Element): void {
  const [head, drawing] = view.querySelectorAll('svg');
  if (head === undefined || drawing === undefined) return;
  const { top, height } = drawing.getBoundingClientRect();
  const edges = [Math.max(0, head.getBoundingClientRect().bottom), frame.getBoundingClientRect().bottom];
  const heights = edges.map((edge) => ((edge - top) * drawing.viewBox.baseVal.height) / height);
  for (const column of head.querySelectorAll<SVGElement>('[data-states]')) {
    const states = JSON.parse(column.dataset['states'] ?? '[]') as readonly (readonly [y: number, state: string])[];
    const [first = '', last = ''] = heights.map((y) => (states.findLast(([from]) => from <= y) ?? states[0])?.[1]);
    const lines = [first, last === first ? '' : `↓${last}`];
    column.querySelectorAll('.state').forEach((line, i) => {
      line.textContent = lines[i] ?? '';
      line.classList.toggle('leads', last === 'leader' && (i === 1 || first === last));
    });
  }
}

/** `d0-wide-m12` is named `m12`. */
function nameOf(id: string): string {
  return id.slice(id.lastIndexOf('-') + 1);
}
