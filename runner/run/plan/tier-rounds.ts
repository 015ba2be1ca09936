/** The rounds that take faults to every tier. */
import { joinKind } from '../../../src/history/node-groups.js';
import type { Tier } from '../../../src/control/tiers.js';
import { TOUR, type Round, type Step, type When } from '../../store/rounds.js';
import type { Dice, Faults } from './dice.js';
import type { FaultTable } from './fault-table.js';
import { suitsTier } from './scoped-faults.js';
import { CUT, PARTIAL_CUT } from './sequences.js';

/** A tier without a leader shows no reaction to wait for, so its faults must outlast the usual heartbeats. */
const LENGTH = { plus: 1.5, leastMs: 4000, mostMs: 15_000 };
/** A round takes about this long with its recovery, unless elections are slow. */
const ROUND_MS = 7000;
/** With --time, the first faults of the tiers are meant to take at most this share of the load. */
const SHARE_OF_TIME = 0.6;
const CALM = 0.2;

/** The tiers of a run, and the length of a fault in one of them. */
export interface Tiered {
  readonly tiers: readonly Tier[];
  readonly length: When;
  readonly suits: (fault: string, tier: Tier) => boolean;
}

/** Shortens the faults if `timeMs`, the user's --time, has no room for them. */
export function tieredOf(tiers: readonly Tier[], table: FaultTable, timeMs = Infinity): Tiered {
  const scale = (SHARE_OF_TIME * timeMs) / ((tiers.length + pairsOf(tiers).length) * ROUND_MS);
  const leastMs = Math.round(LENGTH.leastMs * Math.min(1, scale));
  const mostMs = Math.round(Math.min(LENGTH.mostMs, LENGTH.leastMs * scale));
  return { tiers, length: { ...LENGTH, leastMs, mostMs }, suits: (fault, tier) => suitsTier(fault, tier, table) };
}

/** Kills and pauses a node of each tier, and then cuts each pair of tiers apart. */
export function tierRounds(tiered: Tiered, faults: Faults): Round[] {
  const { tiers, length } = tiered;
  const stops = tiers.map((tier, i) => stopSteps(tier, tiers[(i + 1) % tiers.length] ?? tier, tiered, faults));
  // With a third tier, some nodes still reach both sides of the cut.
  const requiredFault = tiers.length === 2 ? CUT : PARTIAL_CUT;
  const cuts = faults.includes(requiredFault) ? pairsOf(tiers) : [];
  return [
    ...stops.filter((steps) => steps.length > 0).map((steps) => ({ sequence: TOUR, steps, calm: CALM })),
    ...cuts.map(([a, b]) => ({ sequence: TOUR, calm: CALM, ...cutBetween(a, b, a.nodes, length) })),
  ];
}

/** The pause begins halfway through the kill. That saves time, and each fault still has some time to itself. */
function stopSteps(killed: Tier, paused: Tier, { length, suits }: Tiered, faults: Faults): Step[] {
  const { plus = 0, leastMs = 0, mostMs = 0 } = length;
  const halfway: When = { after: 'started', step: 0, plus: plus / 2, leastMs: leastMs / 2, mostMs: mostMs / 2 };
  const kill: Step = { fault: 'kill/one', tier: killed.name, at: 'leader', to: length };
  const pause: Step = { fault: 'pause/one', tier: paused.name, at: 'leader', to: length };
  const kills = faults.includes(kill.fault) && suits(kill.fault, killed);
  if (!faults.includes(pause.fault)) return kills ? [kill] : [];
  return kills ? [kill, { ...pause, from: halfway }] : [pause];
}

/** Cuts some nodes of the first tier off from the second. */
function cutBetween(a: Tier, b: Tier, nodes: readonly string[], length: When): Pick<Round, 'steps' | 'between'> {
  const fault = `partition/${joinKind('between', [nodes, b.nodes])}`;
  return { steps: [{ fault, at: 'any', to: length }], between: [a.name, b.name] };
}

function pairsOf(tiers: readonly Tier[]): readonly (readonly [Tier, Tier])[] {
  return tiers.flatMap((a, i) => tiers.slice(i + 1).map((b) => [a, b] as const));
}

/**
 * Draws a single fault of a nemesis for the first tier that can have one, starting with the tier at `turn`. Half of the
 * partitions cut one node off from one other tier.
 */
export function faultInTier(
  { tiers, length, suits }: Tiered,
  turn: number,
  candidates: Faults,
  dice: Dice,
): Pick<Round, 'steps' | 'between'> | undefined {
  const inTurn = tiers.map((_, i) => tiers[(turn + i) % tiers.length]).filter((tier) => tier !== undefined);
  const tier = inTurn.find((one) => candidates.some((fault) => suits(fault, one)));
  if (tier === undefined) return undefined;
  if (candidates.includes(PARTIAL_CUT) && dice.pick(true, false)) {
    const other = dice.pick(...tiers.filter((one) => one !== tier));
    return cutBetween(tier, other, [dice.pick(...tier.nodes)], length);
  }
  const fault = dice.pick(...candidates.filter((candidate) => suits(candidate, tier)));
  return { steps: [{ fault, tier: tier.name, at: dice.pick('leader', 'any'), to: length }] };
}
