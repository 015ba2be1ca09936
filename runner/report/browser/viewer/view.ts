import { fitAll, LINEAR, type Range } from './axis.js';
import type { Track } from './format.js';
import { logMatchesOf, matchesOf, NO_FILTER, type Filter } from './filter.js';
import type { TimelineFinding, Run } from './load.js';
import { arrange, type Arrangement, type Grouping } from './rows.js';
import { stretchAround } from './stretches.js';

/** The shortest time range that can be shown, in microseconds. */
const SHORTEST = 20;
/** Zooming out unfolds the axis once a fold would take less than this share of the width. */
const THINNEST_FOLD = 0.005;

/** The view state, shared by all charts and lists on the page. */
export class View {
  readonly run: Run;
  from = 0;
  to: number;
  /** The selected operation, or -1. */
  selected = -1;
  /** The description of the clicked item, if it is not an operation. */
  note = '';
  /** The finding whose proof is shown. */
  finding: TimelineFinding | undefined;
  axis = LINEAR;
  /** The range that is being selected by dragging. */
  brush: Range | undefined;
  /** The tracks that are drawn: all except those of faults that do not occur in the visible range. */
  tracks: readonly Track[];
  /** The time under the pointer, in microseconds. Undefined if the pointer is not over a chart. */
  cursor: number | undefined;
  /** The time that the log keeps in view while its range or its filter changes. */
  focus: { readonly time: number } | undefined;
  grouping: Grouping = 'client';
  filter: Filter = NO_FILTER;
  matches: Uint8Array;
  matched: number;
  logMatches: Uint8Array;
  arrangement: Arrangement;
  readonly #listeners: (() => void)[] = [];
  #due = false;
  #tracksHeld = false;

  constructor(run: Run) {
    this.run = run;
    this.to = run.end;
    this.tracks = run.tracks;
    this.matches = matchesOf(run, this.filter);
    this.matched = run.total;
    this.logMatches = logMatchesOf(run, this.filter);
    this.arrangement = arrange(run, this.grouping, this.matches);
  }

