/** Names the crash points that bear on a finding. It tells when they were, and blames none of them. */
import { changesData } from '../../../src/history/changes.js';
import { pointIn, type CrashPoint } from '../../../src/history/crash-points.js';
import { KEY_CAME_BACK } from '../../../src/history/shaped-keys.js';
import { roundStartNote } from '../../../src/history/notes.js';
import { pointClause } from '../../../src/history/step-words.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { leadingIncident, placeOf, type Incident } from '../../analysis/incident.js';
import { plural } from '../../shared/text.js';
import { crashesAtPoints } from '../../store/rounds.js';
import type { Evidence, Violation } from './evidence.js';
import { errorSentences, moment } from './fault-phrase.js';

const MOST_NAMED = 3;
const SHRINK = 'To find out which of the crashes it needs, run faultline shrink.';

interface Crash {
  readonly node: string;
  readonly point: CrashPoint;
  /** When its operation failed, if one did, and when the node was down. */
  readonly sinceNs: number;
  readonly time: number;
  readonly sentence: string;
}

export interface PointStory {
  readonly cause: string;
  readonly advice: string | undefined;
  /** Whether no other round was played between the last right answer and the wrong one. */
  readonly isWhole: boolean;
}

/** Undefined unless a node was crashed at a point during the operations of a wrong answer. */
export function pointStory({ results, history, lead }: Violation): PointStory | undefined {
  const all = crashesIn(history);
  const incident = all.length === 0 ? undefined : leadingIncident(results, history);
  if (incident?.sign !== 'answer') return undefined;
  const { from, at } = incident;
  const between = all.filter(({ sinceNs, time }) => from.time <= time && sinceNs <= at.time);
  const earlier = lead.kind === KEY_CAME_BACK ? crashesBeforeDelete(incident, history) : [];
  const count = earlier.length + between.length;
  if (count === 0) return undefined;
  const cause = earlier.length > 0 ? leftoverText(earlier, between) : lossText(between, incident, history);
  const firstRoundNs = roundStartAt(from.time, history);
  const rounds = history.notes.filter(({ time }) => firstRoundNs <= time && time <= at.time);
  const isWhole = rounds.flatMap((op) => roundStartNote(op) ?? []).every(crashesAtPoints);
  return { cause, advice: count > 1 ? SHRINK : undefined, isWhole };
}

/** A crash can leave a copy of a key behind only while that key exists. */
function crashesBeforeDelete({ proof: [removal], at }: Incident, history: AnalyzedHistory): readonly Crash[] {
  if (removal === undefined) return [];
  const sinceNs = history.onKey(removal.invoke.key).find(({ invoke }) => changesData(invoke))?.invoke.time ?? Infinity;
  const crashes = crashesIn(history).filter(({ time }) => sinceNs <= time && time < placeOf(removal).time);
  return crashes.filter(({ node }) => node === (at.node ?? node));
}

function leftoverText(beforeDelete: readonly Crash[], afterward: readonly Crash[]): string {
  const told = beforeDelete.filter(isTelling).slice(-MOST_NAMED);
  const later = afterward.filter((crash) => !beforeDelete.includes(crash)).length;
  const sequel = later === 0 ? '' : ` It came back after ${plural(later, 'more crash', 'more crashes')} at points.`;
  return `${told.map(crashSentence).join(' ')} The key still existed then, and was deleted afterward.${sequel}`;
}

function lossText(crashes: readonly Crash[], { from, at }: Incident, history: AnalyzedHistory): string {
  const lastRoundNs = roundStartAt(crashes.at(-1)?.time ?? 0, history);
  const ofLastRound = crashes.filter(({ time }) => time >= lastRoundNs);
  const told = crashes.length <= MOST_NAMED ? crashes : ofLastRound.filter(isTelling);
  const sentences = [...told.map(crashSentence), `The wrong answer came at ${moment(at.time)}.`];
  const others = crashes.length - told.length;
  const since = `since the operations of this finding began at ${moment(from.time)}`;
  if (others > 0) sentences.push(`Nodes had been stopped at ${plural(others, 'other point')} ${since}.`);
  return sentences.join(' ');
}

/** If the last fault before some time crashed this node at a point, tells of it and of the first crash of its round. */
export function recoveryStory(
  node: string,
  timeNs: number,
  history: AnalyzedHistory,
  isFailedStart: boolean,
): string | undefined {
  const lastFaultNs = history.faults.findLast(({ from }) => from <= timeNs)?.from ?? timeNs;
  const roundNs = roundStartAt(lastFaultNs, history);
  const crashes = crashesIn(history).filter((one) => one.node === node && roundNs <= one.time && one.time <= timeNs);
  if (crashes.length === 0) return undefined;
  const end = isFailedStart ? 'Its next start failed' : 'It exited by itself';
  const told = crashes.filter(isTelling);
  const sentences = [...told.map(crashSentence), `${end} at ${moment(timeNs)}.`];
  const others = crashes.length - told.length;
  if (others > 0) sentences.push(`It had also been stopped in ${plural(others, 'earlier start')}.`);
  if (isFailedStart && (lastServedNs(history).get(node) ?? 0) > timeNs) sentences.push('A later start worked.');
  return sentences.join(' ');
}

/** Tells of the crash at a point after which a node that once served has never served again, if there is one. */
export function lastingOutage({ history }: Evidence): string | undefined {
  const servedNs = lastServedNs(history);
  const [first, ...later] = crashesIn(history).filter(({ node, time }) => time > (servedNs.get(node) ?? Infinity));
  if (first === undefined) return undefined;
  const repeated = later.filter(({ node }) => node === first.node);
  const sentences = [first, ...repeated.slice(-1)].map(crashSentence);
  sentences.push('It served no client after that.');
  const others = repeated.length - 1;
  if (others > 0)
    sentences.push(`It was also stopped at ${plural(others, 'point')} in between, so any of these may be the cause.`);
  return sentences.join(' ');
}

/** By node, when the last operation began that it has answered. */
function lastServedNs({ recorded, clients }: AnalyzedHistory): ReadonlyMap<string | undefined, number> {
  const { outcome, answeredBy } = recorded.table;
  const servedNs = new Map<string | undefined, number>();
  for (const row of clients.rows)
    if (outcome[row] === OUTCOME.ok) servedNs.set(answeredBy(row), recorded.invokedAt(row));
  return servedNs;
}

/** Of the crashes of a node that keeps starting, only the last is named. */
function isTelling({ point }: Crash, position: number, all: readonly Crash[]): boolean {
  return point.phase === 'serving' || position === all.length - 1;
}

/** When the last round before some time began. */
function roundStartAt(timeNs: number, { notes }: AnalyzedHistory): number {
  return notes.findLast((op) => op.time <= timeNs && roundStartNote(op) !== undefined)?.time ?? 0;
}

function crashSentence({ sentence }: Crash): string {
  return sentence;
}

function crashesIn(history: AnalyzedHistory): readonly Crash[] {
  return history.faults.flatMap((fault) => {
    const { details, targets, from, down } = fault;
    const [node] = targets;
    const point = pointIn(details);
    if (point === undefined || node === undefined) return [];
    if (point.error === undefined)
      return { node, point, sinceNs: from, time: from, sentence: `At ${moment(from)}, ${pointClause(node, point)}.` };
    if (down?.includes(node) !== true) return [];
    const sentence = errorSentences(fault, point, history);
    return { node, point, sinceNs: history.onsetOf(fault), time: from, sentence };
  });
}
