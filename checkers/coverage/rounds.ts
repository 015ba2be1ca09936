import type { Anomaly, History } from '../../src/index.js';
import { isRunnerNote, leaderNote, raceIn, roundEndNote, roundStartNote } from '../../src/internal.js';

/** A round of faults, together with the recovery that follows it. */
export interface RoundLeaders {
  /** The nodes that led. Empty if the system names no leader. */
  readonly leaders: ReadonlySet<string>;
  /** Whether a fault was kept in force so that another node would take over. */
  readonly waited: boolean;
}

/** Reads who led in each round. Empty if the faults were independent. */
export function roundsOf({ ops }: History): readonly RoundLeaders[] {
  const bounds = ops.flatMap((op, i) => (isRunnerNote(op, 'round') || isRunnerNote(op, 'phase') ? { op, i } : []));
  return bounds.flatMap(({ op, i }, n) => {
    if (op.f !== 'round') return [];
    const next = bounds[n + 1];
    const during = ops.slice(i, next?.i);
    const elections = during.flatMap((event) => roundEndNote(event)?.elections ?? []);
    const names = [
      ...[op, next?.op ?? op].map((bound) => roundStartNote(bound)?.leader),
      ...during.flatMap((event) => leaderNote(event)?.node ?? []),
      ...elections.map(({ to }) => to),
    ];
    const leaders = names.flatMap((name) => name ?? []);
    // A race that could not be steered does not count, whichever node led afterward.
    const counts = during.every(({ value }) => raceIn(value)?.failure === undefined);
    return { leaders: new Set(counts ? leaders : leaders.slice(0, 1)), waited: elections.length > 0 };
  });
}

/** The number of rounds that replaced the leader. Undefined if no round had one. */
export function failovers(rounds: readonly RoundLeaders[]): number | undefined {
  if (rounds.every(({ leaders }) => leaders.size === 0)) return undefined;
  return rounds.filter(({ leaders }) => leaders.size > 1).length;
}

/** Notes that the leader stayed the same. It is a warning only if a round tried to replace it. */
export function noFailover(rounds: readonly RoundLeaders[]): readonly Anomaly[] {
  if (failovers(rounds) !== 0) return [];
  const note = { kind: 'leader-not-replaced', message: 'no round replaced the leader', ops: [] };
  const brief = 'No round replaced the leader, so failover was not tested.';
  return [rounds.some(({ waited }) => waited) ? { ...note, brief } : note];
}
