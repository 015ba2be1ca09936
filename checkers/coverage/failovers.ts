import {
  firstPosition,
  groupBy,
  inForce,
  isRace,
  leaderNote,
  NS_PER_MS,
  roundEndNote,
  roundStartNote,
  scopeIn,
  type History,
  type RecordedFault,
  type SpanIndex,
} from '../../src/internal.js';
import { mayHit } from './fault-aim.js';
import { tookEffect } from './fault-words.js';
import { peersOf, replicasOf, type Layout } from '../shared/layout.js';

/** How long after a fault the monitor may note the leader that was elected during it. */
const NOTED_NS = 500 * NS_PER_MS;

/** A node that is known to lead from this time on. */
export interface Reign {
  readonly node: string;
  /** The group that it leads, if the system has groups. */
  readonly group?: string | undefined;
  readonly time: number;
  /** Since when it has claimed to lead, if that began earlier. */
  readonly since?: number;
}

export interface Failover {
  readonly group?: string | undefined;
  readonly time: number;
  /** Whether it shows only in a pause of the writes, because the system names no leader. */
  readonly isInferred: boolean;
  /** The cut or pause that seems to have made the other nodes give up on a leader that was still running. */
  readonly forcedBy: RecordedFault | undefined;
}

/**
 * A nemesis that also kills or pauses shows by its `grudge` which of its faults cut links. A steered election is no
 * cut: its links keep changing, and it may kill the leader.
 */
export function isCut(fault: RecordedFault): boolean {
  return (fault.harm.state === 'partly cut' || fault.grudge !== undefined) && !isRace(fault);
}

export const isPause = ({ harm }: RecordedFault): boolean => harm.state === 'paused';

/** Who led when, according to the monitor and the rounds. Empty if the system names no leader. */
function reignsOf(history: History, faults: readonly RecordedFault[], layout: Layout): readonly Reign[] {
  const monitored = history.notes.flatMap((op): readonly Reign[] => {
    const note = leaderNote(op);
    return note === undefined ? [] : [{ time: op.time, ...note }];
  });
  // If the system has groups, a round that plays in none of them may have found the leader of any.
  const ofRounds = reignsInRounds(history, faults).filter(
    ({ group }) => group !== undefined || layout.groups.length === 0,
  );
  return [...monitored, ...ofRounds].sort((a, b) => a.time - b.time);
}

/** The leaders that the rounds found at their start, and the successors that they waited for. */
function reignsInRounds({ notes }: History, faults: readonly RecordedFault[]): readonly Reign[] {
  const started = byStartIndex(faults);
  const reigns: Reign[] = [];
  let groupOfRound: string | undefined;
  for (const op of notes) {
    const start = roundStartNote(op);
    if (start !== undefined) groupOfRound = groupIn(start);
    if (typeof start?.leader === 'string') reigns.push({ node: start.leader, group: groupOfRound, time: op.time });
    for (const { fault: index, to, ms } of roundEndNote(op)?.elections ?? []) {
      const fault = started.get(index);
      const time = (fault?.from ?? op.time) + ms * NS_PER_MS;
      if (typeof to === 'string') reigns.push({ node: to, group: groupIn(fault?.details) ?? groupOfRound, time });
    }
  }
  return reigns;
}

function byStartIndex(faults: readonly RecordedFault[]): ReadonlyMap<number, RecordedFault> {
  return new Map(faults.map((fault) => [fault.startIndex, fault]));
}

function groupIn(value: unknown): string | undefined {
  const scope = scopeIn(value);
  return scope?.sort === 'group' ? scope.name : undefined;
}

/** The reigns of each group in order. Those of a system without groups form one succession. */
export function successionsOf(reigns: readonly Reign[]): readonly (readonly Reign[])[] {
  return [...groupBy(reigns, ({ group }) => group).values()];
}

/** The reign of a succession at a time. Undefined if none had begun. */
export function reignAt(succession: readonly Reign[], time: number): Reign | undefined {
  return succession[firstPosition(succession.length, (position) => (succession[position] as Reign).time > time) - 1];
}

/** Who led when, and the failovers between them. */
export interface Leadership {
  readonly reigns: readonly Reign[];
  readonly failovers: readonly Failover[];
}

