import { NS_PER_MS, type Anomaly, type CheckContext, type RecordedFault, type Timing } from '../../src/index.js';
import { namesNodes, plural, STEERED } from '../../src/internal.js';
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
  const what = failovers[0]?.isInferred === true ? 'apparent failover' : 'failover';
  const seen = failovers.length === 0 ? 'no failover was seen' : plural(failovers.length, what);
  const isPartitioned = context.nemeses
    .flatMap((name) => context.nemesisTraits?.[name] ?? [])
    .some(({ needs, stateLabel }) => needs.includes('links') && stateLabel !== STEERED);
  // Writes also pause and resume if a primary stops waiting for a replica, or a driver turns to another node.
  const isForced = failovers.some(
    ({ isInferred, forcedBy }) => !isInferred && forcedBy !== undefined && isCut(forcedBy),
  );
  if (!timing.failover || !isPartitioned || isForced) return { words: seen };
  const cuts = course.faults.filter(isCut).map(firstStep);
  const long = longCuts(cuts, course.reigns, timing, context.nodes);
  // Named nodes may never lead, and a reader must not take such a run for a test of the leader's loss.
  const isSpared =
    course.reigns.length > 0 &&
    cuts.every(({ kind }) => namesNodes(kind)) &&
    leaderCuts(cuts, course.reigns, context.nodes).length === 0;
  return long === undefined
    ? { words: seen, gap: tooShort(cuts, course, timing, context) }
    : { words: `${long}; ${isSpared ? 'the leader was never fully cut off; ' : ''}${seen}` };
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
    const what =
      uncut(cuts, declared.ms, nodes).length === 0
        ? 'every node was cut off for'
        : `${plural(long.length, 'cut')} lasted`;
    return `${what} at least ${showSeconds(declared.ms)} (${declared.by})`;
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

function tooShort(cuts: readonly RecordedFault[], course: Course, timing: Timing, { nodes }: CheckContext): Anomaly {
  const { declared, quietMs } = timing;
  const longest = (of: readonly RecordedFault[]): string => showSeconds(Math.max(...of.map(lengthMs)));
  const why = (): string => {
    if (cuts.length === 0) return 'no cut took effect';
    if (declared !== undefined && !mustHitLeader(timing, course.reigns))
      return `the longest cut lasted ${longest(cuts)}, but ${declared.by} asks for ${showSeconds(declared.ms)}`;
    if (course.reigns.length === 0) {
      const left = uncut(cuts, quietMs, nodes);
      const what =
        left.length === nodes.length ? `the longest cut lasted ${longest(cuts)}` : `${listOf(left)} had no long cut`;
      return `${what}, and with no leader known, every node must be cut off for ${showSeconds(quietMs)}`;
    }
    const hits = leaderCuts(cuts, course.reigns, nodes);
    if (hits.length === 0) return 'the leader was never cut off from the majority';
    const allowed = showSeconds(declared?.ms ?? 2 * quietMs);
    return `the leader was cut off for at most ${longest(hits)}, and a failover gets ${allowed}`;
  };
  return {
    kind: 'failover-untested',
    brief: 'No failover was seen during a cut, and the cuts may have been too short to cause one.',
    message: why(),
    ops: cuts.map(({ startIndex }) => startIndex),
  };
}
