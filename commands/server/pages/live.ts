import { html, type Markup } from '../../../runner/report/html/escape.js';
import { shellWord, showCount } from '../../../runner/shared/text.js';
import { linearAxis, rateLabel, showLength, timeAxis } from '../axis.js';
import { lineChart } from '../line-chart.js';
import { DRAWN_SECONDS, type LiveRun } from '../live/live-run.js';
import type { Progress } from '../live/progress.js';
import { showRate } from '../run-columns.js';
import { stateMark, stateOf } from '../state.js';
import { runUrl } from '../urls.js';
import type { RunPlace } from '../inside.js';
import { action, command } from './layout.js';
import { factTiles, listItems } from '../../../runner/report/html/parts.js';
import type { Tally } from '../../../runner/report/console/tally.js';

/** The number of recent events shown. */
const MAX_EVENTS = 8;
/** The phases of a run in words. */
const PHASE_WORDS: Readonly<Record<string, string>> = {
  provision: 'starting the cluster',
  step: 'stepping',
  load: 'under load',
  heal: 'healing all faults',
  core: 'testing whether a quorum alone makes progress',
  final: 'final operations',
  done: 'checking the history',
};

/** The live part of a run's page, which shows its progress or how it ended. It is sent again whenever it changes. */
export function liveView(place: RunPlace, live: LiveRun, progress: Progress): Markup {
  const { tracker } = live;
  const { tally } = tracker;
  if (progress.kind === 'crashed' && tally.invoked === 0) return headOf(place, live, progress);
  const running = progress.kind === 'running';
  const facts = factTiles([
    [showCount(tally.ok), 'ok'],
    [showCount(tally.fail), 'failed'],
    [showCount(tally.info), 'unknown'],
    ...(running && !live.isApplication ? [leaderFact(tally)] : []),
  ]);
  const faults = [...tally.faults.values()].map(({ words }) => words);
  const when = (seconds: number): string => (seconds > 0 ? `${seconds.toFixed(1)} s` : 'at the start');
  const events = tally.recent(MAX_EVENTS).map(({ time, words }) => `${when(tracker.secondsAt(time))}: ${words}`);
  return html`${headOf(place, live, progress)}${facts}${chartOf(live)}<div class="pair">
    <section><h2>Active faults${!running && ' at the end'}</h2>${listOf(faults, 'None.')}</section>
    <section><h2>Latest events</h2>${listOf(events, 'None yet.')}</section></div>`;
}

function leaderFact({ leader, groups, names }: Tally): readonly [figure: string, caption: string] {
  if (groups.size === 0) return [leader === undefined ? 'none known' : names.of(leader.node), 'leader'];
  const led = [...groups.values()].filter((node) => node !== undefined);
  return [`${led.length} of ${groups.size}`, 'groups with a leader'];
}

function headOf({ dir, path }: RunPlace, live: LiveRun, progress: Progress): Markup {
  if (progress.kind === 'running') return runningCard(live, progress.elapsedMs);
  if (progress.kind === 'crashed') {
    return html`<div class="card crashed"><h2>${stateMark('crashed')}</h2>
      <p>An error ended the run before it reached a verdict:</p><pre>${progress.message}</pre></div>`;
  }
  if (progress.kind === 'cut-short') {
    return html`<div class="card"><h2>Unfinished</h2>
      <p>The run's process ended before it reached a verdict. To check the recorded history, run:</p>
      ${command(`faultline check ${shellWord(path)}`)}</div>`;
  }
  const { results, report } = progress;
  const state = stateOf(results);
  return html`<div class="card ${state}"><h2>The run has ended: ${stateMark(state)}</h2><p>${results.headline}</p>
    <p class="actions">${action(runUrl(dir), report ? 'Open the report' : 'Open the results')}
      ${!report && 'The report is being generated.'}</p></div>`;
}

function runningCard({ tracker: { phase, seconds, loadEnded }, plannedMs }: LiveRun, elapsedMs: number): Markup {
  const doneMs = Math.min(Math.floor(seconds) * 1000, plannedMs ?? 0);
  const activity = phase === undefined ? 'not started' : (PHASE_WORDS[phase] ?? phase);
  const time = phase === 'load' && plannedMs !== undefined && `${doneMs / 1000} s of ${showLength(plannedMs)}`;
  return html`<div class="card running"><h2>${stateMark('running')} · ${time || activity}</h2>
    <progress aria-label="Load phase" max="${plannedMs}" value="${loadEnded ? plannedMs : doneMs}"></progress>
    <p class="meta">Started ${Math.floor(elapsedMs / 1000)} s ago. The verdict will appear here.</p></div>`;
}

function chartOf(live: LiveRun): Markup {
  const { tracker, plannedMs = 0 } = live;
  const rates = live.rates();
  const from = Math.floor(tracker.seconds) - rates.length;
  const points = rates.map((y, i) => ({ x: from + i + 0.5, y }));
  return lineChart({
    title: 'Ok per second',
    hint: 'shaded: active faults',
    summary: rates.length > 0 && `last 5 s: ${showRate(live.okPerSecond())}`,
    x: timeAxis(from, Math.max(1, tracker.seconds, Math.min(plannedMs / 1000, DRAWN_SECONDS))),
    y: linearAxis(rates, rateLabel),
    lines: [{ points, look: 'succeeded', faults: tracker.faults().filter(({ to }) => to > from) }],
  });
}

function listOf(lines: readonly string[], none: string): Markup {
  return lines.length === 0 ? html`<p class="meta">${none}</p>` : html`<ul class="plain">${listItems(lines)}</ul>`;
}
