import { plural, showCount } from '../../../shared/text.js';
import { byId } from '../dom.js';
import { NO_FILTER, type Filter } from './filter.js';
import { roleChanges } from './happenings.js';
import { describe, seconds, textOf, type TimelineFinding } from './load.js';
import { GROUPINGS } from './rows.js';
import type { View } from './view.js';

/** The element id of each filter field. */
const FIELDS: Readonly<Record<keyof Filter, string>> = {
  f: 'filter-f',
  outcome: 'filter-outcome',
  key: 'filter-key',
  process: 'filter-process',
  words: 'filter-words',
};

/** Connects the filter fields, the buttons, the keyboard shortcuts and the links from findings. */
export function connectControls(view: View): void {
  for (const id of Object.values(FIELDS)) byId(id).addEventListener('input', () => view.setFilter(readFilter()));
  byId('group-by').addEventListener('input', () =>
    view.setGrouping(GROUPINGS.find((name) => name === valueOf('group-by')) ?? 'client'),
  );
  byId('zoom-in').addEventListener('click', () => view.zoom(0.5));
  byId('zoom-out').addEventListener('click', () => view.zoom(2));
  byId('zoom-all').addEventListener('click', () => showWholeRun(view));
  byId('charts-all').addEventListener('click', () => showWholeRun(view));
  document.getElementById('show-incident')?.addEventListener('click', () => jumpToIncident(view));
  for (const button of document.querySelectorAll<HTMLElement>('.jump'))
    button.addEventListener('click', () =>
      jumpTo(
        view,
        view.run.findings.find(({ anomaly }) => anomaly === Number(button.dataset['anomaly'])),
      ),
    );
  document.getElementById('next-finding')?.addEventListener('click', () => stepFinding(view, 1));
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
  '0': (view) => showWholeRun(view),
  Home: (view) => view.move(-Infinity),
  End: (view) => view.move(Infinity),
  n: (view) => view.step(1),
  p: (view) => view.step(-1),
  r: (view) => stepRole(view, 1),
  R: (view) => stepRole(view, -1),
  a: (view) => stepFinding(view, 1),
  A: (view) => stepFinding(view, -1),
  f: (view) => view.toggleFolds(),
  Escape: (view) => {
    view.leaveFinding();
    view.select(-1);
  },
};

function showWholeRun(view: View): void {
  view.leaveFinding();
  view.show(0, view.run.end);
}

/** Goes to the next or the previous finding, and wraps around at the ends. */
function stepFinding(view: View, direction: 1 | -1): void {
  const { findings } = view.run;
  const next = view.finding === undefined ? Math.min(0, direction) : view.finding.number - 1 + direction;
  jumpTo(view, findings.at(next % findings.length));
}

/** Brings the log to the next or the previous change of a node's role, and says what changed. */
function stepRole(view: View, direction: 1 | -1): void {
  const { tracks, end } = view.run;
  const now = view.focus?.time ?? view.from;
  const changes = tracks
    .flatMap((track) => (track.group === 'role' ? roleChanges(track, end) : []))
    .sort((a, b) => (a.time - b.time) * direction);
  const next = changes.find(({ time }) => (time - now) * direction > 0);
  if (next === undefined) return;
  const told = changes.filter(({ time }) => time === next.time).map(({ source, words }) => `${source} · ${words}`);
  view.revealTime(next.time);
  view.focusOn(next.time);
  view.select(-1, [seconds(next.time), ...told].join(' · '));
}

/** Scrolls past the notes under the heading, so that the lanes and the log fit on the screen. */
export function scrollToTimeline(): void {
  byId('timeline-controls').scrollIntoView();
}

/** Shows a finding's operations among those of their key. The finding in the headline is shown as the incident. */
function jumpTo(view: View, finding: TimelineFinding | undefined): void {
  if (finding === undefined) return;
  if (finding.anomaly === view.run.incident?.anomaly) return jumpToIncident(view);
  const keys = new Set(finding.operations.map((i) => textOf(view.run, view.run.key[i])));
  const filter = { ...NO_FILTER, key: keys.size === 1 ? ([...keys][0] ?? '') : '' };
  writeFilter(filter);
  view.setFilter(filter);
  view.showFinding(finding);
  enterTimeline();
}

function jumpToIncident(view: View): void {
  writeFilter(NO_FILTER);
  view.setFilter(NO_FILTER);
  view.showOpening();
  enterTimeline();
}

function enterTimeline(): void {
  scrollToTimeline();
  byId('stage').scrollTop = 0;
  byId('timeline-canvas').focus({ preventScroll: true });
}

/** Describes the selection and shows how many operations and log lines match the filter. */
export function tellState(view: View): void {
  const { run, selected, finding, arrangement, note, zoomed } = view;
  const heading = finding === undefined ? '' : `Finding ${finding.number} of ${run.findings.length}: ${finding.brief}`;
  setText('said', `${heading}\n${selected >= 0 ? describe(run, selected).replaceAll('\n', ' · ') : note}`.trim());
  const more = arrangement.more === 0 ? '' : `; filter to see ${plural(arrangement.more, 'more row')}`;
  setText('matched', matchWords(view) + more);
  byId('charts-all').hidden = !zoomed;
}

function matchWords({ run, filter, matched, logMatches }: View): string {
  const operations = plural(run.total, 'operation');
  const scope = run.abridged === undefined ? '' : ' in this page';
  const some = `${showCount(matched)} of ${operations}`;
  if (filter.words !== '' && logMatches.length > 0) {
    const lines = logMatches.reduce((sum, match) => sum + match, 0);
    return `${some} and ${showCount(lines)} of ${plural(logMatches.length, 'log line')}${scope} match`;
  }
  return matched === run.total ? operations + scope : `${some}${scope} match`;
}

/** Reads the filter from its fields. */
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

/** Sets the value of a field without notifying its listeners. */
export function setValue(id: string, value: string): void {
  const field = byId(id);
  if (field instanceof HTMLInputElement || field instanceof HTMLSelectElement) field.value = value;
}

/** Skips unchanged text, because screen readers announce every write. */
function setText(id: string, text: string): void {
  const element = byId(id);
  if (element.textContent !== text) element.textContent = text;
}
