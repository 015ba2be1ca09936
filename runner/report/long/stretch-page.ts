import type { History } from '../../../src/history/history.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { eventsNamed } from '../../shared/findings.js';
import { plural } from '../../shared/text.js';
import type { StoredAnomaly, StoredResults } from '../../store/schema.js';
import type { Summary } from '../browser/viewer/format.js';
import type { Stretch } from '../charts/shares.js';
import { chartsBlock } from '../html/charts.js';
import { html, Markup } from '../html/escape.js';
import { packed, pageData, type TimelineResults } from '../html/page-data.js';
import { standalonePage } from '../html/page.js';
import { link, planSentence, section } from '../html/parts.js';
import { placeLogs } from '../html/placed-logs.js';
import type { ReportInput } from '../html/render.js';
import { timelineSection } from '../html/timeline.js';
import { micros } from '../html/tracks.js';
import { Abridgement } from './abridgement.js';
import { stretchWords } from './omissions.js';
import { FULL_ROOM } from './room.js';

const NO_RESULTS: TimelineResults & Pick<StoredResults, 'zeroWallMs' | 'tests'> = { nodes: [], checkers: [] };

export interface StretchInput extends Required<Pick<ReportInput, 'plan' | 'run' | 'logs'>> {
  /** A run that was killed has none, even after `check` has written its report. */
  readonly results: StoredResults | undefined;
  readonly summary: Summary;
  /** In nanoseconds. */
  readonly stretch: Stretch;
  /** Whether the stretch ends earlier than the user asked for. */
  readonly isCutShort: boolean;
}

/** The timeline of a long run, with one stretch in full. `history` has its operations, and all notes. */
export function renderStretch(input: StretchInput, history: AnalyzedHistory): string {
  const { plan, run, summary, stretch, isCutShort } = input;
  const results = input.results ?? NO_RESULTS;
  const logs = placeLogs(input.logs, history, results.zeroWallMs ?? Date.parse(run.started));
  const abridgement = new Abridgement(summary, [stretch], [(stretch.from + stretch.to) / 2], FULL_ROOM);
  const anomalies = findingsWithin(results, history.recorded).slice(0, FULL_ROOM.findings);
  const data = {
    ...pageData(history, results, { operations: history.clients, anomalies, logs, abridgement }),
    opening: { from: micros(stretch.from), to: micros(stretch.to) },
  };
  const title = stretchWords(stretch);
  const body = html`<header><h1>${title}</h1><p class="meta">${planSentence(plan)}</p>
    <p>This page has the ${plural(history.clients.length, 'operation')} that began in this stretch, and the rest of the
      run in summary. ${isCutShort && 'The range that you chose has more than fits on one page, so it ends earlier. '}
      ${link('report.html', 'Back to the report')}</p></header>
    <main>${timelineSection(data, logs.undated, history.spans, results.tests === undefined)}
      ${section('latencies', 'Latencies', chartsBlock(data))}</main>
    <script type="text/plain" id="data">${new Markup(packed(data))}</script>`;
  return standalonePage({ title, body, script: 'report.js', styles: ['report.css'] });
}

/** The findings whose operations are all in the history. */
function findingsWithin({ checkers }: TimelineResults, history: History): readonly StoredAnomaly[] {
  return checkers
    .flatMap(({ anomalies }) => anomalies)
    .filter((anomaly) => {
      const events = eventsNamed(anomaly);
      return events.length > 0 && events.every((event) => history.rowOf(event) !== undefined);
    });
}
