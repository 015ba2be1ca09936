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
import { factTiles, link, listItems } from '../../report/html/parts.js';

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
  const facts = factTiles([
    [live.phase === undefined ? 'not begun' : (PHASE_WORDS[live.phase] ?? live.phase), 'phase'],
    [`${Math.floor(progress.kind === 'running' ? progress.elapsedMs / 1000 : tally.time / NS_PER_S)} s`, 'elapsed'],
    [showRate(live.okPerSecond()), 'ok a second, last 5 s'],
    [showCount(tally.ok), 'ok'],
    [showCount(tally.fail), 'fail (no effect)'],
    [showCount(tally.info), 'unknown'],
    [tally.leader?.node ?? 'none seen', 'leader'],
  ]);
  const faults = [...tally.faults.values()].map(({ words }) => words);
  const events = tally.recent(HAPPENINGS).map(({ time, words }) => `${(time / NS_PER_S).toFixed(1)} s: ${words}`);
  const title = 'Operations ok a second, in the last two minutes';
  return html`${headOf(place, progress)}${facts}<div class="pair">
    <section><h2>Faults in force</h2>${listOf(faults, 'None.')}
      <h2>Last events</h2>${listOf(events, 'None yet.')}</section>
    <section><h2>Ok a second</h2>${lineChart({ title, show: showRate, values: live.rates() })}</section></div>`;
}

function headOf({ dir, path }: RunPlace, progress: Progress): Markup {
  if (progress.kind === 'running') return html`<p>${stateMark('running')} This page follows the run.</p>`;
  if (progress.kind === 'cut-short') {
    return html`<div class="verdict"><h2>Cut short</h2>
      <p>The process that carried it out is gone, and there is no verdict. What is recorded can still be judged:</p>
      ${command(`faultline check ${shellWord(path)}`)}</div>`;
  }
  const { results, report } = progress;
  const toReport = report ? link(fileUrl(`${dir}/report.html`), 'Report') : 'The report is being drawn.';
  return html`<div class="verdict ${results.verdict}"><h2>The run has ended. ${verdictWords(results)}</h2>
    <p>${results.headline}</p><p>${toReport} · ${link(runUrl(dir), 'All about this run')}</p></div>`;
}

function listOf(lines: readonly string[], none: string): Markup {
  return lines.length === 0 ? html`<p class="meta">${none}</p>` : html`<ul class="plain">${listItems(lines)}</ul>`;
}