  /** Calls back once before the next frame after any change. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Schedules a redraw. */
  changed(): void {
    if (this.#due) return;
    this.#due = true;
    requestAnimationFrame(() => {
      this.#due = false;
      for (const listener of this.#listeners) listener();
    });
  }

  /** Whether only a part of the run is visible. */
  get zoomed(): boolean {
    return this.from > 0 || this.to < this.run.end;
  }

  /** Shows a stretch of time, kept within the run. */
  show(from: number, to: number, axis = LINEAR): void {
    this.axis = axis;
    this.#place(axis.position(from), axis.length({ from, to }));
  }

  /** Shows a stretch of the axis, in its positions. */
  #place(position: number, length: number): void {
    const { axis, run } = this;
    const end = axis.position(run.end);
    const shown = Math.min(end, Math.max(SHORTEST, length));
    const start = Math.max(0, Math.min(end - shown, position));
    this.from = axis.time(start);
    this.to = shown === end ? run.end : axis.time(start + shown);
    this.cursor = undefined;
    this.#chooseTracks();
  }

  /** While tracks are held none appears or disappears, so that the rows stay under a dragging pointer. */
  holdTracks(held: boolean): void {
    this.#tracksHeld = held;
    this.#chooseTracks();
  }

  #chooseTracks(): void {
    const hasSummary = stretchAround(this) === undefined;
    const isDrawn = ({ group, spans, shares }: Track): boolean =>
      group !== 'fault' ||
      (hasSummary && shares !== undefined) ||
      spans.some(([from, to]) => to >= this.from && from <= this.to);
    if (!this.#tracksHeld) this.tracks = this.run.tracks.filter(isDrawn);
    this.changed();
  }

  setBrush(brush: Range | undefined): void {
    this.brush = brush;
    this.changed();
  }

  /**
   * Scales the visible range by `factor`. The time `around` stays in place; it defaults to the selected operation if
   * that is visible, and to the center otherwise.
   */
  zoom(factor: number, around = this.#middle()): void {
    const { axis, from } = this;
    const length = Math.max(SHORTEST, axis.length(this) * factor);
    const share = axis.length({ from, to: around }) / axis.length(this);
    this.#place(axis.position(around) - length * share, length);
    if (factor > 1 && (!this.zoomed || axis.foldLength < length * THINNEST_FOLD)) this.axis = LINEAR;
  }

  /** Pans by a fraction of the visible range. */
  move(share: number): void {
    const length = this.axis.length(this);
    this.#place(this.axis.position(this.from) + length * share, length);
  }

  select(operation: number, note = ''): void {
    this.selected = operation;
    this.note = note;
    this.changed();
  }

  /** Brings the log to a time. */
  focusOn(time: number): void {
    this.focus = { time };
    this.changed();
  }

  /** Pans to an operation if it is out of view. */
  reveal(operation: number): void {
    this.revealTime(this.run.start[operation] ?? 0);
  }

  revealTime(time: number): void {
    const length = this.axis.length(this);
    if (time < this.from || time > this.to) this.#place(this.axis.position(time) - length / 2, length);
  }

  setFilter(filter: Filter): void {
    this.filter = filter;
    this.matches = matchesOf(this.run, filter);
    this.matched = this.matches.reduce((sum, match) => sum + match, 0);
    this.logMatches = logMatchesOf(this.run, filter);
    this.#arrange();
  }

  setGrouping(grouping: Grouping): void {
    this.grouping = grouping;
    this.#arrange();
  }

  /** Shows what the page opens with: the incident and its proof, or else a range. */
  showOpening(): void {
    const { opening, incident, findings } = this.run;
    if (opening !== undefined) this.show(opening.from, opening.to);
    if (incident === undefined) return;
    this.finding = findings.find(({ anomaly }) => anomaly === incident.anomaly);
    this.select(-1);
    this.focusOn(incident.focus);
  }

  /** Shows all operations of a finding, with the time between them folded, and selects the one that reveals it. */
  showFinding(finding: TimelineFinding): void {
    const { from, to, axis } = fitAll(this.#proofOf(finding));
    this.finding = finding;
    this.select(finding.culprit);
    this.show(from, to, axis);
  }

  /** Removes the proof and its folds; the visible range stays. */
  leaveFinding(): void {
    this.finding = undefined;
    this.show(this.from, this.to);
  }

  /** Switches between the folded proof and a linear axis. */
  toggleFolds(): void {
    if (this.axis.folds.length > 0) this.show(this.from, this.to);
    else if (this.finding !== undefined) this.showFinding(this.finding);
  }

  #proofOf({ operations }: TimelineFinding): readonly Range[] {
    return operations.map((i) => ({ from: this.run.start[i] ?? 0, to: this.run.stop[i] ?? 0 }));
  }

  #middle(): number {
    const start = this.run.start[this.selected] ?? -1;
    const stop = this.run.stop[this.selected] ?? -1;
    const isVisible = this.selected >= 0 && stop >= this.from && start <= this.to;
    const range = isVisible ? { from: Math.max(start, this.from), to: Math.min(stop, this.to) } : this;
    return this.axis.time(this.axis.position(range.from) + this.axis.length(range) / 2);
  }

  /** Selects the next or previous matching operation, in order of invocation. */
  step(direction: 1 | -1): void {
    const { total, start } = this.run;
    let i = this.selected;
    if (i < 0) {
      i = direction > 0 ? -1 : total;
      if (this.from > 0) while (i + 1 < total && (start[i + 1] ?? 0) < this.from) i++;
    }
    do i += direction;
    while (i >= 0 && i < total && this.matches[i] !== 1);
    if (i < 0 || i >= total) return;
    this.reveal(i);
    this.select(i);
  }

  #arrange(): void {
    // If nothing matches, all operations are shown, dimmed.
    this.arrangement = arrange(
      this.run,
      this.grouping,
      this.matched === 0 ? new Uint8Array(this.run.total).fill(1) : this.matches,
    );
    this.changed();
  }
}
