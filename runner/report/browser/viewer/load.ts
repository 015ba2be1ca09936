import { showMs, showTime } from '../../../shared/text.js';
import { OUTCOME_LABELS, type Abridged, type FindingData, type RunData } from './format.js';

/** A finding that can be shown in the timeline. */
export interface TimelineFinding extends FindingData {
  /** Its place among the findings, from 1. */
  readonly number: number;
  /** Its proof, in order of invocation. */
  readonly operations: readonly number[];
}

/** The decoded run, with its columns as typed arrays of absolute values. */
export interface Run extends Pick<RunData, 'end' | 'strings' | 'nodes' | 'tracks' | 'anomalies' | 'clocks'> {
  readonly abridged: Abridged | undefined;
  readonly opening: RunData['opening'];
  readonly incident: RunData['incident'];
  /** The number of operations in the page. */
  readonly total: number;
  readonly findings: readonly TimelineFinding[];
  /** Index of an operation's invocation and of its completion (-1: none) in the history. */
  readonly invoke: Int32Array;
  readonly completion: Int32Array;
  readonly start: Float64Array;
  readonly stop: Float64Array;
  readonly client: Int32Array;
  readonly process: Int32Array;
  readonly f: Int32Array;
  readonly outcome: Uint8Array;
  readonly key: Int32Array;
  readonly node: Int32Array;
  readonly request: Int32Array;
  readonly call: Int32Array;
  /** 1 for completed operations, except long readers. */
  readonly hasLatency: Uint8Array;
  /** The longest duration of a completed operation. */
  readonly longest: number;
  /** 1 for operations that a finding names. */
  readonly atFault: Uint8Array;
  readonly log: {
    readonly time: Float64Array;
    readonly source: Int32Array;
    readonly text: readonly string[];
    readonly atTurns: ReadonlySet<number>;
    readonly omitted: Readonly<Record<string, number>>;
  };
}

/** Unpacks the data of a page: base64 of deflated JSON. */
export async function loadRun(packed: string): Promise<Run> {
  const binary = atob(packed.trim());
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) bytes[i] = binary.charCodeAt(i);
  const inflated = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'));
  return runOf(JSON.parse(await new Response(inflated).text()) as RunData);
}

/** Decodes the columns. */
export function runOf(data: RunData): Run {
  const total = data.invoke.length;
  const invoke = Int32Array.from(summed(data.invoke));
  const start = summed(data.start);
  const atFault = new Uint8Array(total);
  for (const anomaly of data.anomalies) for (const i of anomaly) atFault[i] = 1;
  const hasLatency = Uint8Array.from(data.span, (span) => Number(span > 0));
  for (const i of data.longReaders ?? []) hasLatency[i] = 0;
  return {
    end: Math.max(1, data.end),
    strings: data.strings,
    nodes: data.nodes,
    tracks: data.tracks,
    anomalies: data.anomalies,
    findings: data.findings.map((finding, n) => ({
      ...finding,
      number: n + 1,
      operations: data.anomalies[finding.anomaly] ?? [],
    })),
    clocks: data.clocks,
    abridged: data.abridged,
    opening: data.opening,
    incident: data.incident,
    total,
    invoke,
    completion: invoke.map((index, i) => (data.span[i] === 0 ? -1 : index + (data.span[i] ?? 0))),
    start,
    stop: start.map((time, i) => time + (data.took[i] ?? 0)),
    client: Int32Array.from(data.client),
    process: Int32Array.from(data.process),
    f: Int32Array.from(data.f),
    outcome: Uint8Array.from(data.outcome),
    key: Int32Array.from(data.key),
    node: Int32Array.from(data.node),
    request: Int32Array.from(data.request),
    call: Int32Array.from(data.call),
    hasLatency,
    longest: data.took.reduce((most, took, i) => (data.span[i] === 0 ? most : Math.max(most, took)), 0),
    atFault,
    log: {
      time: summed(data.log.time),
      source: Int32Array.from(data.log.source),
      text: data.log.text,
      atTurns: new Set(data.log.atTurns),
      omitted: data.log.omitted,
    },
  };
}

/** The position of the first of the sorted `times` at or after `time`. */
export function firstFrom(times: Float64Array, time: number): number {
  let low = 0;
  let high = times.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((times[middle] ?? 0) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Looks up a string by its index. Returns an empty string if there is none. */
export function textOf(run: Run, id: number | undefined): string {
  return id === undefined || id < 0 ? '' : (run.strings[id] ?? '');
}

/** "at n2", or "(given n2)" for the label of a node that may not have answered. */
export function atNode(label: string, word = 'at'): string {
  return label.startsWith('given ') ? `(${label})` : `${word} ${label}`;
}

/** An operation in a few lines. */
export function describe(run: Run, i: number): string {
  const start = run.start[i] ?? 0;
  const stop = run.stop[i] ?? 0;
  const completed = (run.completion[i] ?? -1) >= 0;
  const place = [
    `process ${textOf(run, run.process[i])}`,
    ...(run.key[i] === -1 ? [] : [`key ${textOf(run, run.key[i])}`]),
    ...(run.node[i] === -1 ? [] : [atNode(textOf(run, run.node[i]), 'node')]),
  ];
  return [
    textOf(run, run.call[i]),
    `${OUTCOME_LABELS[run.outcome[i] ?? 0]}${run.atFault[i] === 1 ? ', part of a finding' : ''}`,
    place.join(', '),
    `#${run.invoke[i]}${completed ? ` – #${run.completion[i]}` : ''}`,
    `${seconds(start)}${completed ? ` – ${seconds(stop)} (${milliseconds(stop - start)})` : ''}`,
  ].join('\n');
}

/** Microseconds as seconds: `12.3456 s`. */
export function seconds(micros: number): string {
  return showTime(micros * 1000, 4);
}

/** Microseconds as milliseconds: `0.53 ms`. */
export function milliseconds(micros: number): string {
  return showMs(micros / 1000);
}

function summed(differences: readonly number[]): Float64Array {
  const sums = new Float64Array(differences.length);
  let sum = 0;
  differences.forEach((difference, i) => {
    sum += difference;
    sums[i] = sum;
  });
  return sums;
}
