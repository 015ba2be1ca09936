import { callText, stepKey } from '../../src/history/call-text.js';
import { groupBy } from '../../src/history/group-by.js';
import { answeredBy, type Operation } from '../../src/history/op.js';
import { patternsOf } from '../../src/line-kinds.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { decisiveFindings } from '../../runner/analysis/results.js';
import { findingsOf, type ReportFinding } from '../../runner/report/html/finding.js';
import { leadingIncident, type Incident } from '../../runner/analysis/incident.js';
import { nearness, placeLines, type LogLine } from '../../runner/analysis/log-lines.js';
import { logText } from '../../runner/shared/log-text.js';
import { AnalyzedHistory } from '../../runner/analysis/analyzed-history.js';
import type { Spans } from '../../runner/analysis/spans.js';
import { unsuccessfulCalls } from '../../runner/analysis/unsuccessful-calls.js';
import type { JudgedRun } from '../../runner/run/report-pages.js';
import { operationAt, storyTimes } from '../../runner/shared/findings.js';
import { clip, printable } from '../../runner/shared/text.js';
import { readLogs } from '../../runner/store/node-logs.js';
import type { RunFolder } from '../../runner/store/run-folder.js';
import type { NodeNames } from '../../runner/store/node-names.js';

const MARGIN = 2000 * NS_PER_MS;
/** A server discards its writes only once it has found the others again. */
const REJOIN = 20_000 * NS_PER_MS;
/** What servers log when they discard data, when they fail, and when they change their roles. */
const TELLING = [
  /: starting rollback|reverted|rollback (common point|complete)|diverged|rewinding|full resync|flushing old/i,
  ...patternsOf('broken'),
  /election succeeded|step(ping|ped) down|promot|switch-master|(became|elected|new) leader|master mode/i,
];
const MAX_QUOTED = 6;

export interface Excerpt {
  /** All logs around the headline's finding, merged with its operations and the faults. */
  readonly full: string;
  /** The few lines of it that tell the story. */
  readonly brief: string;
}

/** Returns undefined if the run has no finding. */
export async function excerptOf(
  folder: RunFolder,
  { plan, run, results, history: recorded }: JudgedRun,
): Promise<Excerpt | undefined> {
  const [anomaly] = decisiveFindings(results);
  const history = AnalyzedHistory.forReport(recorded, plan);
  const { spans } = history;
  const { names } = spans;
  const finding = anomaly && findingsOf(results, history, { only: new Set([anomaly]) }).get(anomaly);
  if (finding === undefined) return undefined;
  const windows = windowsOf(finding, spans, leadingIncident(results, history));
  const isNear = ({ time }: LogLine): boolean => windows.some(([from, to]) => from <= time && time <= to);
  const zeroMs = results.zeroWallMs ?? Date.parse(run.started);
  const files = (await readLogs(folder, nearness(windows.flat(), zeroMs))).filter(({ node }) => node !== undefined);
  const { lines, undated } = placeLines(files, recorded, zeroMs, true);
  const logged = lines.filter(isNear);
  const faults = spans.faults
    .flatMap(({ from, to, label, ended }) => [
      { time: from, source: 'fault', text: `begins: ${label}` },
      ...(ended ? [{ time: to, source: 'fault', text: `healed: ${label}` }] : []),
    ])
    .filter(isNear);
  const admin = spans.calls.map(({ to, label }) => ({ time: to, source: 'admin', text: label })).filter(isNear);
  const differentCalls = [...groupBy(admin, ({ text }) => text).values()].map(([first]) => first);
  const { unknown } = unsuccessfulCalls(finding.anomaly, recorded.table);
  const proof = [...new Set([...finding.operations, ...(finding.lost ? [finding.lost] : [])])];
  const calls = callLines(proof, finding, names);
  const doubts = callLines(
    unknown.filter((operation) => operationAt(proof, operation.invoke.index) === undefined),
    finding,
    names,
  );
  const dateOf = (time: number): string => new Date(zeroMs + time / NS_PER_MS).toISOString();
  const width = Math.max('client'.length, ...names.nodes.map((node) => names.of(node).length));
  const show = (some: readonly LogLine[]): string[] =>
    some
      .toSorted((a, b) => a.time - b.time)
      .map(({ time, source, text }) => `${dateOf(time)} ${names.source(source).padEnd(width)} ${text}`);
  const notes = [
    ...undated.map(({ source }) => `The log of ${names.source(source)} has no timestamps. See run/nodes/.`),
    ...files.flatMap(({ source, omitted }) =>
      omitted > 0 ? `Lines of ${names.source(source)} may be missing. See run/nodes/.` : [],
    ),
  ];
  const brief = show([
    ...faults.slice(0, MAX_QUOTED),
    ...differentCalls.slice(0, MAX_QUOTED),
    // The issue shows the calls of a failed test as its requests.
    ...(results.tests === undefined ? [...calls.slice(-MAX_QUOTED), ...doubts.slice(-MAX_QUOTED)] : []),
    ...tellingLines(logged),
  ]);
  return {
    full: `${[...notes, ...show([...faults, ...admin, ...calls, ...doubts, ...logged])].join('\n')}\n`,
    brief: brief.map((line) => clip(printable(line.slice('2000-01-01T'.length)), 200)).join('\n'),
  };
}

