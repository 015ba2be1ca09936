/** A call whose statements belong together, and another call that ran between them. */
import type { Traced } from '../../../runner/index.js';
import { CURES } from './cures.js';
import { mayMeet } from './rows.js';
import { isRedis, nameOf, pairsOf, tableOf, type Account, type Timeline } from './timeline.js';

/** The cure for two writes that have to take effect together. No transaction spans two databases. */
export function cureOfHalves(one: Traced, other: Traced): Pick<Account, 'cure'> {
  if (one.database !== other.database) return {};
  return { cure: isRedis(one) ? CURES.multi : CURES.transaction };
}

/** Such as `its UPDATE of a and its INSERT into b`. */
function bothOf(one: Traced, other: Traced): string {
  if (nameOf(one) === nameOf(other)) return `its two writes to ${tableOf(one)}`;
  return `its ${nameOf(one)} and its ${nameOf(other)}`;
}

export function betweenCommits(timeline: Timeline): Account | undefined {
  const own = timeline.changes.filter((one) => one.by === 'first' && !timeline.isOnLock(one));
  const others = timeline.sent.filter(({ by }) => by === 'second');
  for (const [early, late] of pairsOf(own.toReversed(), own)) {
    const between = others.filter((one) => timeline.inOrder(timeline.commitOf(early), one, timeline.commitOf(late)));
    const witnesses = [early, late].map((write) => between.find((one) => mayMeet(write, one)));
    if (witnesses.includes(undefined)) continue;
    return {
      story: `A committed ${bothOf(early, late)} separately, and B ran between them.`,
      ...cureOfHalves(early, late),
      core: [early, late, ...witnesses],
      overtaken: early.by,
    };
  }
  return undefined;
}

export function betweenReads(timeline: Timeline): Account | undefined {
  const reads = timeline.sent.filter(({ by, verb }) => by === 'first' && verb === 'select');
  const writes = timeline.changes.filter(({ by }) => by === 'second');
  for (const [early, late] of pairsOf(reads.toReversed(), reads)) {
    const between = writes.filter((write) => timeline.inOrder(early, timeline.commitOf(write), late));
    const changed = [early, late].map((read) => between.find((write) => mayMeet(write, read)));
    if (changed.includes(undefined)) continue;
    const isCurable = early.database === late.database && !isRedis(early) && !timeline.changes.some(isOfFirst);
    const second = tableOf(early) === tableOf(late) ? 'again' : tableOf(late);
    return {
      story: `A read ${tableOf(early)} before B's changes, and ${second} after them.`,
      ...(isCurable && { cure: CURES.snapshot }),
      core: [early, late, ...changed],
      overtaken: early.by,
    };
  }
  return undefined;
}

function isOfFirst({ by }: Traced): boolean {
  return by === 'first';
}
