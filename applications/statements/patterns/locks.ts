/** Races that a lock was meant to prevent. */
import { formatDuration, type Traced } from '../../../runner/index.js';
import { CURES } from './cures.js';
import { staleRead } from './stale-read.js';
import {
  callOf,
  isRedis,
  nameOf,
  otherCallOf,
  pairsOf,
  sharedTable,
  tableOf,
  type Account,
  type Timeline,
} from './timeline.js';

export function expiredLease(timeline: Timeline): Account | undefined {
  const { leaseMs } = timeline.trace;
  const taken = timeline.sent.filter((one) => isRedis(one) && one.verb === 'lock' && isGranted(one));
  const locks = pairsOf(taken, taken).find(
    ([one, other]) => one.by === 'first' && other.by === 'second' && sharedTable(one, other) !== undefined,
  );
  if (leaseMs === undefined || locks === undefined) return undefined;
  const changes = timeline.changes.filter((one) => !timeline.isOnLock(one));
  const late = changes.find((one) => one.by === 'first' && timeline.inOrder(locks[1], one));
  const expiry = `A's lock ${tableOf(locks[0])} expired after ${formatDuration(leaseMs)}`;
  return {
    story: `${expiry}, B took it, and A went on ${late === undefined ? '' : `to write ${tableOf(late)} `}without it.`,
    ...(late !== undefined && { cure: CURES.lease }),
    core: [...locks, ...(staleRead(timeline)?.core ?? changes)],
  };
}

function isGranted({ result, isError }: Traced): boolean {
  return !isError && result !== 'nil' && result !== '0';
}

/** After a wait, PostgreSQL reads the locked row again, but the statement's other tables as they were before. */
export function staleRecount(timeline: Timeline): Account | undefined {
  const waiting = timeline.changes.filter(({ mark, protocol }) => mark === 'waited' && protocol === 'postgres');
  const found = pairsOf(waiting, timeline.changes).find(([recount, missed]) => {
    const table = sharedTable(missed, recount);
    const isOnlyRead = table !== undefined && !recount.writes.includes(table);
    return isOnlyRead && missed.by !== recount.by && timeline.inOrder(recount, timeline.commitOf(missed));
  });
  if (found === undefined) return undefined;
  const [recount, missed] = found;
  return {
    story:
      `${callOf(recount)}'s ${nameOf(recount)} waited for ${otherCallOf(recount)}, but it read ` +
      `${sharedTable(missed, recount)} as it was before the wait, without ${callOf(missed)}'s write.`,
    cure: CURES.recount,
    core: [recount, missed, lockBefore(timeline, recount)],
    overtaken: recount.by,
  };
}

/** By default, all plain reads in a transaction of MySQL see the data as it was at the first of them. */
export function staleSnapshot(timeline: Timeline): Account | undefined {
  const reads = timeline.sent.filter(({ verb, protocol }) => verb === 'select' && protocol === 'mysql');
  for (const [read, missed] of pairsOf(reads, timeline.changes)) {
    const earlier = timeline.earlierInTransaction(read);
    const first = earlier.find(({ verb }) => verb === 'select');
    const wait = earlier.find(({ mark }) => mark === 'waited');
    const table = sharedTable(missed, read);
    if (missed.by === read.by || table === undefined || wait === undefined) continue;
    if (!timeline.inOrder(first, wait, timeline.commitOf(missed))) continue;
    return {
      story:
        `${callOf(read)} waited for ${callOf(missed)}'s lock and then read ${table}, but in a transaction whose ` +
        `first read came before ${callOf(missed)}'s commit.`,
      cure: CURES.earlyLock,
      core: [first, wait, read, missed, lockBefore(timeline, wait)],
      overtaken: read.by,
    };
  }
  return undefined;
}

function lockBefore(timeline: Timeline, waiter: Traced): Traced | undefined {
  return timeline.sent.findLast(
    (one) =>
      one.by !== waiter.by && timeline.inOrder(one, waiter) && waiter.writes.includes(sharedTable(one, waiter) ?? ''),
  );
}
