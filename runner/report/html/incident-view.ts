/** Where the timeline opens in a run that broke safety, and which log lines it points out. */
import { groupBy } from '../../../src/history/group-by.js';
import type { RoleChange } from '../../../src/history/notes.js';
import { firstPosition } from '../../../src/history/operation-list.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { electionsOf } from '../../analysis/elections.js';
import { faultsNear, onsetOf, startOf } from '../../analysis/incident-faults.js';
import { placeOf, POLL_NS, type Incident } from '../../analysis/incident.js';
import type { LogLine } from '../../analysis/log-lines.js';
import { turnsIn } from '../../analysis/roles.js';
import { withShortPanic } from '../../shared/panics.js';
import type { StoredResults } from '../../store/schema.js';
import { distance } from '../messages/nearest.js';

/** The time of a log line is accurate to a few milliseconds. */
const SLACK_NS = 10 * NS_PER_MS;
/** The room on each side of an incident, as a share of its length. */
const MARGIN = 0.04;
/** A new leader gets this many margins, so that its bar has room for a label. */
const TAKEOVER_MARGINS = 4;
/** This much of a quote identifies its line. The rest may have been shortened. */
const QUOTE_CHARS = 30;

const EVENTS = { answer: 'the wrong answer', claim: 'the second claim to lead', failure: 'the failure' };

type Results = Pick<StoredResults, 'nodes' | 'tiers'>;

/** Times are in nanoseconds. */
export interface IncidentView {
  readonly from: number;
  readonly to: number;
  /** What went wrong, where and when. */
  readonly event: { readonly words: string; readonly node: string | undefined; readonly time: number };
  /** The invocation of the operation with the first wrong answer. The proof may have a later one instead. */
  readonly answer: number | undefined;
  /** The time at which the log opens. */
  readonly focus: number;
}

/** The range goes from the first fault that the cause may name to the wrong answer. */
export function incidentView(
  incident: Incident,
  history: AnalyzedHistory,
  results: Results,
  log: readonly LogLine[],
): IncidentView {
  const { sign, at, miss } = incident;
  const from = firstTimeOf(incident, history, results);
  const margin = Math.max(SLACK_NS, (at.time - from) * MARGIN);
  const takeover = takeoverIn(incident, history, results);
  const line = quotedLine(incident, log) ?? (takeover && log.find((one) => isDuring(one, takeover)));
  return {
    from: Math.max(0, from - margin),
    to: Math.max(at.time + margin, (takeover?.seen ?? -Infinity) + TAKEOVER_MARGINS * margin),
    event: { ...at, words: EVENTS[sign] },
    answer: miss?.firstWrong.invoke.index,
    focus: line?.time ?? takeover?.seen ?? at.time,
  };
}

/** The moments at which the log of an incident matters most. A long log is kept around them. */
export function incidentTimes(incident: Incident, history: AnalyzedHistory, results: Results): readonly number[] {
  const takeover = takeoverIn(incident, history, results);
  return [incident.at.time, ...(takeover ? [takeover.seen] : [])];
}

/** The positions of the lines that a node wrote as its role changed. */
export function linesAtTurns(log: readonly LogLine[], history: AnalyzedHistory): readonly number[] {
  const byNode = groupBy(turnsOf(history), ({ node }) => node);
  return log.flatMap((line, position) => {
    const turns = byNode.get(line.source) ?? [];
    const next = turns[firstPosition(turns.length, (i) => (turns[i] as RoleChange).seen + SLACK_NS >= line.time)];
    return next !== undefined && isDuring(line, next) ? position : [];
  });
}

function firstTimeOf(incident: Incident, history: AnalyzedHistory, results: Results): number {
  const { from, lost } = incident;
  const run = { history, results };
  const onsets = faultsNear(incident, run).map((fault) => onsetOf(fault, run));
  const start = Math.min(startOf(incident), from.time, lost?.invoke.time ?? Infinity);
  return onsets.reduce((earliest, onset) => Math.min(earliest, onset), start);
}

/** The turn to leader that is nearest to the damage: to the wrong answer, or to the lost write. */
function takeoverIn(incident: Incident, history: AnalyzedHistory, results: Results): RoleChange | undefined {
  const { sign, at, lost } = incident;
  if (sign === 'failure') return undefined;
  const from = firstTimeOf(incident, history, results);
  const damage = [(lost === undefined ? at : placeOf(lost)).time];
  return turnsOf(history)
    .filter(({ leads, after, seen }) => leads === true && seen >= from && after <= at.time)
    .sort((a, b) => distance(a.seen, damage) - distance(b.seen, damage))[0];
}

/** A run that has recorded no roles still shows when each leader took office. */
function turnsOf(history: AnalyzedHistory): readonly RoleChange[] {
  if (history.roleChanges.length > 0) return turnsIn(history.roleChanges);
  return electionsOf(history)
    .slice(1)
    .map(({ node, time, since = time }) => ({ node, after: since - POLL_NS, seen: since, leads: true }));
}

function isDuring({ source, time }: LogLine, { node, after, seen }: RoleChange): boolean {
  return source === node && after - SLACK_NS <= time && time <= seen + SLACK_NS;
}

/** A long dump may come between the telling line of a crash and the exit. A quote may join lines with colons. */
function quotedLine({ quote, at }: Incident, log: readonly LogLine[]): LogLine | undefined {
  if (quote === undefined) return undefined;
  const start = quote.replace(/^…/, '').slice(0, QUOTE_CHARS);
  const isPart = (text: string): boolean => text.includes(start) || quote.startsWith(`${text.trim()}: `);
  const isQuoted = (text: string): boolean => isPart(text) || isPart(withShortPanic(text).replace(/:$/, ''));
  const matches = log.filter(({ source, text }) => source === at.node && isQuoted(text));
  return matches.findLast(({ time }) => time <= at.time) ?? matches[0];
}
