/** Judges the followers of a run as the readers of a log. */
import {
  followerEventsIn,
  FOLLOWERS,
  formatDuration,
  History,
  isRunnerNote,
  plural,
  SILENT_FOLLOWER,
  type Anomaly,
  type Checker,
  type CheckResult,
  type Op,
  type SilentFollowerNote,
} from '../../src/internal.js';
import { parseDelivery } from '../delivery/promises.js';
import { tooLittleEvidence } from '../shared/reasons.js';
import { checkLog } from './index.js';

/** A finding about the data itself, or about a crash, says more than what a follower saw of it. */
const FIRST_RANK = 1000;
/** With fewer confirmed records, the run may have ended before any follower could get one. */
const ENOUGH_RECORDS = 20;

/** It is chance whether another follower had a missed record earlier, later or never, so all three get one name. */
const MISSED = { kind: 'follower-skip', title: 'missed by a follower' };
const MISSED_DELETE = 'A follower missed a delete, and went on to the records after it without an error.';
const NAMES: Readonly<Record<string, Pick<Anomaly, 'kind' | 'title'>>> = {
  'lost-acknowledged': MISSED,
  vanished: MISSED,
  'poll-skip': MISSED,
  'nonmonotonic-poll': { kind: 'follower-rewind', title: 'followers that went back' },
};

/** `promise` is one of delivery, by default `at-least-once`. */
export function followersChecker(promise?: string): Checker {
  const delivery = parseDelivery(promise);
  return {
    name: FOLLOWERS,
    description: 'A reader that follows a log or a watch gets every record from its offset on, and never goes back.',
    judges: 'safety',
    stands: ({ kind }) => Object.values(NAMES).some((name) => name.kind === kind),
    check: async ({ notes }, { nemesisTraits, tiers }) => {
      const events = followerEventsIn(notes);
      const others = notes.filter(({ process }) => process !== FOLLOWERS);
      const { table } = History.from([...others, ...events.map(asSend)].sort((a, b) => a.index - b.index));
      const result = checkLog(table, delivery, { nemesisTraits, tiers });
      const silent = delivery.losesNothing ? notes.filter((op) => isRunnerNote(op, SILENT_FOLLOWER)) : [];
      if (result.valid !== false && silent.length === 0) return withoutViolation(result, events);
      const anomalies = [...result.anomalies.map((finding) => renamed(finding, events)), ...silent.map(silence)];
      const summary = result.valid === false ? result.summary : `${plural(silent.length, 'follower')} fell silent`;
      return { valid: false, summary, anomalies };
    },
  };
}

function silence({ value, index }: Op): Anomaly {
  const { node, silentMs, records } = value as SilentFollowerNote;
  const missed = plural(records, 'record');
  return {
    kind: 'follower-silent',
    title: 'followers that fell silent',
    brief: `A follower at ${node} got neither an error nor any of the ${missed} that ${node} confirmed.`,
    message:
      `For the last ${formatDuration(silentMs)} of the run, each poll of the follower at ${node} succeeded and was ` +
      `empty, while ${node} confirmed ${missed}.`,
    ops: [index],
    rank: FIRST_RANK,
    advice: `Either ${node} or the driver has stopped this watch without telling its reader.`,
  };
}

function asSend(event: Op): Op {
  return event.f === 'tombstone' ? { ...event, f: 'send' } : event;
}

function renamed(finding: Anomaly, events: readonly Op[]): Anomaly {
  const named = { ...finding, ...NAMES[finding.kind], rank: FIRST_RANK + (finding.rank ?? 0) };
  const isTold = ({ index }: Op): boolean => finding.story?.some(({ event }) => event === index) === true;
  const isDelete = named.kind === MISSED.kind && events.some((event) => event.f === 'tombstone' && isTold(event));
  return isDelete ? { ...named, brief: MISSED_DELETE, message: `${named.message} That record is a delete.` } : named;
}

/** The followers have no final reads, so it is no gap that the last records are unread. */
function withoutViolation({ details }: CheckResult, events: readonly Op[]): CheckResult {
  const confirmed = Number(details?.['confirmed']);
  const read = Number(details?.['read']);
  const trims = events.filter(({ f, type }) => f === 'trim' && type === 'ok').length;
  if (read > 0) {
    const summary = `followers read ${plural(read, 'record')} across ${plural(trims, 'trim')}`;
    return { valid: true, summary, anomalies: [], extent: { unit: 'record', remarks: [summary] } };
  }
  const summary = `not checked: the followers got none of ${plural(confirmed, 'confirmed record')}`;
  if (confirmed < ENOUGH_RECORDS)
    return { valid: true, summary, anomalies: [], extent: { unit: 'record', remarks: ['the followers read nothing'] } };
  const advice = `The history has the errors of their polls, in the events of the process "${FOLLOWERS}".`;
  const reason = tooLittleEvidence('No follower got a record, so they tested nothing.', summary, advice);
  return { valid: 'unknown', summary, anomalies: [], reason };
}
