/** Says in a few phrases which tiers and shards a run did not reach, or that it reached them all. */
import {
  groupBy,
  orList,
  severalLeadersNote,
  type Anomaly,
  type CheckContext,
  type GroupReach,
  type History,
  type Reach,
  type RecordedFault,
  type TierReach,
} from '../../src/internal.js';
import type { Layout } from '../shared/layout.js';
import { listOf, showShards } from '../shared/words.js';

const MAX_NAMES = 4;

/** The nemeses that every tier should get if the run has them. The report shows where the others struck. */
const FOR_EVERY_TIER = ['kill', 'pause', 'partition'];
const FOR_TIERS_WITH_DATA = [...FOR_EVERY_TIER, 'power'];

/** If no failover was seen at all, the verdict says so already, and no shard is named for lacking one. */
export function reachPhrases(reach: Reach, hasFailedOver: boolean, context: CheckContext): readonly string[] {
  return [...tierPhrases(reach, context), ...shardPhrases(reach.groups, hasFailedOver)];
}

function tierPhrases({ tiers, pairs }: Reach, context: CheckContext): readonly string[] {
  const injected = new Set(tiers.flatMap(({ faults }) => Object.keys(faults)));
  if (injected.size === 0) return [];
  const phrases: string[] = [];
  for (const [lack, lacking] of groupBy(tiers, (tier) => lackOf(tier, injected, context)))
    if (lack !== undefined) phrases.push(`${namesOf(lacking)} got no ${lack}`);

  const wereCutsMade = injected.has('partition');
  const uncut = pairs.filter(({ cuts }) => wereCutsMade && cuts === 0).map((pair) => pair.tiers.join('–'));
  if (uncut.length > 0) phrases.push(`links never cut: ${listOf(uncut, MAX_NAMES)}`);
  if (phrases.length > 0) return phrases;
  const andLinks = wereCutsMade && pairs.length > 0 ? ' and their links' : '';
  return [`${allOf(tiers.length, 'tiers')}${andLinks} got faults`];
}

/** "faults", or the kinds that a tier lacks: "kill or pause". Undefined if it lacks none. */
function lackOf(
  { name, faults }: TierReach,
  injected: ReadonlySet<string>,
  { tiers }: CheckContext,
): string | undefined {
  if (Object.keys(faults).length === 0) return 'faults';
  const tier = tiers?.find((one) => one.name === name);
  if (tier?.isOutside) return undefined;
  const due = tier?.keepsData ? FOR_TIERS_WITH_DATA : FOR_EVERY_TIER;
  const lacking = due.filter((nemesis) => injected.has(nemesis) && faults[nemesis] === undefined);
  const nouns = lacking.map((nemesis) => (nemesis === 'power' ? 'power failure' : nemesis));
  return lacking.length === 0 ? undefined : orList(nouns);
}

function shardPhrases(groups: readonly GroupReach[], hasFailedOver: boolean): readonly string[] {
  if (groups.length < 2) return [];
  const empty = groups.filter(({ hasData }) => hasData === false);
  const isSteady = ({ nodes, failovers, hasData }: GroupReach): boolean =>
    nodes.length > 1 && failovers === 0 && hasData !== false;
  const steady = hasFailedOver ? groups.filter(isSteady) : [];

  const achieved: string[] = [];
  if (groups.every(({ hasData }) => hasData === true)) achieved.push('got data');
  if (groups.every(({ failovers }) => failovers > 0)) achieved.push('failed over');
  const gauged = groups.filter(({ hasData }) => hasData !== undefined);
  // A group that lacks the gauges of the others may hold only metadata, as MongoDB's config servers do.
  const nouns = gauged.length > 0 && gauged.length < groups.length ? 'groups' : 'shards';
  const phrases: string[] = [];
  if (achieved.length > 0) phrases.push(`${allOf(groups.length, nouns)} ${achieved.join(' and ')}`);
  if (empty.length > 0) phrases.push(lackOfShards(empty, groups, 'got', 'data'));
  if (steady.length > 0) phrases.push(lackOfShards(steady, groups, 'had', 'failover'));
  if (gauged.length === 0) phrases.push('no gauge shows which shards got data');
  return phrases;
}

/** "shards b and c got no data" */
function lackOfShards(lacking: readonly GroupReach[], all: readonly GroupReach[], verb: string, what: string): string {
  if (lacking.length === all.length) return `the shards ${verb} no ${what}`;
  const names = lacking.map(({ name }) => name);
  return `${showShards(names, MAX_NAMES)} ${verb} no ${what}`;
}

function namesOf(tiers: readonly TierReach[]): string {
  const names = tiers.map(({ name }) => name);
  return listOf(names, MAX_NAMES);
}

function allOf(count: number, nouns: string): string {
  return count === 2 ? `both ${nouns}` : `all ${count} ${nouns}`;
}

/** Warns if several nodes led at once before any fault, although the system reports no groups. */
export function shardsNotToldApart(
  { notes }: History,
  faults: readonly RecordedFault[],
  { groups }: Layout,
): readonly Anomaly[] {
  const op = notes.find((event) => severalLeadersNote(event) !== undefined);
  const isAfterFault = op !== undefined && faults.some(({ startIndex }) => startIndex < op.index);
  if (op === undefined || isAfterFault || groups.length > 0) return [];
  const leaders = severalLeadersNote(op) ?? [];
  return [
    {
      kind: 'shards-not-told-apart',
      message: `${leaders.length} nodes led at once, but their shards are unknown`,
      brief: 'Several nodes lead at once. To test the failover of each shard, let status return groups.',
      ops: [op.index],
    },
  ];
}
