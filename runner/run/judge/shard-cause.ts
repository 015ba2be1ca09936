import { stepsOf } from '../../../src/history/changes.js';
import { groupBy } from '../../../src/history/group-by.js';
import { shardsNote, stepKeyName } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import type { Anomaly } from '../../../src/plugin/checker.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { andList } from '../../shared/text.js';

/**
 * Names the shards of the keys that the transactions of a finding have in common. Says nothing unless there are
 * several shards, and each key was on the same one at the end of all its transactions.
 */
export function shardCause({ cast = [] }: Pick<Anomaly, 'cast'>, history: AnalyzedHistory): string | undefined {
  const ends = cast.flatMap(({ event }) => history.operationsAt([event])[0]?.completion ?? []);
  const uses = ends.flatMap((end) => keysOf(end).map((key) => ({ key, end })));
  const byKey = groupBy(uses, (use) => use.key);
  const notes = history.notes.filter((op) => Object.keys(shardsNote(op) ?? {}).some((key) => byKey.has(key)));
  const places: { readonly key: string; readonly shard: string }[] = [];
  for (const [key, ofKey] of byKey) {
    if (ofKey.length < 2) continue;
    const [shard, ...others] = new Set(ofKey.map(({ end }) => shardAt(end, key, notes)));
    if (shard === undefined || others.length > 0) return undefined;
    places.push({ key, shard });
  }
  const parts = [...groupBy(places, ({ shard }) => shard)].map(
    ([shard, onShard]) => `${shard} held ${andList(onShard.map(({ key }) => key).sort())}`,
  );
  return parts.length > 1 ? `These transactions span shards: ${parts.join(', and ')}.` : undefined;
}

function keysOf(transaction: Op): readonly string[] {
  return [...new Set(stepsOf(transaction)?.map(([, name]) => stepKeyName(transaction.key, name)))];
}

function shardAt({ index }: Op, key: string, notes: readonly Op[]): string | undefined {
  const note = notes.findLast((op) => op.index < index && shardsNote(op)?.[key] !== undefined);
  return (note && shardsNote(note)?.[key]) ?? undefined;
}
