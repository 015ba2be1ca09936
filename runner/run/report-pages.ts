import type { History } from '../../src/history/history.js';
import { answeredBy } from '../../src/history/op.js';
import type { TraceEvent } from '../../src/history/trace.js';
import { hideInRecord } from '../../src/secrets/hide.js';
import { systems } from '../registry/built-ins.js';
import { decisiveFindings } from '../analysis/results.js';
import { answerOf } from '../report/answer.js';
import { clockChart } from '../report/charts/clock.js';
import { latencyChart } from '../report/charts/latency.js';
import { throughputChart } from '../report/charts/throughput.js';
import { drawnKeys, parseExplained, type Explained } from '../report/explain/explained.js';
import { EXPLAIN_FILE, explainHtml, walkHtml } from '../report/explain/render.js';
import { remarksOf, walkedOf } from '../report/explain/walked.js';
import { findingsOf, type ReportFinding } from '../report/html/finding.js';
import { incidentTimes } from '../report/html/incident-view.js';
import { renderReport, type ReportInput } from '../report/html/render.js';
import { landmarksOf, timesOf } from '../report/long/moments.js';
import { isLong } from '../report/long/room.js';
import { SUMMARY_FILE } from '../report/long/summary.js';
import { leadingIncident } from '../analysis/incident.js';
import { nearness } from '../analysis/log-lines.js';
import { MESSAGES_FILE, messagesHtml } from '../report/messages/render.js';
import { AnalyzedHistory } from '../analysis/analyzed-history.js';
import type { Spans } from '../analysis/spans.js';
import { defined } from '../shared/defined.js';
import { eventsNamed, storyTimes } from '../shared/findings.js';
import { readLogs, type LogFile } from '../store/node-logs.js';
import { publicPlan } from '../store/plan-secrets.js';
import { FILES, type RunFolder } from '../store/run-folder.js';
import type { StoredResults } from '../store/schema.js';
import { namedResults } from '../report/named-results.js';
import { explainOptionsOf } from './explain-options.js';

/** The report of a long run has the logs near this many findings. */
const LOGGED_FINDINGS = 8;

/** The input for a run's report pages. */
export interface JudgedRun extends Pick<ReportInput, 'plan' | 'run' | 'results'> {
  readonly history: History;
  readonly trace: readonly TraceEvent[];
}

/** Writes the charts and the report, and for a violation its explanation and the messages that led to it. */
export async function writePages(folder: RunFolder, stored: JudgedRun): Promise<void> {
  const judged = {
    ...stored,
    plan: publicPlan(stored.plan),
    run: hideInRecord(stored.run),
    results: namedResults(stored.results),
  };
  const { plan, run, results } = judged;
  const history = AnalyzedHistory.forReport(judged.history, plan, judged.trace);
  writeCharts(folder, history);
  const explained = parseExplained(results);
  const findings = decisiveReportFindings(results, history, explained);
  const messages = messagesLink(folder, judged);
  const explanation = writeExplanation(
    folder,
    judged,
    history,
    explained.map((one) => withLoss(one, findings)),
    messages,
  );
  if (messages !== undefined) writeMessages(folder, judged, history);
  const bugs = (systems[plan.system]?.bugs ?? []).filter(({ name }) => plan.bugs.includes(name));
  const logs = await logsAround(findings, folder, judged, history);
  const links = defined({ explanation, messages });
  const { page, summary } = renderReport({ plan, run, results, bugs, logs, ...links }, history);
  if (summary !== undefined) writeIfMissing(folder, SUMMARY_FILE, JSON.stringify(summary));
  writeIfMissing(folder, FILES.report, page);
}

/** The simplest findings that decided the verdict and those that get explained, with their operations. */
function decisiveReportFindings(
  results: StoredResults,
  history: AnalyzedHistory,
  explained: readonly Explained[],
): readonly ReportFinding[] {
  const drawn = new Set(drawnKeys(explained).map(({ finding }) => finding));
  const anomalies = decisiveFindings(results).filter((anomaly, n) => n < LOGGED_FINDINGS || drawn.has(anomaly));
  if (anomalies.length === 0) return [];
  const all = findingsOf(results, history, { only: new Set(anomalies) });
  return anomalies.flatMap((anomaly) => all.get(anomaly) ?? []);
}

function writeCharts(folder: RunFolder, history: AnalyzedHistory): void {
  writeIfMissing(folder, 'latency.svg', latencyChart(history));
  writeIfMissing(folder, 'throughput.svg', throughputChart(history));
  const clocks = clockChart(history);
  if (clocks !== undefined) writeIfMissing(folder, 'clock.svg', clocks);
}

