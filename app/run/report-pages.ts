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
import { parseExplained, type Explained } from '../report/explain/explained.js';
import { EXPLAIN_FILE, explainHtml, walkHtml } from '../report/explain/render.js';
import { remarksOf, walkedOf } from '../report/explain/walked.js';
import { findingsOf, type ReportFinding } from '../report/html/finding.js';
import { operationsOf } from '../report/html/operations.js';
import { renderHtml, type ReportInput } from '../report/html/render.js';
import { leadingIncident } from '../analysis/incident.js';
import { nearness } from '../analysis/log-lines.js';
import { MESSAGES_FILE, messagesHtml } from '../report/messages/render.js';
import { AnalyzedHistory } from '../analysis/analyzed-history.js';
import type { Spans } from '../analysis/spans.js';
import { defined } from '../shared/defined.js';
import { storyTimes } from '../shared/findings.js';
import { readLogs, type LogFile } from '../store/node-logs.js';
import { publicPlan } from '../store/plan-secrets.js';
import { FILES, type RunFolder } from '../store/run-folder.js';
import type { StoredResults } from '../store/schema.js';
import { namedResults } from '../report/named-results.js';
import { explainOptionsOf } from './explain-options.js';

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
  const { ops } = judged.history;
  const history = AnalyzedHistory.forReport(judged.history, plan);
  writeCharts(folder, history);
  const findings = decisiveReportFindings(results, history);
  const messages = messagesLink(folder, judged);
  const explanation = writeExplanation(folder, judged, history, findings, messages);
  if (messages !== undefined) writeMessages(folder, judged, history);
  const bugs = (systems[plan.system]?.bugs ?? []).filter(({ name }) => plan.bugs.includes(name));
  const logs = await logsAround(findings[0], folder, judged, history);
  const links = defined({ explanation, messages });
  writeIfMissing(folder, FILES.report, renderHtml({ plan, run, results, ops, bugs, logs, ...links }, history));
}

/** The findings that decided the verdict, the simplest first, with their operations. */
function decisiveReportFindings(results: StoredResults, history: AnalyzedHistory): readonly ReportFinding[] {
  const anomalies = decisiveFindings(results);
  if (anomalies.length === 0) return [];
  const all = findingsOf(results, history, operationsOf(history));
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
  findings: readonly ReportFinding[],
  messages: string | undefined,
): string | undefined {
  const operations = findings.length === 0 ? [] : history.clientOperations;
  const options = { ...explainOptionsOf(plan, results), report: FILES.report, messages, operations };
  const explained = parseExplained(results).map((one) => withLoss(one, findings));
  if (explained.length > 0) {
    writeIfMissing(folder, EXPLAIN_FILE, explainHtml(explained, options));
    return EXPLAIN_FILE;
  }
  const walked = walkedOf(decisiveFindings(results));
  if (walked.length === 0) return undefined;
  const circumstances = { spans: history.spans, nodes: nodeNames(results), log: [] };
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
  const { ops } = history;
  const input = { trace: hideInRecord(trace), ops, anomalies: decisiveFindings(results), nodes: nodeNames(results) };
  const options = { answer: answerOf(results), report: FILES.report, shrunk: plan.script !== undefined };
  writeIfMissing(folder, MESSAGES_FILE, messagesHtml(input, options, history));
}

function nodeNames({ nodes }: StoredResults): readonly string[] {
  return nodes.map(({ name }) => name);
}

/** Reads the logs. Of a long one, it keeps the lines near the finding. A simulation's report omits the runner's log. */
async function logsAround(
  finding: ReportFinding | undefined,
  folder: RunFolder,
  { plan, run, results }: JudgedRun,
  history: AnalyzedHistory,
): Promise<readonly LogFile[]> {
  const zeroWallMs = results.zeroWallMs ?? Date.parse(run.started);
  const incident = leadingIncident(results, history);
  const moments = finding && [...momentsOf(finding, history.spans), ...(incident ? [incident.at.time] : [])];
  const logs = await readLogs(folder, moments && nearness(moments, zeroWallMs));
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
