import { byId } from '../dom.js';
import { NO_FILTER, type Filter } from './filter.js';
import { describe, textOf } from './load.js';
import { GROUPINGS } from './rows.js';
import type { View } from './view.js';

/** The fields of the filter by the id of their element. */
const FIELDS: Readonly<Record<keyof Filter, string>> = {
  f: 'filter-f',
  outcome: 'filter-outcome',
  key: 'filter-key',
  process: 'filter-process',
  words: 'filter-words',
};

/** Fields, buttons, keys and the jumps from findings. */
export function connectControls(view: View): void {
  for (const id of Object.values(FIELDS)) byId(id).addEventListener('input', () => view.setFilter(readFilter()));
  byId('group-by').addEventListener('input', () =>
    view.setGrouping(GROUPINGS.find((name) => name === valueOf('group-by')) ?? 'client'),
  );
  byId('zoom-in').addEventListener('click', () => view.zoom(0.5));
  byId('zoom-out').addEventListener('click', () => view.zoom(2));
  byId('zoom-all').addEventListener('click', () => view.show(0, view.run.end));
  for (const button of document.querySelectorAll<HTMLElement>('.jump'))
    button.addEventListener('click', () => jumpTo(view, Number(button.dataset['anomaly'])));
  byId('timeline-canvas').addEventListener('keydown', (event) => {
    const act = event.ctrlKey || event.metaKey || event.altKey ? undefined : KEYS[event.key];
    if (act === undefined) return;
    event.preventDefault();
    act(view);
  });
}

const KEYS: Readonly<Record<string, (view: View) => void>> = {
  ArrowLeft: (view) => view.move(-0.2),
  ArrowRight: (view) => view.move(0.2),
  '+': (view) => view.zoom(0.5),
  '=': (view) => view.zoom(0.5),
  '-': (view) => view.zoom(2),
  '0': (view) => view.show(0, view.run.end),
  Home: (view) => view.show(0, view.to - view.from),
  End: (view) => view.show(view.run.end - (view.to - view.from), view.run.end),
  n: (view) => view.step(1),
  p: (view) => view.step(-1),
  a: (view) => jumpTo(view, (view.anomaly + 1) % Math.max(1, view.run.anomalies.length)),
  Escape: (view) => {
    view.anomaly = -1;
    view.select(-1);
  },
};

/** Shows a finding's operations among those of their key. */
function jumpTo(view: View, number: number): void {
  if ((view.run.anomalies[number]?.length ?? 0) === 0) return;
  const keys = new Set((view.run.anomalies[number] ?? []).map((i) => textOf(view.run, view.run.key[i])));
  const filter = { ...NO_FILTER, key: keys.size === 1 ? ([...keys][0] ?? '') : '' };
  writeFilter(filter);
  view.setFilter(filter);
  view.showAnomaly(number);
  byId('timeline').scrollIntoView();
  byId('timeline-canvas').focus({ preventScroll: true });
}

/** Tells what is chosen and how much matches. */
export function tellState(view: View): void {
  const { run, selected, anomaly, matched, arrangement, note } = view;
  const finding =
    anomaly >= 0 && run.anomalies[anomaly]?.includes(selected) === true
      ? `Finding ${anomaly + 1}, given away by: `
      : '';
  setText('said', selected >= 0 ? `${finding}${inTwoLines(describe(run, selected))}` : note);
  const rows =
    arrangement.more === 0 ? '' : `; ${arrangement.more} more rows are not drawn: filter for what you look for`;
  const total = `${run.total.toLocaleString('en')} operations`;
  const count = matched === run.total ? total : `${matched.toLocaleString('en')} of ${total} match`;
  setText('matched', count + rows + (view.filter.words === '' ? '' : '; logs are searched too, in the list below'));
}

/** What was asked and what became of it; then who, where and when. */
function inTwoLines(words: string): string {
  const [call = '', outcome = '', ...rest] = words.split('\n');
  return `${call}: ${outcome}\n${rest.join(' · ')}`;
}

/** The filter as it stands in its fields. */
export function readFilter(): Filter {
  return {
    f: valueOf(FIELDS.f),
    outcome: valueOf(FIELDS.outcome),
    key: valueOf(FIELDS.key).trim(),
    process: valueOf(FIELDS.process).trim(),
    words: valueOf(FIELDS.words).trim(),
  };
}

/** Puts a filter into its fields. */
export function writeFilter(filter: Filter): void {
  for (const [name, id] of Object.entries(FIELDS)) setValue(id, filter[name as keyof Filter]);
}

function valueOf(id: string): string {
  const field = byId(id);
  return field instanceof HTMLInputElement || field instanceof HTMLSelectElement ? field.value : '';
}

/** Sets the value of a field; its listeners are not told. */
export function setValue(id: string, value: string): void {
  const field = byId(id);
  if (field instanceof HTMLInputElement || field instanceof HTMLSelectElement) field.value = value;
}

/** Only if it changes: readers of the screen are told of every change. */
function setText(id: string, text: string): void {
  const element = byId(id);
  if (element.textContent !== text) element.textContent = text;
}