export function leadershipOf(history: History, faults: readonly RecordedFault[], layout: Layout): Leadership {
  const reigns = reignsOf(history, faults, layout);
  const failovers =
    reigns.length === 0 ? inferred(history, faults, replicasOf(layout)) : failoversOf(reigns, faults, layout);
  return { reigns, failovers };
}

/** The times at which another node took over from a leader that a fault had hit, in any group. */
function failoversOf(reigns: readonly Reign[], faults: readonly RecordedFault[], layout: Layout): readonly Failover[] {
  const active = inForce(faults);
  const failovers = successionsOf(reigns).flatMap((succession) => failoversIn(succession, active, layout));
  return failovers.sort((a, b) => a.time - b.time);
}

function failoversIn(reigns: readonly Reign[], faults: SpanIndex<RecordedFault>, layout: Layout): readonly Failover[] {
  return reigns.flatMap((reign, i) => {
    const before = reigns[i - 1];
    if (before === undefined || before.node === reign.node) return [];
    const hits = faults
      .touching(before.time, reign.time)
      .filter((fault) => fault.to > before.time && affects(fault, before, layout));
    return failoverBetween(before, reign, hits) ?? [];
  });
}

/** Decides whether a change of leader is a failover. `hits` are the faults that affected the old leader. */
function failoverBetween(before: Reign, after: Reign, hits: readonly RecordedFault[]): Failover | undefined {
  if (hits.length === 0) return undefined;
  const { group, time, since = time } = after;
  const lastHitNs = hits.reduce((latest, { from }) => Math.max(latest, from), -Infinity);
  const race = hits.findLast((fault) => isRace(fault) && fault.from === lastHitNs);
  if (race !== undefined) return tookEffect(race) ? { group, time, isInferred: false, forcedBy: undefined } : undefined;
  // A node that led all along, for example another shard, has not taken over.
  const ledAllAlong = since < time && since < Math.max(before.time, lastHitNs);
  if (ledAllAlong) return undefined;
  return { group, time, isInferred: false, forcedBy: forcingFault(hits, time) };
}

function forcingFault(hits: readonly RecordedFault[], time: number): RecordedFault | undefined {
  // A leader that is shut down or asked to hand over can be replaced without any timeout.
  const makesLeave = (fault: RecordedFault): boolean =>
    fault.nemesis === 'transfer' || (fault.harm.part === 'programs' && !isPause(fault) && !isCut(fault));
  if (hits.some(makesLeave)) return undefined;
  const active = hits.filter(({ to }) => time <= to + NOTED_NS);
  return active.find(isCut) ?? active.find(isPause);
}

/**
 * Whether a fault aims at a leader, or keeps it from hearing or reaching at least half of its peers. Half of another
 * tier will do too, because that tier may be the one that appoints leaders.
 */
function affects({ targets, grudge = {} }: RecordedFault, { node, group }: Reign, layout: Layout): boolean {
  const losesHalfOf = (nodes: readonly string[]): boolean => {
    const deaf = nodes.filter((other) => grudge[other]?.includes(node));
    const unheard = nodes.filter((other) => grudge[node]?.includes(other));
    return 2 * Math.max(deaf.length, unheard.length) >= nodes.length;
  };
  const otherTiers = layout.tiers.flatMap(({ nodes, keepsData }) =>
    keepsData && !nodes.includes(node) ? [nodes] : [],
  );
  return targets.includes(node) || [peersOf(layout, node, group), ...otherTiers].some(losesHalfOf);
}

/** If writes resume while a gateway is down, the clients have only turned to another one. */
function inferred(
  { notes }: History,
  faults: readonly RecordedFault[],
  replicas: readonly string[],
): readonly Failover[] {
  const started = byStartIndex(faults);
  return notes
    .flatMap((op) => roundEndNote(op)?.reactions ?? [])
    .flatMap(({ fault: index, writes, ms }) => {
      const fault = started.get(index);
      if (fault === undefined || writes !== 'resumed' || !mayHit(fault, replicas)) return [];
      const forcedBy = isCut(fault) || isPause(fault) ? fault : undefined;
      return { time: fault.from + ms * NS_PER_MS, isInferred: true, forcedBy };
    });
}
