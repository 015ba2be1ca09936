import { NS_PER_MS, type History, type RecordedFault } from '../../src/index.js';
import { isRace, isRunnerNote, leaderNote, roundEndNote, roundStartNote } from '../../src/internal.js';
import { tookEffect } from './fault-words.js';

/** How long after a fault the monitor may note the leader that was elected during it. */
const NOTED_NS = 500 * NS_PER_MS;

/** A node that is known to lead from this time on. */
export interface Reign {
  readonly node: string;
  readonly time: number;
  /** Since when it has claimed to lead, if that began earlier. */
  readonly since?: number;
}

export interface Failover {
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
export function reignsOf({ ops }: History, faults: readonly RecordedFault[]): readonly Reign[] {
  const named = (node: string | null | undefined, time: number): Reign[] =>
    typeof node === 'string' ? [{ node, time }] : [];
  const seen = ops.flatMap((op): readonly Reign[] => {
    const { time } = op;
    const note = leaderNote(op);
    if (note !== undefined) return [{ time, ...note }];
    if (isRunnerNote(op, 'round')) return named(roundStartNote(op)?.leader, time);
    return (roundEndNote(op)?.elections ?? []).flatMap(({ fault, to, ms }) =>
      named(to, (faults.find(({ startIndex }) => startIndex === fault)?.from ?? time) + ms * NS_PER_MS),
    );
  });
  return seen.sort((a, b) => a.time - b.time);
}

/** The times at which another node took over from a leader that a fault had hit. */
export function failoversOf(history: History, faults: readonly RecordedFault[], nodes: number): readonly Failover[] {
  const reigns = reignsOf(history, faults);
  if (reigns.length === 0) return inferred(history, faults);
  return reigns.flatMap((reign, i) => {
    const before = reigns[i - 1];
    if (before === undefined || before.node === reign.node) return [];
    const hits = faults.filter(
      (fault) => fault.from <= reign.time && fault.to > before.time && affects(fault, before.node, nodes),
    );
    return failoverBetween(before, reign, hits) ?? [];
  });
}

/** Decides whether a change of leader is a failover. `hits` are the faults that affected the old leader. */
function failoverBetween(before: Reign, after: Reign, hits: readonly RecordedFault[]): Failover | undefined {
  if (hits.length === 0) return undefined;
  const { time, since = time } = after;
  const lastHitNs = Math.max(...hits.map(({ from }) => from));
  const race = hits.findLast((fault) => isRace(fault) && fault.from === lastHitNs);
  if (race !== undefined) return tookEffect(race) ? { time, isInferred: false, forcedBy: undefined } : undefined;
  // A node that led all along, for example another shard, has not taken over.
  const ledAllAlong = since < time && since < Math.max(before.time, lastHitNs);
  if (ledAllAlong) return undefined;
  return { time, isInferred: false, forcedBy: forcingFault(hits, time) };
}

function forcingFault(hits: readonly RecordedFault[], time: number): RecordedFault | undefined {
  // A leader that is shut down or asked to hand over can be replaced without any timeout.
  const makesLeave = (fault: RecordedFault): boolean =>
    fault.nemesis === 'transfer' || (fault.harm.part === 'programs' && !isPause(fault) && !isCut(fault));
  if (hits.some(makesLeave)) return undefined;
  const active = hits.filter(({ to }) => time <= to + NOTED_NS);
  return active.find(isCut) ?? active.find(isPause);
}

/** Whether a fault aims at a node, or keeps it from hearing or reaching at least half of the nodes. */
function affects({ targets, grudge = {} }: RecordedFault, node: string, nodes: number): boolean {
  const deaf = Object.values(grudge).filter((unheard) => unheard.includes(node));
  return targets.includes(node) || 2 * Math.max(deaf.length, grudge[node]?.length ?? 0) >= nodes;
}

function inferred({ ops }: History, faults: readonly RecordedFault[]): readonly Failover[] {
  return ops
    .flatMap((op) => roundEndNote(op)?.reactions ?? [])
    .flatMap(({ fault: index, writes, ms }) => {
      const fault = faults.find(({ startIndex }) => startIndex === index);
      if (fault === undefined || writes !== 'resumed') return [];
      const forcedBy = isCut(fault) || isPause(fault) ? fault : undefined;
      return { time: fault.from + ms * NS_PER_MS, isInferred: true, forcedBy };
    });
}
