/** Finds the runs of a system with tiers or shards that left its data alone. Smaller gaps only qualify the verdict. */
import {
  orList,
  storingTiers,
  type Anomaly,
  type CheckContext,
  type History,
  type RecordedFault,
  type Tier,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { emptyGroups, type Group, type Layout } from '../shared/layout.js';
import { listOf, showShards } from '../shared/words.js';
import { hits, isAimed, mayHit } from './fault-aim.js';

/** Reports a run whose kills, or all of whose faults, missed the data. `counted` are the faults that count. */
export function sparedData(
  counted: readonly RecordedFault[],
  layout: Layout,
  context: CheckContext,
): Anomaly | undefined {
  const isChosen = ({ nemesis }: RecordedFault): boolean =>
    isAimed(nemesis, context) || context.kinds?.[nemesis]?.every((kind) => kind.includes('leader')) === true;
  if (counted.every(isChosen)) return undefined;
  const kills = counted.filter(({ harm }) => harm.state === 'killed');
  const ofKills = kills.every(isChosen) ? undefined : onlyStatelessKilled(kills, layout);
  return ofKills ?? noStoreHit(counted, layout) ?? onlyEmptyShardsHit(counted, layout);
}

function onlyStatelessKilled(kills: readonly RecordedFault[], { tiers }: Layout): Anomaly | undefined {
  const keepingData = tiers.filter(({ keepsData }) => keepsData);
  const mayKillStore = keepingData.some(({ whyNotStopped }) => whyNotStopped === undefined);
  if (!mayKillStore || anyMayHit(kills, keepingData)) return undefined;
  const stores = storingTiers(tiers);
  return {
    kind: 'data-spared',
    brief: 'Only stateless nodes were killed, so recovery from a crash was not tested.',
    message: `the kills hit ${namesOfHit(kills, tiers)}, but never ${namesOf(stores)}`,
    advice: aimAdvice(`${kills[0]?.nemesis}/one`, stores),
    ops: startsOf(kills),
  };
}

function noStoreHit(faults: readonly RecordedFault[], { tiers }: Layout): Anomaly | undefined {
  const stores = storingTiers(tiers);
  if (stores.length === 0 || anyMayHit(faults, stores)) return undefined;
  return {
    kind: 'data-spared',
    brief: `No fault tested ${shorten(namesOf(stores), 60)}, where the data is kept.`,
    message: `the faults that count hit only ${namesOfHit(faults, tiers)}`,
    advice: aimAdvice('kill/one', stores),
    ops: startsOf(faults),
  };
}

function onlyEmptyShardsHit(faults: readonly RecordedFault[], layout: Layout): Anomaly | undefined {
  const empty = emptyGroups(layout);
  const others = layout.groups.filter((group) => !empty.includes(group));
  const hitEmpty = faults.some((fault) => empty.some(({ nodes }) => hits(fault, nodes)));
  if (!hitEmpty || anyMayHit(faults, others)) return undefined;
  return {
    kind: 'empty-shards',
    brief: 'The faults hit only shards without data, so the run tested too little.',
    message: `no fault that counts hit ${namesOfShards(others)}`,
    ops: startsOf(faults),
  };
}

/** Reports a run whose data all went to one of several shards. With at most one key, that cannot be helped. */
export function oneShard(history: History, layout: Layout): Anomaly | undefined {
  const empty = emptyGroups(layout);
  const filled = layout.groups.filter((group) => !empty.includes(group));
  if (empty.length === 0 || filled.length > 1) return undefined;
  const keys = [...history.clientsByKey.keys()].filter((key) => key !== undefined);
  if (keys.length <= 1) return undefined;
  return {
    kind: 'one-shard',
    brief: `Only 1 of ${layout.groups.length} shards got data, so the others were not tested.`,
    message: `the data went to ${namesOfShards(filled)}, and none to ${namesOfShards(empty)}`,
    ops: [],
  };
}

function anyMayHit(faults: readonly RecordedFault[], parts: readonly Pick<Tier, 'nodes'>[]): boolean {
  return faults.some((fault) => parts.some(({ nodes }) => mayHit(fault, nodes)));
}

function namesOf(tiers: readonly Tier[]): string {
  return orList(tiers.map(({ name }) => name));
}

function namesOfShards(groups: readonly Group[]): string {
  return showShards(groups.map(({ name }) => name));
}

function namesOfHit(faults: readonly RecordedFault[], tiers: readonly Tier[]): string {
  return listOf(tiers.filter((tier) => anyMayHit(faults, [tier])).map(({ name }) => name));
}

function aimAdvice(fault: string, [store]: readonly Tier[]): string {
  return `Or aim a fault at the data: --nemesis ${fault}:${store?.name}.`;
}

function startsOf(faults: readonly RecordedFault[]): readonly number[] {
  return faults.map(({ startIndex }) => startIndex);
}
