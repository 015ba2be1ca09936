/** Ties rounds of crash points to the points at which they have crashed a node, so that they crash there again. */
import type { PointsNote } from '../../../src/history/crash-points.js';
import type { History } from '../../../src/history/history.js';
import { roundEndNote, roundStartNote } from '../../../src/history/notes.js';
import { crashesAtPoints, type Round } from '../../../runner/store/rounds.js';
import type { StoredPlan } from '../../../runner/store/schema.js';

export function atSamePoints(round: Round, { at, crashed }: PointsNote): Round {
  return { ...round, steps: round.steps.map((step) => ({ ...step, at })), points: [...crashed] };
}

/** Replaces a plan's open rounds of crash points by those that its run has played, if that has played any. */
export function withPinnedPoints(plan: StoredPlan, { notes }: History): StoredPlan {
  const { rounds = [] } = plan;
  const ends = notes.flatMap((op) => roundEndNote(op) ?? []);
  const starts = notes.flatMap((op) => roundStartNote(op) ?? []);
  const pinned = starts.flatMap(({ planned = -1 }, i) => {
    const round = rounds[planned];
    const points = ends[i]?.points;
    return round === undefined || points === undefined ? [] : atSamePoints(round, points);
  });
  if (pinned.length === 0) return plan;
  // The replay may be slower than the original, and must still get to the last point.
  const families = (plan.families ?? []).map((family) => {
    const { budgetMs: _budgetMs, ...unbounded } = family;
    return pinned.some((round) => round.family === family.name) ? unbounded : family;
  });
  return { ...plan, families, rounds: [...rounds.filter((round) => !crashesAtPoints(round)), ...pinned] };
}
