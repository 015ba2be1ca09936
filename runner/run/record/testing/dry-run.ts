/** Lets the scheduler go through a plan without any nodes. Each round takes as long as it is expected to. */
import { Placement } from '../rounds/placement.js';
import { Places } from '../rounds/places.js';
import type { Outcome, PlacedRound } from '../rounds/round-queue.js';
import { Scheduler } from '../rounds/scheduler.js';
import type { Recording } from '../recording.js';
import { roundMs } from '../../../store/round-length.js';
import { nemesesIn, type Round } from '../../../store/rounds.js';
import type { StoredPlan } from '../../../store/schema.js';
import { tiersOf } from '../../../store/tiers.js';
import { rememberGroups } from '../../../../src/plugin/known-groups.js';
import { Random } from '../../../../src/random/random.js';

export interface DrySystem {
  readonly electionMs?: number;
  readonly groups?: Record<string, string[]>;
  /** Null if the system names none. */
  readonly leader?: string | null;
  readonly hasEffect?: (round: Round) => boolean;
  readonly recovers?: boolean;
}

const NO_PROBE = { queueFor: () => ({ owed: () => [], further: () => undefined, played: () => undefined }) };

/** Returns the rounds after the probe. `at` is the node, group or tier in which a round played. */
export async function dryRun(plan: StoredPlan, system: DrySystem = {}) {
  const { electionMs = 500, groups = {}, leader = 'n1', hasEffect = () => true, recovers = true } = system;
  const cluster = { nodes: Array.from({ length: plan.nodes }, (_, i) => ({ name: `n${i + 1}` })) };
  const run = { cluster, tiers: tiersOf(plan), system: {}, random: Random.fromSeed(1) };
  const traits = { hasReadSettings: plan.deployed?.database !== undefined };
  const parts = { traits, nemeses: plan.nemeses.map((name) => ({ name, drawFault: () => ({}) })) };
  const recording = { plan, run, parts } as unknown as Recording;
  rememberGroups(recording.run, groups);
  const places = new Places(recording.run);
  if (leader !== null) Object.assign(places.whole.leaders, { hasSeen: true, latest: leader });

  const timer = { unitMs: electionMs, elapsedMs: 0 };
  const effects = new Set<string>();
  const placement = new Placement(recording, places, { has: () => true }, timer);
  const scheduler = new Scheduler({ plan, timer, placement, prober: NO_PROBE, effects });
  const rounds: (Round & { readonly at: string | undefined })[] = [];
  const play = async ({ round, place }: PlacedRound): Promise<Outcome> => {
    rounds.push({ ...round, at: place.node ?? place.scope?.name });
    timer.elapsedMs += roundMs(round, electionMs);
    const hadEffect = hasEffect(round);
    if (hadEffect) for (const name of nemesesIn([round])) effects.add(name);
    return { hadEffect, hasRecovered: recovers } as Outcome;
  };
  while ((await scheduler.playNext(play)) !== undefined);
  return { rounds, sequences: rounds.map(({ sequence }) => sequence), effects, loadMs: timer.elapsedMs };
}
