/** Races that the database has noticed, and answered with an error. */
import type { Traced } from '../../../runner/index.js';
import { CURES } from './cures.js';
import { changesOfData } from './stale-read.js';
import { callOf, nameOf, otherCallOf, sharedTable, type Account, type Timeline } from './timeline.js';

/** An error after which its call changed nothing more. A call that went on has dealt with it. */
function finalError(timeline: Timeline, words: RegExp): Traced | undefined {
  const isFinal = (error: Traced): boolean =>
    !timeline.changes.some((one) => one.by === error.by && timeline.inOrder(error, one) && !timeline.isOnLock(one));
  return timeline.sent.find((one) => one.isError && words.test(one.result ?? '') && isFinal(one));
}

function rivalOf(timeline: Timeline, error: Traced): Traced | undefined {
  return timeline.changes.find((one) => one.by !== error.by && sharedTable(one, error) !== undefined);
}

/** To handle an error cures nothing if its call has already changed data for good. A retry would even repeat that. */
function withRemains(account: Account, error: Traced, timeline: Timeline): Account {
  const kept = changesOfData(timeline).find(({ by }) => by === error.by);
  if (kept === undefined) return account;
  return { story: `${account.story} ${ownName(kept)} had already been committed, and stayed.`, core: account.core };
}

export function deadlock(timeline: Timeline): Account | undefined {
  const error = finalError(timeline, /deadlock/i);
  if (error === undefined) return undefined;
  const ofOther = timeline.sent.filter(({ by, writes }) => by !== error.by && writes.length > 0);
  const blocked = ofOther.find(({ mark }) => mark === 'waited') ?? ofOther.find((one) => timeline.inOrder(error, one));
  const lockFor = (holder: Traced, waiter: Traced): Traced | undefined =>
    timeline.earlierInTransaction(holder).find((one) => sharedTable(one, waiter) !== undefined);
  const account = {
    story: `A and B each waited for a lock that the other held, until the database refused ${ownName(error)}.`,
    cure: CURES.lockOrder,
    core: blocked === undefined ? [error] : [error, blocked, lockFor(error, blocked), lockFor(blocked, error)],
  };
  return withRemains(account, error, timeline);
}

export function uniqueViolation(timeline: Timeline): Account | undefined {
  const error = finalError(timeline, /duplicate (key|entry)/i);
  const rival = error && rivalOf(timeline, error);
  if (error === undefined || !timeline.inOrder(rival, error)) return undefined;
  const check = timeline.sent.findLast(
    (one) => one.by === error.by && timeline.inOrder(one, error) && sharedTable(error, one) !== undefined,
  );
  const account = {
    story: `${ownName(error)} violated a unique constraint, after ${otherCallOf(error)} had written to that table.`,
    ...(timeline.hasErred && { cure: CURES.violation }),
    core: [error, rival, check],
  };
  return withRemains(account, error, timeline);
}

export function serializationFailure(timeline: Timeline): Account | undefined {
  const error = finalError(timeline, /could not serialize|has changed since last read/i);
  if (error === undefined) return undefined;
  const account = {
    story: `The database refused ${ownName(error)}, because it conflicted with another transaction.`,
    cure: CURES.retry,
    core: [error, rivalOf(timeline, error)],
  };
  return withRemains(account, error, timeline);
}

function ownName(statement: Traced): string {
  return `${callOf(statement)}'s ${nameOf(statement)}`;
}
