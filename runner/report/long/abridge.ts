import type { OperationList } from '../../../src/history/operation-list.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import type { Summary } from '../browser/viewer/format.js';
import type { Markup } from '../html/escape.js';
import type { Findings, ReportFinding } from '../html/finding.js';
import { Abridgement } from './abridgement.js';
import { timesOf, type Moment } from './moments.js';
import { omissionsNote } from './omissions.js';
import type { Room } from './room.js';
import { selectOperations } from './selection.js';

/** What is known about a long run before its page is laid out. */
export interface LongRun {
  readonly summary: Summary;
  readonly landmarks: readonly Moment[];
  readonly room: Room;
}

interface Found {
  /** Those that the page has, and the number of all. */
  readonly findings: Findings;
  readonly total: number;
  /** The finding in the headline, and further times that belong to it. */
  readonly lead: ReportFinding | undefined;
  readonly leadTimes: readonly number[];
}

export interface AbridgedRun {
  readonly abridgement: Abridgement;
  readonly operations: OperationList;
  /** Says what the page leaves out. */
  readonly note: Markup;
}

/** Decides which stretches and which operations the report of a long run shows in full. */
export function abridge(history: AnalyzedHistory, found: Found, { summary, landmarks, room }: LongRun): AbridgedRun {
  const { lead } = found;
  const others = [...found.findings.values()].filter((finding) => finding !== lead);
  const mainTimes = [...(lead ? timesOf(lead) : []), ...found.leadTimes];
  const otherMoments = [
    ...landmarks,
    ...others.flatMap(timesOf).map((time) => ({ time, what: lead ? 'other findings' : 'findings' })),
  ];
  const interests = {
    findings: lead ? [lead, ...others] : others,
    mainTimes,
    otherTimes: otherMoments.map(({ time }) => time),
  };
  const selection = selectOperations(history.recorded, interests, room.operations);
  const moments = [...mainTimes.map((time) => ({ time, what: 'the first finding' })), ...otherMoments];
  const nearest = mainTimes.length > 0 ? mainTimes : landmarks.map(({ time }) => time);
  return {
    abridgement: new Abridgement(summary, selection.stretches, nearest, room),
    operations: selection.operations,
    note: omissionsNote(selection, moments, {
      operations: summary.operations,
      lackedFindings: found.total - found.findings.size,
    }),
  };
}
