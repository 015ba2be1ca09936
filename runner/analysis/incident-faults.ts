/** The faults around an incident. Its cause tells of them, and its view in the report begins with the first. */
import { abandonsWrites } from '../../src/history/abandoned.js';
import { isRace } from '../../src/history/race-scenes.js';
import { NS_PER_S } from '../../src/time/clock.js';
import type { StoredResults } from '../store/schema.js';
import type { AnalyzedHistory } from './analyzed-history.js';
import { mayHaveUsedDamage } from './damage.js';
import { placeOf, type Incident } from './incident.js';
import { stateUnder, type FaultSpan } from './spans.js';

/** A change in the last second before the wrong answer counts, even if another node then answered correctly. */
export const RECENT_NS = NS_PER_S;
/** A failure has no last right answer, so its changes are those of this time before it. */
const BEFORE_FAILURE_NS = 5 * NS_PER_S;

interface CheckedRun {
  readonly history: AnalyzedHistory;
  readonly results: Pick<StoredResults, 'nodes' | 'tiers'>;
}

/** The faults that were in force during an incident, and that hit one of its nodes or a leader of that time. */
export function faultsNear(incident: Incident, run: CheckedRun): readonly FaultSpan[] {
  const { history, results } = run;
  const all = results.nodes.map(({ name }) => name);
  const near = nodesNear(incident);
  // Without one leader for all, any node may have had a part in an answer.
  const isAnyNear =
    history.spans.leaders.length === 0 || history.spans.groups.length > 0 || results.tiers !== undefined;
  const isAboutQuorum = incident.lost !== undefined || incident.sign === 'claim';
  const lastDamage = lastDamageBefore(incident, run);
  return history.spans.faults.filter((fault) => {
    const { note, harm, nemesis } = fault;
    if (onsetOf(fault, run) > incident.at.time) return false;
    if (fault === lastDamage || isRecentHang(fault, incident)) return true;
    if (fault.to < startOf(incident)) return false;
    if (isRace(note) || nemesis === 'members') return true;
    // A node that runs on damaged files may have passed on its data, or voted for a leader that lacks some.
    if (mayHaveUsedDamage(note)) return true;
    if (abandonsWrites(note) || note.effect?.observed === false) return false;
    if (isAnyNear || (isAboutQuorum && harm.losesData)) return true;
    const isBetweenThem = near.some((to = '') => near.some((from = '') => note.grudge?.[to]?.includes(from)));
    if (isBetweenThem) return true;
    return near.some((node) => !node || note.targets.includes(node) || stateUnder(fault, node, all) === 'cut off');
  });
}

/** A node may keep what it has loaded from a damaged file long after that file is gone. */
function lastDamageBefore({ at }: Incident, run: CheckedRun): FaultSpan | undefined {
  return run.history.spans.faults.findLast(
    (fault) => mayBeLoaded(fault) && fault.note.targets.includes(at.node ?? '') && onsetOf(fault, run) <= at.time,
  );
}

/** Whether a node was left to serve from a damaged file. */
function mayBeLoaded({ note }: FaultSpan): boolean {
  return note.details['awaitsReads'] === true && mayHaveUsedDamage(note);
}

/** A replaced leader whose disk hung may take as long again to carry out what it decided meanwhile. */
function isRecentHang({ note, from, to }: FaultSpan, incident: Incident): boolean {
  const hasHung = note.details['hangs'] === true && note.effect?.observed !== false;
  return hasHung && startOf(incident) - to <= to - from;
}

/** A fault may have its effect before its start is complete. */
export function onsetOf({ note }: FaultSpan, { history }: CheckedRun): number {
  return note.scene?.timeNs ?? history.onsetOf(note);
}

/** The nodes of an incident, and the leaders of that time. */
export function nodesNear(incident: Incident): readonly (string | undefined)[] {
  const { from, at, lost, elections } = incident;
  const inOffice = elections.filter((_, i) => (elections[i + 1]?.time ?? Infinity) >= startOf(incident));
  const places = [from, at, ...(lost ? [placeOf(lost)] : []), ...inOffice];
  return [...new Set(places.map(({ node }) => node))];
}

/** From when on a change may bear on an incident. */
export function startOf({ sign, from, at, miss, lost }: Incident): number {
  if (sign === 'failure') return at.time - BEFORE_FAILURE_NS;
  const wasRightThere = miss !== undefined && from.node === at.node;
  if (wasRightThere) return from.time;
  // A write may wait at a node throughout a fault, and be acknowledged only afterward.
  const sentAt = miss === undefined ? lost?.invoke.time : undefined;
  return Math.min(sentAt ?? from.time, at.time - RECENT_NS);
}
