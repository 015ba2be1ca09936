/** What is known about the finding that leads in one life, so that it can be compared with those of other lives. */
import { pointIn, type CrashPoint } from '../../../src/history/crash-points.js';
import { KEY_CAME_BACK } from '../../../src/history/shaped-keys.js';
import { exitNote } from '../../../src/history/notes.js';
import type { WorkloadOperations } from '../../../src/plugin/operation.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { leadingIncident, type Incident } from '../../analysis/incident.js';
import { LOST } from '../../analysis/lost-write.js';
import { decisiveFindings } from '../../analysis/results.js';
import { runFindings } from '../../store/run-findings.js';
import type { Plan, StoredResults } from '../../store/schema.js';
import type { Course } from './course.js';
import { diskRoleIn, suspectOf, unsyncedFileIn, type DiskRole } from './suspect.js';

/** These show that the data of a system is wrong, and not just an answer or a claim to lead. */
const DIVERGENCE: ReadonlySet<string> = new Set([
  LOST,
  KEY_CAME_BACK,
  'lost-update',
  'stale-cas',
  'fork',
  'incompatible-order',
  'replicas-disagree',
]);

/** A node has failed or the system is stuck, its data has gone wrong, or just an answer or a claim to lead was. */
type Nature = 'divergence' | Incident['sign'];

export interface Sighting {
  /** The name of the leading finding, and those of the others in the same life. */
  readonly name: string;
  readonly symptoms: readonly string[];
  readonly kind: string;
  readonly isKnown: boolean;
  readonly nature: Nature;
  /** Set for an exit with no telling line, whose name says only how the node ended. */
  readonly isMute: boolean;
  /** The fault that has most likely led to it. Undefined if it came before all faults. */
  readonly fault: Circumstances | undefined;
  readonly disk: DiskRole;
  /** See `unsyncedFileIn`. */
  readonly unsyncedFile: string | undefined;
  /** The operation that showed it, if the load can do without that one. */
  readonly operation: string | undefined;
}

export interface Circumstances {
  readonly timeNs: number;
  readonly nemesis: string;
  readonly sequence: string | undefined;
  readonly point: CrashPoint | undefined;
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
  const { plan, results, history, operations } = evidence;
  if (results.verdict !== 'invalid') return undefined;
  const isKnown = results.besidesKnown !== undefined;
  const all = runFindings(results)?.filter(({ knownAs }) => isKnown || knownAs === undefined) ?? [];
  const [name = results.headline, ...symptoms] = all.map((finding) => finding.name);
  const kinds = all.map(({ kind }) => kind);
  const incident = leadingIncident(results, history);
  const operation = operationsAt(incident, history).find((f) => operations[f]?.optional === true);
  return {
    name,
    // What a life goes on past may be several bugs.
    symptoms: isKnown ? [] : symptoms,
    kind: kinds[0] ?? '',
    isKnown,
    nature: natureOf(kinds, incident),
    isMute: isMute(results, history),
    fault: circumstancesOf(incident, evidence),
    disk: diskRoleIn(incident, history, plan),
    unsyncedFile: unsyncedFileIn(incident, history),
    operation,
  };
}

function isMute(results: StoredResults, { recorded }: AnalyzedHistory): boolean {
  const event = recorded.event(decisiveFindings(results)[0]?.ops[0] ?? -1);
  const exit = event && exitNote(event);
  return exit !== undefined && exit.line === undefined;
}

function natureOf(kinds: readonly string[], incident: Incident | undefined): Nature {
  if (incident?.lost !== undefined || kinds.some((kind) => DIVERGENCE.has(kind))) return 'divergence';
  return incident?.sign ?? 'failure';
}

function circumstancesOf(incident: Incident | undefined, evidence: Evidence): Circumstances | undefined {
  const { plan, history, course } = evidence;
  const suspect = suspectOf(incident, history, plan);
  if (suspect === undefined) return undefined;
  const round = course.rounds.findLast(({ fromNs }) => fromNs <= suspect.from);
  return {
    timeNs: suspect.from,
    nemesis: suspect.nemesis,
    sequence: round?.start.sequence,
    point: pointIn(suspect.details),
  };
}

/** The operation with the wrong answer, or those that a node had left unanswered when it failed. */
function operationsAt(incident: Incident | undefined, history: AnalyzedHistory): readonly string[] {
  if (incident?.sign !== 'failure') return incident?.wrong === undefined ? [] : [incident.wrong.invoke.f];
  const { time } = incident.at;
  const [first] = history.unknownOutcomes;
  return first !== undefined && first.invoke.time <= time ? [first.invoke.f] : [];
}

export function namesOf({ name, symptoms }: Sighting): readonly string[] {
  return [name, ...symptoms];
}
