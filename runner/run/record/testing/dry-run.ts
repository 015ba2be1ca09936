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
import type { Miss } from '../../../../src/history/rounds.js';
import { rememberGroups } from '../../../../src/plugin/known-groups.js';
import type { Workload } from '../../../../src/plugin/workload.js';
import { Random } from '../../../../src/random/random.js';

export interface DrySystem {
  readonly electionMs?: number;
  readonly groups?: Record<string, string[]>;
  /** Null if the system names none. */
  readonly leader?: string | null;
  readonly hasEffect?: (round: Round) => boolean;
  /** Why a round with an effect does not count. */
  readonly misses?: (round: Round) => readonly Miss[];
  readonly recovers?: boolean;
  readonly workload?: Pick<Workload, 'makesNeedless' | 'fixedKeys'>;
}

const WATCHED_DISK = { cache: { setTrap: () => undefined } };
const NO_PROBE = { queueFor: () => ({ owed: () => [], further: () => undefined, played: () => undefined }) };

/** Returns the rounds after the probe. `at` is the node, group or tier in which a round played. */
export async function dryRun(plan: StoredPlan, system: DrySystem = {}) {
  const { electionMs = 500, groups = {}, leader = 'n1', hasEffect = () => true, recovers = true } = system;
  const cluster = { nodes: Array.from({ length: plan.nodes }, (_, i) => ({ name: `n${i + 1}`, disk: WATCHED_DISK })) };
  const run = { cluster, tiers: tiersOf(plan), system: {}, random: Random.fromSeed(1) };
  const traits = { hasReadSettings: plan.deployed?.database !== undefined };
  const parts = {
    traits,
    workload: system.workload ?? {},
    nemeses: plan.nemeses.map((name) => ({ name, drawFault: () => ({}) })),
  };
  const recording = { plan, run, parts } as unknown as Recording;
  rememberGroups(recording.run, groups);
  const places = new Places(recording.run, system.workload?.fixedKeys);
  if (leader !== null) Object.assign(places.whole.leaders, { hasSeen: true, latest: leader });

  const timer = { unitMs: electionMs, elapsedMs: 0, startMs: 0, hasMeasured: leader !== null };
  const effects = new Set<string>();
  const placement = new Placement(recording, places, { has: () => true }, timer);
  const scheduler = new Scheduler({ plan, timer, placement, prober: NO_PROBE });
  const rounds: (Round & { readonly at: string | undefined })[] = [];
  const play = async ({ round, place }: PlacedRound): Promise<Outcome> => {
    rounds.push({ ...round, at: place.node ?? place.scope?.name });
    timer.elapsedMs += roundMs(round, electionMs);
    const effective = hasEffect(round) ? [...nemesesIn([round])] : [];
    for (const name of effective) effects.add(name);
    const missed = effective.length === 0 ? ['effect'] : (system.misses?.(round) ?? []);
    return { review: { effective, missed }, hasRecovered: recovers } as unknown as Outcome;
  };
  while ((await scheduler.playNext(play)) !== undefined);
  return { rounds, sequences: rounds.map(({ sequence }) => sequence), effects, loadMs: timer.elapsedMs };
}
