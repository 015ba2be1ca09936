import { showCount } from '../../../shared/text.js';
import { entryOf, eventsOf, visibleEvents, type Entry, type Events, type Shown } from './events.js';
import { firstFrom, seconds } from './load.js';
import type { View } from './view.js';
import { byId, classes, element } from '../dom.js';

/** The height of a line, and of the tallest element that every browser can scroll, in pixels. */
const LINE = 21;
const TALLEST = 8_000_000;
/** How many lines are shown above the one that the list is brought to. */
const LINES_ABOVE = 2;

const NONE_IN_RANGE = 'No events in this range match. Choose "Whole run" to search all of them.';

/**
 * Lists the events in the visible time range. It renders only the lines on screen, so it can scroll through half a
 * million events.
 */
export class EventList {
  readonly #view: View;
  readonly #box = byId('events');
  readonly #space = byId('events-space');
  #events: Events | undefined;
  #visible: Int32Array = new Int32Array();
  /** The rendered lines, keyed by content and position. */
  #lines: ReadonlyMap<string, HTMLElement> = new Map();
  /** The range and the filters, and everything that produced `#visible`. */
  #query = '';
  #made = '';
  /** The operation that was last scrolled to. */
  #followed = -1;
  /** The focus that was last scrolled to. */
  #focused: View['focus'];

