/** A cache that is filled with what the database no longer has. */
import type { Traced } from '../../../runner/index.js';
import { READ } from '../../file.js';
import { CURES } from './cures.js';
import { mayMeet } from './rows.js';
import { callOf, isRedis, nameOf, pairsOf, sharedTable, tableOf, type Account, type Timeline } from './timeline.js';

export function fillsCache(statement: Traced): boolean {
  return isRedis(statement) && /^(P?SETEX|[HM]?SET|HMSET)\b/.test(statement.text);
}

export function staleCache(timeline: Timeline): Account | undefined {
  const { sent, changes } = timeline;
  const clearings = changes.filter((one) => isRedis(one) && (one.verb === 'delete' || fillsCache(one)));
  const hasStayed = (fill: Traced): boolean =>
    !clearings.some(
      (later) => sharedTable(later, fill) !== undefined && timeline.inOrder(fill, later) && later.by !== fill.by,
    );
  const overtaken = pairsOf(changes.filter(fillsCache).filter(hasStayed), clearings).filter(
    ([fill, clearing]) =>
      fill.by !== clearing.by && sharedTable(clearing, fill) !== undefined && timeline.inOrder(clearing, fill),
  );
  for (const [fill, clearing] of overtaken) {
    const sources = sent.filter((one) => one.by === fill.by && !isRedis(one) && timeline.inOrder(one, fill));
    const writes = changes.filter(({ by }) => by === clearing.by);
    const [source, write] =
      pairsOf(sources, writes).findLast(
        ([one, other]) => sharedTable(other, one) !== undefined && timeline.inOrder(one, timeline.commitOf(other)),
      ) ?? [];
    if (source === undefined || write === undefined) continue;
    const filler = callOf(fill);
    const writer = callOf(write);
    return {
      story:
        `${filler} ${source.verb === 'select' ? 'read' : 'wrote'} ${tableOf(write)} before ${writer}'s change was ` +
        `committed, and set ${tableOf(fill)} after ${writer} had ${clearing.verb === 'delete' ? 'deleted' : 'set'} ` +
        'it, so the older value stayed in the cache.',
      cure: CURES.versionedKey,
      core: [source, write, clearing, fill],
      overtaken: source.by,
    };
  }
  return undefined;
}

/** The same race with a cache in memory, of which the statements show only the read and the write. */
export function overtakenRead(timeline: Timeline): Account | undefined {
  const { marked: read, changes, trace } = timeline;
  if (read?.verb !== 'select' || trace.hold.first.f !== READ || changes.some(({ by }) => by === 'first'))
    return undefined;
  const missed = changes.find((write) => mayMeet(write, read));
  if (missed === undefined) return undefined;
  return {
    story: `A read ${tableOf(read)} before B's ${nameOf(missed)}, and went on with the old value after it.`,
    cure: CURES.checkedFill,
    core: [read, missed],
    overtaken: read.by,
  };
}
