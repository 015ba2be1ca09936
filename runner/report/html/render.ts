import type { LogFile } from '../../store/node-logs.js';
import type { StoredPlan, StoredResults, StoredRun } from '../../store/schema.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { leadingIncident } from '../../analysis/incident.js';
import { earlyEndText } from '../rounds.js';
import { setupFacts } from '../setup.js';
import { troublesOf, verdictWords } from '../verdict.js';
import { decisiveFindings } from '../../analysis/results.js';
import { APP_WORKLOAD } from '../../store/app-tests.js';
import { testsBlock } from './app-tests.js';
import { checkersSection, findingsSection } from './anomalies.js';
import { coverageTables } from './coverage.js';
import { chartsBlock } from './charts.js';
import { faultsSection } from './faults.js';
import { findingsOf, type Findings, type ReportFinding } from './finding.js';
import { answerBlock, originLine, setupLine } from './head.js';
import { incidentTimes, incidentView } from './incident-view.js';
import { levelsSection } from './levels.js';
import { livesBlock } from './lives.js';
import { exercisedSection, nodesSection, servicesSection } from './nodes.js';
import { positionIn } from './operations.js';
import { progressFigure } from './progress.js';
import { proofFigure } from './proof.js';
import { roundsPointer, roundsSection, scheduleSection, symptomOf } from './rounds.js';
import { otherKinds } from './story.js';
import { crashPointsSection, errorPointsSection } from './crash-points.js';
import { html, Markup } from './escape.js';
import { figuresLine, figuresSection, filesSection, planSection } from './tables.js';
import { latenciesSection } from './latencies.js';
import { placeLogs, type PlacedLogs } from './placed-logs.js';
import { packed, pageData } from './page-data.js';
import { timelineSection } from './timeline.js';
import { standalonePage } from './page.js';
import { link, planSentence, section } from './parts.js';
import { namedResults } from '../named-results.js';
import { groupsSection, tiersSection } from './tiers.js';
import type { Summary } from '../browser/viewer/format.js';
import { abridge, type LongRun } from '../long/abridge.js';
import { landmarksOf } from '../long/moments.js';
import { listOf } from '../long/omissions.js';
import { findingCount, fits, fitted, isLong, roomFor } from '../long/room.js';
import { chosenFindings } from '../long/selection.js';
import { summaryOf } from '../long/summary.js';

/** The parts of a stored run that a report needs. */
export interface ReportInput {
  readonly plan: StoredPlan;
  readonly run: StoredRun;
  readonly results: StoredResults;
  /** Descriptions of the enabled bugs. */
  readonly bugs?: readonly { readonly name: string; readonly meaning: string }[];
  /** The logs of the nodes and the runner. Defaults to none. */
  readonly logs?: readonly LogFile[];
  /** The file name of the page that explains the findings, if there is one. */
  readonly explanation?: string;
  /** The file name of the message diagram, if there is one. */
  readonly messages?: string;
}

export interface Report {
  readonly page: string;
  /** Set if the run is too large for one page, which then has only a part of it in full. */
  readonly summary?: Summary;
}

/**
 * Renders the report of a run as one HTML file that needs no network. Its content security policy allows only its own
 * styles and script, by their hashes. Throws FaultlineError `no-viewer` if the build is incomplete.
 */
export function renderReport(stored: ReportInput, history: AnalyzedHistory): Report {
  const input = { ...stored, results: namedResults(stored.results) };
  const zeroWallMs = input.results.zeroWallMs ?? Date.parse(input.run.started);
  const logs = placeLogs(input.logs ?? [], history, zeroWallMs);
  if (!isLong(history.recorded, input.results)) {
    const page = pageOf(input, history, logs);
    if (fits(page)) return { page };
  }
  const summary = summaryOf(history);
  const landmarks = landmarksOf(history);
  const page = fitted(roomFor(history.recorded), (room) => pageOf(input, history, logs, { summary, landmarks, room }));
  return { page, summary };
}

