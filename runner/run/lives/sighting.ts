/** What is known about the finding that leads in one life, so that it can be compared with those of other lives. */
import { pointIn, type CrashPoint } from '../../../src/history/crash-points.js';
import { KEY_CAME_BACK } from '../../../src/history/deletes.js';
import { exitNote } from '../../../src/history/notes.js';
import type { WorkloadOperations } from '../../../src/plugin/operation.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { leadingIncident, type Incident } from '../../analysis/incident.js';
import { LOST } from '../../analysis/lost-write.js';
import { decisiveFindings } from '../../analysis/results.js';
import { runFindings } from '../../store/run-findings.js';
import type { Plan, StoredResults } from '../../store/schema.js';
import type { Course } from './course.js';
import { harmsDisks, suspectOf } from './suspect.js';

/** Once the replicas of a system have diverged, it may show any of these. */
const DIVERGENCE: readonly string[] = [LOST, KEY_CAME_BACK, 'replicas-disagree', 'two-leaders', 'reused-term'];

/** A node has failed or the system is stuck, its state has gone wrong for good, or an answer was wrong. */
type Nature = 'failure' | 'divergence' | 'answer';

export interface Sighting {
  /** The name of the leading finding, and those of the others in the same life. */
  readonly name: string;
  readonly symptoms: readonly string[];
  readonly isKnown: boolean;
  readonly nature: Nature;
  /** Set for an exit with no telling line, whose name says only how the node ended. */
  readonly isMute: boolean;
  /** The fault that has most likely led to it. Undefined if it came before all faults. */
  readonly fault: Circumstances | undefined;
  /** The operation that showed it, if the load can do without that one. */
  readonly operation: string | undefined;
}

export interface Circumstances {
  readonly timeNs: number;
  readonly nemesis: string;
  readonly sequence: string | undefined;
  readonly point: CrashPoint | undefined;
  /** Whether that fault, or one before it in its round, could harm the disks of most nodes. */
  readonly harmsDisk: boolean;
}

interface Evidence {
  readonly plan: Pick<Plan, 'nodes' | 'nemesisTraits'>;
  readonly results: StoredResults;
  readonly history: AnalyzedHistory;
  readonly course: Course;
  readonly operations: WorkloadOperations;
}

/** Undefined unless the life is invalid. */
export function sightingOf(evidence: Evidence): Sighting | undefined {
  const { results, history, operations } = evidence;
  if (results.verdict !== 'invalid') return undefined;
  const all = runFindings(results) ?? [];
  const isKnown = results.besidesKnown !== undefined;
  const [name = results.headline, ...symptoms] = all
    .filter(({ knownAs }) => isKnown || knownAs === undefined)
    .map((finding) => finding.name);
  const incident = leadingIncident(results, history);
  const operation = operationsAt(incident, history).find((f) => operations[f]?.optional === true);
  const nature = natureOf(all[0]?.kind ?? '', incident);
  return {
    name,
    symptoms,
    isKnown,
    nature,
    isMute: isMute(results, history),
    fault: circumstancesOf(incident, evidence),
    operation,
  };
}

function isMute(results: StoredResults, { recorded }: AnalyzedHistory): boolean {
  const event = recorded.event(decisiveFindings(results)[0]?.ops[0] ?? -1);
  const exit = event && exitNote(event);
  return exit !== undefined && exit.line === undefined;
}

function natureOf(kind: string, incident: Incident | undefined): Nature {
  if (DIVERGENCE.includes(kind)) return 'divergence';
  return incident === undefined || incident.sign === 'failure' ? 'failure' : 'answer';
}

function circumstancesOf(incident: Incident | undefined, evidence: Evidence): Circumstances | undefined {
  const { plan, history, course } = evidence;
  const suspect = suspectOf(incident, history, plan);
  if (suspect === undefined) return undefined;
  const round = course.rounds.findLast(({ fromNs }) => fromNs <= suspect.from);
  const ofRound = history.faults.filter(({ from }) => from >= (round?.fromNs ?? suspect.from) && from <= suspect.from);
  return {
    timeNs: suspect.from,
    nemesis: suspect.nemesis,
    sequence: round?.start.sequence,
    point: pointIn(suspect.details),
    harmsDisk: ofRound.some((fault) => harmsDisks(fault, plan)),
  };
}

/** The operation with the wrong answer, or those that a node had left unanswered when it failed. */
function operationsAt(incident: Incident | undefined, history: AnalyzedHistory): readonly string[] {
  if (incident?.sign !== 'failure') return incident?.wrong === undefined ? [] : [incident.wrong.invoke.f];
  const { time } = incident.at;
  const [first] = history.unknownOutcomes;
  return first !== undefined && first.invoke.time <= time ? [first.invoke.f] : [];
}

/**
 * Whether a sighting is another of the same bug. One bug shows under many faults and often under several names, so
 * faults tell two apart only where they are of a different nature.
 */
export function isSameBug(earlier: Sighting, later: Sighting): boolean {
  // What needs no fault shows under any, and what else was found beside it may have its own cause.
  if (earlier.fault === undefined || later.fault === undefined) return earlier.name === later.name;
  // A wrong answer that leaves no trace has nothing to do with a disk, even if it follows a power failure.
  if (earlier.nature === 'answer' && earlier.name === later.name) return true;
  const areFailures = earlier.nature === 'failure' && later.nature === 'failure';
  // Nothing tells such an exit from the other.
  if (areFailures && (earlier.isMute || later.isMute)) return true;
  if (earlier.fault.harmsDisk !== later.fault.harmsDisk) return false;
  if (namesOf(earlier).includes(later.name) || namesOf(later).includes(earlier.name)) return true;
  const earlierFile = earlier.fault.point?.path;
  const laterFile = later.fault.point?.path;
  if (earlierFile !== undefined && laterFile !== undefined && earlierFile !== laterFile) return false;
  if (earlier.nature === 'failure' || later.nature === 'failure') return false;
  // A node that has lost data may give any wrong answer.
  return earlier.fault.harmsDisk || (earlier.nature === 'divergence' && later.nature === 'divergence');
}

export function namesOf({ name, symptoms }: Sighting): readonly string[] {
  return [name, ...symptoms];
}