/** A run that was killed may have some of its pages already. */
function writeIfMissing(folder: RunFolder, name: string, text: string): void {
  if (!folder.has(name)) folder.write(name, text);
}

/** The name of the message diagram, if the run has one or is about to get one. */
function messagesLink(folder: RunFolder, { results, trace }: JudgedRun): string | undefined {
  const hasMessages = trace.length > 0 || folder.has(MESSAGES_FILE);
  return hasMessages && decisiveFindings(results).length > 0 ? MESSAGES_FILE : undefined;
}

/** Writes the page that explains the findings step by step, and returns its name. Undefined if none has such steps. */
function writeExplanation(
  folder: RunFolder,
  { plan, results }: JudgedRun,
  history: AnalyzedHistory,
  explained: readonly Explained[],
  messages: string | undefined,
): string | undefined {
  const walked = explained.length > 0 ? [] : walkedOf(decisiveFindings(results));
  const drawn = [...drawnKeys(explained).flatMap(({ finding }) => finding ?? []), ...walked];
  const operations = history.operationsAt(drawn.flatMap(eventsNamed));
  const options = { ...explainOptionsOf(plan, results), report: FILES.report, messages, operations };
  if (explained.length > 0) {
    writeIfMissing(folder, EXPLAIN_FILE, explainHtml(explained, { ...options, lead: decisiveFindings(results)[0] }));
    return EXPLAIN_FILE;
  }
  if (walked.length === 0) return undefined;
  const circumstances = { spans: history.spans, nodes: nodeNames(results) };
  writeIfMissing(folder, EXPLAIN_FILE, walkHtml(walked, { ...options, circumstances, remarks: remarksOf(results) }));
  return EXPLAIN_FILE;
}

function withLoss(explained: Explained, findings: readonly ReportFinding[]): Explained {
  const lost = findings.find(({ anomaly }) => anomaly === explained.finding)?.lost;
  return lost?.completion === undefined
    ? explained
    : { ...explained, loss: { time: lost.completion.time, node: answeredBy(lost) } };
}

/** The trace is not stored, so a run that is checked again keeps the diagram that it has. */
function writeMessages(folder: RunFolder, { plan, results, trace }: JudgedRun, history: AnalyzedHistory): void {
  if (trace.length === 0) return;
  const input = { trace: hideInRecord(trace), anomalies: decisiveFindings(results), nodes: nodeNames(results) };
  const options = { answer: answerOf(results), report: FILES.report, shrunk: plan.script !== undefined };
  writeIfMissing(folder, MESSAGES_FILE, messagesHtml(input, options, history));
}

function nodeNames({ nodes }: StoredResults): readonly string[] {
  return nodes.map(({ name }) => name);
}

/** Reads the logs, and of long ones the lines near the findings. A simulation's report omits the runner's log. */
async function logsAround(
  [finding, ...others]: readonly ReportFinding[],
  folder: RunFolder,
  { plan, run, results }: JudgedRun,
  history: AnalyzedHistory,
): Promise<readonly LogFile[]> {
  const zeroWallMs = results.zeroWallMs ?? Date.parse(run.started);
  const incident = leadingIncident(results, history);
  const ofIncident = incident ? incidentTimes(incident, history, results) : [];
  const moments = finding ? [...momentsOf(finding, history.spans), ...ofIncident] : [];
  if (isLong(history.recorded, results)) {
    moments.push(...others.slice(0, LOGGED_FINDINGS - 1).flatMap((other) => timesOf(other).slice(-1)));
    moments.push(...landmarksOf(history).map(({ time }) => time));
  }
  const logs = await readLogs(folder, moments.length > 0 ? nearness(moments, zeroWallMs) : undefined);
  return plan.world === undefined ? logs : logs.filter(({ source }) => source !== 'runner');
}

/** When the logs may explain a finding: at its operations, and as their faults begin and end. A rollback comes last. */
function momentsOf({ anomaly, operations, culprit, lost }: ReportFinding, { faults }: Spans): readonly number[] {
  if (operations.length === 0) return storyTimes(anomaly);
  const times = [lost, culprit ?? operations[0]].flatMap((one) => (one?.completion ?? one?.invoke)?.time ?? []);
  const [first = -1] = times;
  const causes = faults.filter(({ from, to }) => from <= first && first <= to);
  return [...times, ...causes.flatMap(({ from, to }) => [from, to])];
}
