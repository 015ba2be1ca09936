import { deflateSync } from 'node:zlib';
import { callText, isOnlyRequest } from '../../../src/history/call-text.js';
import { isLongReader, type Operation } from '../../../src/history/op.js';
import type { OperationList } from '../../../src/history/operation-list.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { clip } from '../../shared/text.js';
import type { StoredAnomaly, StoredResults } from '../../store/schema.js';
import { briefOf, simplestFirst } from '../../shared/findings.js';
import { decisiveFindings } from '../../analysis/results.js';
import { culpritOf } from '../messages/cast.js';
import type { Abridgement } from '../long/abridgement.js';
import { thinnedLogs, thinnedReadings, thinnedTrack } from '../long/thinned.js';
import {
  OUTCOMES,
  type Abridged,
  type ClockLine,
  type IncidentData,
  type LogColumns,
  type RunData,
} from '../browser/viewer/format.js';
import type { NodeNames } from '../../store/node-names.js';
import { linesAtTurns, type IncidentView } from './incident-view.js';
import { nodeLabel, operationsAt, operationsOf, outcomeOf, resultOf, type Operations } from './operations.js';
import type { PlacedLogs } from './placed-logs.js';
import { micros, tracksOf } from './tracks.js';

/** The maximum length of a call in the timeline's data. */
const CALL_CHARS = 160;
/** An error may quote a whole response. */
const ERROR_CHARS = 2000;

export type TimelineResults = Pick<StoredResults, 'nodes' | 'checkers' | 'kind'>;

/** What the timeline of a page holds. */
export interface PageContent {
  readonly operations: OperationList;
  /** In the order of the checkers' results. */
  readonly anomalies: readonly StoredAnomaly[];
  readonly logs: PlacedLogs;
  /** Set if the page has only a part of the run. */
  readonly abridgement?: Abridgement | undefined;
  readonly incident?: LeadingIncident | undefined;
}

interface LeadingIncident extends IncidentView {
  /** The position of its finding among the anomalies. */
  readonly anomaly: number | undefined;
}

/** Collects the data for the page's charts and lists. */
export function pageData(history: AnalyzedHistory, results: TimelineResults, content: PageContent): RunData {
  const { spans } = history;
  const { abridgement, incident } = content;
  const operations = operationsOf(history.recorded, content.operations);
  const logs = abridgement ? thinnedLogs(content.logs, abridgement, spans.names) : content.logs;
  const strings = new Strings();
  const { list } = operations;
  const nodes = results.nodes.map(({ name }) => name);
  const start = list.map(({ invoke }) => micros(invoke.time));
  const log = logColumns(logs, strings, history);
  const request = list.map(({ invoke }) => strings.id(callText({ invoke }, CALL_CHARS)));
  // Formatting and interning take most of the time, so a call that equals its request shares its text.
  const callId = (operation: Operation, i: number): number => {
    if (operation.completion?.error !== undefined)
      return strings.id(`${callText(operation, CALL_CHARS)} → ${clip(resultOf(operation, CALL_CHARS), ERROR_CHARS)}`);
    return isOnlyRequest(operation) ? (request[i] ?? -1) : strings.id(callText(operation, CALL_CHARS));
  };
  return {
    end: micros(spans.end),
    nodes,
    invoke: differences(list.map(({ invoke }) => invoke.index)),
    span: list.map(({ invoke, completion }) => (completion === undefined ? 0 : completion.index - invoke.index)),
    start: differences(start),
    took: list.map(({ completion }, i) => micros(completion?.time ?? spans.end) - (start[i] ?? 0)),
    longReaders: list.flatMap(({ invoke }, i) => (isLongReader(invoke) ? i : [])),
    client: operations.lanes,
    process: list.map(({ invoke }) => strings.id(String(invoke.process))),
    f: list.map(({ invoke }) => strings.id(invoke.f)),
    outcome: list.map((operation) => OUTCOMES.indexOf(outcomeOf(operation))),
    key: list.map(({ invoke }) => strings.id(invoke.key === undefined ? '' : String(invoke.key))),
    node: list.map((operation) => strings.id(nodeLabel(operation, spans.names) ?? '')),
    request,
    call: list.map(callId),
    tracks: tracksOf(history, nodes).map((track) => (abridgement ? thinnedTrack(track, abridgement) : track)),
    ...findingsOf(content.anomalies, results, operations),
    clocks: clockLines(history, abridgement),
    log,
    strings: strings.list,
    ...(abridgement && { abridged: abridgedOf(abridgement) }),
    ...(incident && incidentOf(incident, operations, spans.names)),
  };
}