  constructor(view: View) {
    this.#view = view;
    this.#box.addEventListener('scroll', () => this.#drawLines());
    this.#space.addEventListener('click', (event) => this.#click(event));
    this.#space.addEventListener('pointerover', (event) => this.#point(this.#entryAt(event)?.time));
    this.#space.addEventListener('pointerleave', () => this.#point(undefined));
    for (const id of ['show-operations', 'show-faults', 'show-logs'])
      byId(id).addEventListener('change', () => view.changed());
    new ResizeObserver(() => this.#drawLines()).observe(this.#box);
  }

  /** Updates the list to match the view. */
  update(): void {
    const view = this.#view;
    this.#events ??= eventsOf(view.run);
    const shown = {
      operations: isChecked('show-operations'),
      faults: isChecked('show-faults'),
      logs: isChecked('show-logs'),
    };
    const named = shown.operations ? [] : [view.selected, view.finding?.number];
    const query = JSON.stringify([view.from, view.to, view.filter, shown]);
    const made = JSON.stringify([query, named]);
    if (made !== this.#made) this.#list(this.#events, shown, made);
    const isNewQuery = query !== this.#query;
    this.#query = query;
    if (isNewQuery || view.focus !== this.#focused) this.#scrollToFocus(this.#events);
    if (isNewQuery || view.selected !== this.#followed) this.#follow(this.#events);
    this.#drawLines();
  }

  #list(events: Events, shown: Shown, made: string): void {
    this.#made = made;
    this.#visible = visibleEvents(events, this.#view, shown);
    this.#space.style.height = `${Math.min(TALLEST, this.#visible.length * LINE)}px`;
    byId('events-count').textContent = `${showCount(this.#visible.length)} in the visible range`;
  }

  /** If the focus is outside the visible range, the list starts from its top. */
  #scrollToFocus(events: Events): void {
    const { focus, from, to } = this.#view;
    this.#focused = focus;
    const isVisible = focus !== undefined && from <= focus.time && focus.time <= to;
    this.#box.scrollTop = isVisible ? this.#topOf(this.#firstLineFrom(events, focus.time) - LINES_ABOVE) : 0;
  }

  /** Scrolls to the invocation of the selected operation, unless it is already visible. */
  #follow(events: Events): void {
    const { run, selected } = this.#view;
    this.#followed = selected;
    if (selected < 0) return;
    const line = this.#lineOf(events, run.start[selected] ?? 0, selected);
    const top = this.#topOf(line);
    const { scrollTop, clientHeight } = this.#box;
    if (top < scrollTop || top > scrollTop + clientHeight - LINE) this.#box.scrollTop = top - clientHeight / 3;
  }

  #firstLineFrom(events: Events, time: number): number {
    const times = Float64Array.from(this.#visible, (n) => events.time[n] ?? 0);
    return firstFrom(times, time);
  }

  #lineOf(events: Events, time: number, operation: number): number {
    const first = this.#firstLineFrom(events, time);
    for (let line = first; line < this.#visible.length; line++)
      if (events.of[this.#visible[line] ?? 0] === operation && events.kind[this.#visible[line] ?? 0] === 0) return line;
    return first;
  }

  /** The top of a line. If the list would be taller than browsers allow, positions are scaled down. */
  #topOf(line: number): number {
    const all = this.#visible.length * LINE;
    return all <= TALLEST ? line * LINE : (line / this.#visible.length) * TALLEST;
  }

  #drawLines(): void {
    const events = this.#events;
    if (events === undefined) return;
    const { scrollTop, clientHeight } = this.#box;
    const all = this.#visible.length * LINE;
    const first = Math.max(
      0,
      Math.floor(all <= TALLEST ? scrollTop / LINE : (scrollTop / TALLEST) * this.#visible.length) - 2,
    );
    const before = this.#lines;
    this.#lines = new Map(
      Array.from(this.#visible.subarray(first, first + Math.ceil(clientHeight / LINE) + 4), (n, at) => {
        const top = this.#topOf(first) + at * LINE;
        const key = `${n} ${top} ${this.#view.selected}`;
        return [key, before.get(key) ?? this.#line(events, n, top)];
      }),
    );
    this.#place();
  }

  /**
   * Inserts the lines into the page. Existing lines stay in place, because a click is lost if its target is removed
   * while the button is down.
   */
  #place(): void {
    const lines = new Set<Node>(this.#lines.values());
    if (lines.size === 0) return this.#space.replaceChildren(this.#view.zoomed ? NONE_IN_RANGE : 'No events match.');
    for (const node of [...this.#space.childNodes]) if (!lines.has(node)) node.remove();
    let next = this.#space.firstChild;
    for (const line of lines) {
      if (line === next) next = next.nextSibling;
      else this.#space.insertBefore(line, next);
    }
  }

  #line(events: Events, n: number, top: number): HTMLElement {
    const { run, selected } = this.#view;
    const { time, source, words, look, operation } = entryOf(run, events, n);
    const atFault = operation !== undefined && run.atFault[operation] === 1;
    const kind = classes(`event ${look}`, { 'at-fault': atFault, chosen: operation === selected });
    const cells = [(time / 1e6).toFixed(4), source, words].map((text) => element('span', { title: text }, text));
    const line = element('div', { class: kind, 'data-event': n, 'data-operation': operation }, ...cells);
    line.style.top = `${top}px`;
    return line;
  }

  /** Selects the line's operation, or else shows the line in full. The list stays where it is. */
  #click(event: Event): void {
    const entry = this.#entryAt(event);
    if (entry === undefined) return;
    const { time, source, words, operation = -1 } = entry;
    this.#view.focusOn(time);
    this.#focused = this.#view.focus;
    this.#followed = operation;
    this.#view.select(operation, operation < 0 ? `${seconds(time)} · ${source} · ${words}` : '');
  }

  /** Marks the time of the line under the pointer in the lanes. */
  #point(time: number | undefined): void {
    this.#view.cursor = time;
    this.#view.changed();
  }

  #entryAt({ target }: Event): Entry | undefined {
    const line = target instanceof Element ? target.closest<HTMLElement>('[data-event]') : null;
    if (line === null || this.#events === undefined) return undefined;
    return entryOf(this.#view.run, this.#events, Number(line.dataset['event']));
  }
}

function isChecked(id: string): boolean {
  const box = byId(id);
  return box instanceof HTMLInputElement && box.checked;
}
