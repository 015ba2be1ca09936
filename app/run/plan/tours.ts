/** The rounds that take faults through every tier and every shard. */
import { joinKind } from '../../../src/history/node-groups.js';
import type { Tier } from '../../../src/control/tiers.js';
import { SHARDS, TOUR, type Round, type Step, type When } from '../../store/rounds.js';
import type { Dice, Faults } from './dice.js';
import type { FaultTable } from './fault-table.js';
import { suitsTier } from './scoped-faults.js';
import { CUT, replaced } from './sequences.js';
import { SHARD_WINDOWS } from './window-sequences.js';

/** A tier without a leader shows no reaction to wait for, so its faults must outlast the usual heartbeats. */
const VISIT = { plus: 1.5, leastMs: 4000, mostMs: 15_000 };
/** A round of the tour takes about this long with its recovery, unless elections are slow. */
const ROUND_MS = 7000;
/** With --time, the tour is meant to take at most this share of the load. */
const TOUR_SHARE = 0.6;
const CALM = 0.2;
/** A run that allows this fault also allows other cuts after which some nodes still reach both sides. */
const PARTIAL_CUT = 'partition/bridge';

/**
 * Cuts a leader off after it has acknowledged a write, but before its followers know that the write is committed. Its
 * successor gets only reads, because a write would bring it up to date.
 */
const UNANNOUNCED_COMMIT: readonly Step[] = [
  { fault: 'slow/leader-delay', at: 'leader', delay: 0.15, to: { after: 'started', step: 1 } },
  {
    fault: CUT,
    at: 'same',
    from: { after: 'started', step: 0, plus: 0.3 },
    to: replaced(0.5),
    onlyReads: true,
    with: { drop: 'reset' },
  },
];

/** The tiers of a run, and the length of a fault in one of them. */
export interface Tour {
  readonly tiers: readonly Tier[];
  readonly length: When;
  readonly suits: (fault: string, tier: Tier) => boolean;
}

/** The time that a tour adds to the load. */
export function tourMs(tiers: readonly Tier[]): number {
  return (tiers.length + pairsOf(tiers).length) * ROUND_MS;
}

/** Shortens the faults of a tour if `timeMs`, the user's --time, has no room for it. */
export function tourOf(tiers: readonly Tier[], table: FaultTable, timeMs = Infinity): Tour {
  const scale = (TOUR_SHARE * timeMs) / tourMs(tiers);
  const leastMs = Math.round(VISIT.leastMs * Math.min(1, scale));
  const mostMs = Math.round(Math.min(VISIT.mostMs, VISIT.leastMs * scale));
  return { tiers, length: { ...VISIT, leastMs, mostMs }, suits: (fault, tier) => suitsTier(fault, tier, table) };
}

/** Kills and pauses a node of each tier, and then cuts each pair of tiers apart. */
export function tourRounds(tour: Tour, faults: Faults): Round[] {
  const { tiers, length } = tour;
  const stops = tiers.map((tier, i) => stopSteps(tier, tiers[(i + 1) % tiers.length] ?? tier, tour, faults));
  // With a third tier, some nodes still reach both sides of the cut.
  const requiredFault = tiers.length === 2 ? CUT : PARTIAL_CUT;
  const cuts = faults.includes(requiredFault) ? pairsOf(tiers) : [];
  return [
    ...stops.filter((steps) => steps.length > 0).map((steps) => ({ sequence: TOUR, steps, calm: CALM })),
    ...cuts.map(([a, b]) => ({ sequence: TOUR, calm: CALM, ...cutBetween(a, b, a.nodes, length) })),
  ];
}

/** The pause begins halfway through the kill. That saves time, and each fault still has some time to itself. */
function stopSteps(killed: Tier, paused: Tier, { length, suits }: Tour, faults: Faults): Step[] {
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
export function visit(
  { tiers, length, suits }: Tour,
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

/** The ways to lose a leader. A run plays each in every shard, because a bug may be in any one of them. */
export function shardRounds(faults: Faults, callTimeoutMs: number): Round[] {
  const steps: readonly Step[] = [
    { fault: 'kill/one', at: 'leader', to: replaced(0.3) },
    // A slow system has no time for all of them, and only this one loses writes in Redis Cluster.
    { fault: CUT, at: 'leader', to: replaced(0.5) },
    // In some systems, nodes outside the group decide on a failover, so there may be none.
    {
      fault: CUT,
      at: 'leader',
      // The clients of the old leader must get out of the calls that it cannot answer.
      to: { ...replaced(0.8), most: 3, leastMs: Math.min(VISIT.leastMs, callTimeoutMs * 1.25) },
      standby: true,
      with: { inside: true, drop: 'stall' },
    },
    { fault: 'pause/one', at: 'leader', to: replaced(0.3), standby: true },
  ];
  const isAllowed = (step: Step): boolean =>
    faults.includes(step.fault) && (step.with?.['inside'] !== true || faults.includes(PARTIAL_CUT));
  // The last write before a cut often goes to another shard, so that round comes twice.
  return [...steps.map((step) => [step]), UNANNOUNCED_COMMIT, ...SHARD_WINDOWS, UNANNOUNCED_COMMIT]
    .filter((round) => round.every(isAllowed))
    .map((round) => ({ sequence: SHARDS, steps: [...round], calm: CALM }));
}
