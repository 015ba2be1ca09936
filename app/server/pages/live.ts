import { html, type Markup } from '../../report/html/escape.js';
import { shellWord, showCount } from '../../shared/text.js';
import { verdictWords } from '../../report/verdict.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { lineChart } from '../line-chart.js';
import type { LiveRun } from '../live/live-run.js';
import type { Progress } from '../live/progress.js';
import { showRate } from '../run-columns.js';
import { stateMark } from '../state.js';
import { fileUrl, runUrl } from '../urls.js';
import type { RunPlace } from '../inside.js';
import { command } from './layout.js';

/** So many of the last happenings are shown. */
const HAPPENINGS = 8;
/** The phases of a run in words. */
const PHASE_WORDS: Readonly<Record<string, string>> = {
  provision: 'starting the cluster',
  load: 'load',
  heal: 'healing all faults',
  core: 'a quorum alone',
  final: 'final operations',
  done: 'judging the history',
};

/**
 * What goes on in a run without results, or how it ended: the part of its page that is sent again whenever it changes.
 */
export function liveView(place: RunPlace, live: LiveRun, progress: Progress): Markup {
  const { tally } = live;
  const facts: readonly (readonly [string, string])[] = [
    [live.phase === undefined ? 'not begun' : (PHASE_WORDS[live.phase] ?? live.phase), 'phase'],
    [`${Math.floor(progress.kind === 'running' ? progress.elapsedMs / 1000 : tally.time / NS_PER_S)} s`, 'elapsed'],
    [rateWords(live.okPerSecond()), 'ok a second, last 5 s'],
    [showCount(tally.ok), 'ok'],
    [showCount(tally.fail), 'fail (no effect)'],
    [showCount(tally.info), 'unknown'],
    [tally.leader?.node ?? 'none seen', 'leader'],
  ];
  return html`${headOf(place, progress)}<div class="facts">${facts.map(([figure, words]) => html`<div><b>${figure}</b><span>${words}</span></div>`)}</div>
<div class="pair"><section><h2>Faults in force</h2>${listOf(
    [...tally.faults.values()].map(({ words }) => words),
    'None.',
  )}
<h2>Last events</h2>${listOf(
    tally.recent(HAPPENINGS).map(({ time, words }) => `${(time / NS_PER_S).toFixed(1)} s: ${words}`),
    'None yet.',
  )}</section>
<section><h2>Ok a second</h2>${lineChart({ title: 'Operations ok a second, in the last two minutes', show: showRate, values: live.rates() })}</section></div>`;
}

function headOf({ dir, path }: RunPlace, progress: Progress): Markup {
  if (progress.kind === 'running') return html`<p>${stateMark('running')} This page follows the run.</p>`;
  if (progress.kind === 'cut-short') {
    return html`<div class="verdict"><h2>Cut short</h2><p>The process that carried it out is gone, and there is no verdict. What is recorded can still be judged:</p>${command(`faultline check ${shellWord(path)}`)}</div>`;
  }
  const { results, report } = progress;
  return html`<div class="verdict ${results.verdict}"><h2>The run has ended. ${verdictWords(results)}</h2><p>${results.headline}</p><p>${report ? html`<a href="${fileUrl(`${dir}/report.html`)}">Report</a>` : 'The report is being drawn.'} · <a href="${runUrl(dir)}">All about this run</a></p></div>`;
}

function rateWords(rate: number | null): string {
  return rate === null ? '–' : showRate(rate);
}

function listOf(lines: readonly string[], none: string): Markup {
  return lines.length === 0
    ? html`<p class="meta">${none}</p>`
    : html`<ul class="plain">${lines.map((line) => html`<li>${line}</li>`)}</ul>`;
}