function incidentOf(
  view: LeadingIncident,
  operations: Operations,
  names: NodeNames,
): Pick<RunData, 'opening' | 'incident'> {
  const { from, to, event, focus, anomaly = -1, answer = -1 } = view;
  const source = event.node === undefined ? '' : names.source(event.node);
  const incident: IncidentData = {
    anomaly,
    answer: operations.positionOf(answer) ?? -1,
    time: micros(event.time),
    source,
    words: event.words,
    focus: micros(focus),
  };
  return { opening: { from: micros(from), to: micros(to) }, incident };
}

function abridgedOf({ summary, stretches }: Abridgement): Abridged {
  return { summary, stretches: stretches.map(({ from, to }) => ({ from: micros(from), to: micros(to) })) };
}

/** Encodes the data as deflated JSON in base64, about a fifth of its original size. */
export function packed(data: RunData): string {
  // Level 5 packs this data as well as the default, in two thirds of the time.
  return deflateSync(JSON.stringify(data), { level: 5 }).toString('base64');
}

/** A table of interned strings. */
class Strings {
  readonly list: string[] = [];
  readonly #ids = new Map<string, number>();

  /** Returns the index of a string, or -1 for the empty string. */
  id(text: string): number {
    if (text === '') return -1;
    const known = this.#ids.get(text);
    if (known !== undefined) return known;
    this.#ids.set(text, this.list.length);
    return this.list.push(text) - 1;
  }
}

/** The findings that decided the verdict come first, so the first is the one in the headline. */
function findingsOf(
  all: readonly StoredAnomaly[],
  results: TimelineResults,
  operations: Operations,
): Pick<RunData, 'anomalies' | 'findings'> {
  const numbers = new Map(all.map((anomaly, n) => [anomaly, n]));
  const anomalies = all.map((anomaly) => operationsAt(operations, anomaly));
  const decisive = decisiveFindings(results).filter((finding) => numbers.has(finding));
  const findings = [...new Set([...decisive, ...simplestFirst(all)])].flatMap((finding) => {
    const anomaly = numbers.get(finding) ?? 0;
    const proof = (anomalies[anomaly] ?? []).flatMap((position) => operations.list[position] ?? []);
    const culprit = operations.positionOf(culpritOf(proof, finding)?.invoke.index ?? -1);
    const named = finding.cast?.map(({ event, name }) => [operations.positionOf(event) ?? -1, name] as const);
    const names = named && { names: Object.fromEntries(named) };
    return culprit === undefined ? [] : [{ anomaly, brief: briefOf(finding), culprit, ...names }];
  });
  return { anomalies, findings };
}

function clockLines({ clocks, spans }: AnalyzedHistory, abridgement: Abridgement | undefined): readonly ClockLine[] {
  return [...clocks].map(([node, all]) => {
    const readings = abridgement ? thinnedReadings(all, abridgement) : all;
    return {
      node: spans.names.of(node),
      points: readings.map(({ time, offsetMs }) => [micros(time), offsetMs ?? null]),
    };
  });
}

function logColumns({ lines, omitted }: PlacedLogs, strings: Strings, history: AnalyzedHistory): LogColumns {
  const { names } = history.spans;
  return {
    time: differences(lines.map(({ time }) => micros(time))),
    source: lines.map(({ source }) => strings.id(names.source(source))),
    text: lines.map(({ text }) => text),
    atTurns: linesAtTurns(lines, history),
    omitted,
  };
}

function differences(column: readonly number[]): readonly number[] {
  return column.map((value, i) => value - (column[i - 1] ?? 0));
}
