import {
  anyInForce,
  NS_PER_MS,
  type Anomaly,
  type CheckContext,
  type RecordedFault,
  type Timing,
} from '../../src/index.js';
import { namesNodes, plural, STEERED } from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { listOf } from '../shared/words.js';
import { lengthMs, showSeconds } from './fault-words.js';
import { isCut, type Failover, type Reign } from './failovers.js';

/** What a run did, as far as it bears on failover. `faults` are those that took effect. */
export interface Course {
  readonly faults: readonly RecordedFault[];
  readonly reigns: readonly Reign[];
  readonly failovers: readonly Failover[];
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

/** A system that was to be partitioned must have failed over during a cut, or have had the time to. */
export function failoverEvidence(course: Course, timing: Timing, context: CheckContext): FailoverEvidence {
  const { failovers } = course;
  if (timing.isPrimaryFixed === true)
    return { words: 'failover was not tested, because the client has a fixed primary' };
  if (!timing.failover && failovers.length === 0)
    return { words: context.nodes.length === 1 ? 'a single node has no failover' : 'this system has no failover' };
  const seen = showFailovers(failovers);
  const needsLongCuts = timing.failover && wasToBePartitioned(context) && !failovers.some(isForcedByCut);
  if (!needsLongCuts) return { words: seen };

  const cuts = course.faults.filter(isCut).map(firstStep);
  const long = longCuts(cuts, course.reigns, timing, context.nodes);
  if (long === undefined)
    return { words: seen, gap: lacksGrudge(course, timing, context) ?? tooShort(cuts, course, timing, context) };
  const caveat = sparesLeader(cuts, course.reigns, context.nodes) ? 'the leader was never fully cut off; ' : '';
  return { words: `${long}; ${caveat}${seen}` };
}

function showFailovers(failovers: readonly Failover[]): string {
  const [first] = failovers;
  if (first === undefined) return 'no failover was seen';
  return plural(failovers.length, first.isInferred ? 'apparent failover' : 'failover');
}

function wasToBePartitioned(context: CheckContext): boolean {
  return context.nemeses.some((nemesis) => cutsLinks(nemesis, context));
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
function sparesLeader(cuts: readonly RecordedFault[], reigns: readonly Reign[], nodes: readonly string[]): boolean {
  const areAllNamed = cuts.every(({ kind }) => namesNodes(kind));
  return reigns.length > 0 && areAllNamed && leaderCuts(cuts, reigns, nodes).length === 0;
}

/** A partition that flaps or moves holds each cut for only one step, however long it goes on. */
function firstStep(cut: RecordedFault): RecordedFault {
  const { downMs, stepMs = downMs } = cut.details;
  return typeof stepMs === 'number' ? { ...cut, undoing: Math.min(cut.undoing, cut.from + stepMs * NS_PER_MS) } : cut;
}

/** Describes the cuts that were long enough for a failover, if there were enough of them. */
function longCuts(cuts: readonly RecordedFault[], reigns: readonly Reign[], timing: Timing, nodes: readonly string[]) {
  const { declared, quietMs } = timing;
  if (declared !== undefined && !mustHitLeader(timing, reigns)) {
    const long = cuts.filter((cut) => lasted(cut, declared.ms));
    if (long.length === 0) return undefined;
    const subject =
      uncut(cuts, declared.ms, nodes).length === 0
        ? 'every node was cut off for'
        : `${plural(long.length, 'cut')} lasted`;
    return `${subject} at least ${showSeconds(declared.ms)} (${declared.by})`;
  }
  const leaderMs = declared?.ms ?? 2 * quietMs;
  if (leaderCuts(cuts, reigns, nodes).some((cut) => lasted(cut, leaderMs)))
    return `the leader was cut off for ${showSeconds(leaderMs)}`;
  return uncut(cuts, quietMs, nodes).length === 0 ? `every node was cut off for ${showSeconds(quietMs)}` : undefined;
}

const mustHitLeader = ({ needsLeaderCut }: Timing, reigns: readonly Reign[]): boolean =>
  needsLeaderCut === true && reigns.length > 0;

/** Whether a cut leaves a node with at most half of all nodes. A plug-in's fault may name only its targets. */
function isolates({ targets, grudge }: RecordedFault, node: string, nodes: readonly string[]): boolean {
  const isCutFrom = (other: string): boolean =>
    grudge === undefined
      ? targets.includes(node) && !targets.includes(other)
      : grudge[node]?.includes(other) === true && grudge[other]?.includes(node) === true;
  return 2 * nodes.filter(isCutFrom).length >= nodes.length;
}

/** The nodes that were never cut off for this long. */
function uncut(cuts: readonly RecordedFault[], ms: number, nodes: readonly string[]): readonly string[] {
  return nodes.filter((node) => !cuts.some((cut) => lasted(cut, ms) && isolates(cut, node, nodes)));
}

function leaderCuts(cuts: readonly RecordedFault[], reigns: readonly Reign[], nodes: readonly string[]) {
  // The monitor may note the first leader only after the first fault has begun.
  const leaderAt = (ns: number): string => (reigns.findLast(({ time }) => time <= ns) ?? reigns[0])?.node ?? '';
  return cuts.filter((cut) => reigns.length > 0 && isolates(cut, leaderAt(cut.from), nodes));
}

/** Reports a plug-in's fault that might have been the missing evidence, had it said which links it cut. */
function lacksGrudge({ faults, reigns }: Course, timing: Timing, context: CheckContext): Anomaly | undefined {
  const isUndescribed = ({ nemesis, grudge, details }: RecordedFault): boolean =>
    cutsLinks(nemesis, context) && grudge === undefined && !('stepMs' in details || 'downMs' in details);
  const changes = reigns.filter(({ node }, i) => i > 0 && node !== reigns[i - 1]?.node);
  const neededMs = timing.declared?.ms ?? (reigns.length === 0 ? 1 : 2) * timing.quietMs;
  const mayBeEvidence = (fault: RecordedFault): boolean =>
    !isCut(fault) || lasted(fault, neededMs) || changes.some(({ time }) => anyInForce([fault], time));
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

function tooShort(cuts: readonly RecordedFault[], course: Course, timing: Timing, { nodes }: CheckContext): Anomaly {
  const wasReplaced = course.failovers.some(({ isInferred }) => !isInferred);
  return {
    kind: 'failover-untested',
    brief: wasReplaced
      ? 'The leader was replaced only after a cut had healed, or by other faults. The cuts may have been too short.'
      : 'No failover was seen during a cut, and the cuts may have been too short to cause one.',
    message: whyTooShort(cuts, course.reigns, timing, nodes),
    ops: cuts.map(({ startIndex }) => startIndex),
  };
}

function whyTooShort(
  cuts: readonly RecordedFault[],
  reigns: readonly Reign[],
  timing: Timing,
  nodes: readonly string[],
): string {
  if (cuts.length === 0) return 'no cut took effect';
  const { declared, quietMs } = timing;
  const longest = `the longest cut lasted ${showLongest(cuts)}`;
  if (declared !== undefined && !mustHitLeader(timing, reigns))
    return `${longest}, but ${declared.by} asks for ${showSeconds(declared.ms)}`;
  if (reigns.length === 0) {
    const spared = uncut(cuts, quietMs, nodes);
    const lack = spared.length === nodes.length ? longest : `${listOf(spared)} had no long cut`;
    return `${lack}, and with no leader known, every node must be cut off for ${showSeconds(quietMs)}`;
  }
  const hits = leaderCuts(cuts, reigns, nodes);
  if (hits.length === 0) return 'the leader was never cut off from the majority';
  const allowed = showSeconds(declared?.ms ?? 2 * quietMs);
  return `the leader was cut off for at most ${showLongest(hits)}, and a failover gets ${allowed}`;
}

function showLongest(cuts: readonly RecordedFault[]): string {
  return showSeconds(Math.max(...cuts.map(lengthMs)));
}
