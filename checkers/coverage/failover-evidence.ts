import {
  namesNodes,
  NS_PER_MS,
  plural,
  SpanIndex,
  STEERED,
  type Anomaly,
  type CheckContext,
  type RecordedFault,
  type Timing,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { emptyGroups, isDivided, peersOf, replicasOf, type Layout } from '../shared/layout.js';
import { listOf, showShards } from '../shared/words.js';
import { electoratesOf, isolates, leaderCuts } from './cut-off.js';
import { isAimed, maySplit } from './fault-aim.js';
import { lengthMs, showSeconds } from './fault-words.js';
import { isCut, isPause, reignAt, successionsOf, type Failover, type Leadership, type Reign } from './failovers.js';

/** What a run did, as far as it bears on failover. `faults` are those that took effect. */
export interface Course extends Leadership {
  readonly faults: readonly RecordedFault[];
  readonly layout: Layout;
}

/** The cuts that might have caused a failover, and the nodes that might have needed one. */
interface Trial extends Pick<Course, 'reigns' | 'layout'> {
  readonly cuts: readonly RecordedFault[];
  readonly nodes: readonly string[];
}

/** The phrase that says how failover was tested, and a finding if it had to be tested and was not. */
export interface FailoverEvidence {
  readonly words: string;
  readonly gap?: Anomaly;
}

/** Timers fire a little early or late. */
const TOLERANCE = 0.98;

export function lasted(fault: RecordedFault, ms: number): boolean {
  return lengthMs(fault) >= TOLERANCE * ms;
}

/**
 * A system that was to be partitioned must have failed over during a cut, or have had the time to. If it is
 * known to fail over, time alone is not enough.
 */
export function failoverEvidence(course: Course, timing: Timing, context: CheckContext): FailoverEvidence {
  const { failovers } = course;
  if (timing.isPrimaryFixed === true)
    return { words: 'failover was not tested, because the client has a fixed primary' };
  if (timing.isFailoverHidden === true && failovers.length === 0) return { words: 'failovers cannot be observed' };
  const canFailOver = timing.failover && hasStandIns(course);
  if (!canFailOver && failovers.length === 0)
    return { words: context.nodes.length === 1 ? 'a single node has no failover' : 'this system has no failover' };
  const seen = showFailovers(failovers);
  const withData = withoutEmptyGroups(course);
  const needsLongCuts = canFailOver && cutters(context).length > 0 && !withData.failovers.some(isForcedByCut);
  const trial = needsLongCuts ? trialOf(withData, context) : undefined;
  const isMissing = canFailOver && timing.needsFailover === true && failovers.length === 0;
  const missing = isMissing ? missingFailover(withData, trial) : undefined;
  if (trial === undefined) return { words: seen, ...(missing && { gap: missing }) };

  const long = longCuts(trial, timing);
  if (long !== undefined) {
    const caveat = sparesLeader(trial) ? 'the leader was never fully cut off; ' : '';
    return { words: `${long}; ${caveat}${seen}`, ...(missing && { gap: missing }) };
  }
  const gap = onlyEmptyGroups(course) ?? lacksGrudge(course, timing, context) ?? tooShort(trial, withData, timing);
  return { words: seen, gap };
}

/** Reports a run without any failover, unless none of its faults called for one. */
function missingFailover(course: Course, trial: Trial | undefined): Anomaly | undefined {
  const { faults, reigns, layout } = course;
  const cuts = trial === undefined || sparesLeader(trial) ? [] : trial.cuts;
  const successions = successionsOf(reigns);
  const stops = faults.filter((fault) => stopsLeader(fault, successions, layout));
  const hits = [...leaderCuts(cuts, reigns, layout), ...stops];
  if (cuts.length === 0 && hits.length === 0) return undefined;
  const finding = {
    kind: 'failover-missing',
    brief: 'The system is expected to fail over, but no failover was seen.',
    ops: hits.map(({ startIndex }) => startIndex),
  };
  if (hits.length === 0) return { ...finding, message: 'no fault is known to have taken the leader away' };
  const attempts = `${plural(hits.length, 'fault')} of up to ${showLongest(hits)}`;
  return { ...finding, message: `no other node took over, although ${theLeader(layout)} got ${attempts}` };
}

/** Whether a fault has paused or stopped a leader, and has left enough of its peers to replace it. */
function stopsLeader(fault: RecordedFault, successions: readonly (readonly Reign[])[], layout: Layout): boolean {
  if (!isPause(fault) && fault.harm.state !== 'killed') return false;
  const leaders = successions.flatMap((succession) => reignAt(succession, fault.from) ?? []);
  return leaders.some(({ node, group }) => {
    const peers = peersOf(layout, node, group);
    const stopped = peers.filter((peer) => fault.targets.includes(peer));
    return stopped.includes(node) && 2 * stopped.length <= peers.length;
  });
}

/** Gateways in front of single servers have no failover. A leader's standby may be in a tier of its own, though. */
function hasStandIns({ layout, reigns }: Course): boolean {
  const mayHaveStandby = reigns.length > 0 && layout.tiers.filter(({ keepsData }) => keepsData).length > 1;
  return mayHaveStandby || replicasOf(layout).length > 0;
}

/** A failover of a shard without data can lose nothing. */
function withoutEmptyGroups(course: Course): Course {
  const empty = new Set<string | undefined>(emptyGroups(course.layout).map(({ name }) => name));
  const reigns = course.reigns.filter(({ group }) => !empty.has(group));
  return { ...course, reigns, failovers: course.failovers.filter(({ group }) => !empty.has(group)) };
}

/** Undefined if the user aimed all cuts at links that no election needs. */
function trialOf({ faults, reigns, layout }: Course, context: CheckContext): Trial | undefined {
  const allCuts = faults.filter(isCut).map(firstStep);
  if (!isDivided(layout)) return { cuts: allCuts, reigns, layout, nodes: layout.nodes };
  const areAllAimed = cutters(context).every((nemesis) => isAimed(nemesis, context));
  const isDue = (electorate: readonly string[]): boolean =>
    !areAllAimed || allCuts.some((cut) => maySplit(cut, electorate));
  const electorates = electoratesOf(layout, reigns).filter(isDue);
  if (electorates.length === 0) return undefined;
  const cuts = allCuts.filter((cut) => electorates.some((electorate) => maySplit(cut, electorate)));
  const nodes = layout.nodes.filter((node) => electorates.some((electorate) => electorate.includes(node)));
  return { cuts, reigns, layout, nodes };
}

function showFailovers(failovers: readonly Failover[]): string {
  const [first] = failovers;
  if (first === undefined) return 'no failover was seen';
  return plural(failovers.length, first.isInferred ? 'apparent failover' : 'failover');
}

/** The requested nemeses that cut links. */
function cutters(context: CheckContext): readonly string[] {
  return context.nemeses.filter((nemesis) => cutsLinks(nemesis, context));
}

function cutsLinks(nemesis: string, { nemesisTraits }: CheckContext): boolean {
  const traits = nemesisTraits?.[nemesis];
  return traits !== undefined && traits.needs.includes('links') && traits.stateLabel !== STEERED;
}

/**
 * An inferred failover proves nothing. Writes also pause and resume if a primary stops waiting for a replica, or a
 * driver turns to another node.
 */
function isForcedByCut({ isInferred, forcedBy }: Failover): boolean {
  return !isInferred && forcedBy !== undefined && isCut(forcedBy);
}

/** Named nodes may never lead, and a reader must not take such a run for a test of the leader's loss. */
function sparesLeader({ cuts, reigns, layout }: Trial): boolean {
  const areAllNamed = cuts.every(({ kind }) => namesNodes(kind));
  return reigns.length > 0 && areAllNamed && leaderCuts(cuts, reigns, layout).length === 0;
}

/** A partition that flaps or moves holds each cut for only one step, however long it goes on. */
function firstStep(cut: RecordedFault): RecordedFault {
  const { downMs, stepMs = downMs } = cut.details;
  return typeof stepMs === 'number' ? { ...cut, undoing: Math.min(cut.undoing, cut.from + stepMs * NS_PER_MS) } : cut;
}

/** Describes the cuts that were long enough for a failover, if there were enough of them. */
function longCuts(trial: Trial, timing: Timing): string | undefined {
  const { cuts, reigns, layout } = trial;
  const { declared, quietMs } = timing;
  const allCutOff = `${everyNode(trial)} was cut off for`;
  if (declared !== undefined && !mustHitLeader(timing, reigns)) {
    const long = cuts.filter((cut) => lasted(cut, declared.ms));
    if (long.length === 0) return undefined;
    const subject = uncut(trial, declared.ms).length === 0 ? allCutOff : `${plural(long.length, 'cut')} lasted`;
    return `${subject} at least ${showSeconds(declared.ms)} (${declared.by})`;
  }
  const leaderMs = declared?.ms ?? 2 * quietMs;
  if (leaderCuts(cuts, reigns, layout).some((cut) => lasted(cut, leaderMs)))
    return `${theLeader(layout)} was cut off for ${showSeconds(leaderMs)}`;
  return uncut(trial, quietMs).length === 0 ? `${allCutOff} ${showSeconds(quietMs)}` : undefined;
}

/** "every node", or "every node of master and volume" if the others need no cut. */
function everyNode({ nodes, layout }: Trial): string {
  if (nodes.length === layout.nodes.length) return 'every node';
  const isCovered = (part: { readonly nodes: readonly string[] }): boolean =>
    part.nodes.every((node) => nodes.includes(node));
  const parts = layout.groups.length > 0 ? layout.groups : layout.tiers;
  return `every node of ${listOf(parts.filter(isCovered).map(({ name }) => name))}`;
}

function theLeader({ groups }: Layout): string {
  return groups.length > 1 ? "a shard's leader" : 'the leader';
}

const mustHitLeader = ({ needsLeaderCut }: Timing, reigns: readonly Reign[]): boolean =>
  needsLeaderCut === true && reigns.length > 0;

/** The nodes that were never cut off for this long. */
function uncut({ cuts, nodes, layout }: Trial, ms: number): readonly string[] {
  return nodes.filter((node) => !cuts.some((cut) => lasted(cut, ms) && isolates(cut, { node }, layout)));
}

/** Reports the failovers that would have been the missing evidence, had their shards received any data. */
function onlyEmptyGroups({ failovers }: Course): Anomaly | undefined {
  const groups = new Set(failovers.filter(isForcedByCut).flatMap(({ group }) => group ?? []));
  if (groups.size === 0) return undefined;
  return {
    kind: 'empty-shards',
    brief: 'Only shards without data failed over during a cut, so the run tested too little.',
    message: `no data reached ${showShards([...groups])}, and no other shard failed over during a cut`,
    ops: [],
  };
}

/** Reports a plug-in's fault that might have been the missing evidence, had it said which links it cut. */
function lacksGrudge({ faults, reigns }: Course, timing: Timing, context: CheckContext): Anomaly | undefined {
  const isUndescribed = ({ nemesis, grudge, details }: RecordedFault): boolean =>
    cutsLinks(nemesis, context) && grudge === undefined && !('stepMs' in details || 'downMs' in details);
  const changes = successionsOf(reigns).flatMap((succession) =>
    succession.filter(({ node }, i) => i > 0 && node !== succession[i - 1]?.node),
  );
  const changeTimes = new SpanIndex(changes, ({ time }) => [time, time]);
  const neededMs = timing.declared?.ms ?? (reigns.length === 0 ? 1 : 2) * timing.quietMs;
  const mayBeEvidence = (fault: RecordedFault): boolean =>
    !isCut(fault) || lasted(fault, neededMs) || changeTimes.any(fault.from, fault.to);
  const suspects = faults.filter((fault) => isUndescribed(fault) && mayBeEvidence(fault));
  const [first] = suspects;
  if (first === undefined) return undefined;
  return {
    kind: 'no-grudge',
    brief: `The nemesis ${shorten(first.nemesis, 28)} does not say which links it cut, so failover is untested.`,
    message: `the start of ${first.nemesis} returned no grudge, so faultline cannot tell which nodes were cut off`,
    ops: suspects.map(({ startIndex }) => startIndex),
  };
}

function tooShort(trial: Trial, course: Course, timing: Timing): Anomaly {
  const wasReplaced = course.failovers.some(({ isInferred }) => !isInferred);
  return {
    kind: 'failover-untested',
    brief: wasReplaced
      ? 'The leader was replaced only after a cut had healed, or by other faults. The cuts may have been too short.'
      : 'No failover was seen during a cut, and the cuts may have been too short to cause one.',
    message: whyTooShort(trial, timing),
    ops: trial.cuts.map(({ startIndex }) => startIndex),
  };
}

function whyTooShort(trial: Trial, timing: Timing): string {
  const { cuts, reigns, nodes, layout } = trial;
  if (cuts.length === 0) return isDivided(layout) ? 'no cut separated replicas from each other' : 'no cut took effect';
  const { declared, quietMs } = timing;
  const longest = `the longest cut lasted ${showLongest(cuts)}`;
  if (declared !== undefined && !mustHitLeader(timing, reigns))
    return `${longest}, but ${declared.by} asks for ${showSeconds(declared.ms)}`;
  if (reigns.length === 0) {
    const spared = uncut(trial, quietMs);
    const lack = spared.length === nodes.length ? longest : `${listOf(spared)} had no long cut`;
    return `${lack}, and with no leader known, ${everyNode(trial)} must be cut off for ${showSeconds(quietMs)}`;
  }
  const hits = leaderCuts(cuts, reigns, layout);
  if (hits.length === 0) return 'the leader was never cut off from the majority';
  const allowed = showSeconds(declared?.ms ?? 2 * quietMs);
  return `${theLeader(layout)} was cut off for at most ${showLongest(hits)}, and a failover gets ${allowed}`;
}

function showLongest(cuts: readonly RecordedFault[]): string {
  return showSeconds(cuts.reduce((longest, cut) => Math.max(longest, lengthMs(cut)), -Infinity));
}
