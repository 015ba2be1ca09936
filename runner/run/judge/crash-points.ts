/** Reads the table of crash points from a history. */
import { keyWithPhase, type CrashPoint, type PointsNote } from '../../../src/history/crash-points.js';
import { roundEndNote, roundStartNote } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { defined } from '../../shared/defined.js';
import type { StoredCrashPoints } from '../../store/crash-points.js';
import { crashesAtPoints, failsAtPoints, type Round } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';

const NOT_REACHED = 'the run did not get to them. Use --schedule crash-points.';
const NO_FILES = 'no node was seen to change a file in its data folder.';

/** Undefined if the run was not meant to have crash points. */
export function crashPointsIn(plan: Plan, notes: readonly Op[]): StoredCrashPoints | undefined {
  const points = tableIn(plan, notes, false);
  if (points !== undefined) return points;
  const wereOwed = plan.rounds?.some((round) => isOwedTable(round, false)) === true;
  const note = wereOwed ? NOT_REACHED : plan.pointsNote;
  return note === undefined ? undefined : { table: [], note };
}

/** Undefined if the run has played no round of errors. */
export function errorPointsIn(plan: Plan, notes: readonly Op[]): StoredCrashPoints | undefined {
  return tableIn(plan, notes, true);
}

function tableIn(plan: Plan, notes: readonly Op[], fails: boolean): StoredCrashPoints | undefined {
  const rounds = notes.flatMap((op) => pointsNoteIn(op, fails) ?? []);
  const rows = new Map<string, StoredCrashPoints['table'][number]>();
  for (const { tier, discovered, crashed } of rounds) {
    const count = ({ stopsBy: _stopsBy, ...point }: CrashPoint, more: number): void => {
      const key = `${tier}\0${keyWithPhase(point)}`;
      rows.set(key, { ...defined({ tier }), ...point, crashes: (rows.get(key)?.crashes ?? 0) + more });
    };
    for (const point of discovered) count(point, 0);
    for (const point of crashed) count(point, 1);
  }
  if (rows.size > 0)
    return { table: [...rows.values()], ...(hasUnfinishedTable(plan, notes, fails) && { isUnfinished: true }) };
  return rounds.length > 0 ? { table: [], note: NO_FILES } : undefined;
}

function pointsNoteIn(op: Op, fails: boolean): PointsNote | undefined {
  const points = roundEndNote(op)?.points;
  return (points?.fails === true) === fails ? points : undefined;
}

function isOwedTable(round: Round, fails: boolean): boolean {
  return crashesAtPoints(round) && round.owed !== undefined && failsAtPoints(round) === fails;
}

/** Each planned round of points has a table of its own, which takes several installments. */
function hasUnfinishedTable({ rounds = [] }: Plan, notes: readonly Op[], fails: boolean): boolean {
  const isFinished = new Map<number | undefined, boolean>();
  // An optional round may not have fitted the system. The verdict then says that snapshots were not tested.
  for (const [position, round] of rounds.entries())
    if (isOwedTable(round, fails) && round.optional !== true) isFinished.set(position, false);
  let planned: number | undefined;
  for (const op of notes) {
    planned = (roundStartNote(op) ?? { planned }).planned;
    const points = pointsNoteIn(op, fails);
    if (points !== undefined && isFinished.get(planned) !== true) isFinished.set(planned, points.isLast === true);
  }
  return [...isFinished.values()].includes(false);
}
