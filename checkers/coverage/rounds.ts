import { z } from 'zod';
import type { Anomaly, History } from '../../src/index.js';

const startNote = z.looseObject({ leader: z.string().nullable() });
const endNote = z.looseObject({ elections: z.array(z.looseObject({ to: z.string().nullable() })) });
const leaderNote = z.looseObject({ node: z.string() });

/** A round of faults, together with the recovery that follows it. */
export interface RoundLeaders {
  /** The nodes that led. Empty if the system names no leader. */
  readonly leaders: ReadonlySet<string>;
  /** Whether a fault was kept in force so that another node would take over. */
  readonly waited: boolean;
}

/** Reads who led in each round. Empty if the faults were independent. */
export function roundsOf({ ops }: History): readonly RoundLeaders[] {
  const notes = ops.filter(({ process }) => process === 'runner' || process === 'monitor');
  const bounds = notes.flatMap(({ f }, i) => (f === 'round' || f === 'phase' ? i : []));
  return bounds.flatMap((from, i) => {
    if (notes[from]?.f !== 'round') return [];
    const during = notes.slice(from, bounds[i + 1]);
    const elections = endNote.safeParse(during.find(({ f }) => f === 'round-end')?.value).data?.elections ?? [];
    const names = [
      ...[from, bounds[i + 1] ?? from].map((at) => startNote.safeParse(notes[at]?.value).data?.leader),
      ...during.filter(({ f }) => f === 'leader').map(({ value }) => leaderNote.safeParse(value).data?.node),
      ...elections.map(({ to }) => to),
    ];
    return { leaders: new Set(names.flatMap((name) => name ?? [])), waited: elections.length > 0 };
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
