import { answeredBy } from '../../src/history/op.js';
import type { TraceEvent } from '../../src/history/trace.js';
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
import { nearness } from '../analysis/log-lines.js';
import { MESSAGES_FILE, messagesHtml } from '../report/messages/render.js';
import { spansOf, type Spans } from '../analysis/spans.js';
import { defined } from '../shared/defined.js';
import { storyTimes } from '../shared/findings.js';
import { readLogs } from '../store/node-logs.js';
import { FILES, type RunFolder } from '../store/run-folder.js';
import { explainOptionsOf } from './explain-options.js';

/** The input for a run's report pages. */
export interface JudgedRun extends Pick<ReportInput, 'plan' | 'run' | 'results' | 'ops'> {
  readonly trace: readonly TraceEvent[];
}

/** Writes the charts and the report, and for a violation its explanation and the messages that led to it. */
export async function writePages(folder: RunFolder, { plan, run, results, ops, trace }: JudgedRun): Promise<void> {
  // A run that was killed may have some of its pages already.
  const write = (name: string, text: string): void => {
    if (!folder.has(name)) folder.write(name, text);
  };
  write('latency.svg', latencyChart(ops));
  write('throughput.svg', throughputChart(ops));
  const clocks = clockChart(ops, plan.nemesisTraits);
  if (clocks !== undefined) write('clock.svg', clocks);
  const anomalies = decisiveFindings(results);
  const messages = (trace.length > 0 || folder.has(MESSAGES_FILE)) && anomalies.length > 0 ? MESSAGES_FILE : undefined;
  const spans = spansOf(ops, plan.nemesisTraits);
  const history = anomalies.length === 0 ? undefined : operationsOf(ops);
  const all = history && findingsOf(results, history, spans);
  const findings = anomalies.flatMap((anomaly) => all?.get(anomaly) ?? []);
  const explained = parseExplained(results).map((one) => withLoss(one, findings));
  const walked = walkedOf(anomalies);
  const nodes = results.nodes.map(({ name }) => name);
  const circumstances = { spans, nodes, log: [] };
  const explanation = explained.length + walked.length > 0 ? EXPLAIN_FILE : undefined;
  const options = { ...explainOptionsOf(plan), report: FILES.report, messages, operations: history?.list ?? [] };
  if (explained.length > 0) write(EXPLAIN_FILE, explainHtml(explained, options));
  else if (walked.length > 0)
    write(EXPLAIN_FILE, walkHtml(walked, { ...options, circumstances, remarks: remarksOf(results) }));
  if (messages !== undefined && trace.length > 0) {
    const input = { trace, ops, anomalies, nemesisTraits: plan.nemesisTraits, nodes };
    write(
      messages,
      messagesHtml(input, { answer: answerOf(results), report: FILES.report, shrunk: plan.script !== undefined }),
    );
  }
  const bugs = (systems[plan.system]?.bugs ?? []).filter(({ name }) => plan.bugs.includes(name));
  const around = findings[0] && nearness(momentsOf(findings[0], spans), results.zeroWallMs ?? Date.parse(run.started));
  const logs = (await readLogs(folder, around)).filter(({ source }) => plan.world === undefined || source !== 'runner');
  const links = defined({ explanation, messages });
  write(FILES.report, renderHtml({ plan, run, results, ops, bugs, logs, ...links }));
}

function withLoss(explained: Explained, findings: readonly ReportFinding[]): Explained {
  const lost = findings.find(({ anomaly }) => anomaly === explained.finding)?.lost;
  return lost?.completion === undefined
    ? explained
    : { ...explained, loss: { time: lost.completion.time, node: answeredBy(lost) } };
}

/** When the logs may explain a finding: at its operations, and as their faults begin and end. A rollback comes last. */
function momentsOf({ anomaly, operations, culprit, lost }: ReportFinding, { faults }: Spans): readonly number[] {
  if (operations.length === 0) return storyTimes(anomaly);
  const times = [lost, culprit ?? operations[0]].flatMap((one) => (one?.completion ?? one?.invoke)?.time ?? []);
  const [first = -1] = times;
  const causes = faults.filter(({ from, to }) => from <= first && first <= to);
  return [...times, ...causes.flatMap(({ from, to }) => [from, to])];
}