const endOf = ({ invoke, completion = invoke }: Operation): number => completion.time;

/** A write is lost by the faults under which it was acknowledged or by the next one, however late a read shows it. */
export function windowsOf(
  { anomaly, operations, lost }: ReportFinding,
  { faults, end }: Spans,
  incident?: Incident,
): [number, number][] {
  const times = [...operations.map(endOf), ...storyTimes(anomaly), ...(incident ? [incident.at.time] : [])];
  const activeAt = (time: number) => faults.filter(({ from, to }) => from <= time && time <= to);
  const since = (time: number): number => Math.min(time, ...activeAt(time).map(({ from }) => from)) - MARGIN;
  const windows = times.map((time): [number, number] => [since(time), time + MARGIN]);
  if (lost === undefined) return times.length > 0 ? windows : [[(faults.at(-1)?.from ?? 0) - MARGIN, end]];
  const time = endOf(lost);
  const causes = [...activeAt(time), ...faults.filter(({ from }) => from > time).slice(0, 1)];
  return [[since(time), Math.max(time, ...causes.map(({ to }) => to)) + REJOIN], ...windows];
}

function callLines(
  operations: readonly Operation[],
  { anomaly, lost, culprit }: ReportFinding,
  names: NodeNames,
): LogLine[] {
  return operations.map((operation) => {
    let role = '';
    if (operation === lost) role = 'acknowledged, later lost: ';
    else if (operation === culprit) role = 'wrong answer: ';
    const { key } = operation.invoke;
    const node = answeredBy(operation);
    const place = node === undefined ? '' : ` at ${names.of(node)}`;
    const where = (key === undefined ? '' : ` on key ${stepKey(key)}`) + place;
    const text = role + callText(operation, 80, anomaly.message) + where + outcomeText(operation);
    return { time: endOf(operation), source: 'client', text };
  });
}

function outcomeText({ completion }: Operation): string {
  if (completion?.type === 'ok') return '';
  const outcome = completion?.type === 'fail' ? 'failed' : 'outcome unknown';
  const error = completion?.error;
  return error === undefined ? ` (${outcome})` : ` (${outcome}: ${printable(error.message ?? error.code)})`;
}

/** For each pattern, the first lines that differ in more than their numbers. Only the start of a message counts. */
export function tellingLines(lines: readonly LogLine[]): LogLine[] {
  const plain = lines.map((line) => ({ ...line, text: logText(line.text) }));
  const seen = new Set<string>();
  return TELLING.flatMap((pattern) =>
    plain
      .filter(({ source, text }) => {
        const gist = source + text.slice(0, 80).replace(/\d+/g, '');
        return pattern.test(gist.replace(/\w+=.*/, '')) && !seen.has(gist) && seen.add(gist);
      })
      .slice(0, MAX_QUOTED),
  );
}