function pageOf(input: ReportInput, history: AnalyzedHistory, logs: PlacedLogs, long?: LongRun): string {
  const { plan, run, results, explanation, messages } = input;
  const { spans } = history;
  const nodes = results.nodes.map(({ name }) => name);
  const only = long && chosenFindings(results, long.room.findings);
  const findings = findingsOf(results, history, { only, page: explanation });
  const { tests, rounds } = results;
  const [ofTests, besidesTests] = splitFindings(results, findings);
  const decisive = decisiveFindings(besidesTests);
  const [simplest] = decisive;
  const lead = simplest && findings.get(simplest);
  const incident = leadingIncident(besidesTests, history);
  const symptom = symptomOf(lead, incident, history.recorded);
  const leadTimes = [
    ...(incident ? incidentTimes(incident, history, results) : []),
    ...(symptom ? [symptom.time] : []),
  ];
  const abridged = long && abridge(history, { findings, total: findingCount(results), lead, leadTimes }, long);
  const { abridgement, operations = history.clients, note } = abridged ?? {};
  const isInTimeline = (event: number): boolean => positionIn(history.recorded, operations, event) !== undefined;
  // Only findings need the operations by key.
  const circumstances = { spans, nodes, isInTimeline, ...(findings.size > 0 && { byKey: history.clientsByKey }) };
  const proof = results.kind === 'safety' && lead !== undefined ? proofFigure(lead, circumstances) : undefined;
  const opening = incident && { ...incidentView(incident, history, results, logs.lines), anomaly: lead?.number };
  const anomalies = [...findings.keys()];
  const data = pageData(history, results, { operations, anomalies, logs, abridgement, incident: opening });
  const timeline = timelineSection(data, logs.undated, spans, tests === undefined, note);
  const troubles = troublesOf(results);
  const stuck = results.kind === 'liveness' ? simplest : undefined;
  const extent = long ? 'a summary of the run and parts of its history,' : 'the whole history';
  const setupComesFirst = plan.deployed !== undefined && tests === undefined;
  const levels = levelsSection(results);
  const tiers = tiersSection(results, plan, spans);
  const groups = groupsSection(results, spans);
  const setup = setupLine(setupFacts(plan, run, results, input.logs ?? []));
  const body = html`<header><a class="skip" href="#timeline">Skip to the timeline</a>
    ${originLine(plan, run)}
    ${answerBlock(results, plan, lead, { explanation, messages })}${setupComesFirst && setup}
    ${tests && testsBlock(tests, ofTests, circumstances)}
    ${results.verdict === 'valid' && [figuresLine(results), coverageTables(plan, results)]}
    ${proof}
    ${proof === undefined && progressFigure(history, stuck, long !== undefined)}
    ${results.calls !== undefined && ofTests.length === 0 && html`<p id="calls">${results.calls}</p>`}
    ${otherKinds(decisive, (example) => anchorOf(findings.get(example)))}
    ${tests === undefined && roundsPointer(rounds, symptom, circumstances)}
    ${livesBlock(results, plan)}
    ${aboutRun(input)}${!setupComesFirst && setup}
    ${contents({ incident, lead, levels, tiers, groups }, results)}</header><main>
    ${incident && timeline}
    ${troubles.length > 0 && section('troubles', 'Warnings', listOf(troubles, 'warning', abridgement))}
    ${findingsSection(besidesTests, findings, lead, circumstances)}
    ${levels}${tiers}${groups}
    ${rounds && tests && scheduleSection(rounds, abridgement)}
    ${rounds && !tests && roundsSection(rounds, symptom, circumstances, abridgement)}
    ${crashPointsSection(results)}${errorPointsSection(results)}
    ${checkersSection(results, findings)}${figuresSection(results)}
    ${incident === undefined && timeline}
    ${latenciesSection(history.recorded, results, chartsBlock(data))}
    ${faultsSection(results, history.powerCuts, spans.names, abridgement)}
    ${tests ? servicesSection(results, abridgement) : nodesSection(results, abridgement)}
    ${exercisedSection(results)}
    ${planSection(plan, run, results)}
    ${filesSection({ explanation, messages }, data.clocks.length > 0)}
    </main><footer>faultline ${run.version}. This page holds ${extent} and needs no network.</footer>
    <script type="text/plain" id="data">${new Markup(packed(data))}</script>`;
  const title = `${verdictWords(results)} – ${run.entry ?? plan.workload}, seed ${plan.seed}`;
  return standalonePage({ title, body, script: 'report.js', styles: ['report.css'] });
}

/** The findings of an application's tests, which are shown with the tests, and the results without them. */
function splitFindings(results: StoredResults, findings: Findings): readonly [readonly ReportFinding[], StoredResults] {
  const ofTests = results.tests && results.checkers.find(({ name }) => name === APP_WORKLOAD);
  const checkers = results.checkers.filter((checker) => checker !== ofTests);
  return [(ofTests?.anomalies ?? []).flatMap((anomaly) => findings.get(anomaly) ?? []), { ...results, checkers }];
}

function aboutRun({ results, plan, bugs = [] }: ReportInput): Markup {
  const earlyEnd = earlyEndText(results);
  return html`<p class="meta">${planSentence(plan, bugs.length > 0 ? [] : plan.bugs)}</p>
    ${bugs.map(({ name, meaning }) => html`<p class="meta">The bug <b>${name}</b> is switched on: ${meaning}</p>`)}
    ${earlyEnd && html`<p class="meta" id="ended-early">${earlyEnd}</p>`}`;
}

function contents(
  parts: Record<'incident' | 'lead' | 'levels' | 'tiers' | 'groups', object | undefined>,
  { rounds, tests, crashPoints, errorPoints }: StoredResults,
): Markup {
  const links = [
    ...(parts.incident ? [['timeline', 'Incident'] as const] : []),
    ...(parts.lead ? [['findings', 'Findings'] as const] : []),
    ...(parts.levels ? [['levels', 'Isolation levels'] as const] : []),
    ...(parts.tiers ? [['tiers', 'Tiers'] as const] : []),
    ...(parts.groups ? [['groups', 'Groups'] as const] : []),
    ...(rounds === undefined ? [] : [['rounds', tests ? 'Schedule' : 'Rounds'] as const]),
    ...(crashPoints?.table.length ? [['crash-points', 'Crash points'] as const] : []),
    ...(errorPoints?.table.length ? [['error-points', 'Disk errors'] as const] : []),
    ['checkers', 'Checkers'],
    ...(parts.incident ? [] : [['timeline', 'Timeline'] as const]),
    ['latencies', 'Latencies'],
    ['faults', 'Faults'],
    ['nodes', tests ? 'Services' : 'Nodes'],
    ['plan', 'Plan'],
    ['files', 'Files'],
  ] as const;
  return html`<nav aria-label="Parts of the report">${links.map(([id, words]) => link(`#${id}`, words))}</nav>`;
}

/** An abridged report may have left the finding out. */
function anchorOf(finding: { readonly number: number } | undefined): string {
  return finding === undefined ? 'findings' : `example-${finding.number}`;
}
