import type { TestOptions } from '../../../src/options/test-options.js';
import { Random } from '../../../src/random/random.js';
import { workloads } from '../../registry/built-ins.js';
import { COMPLETE } from '../../store/families.js';
import type { Plan } from '../../store/schema.js';
import { ROUNDS_RATE } from '../../store/timing.js';
import type { TargetTraits } from '../target-traits.js';

/** A schedule that concentrates on one subject. */
interface Subject {
  readonly description: string;
  /** Those that find the most bugs come first. One that is listed twice is repeated twice as often. */
  readonly sequences: readonly string[];
}

const subject = (description: string, names: string): Subject => ({ description, sequences: names.split(' ') });

/** Together, the first three have every failover and race that `mixed` may leave out. */
export const SUBJECTS: Readonly<Record<string, Subject>> = {
  quorums: subject(
    'Mixes the sequences that make a quorum depend on a single node.',
    'restart-while-cut handover seesaw amnesia long-tail half-caught-up behind lost-replies half-repaired revote ' +
      'narrow-quorums catch-up members ignorant-quorum outcast',
  ),
  leaders: subject(
    'Mixes the sequences that leave two nodes believing that they lead.',
    'overstay handover depose stale-acks lost-replies freeze stale-votes handover outcast second-winner ' +
      'restart-while-cut late-replies ignorant-quorum overstay leader-after-leader late-replies late half-deaf ' +
      'bridge clock-ahead',
  ),
  restarts: subject(
    'Mixes the sequences that test what a node remembers after a restart.',
    'restart-while-cut amnesia blackout unheard-winner ignorant-quorum comeback narrow-quorums second-winner ' +
      'behind amnesia half-repaired catch-up long-tail revote catch-up damage',
  ),
  windows: subject(
    'Mixes the sequences that hit operations between two of their steps.',
    'abandoned-calls cut-requests strike held-requests strike long-pause strike long-cut',
  ),
  maintenance: subject(
    'Mixes the sequences around membership changes, compactions and handovers.',
    'secession restart-idle remove-absent failed-join last-member restart-compacted restart-changed ' +
      'restart-caught-up restart-removed half-compacted outcast catch-up members behind handover',
  ),
  races: subject(
    'Plays the sequences that steer elections.',
    'second-winner stale-votes half-repaired unheard-winner stale-acks comeback half-caught-up seesaw',
  ),
};

export const MIXED = 'mixed';

/** Whether a schedule has the families of a default run. */
export function isDefaultSchedule(name: string): boolean {
  return name === MIXED || name === COMPLETE;
}

export const INDEPENDENT = 'independent';

/** The schedules through which several runs take turns. */
export const PORTFOLIO: readonly string[] = [MIXED, 'quorums', 'leaders', 'restarts', INDEPENDENT];

/**
 * Returns the position in a portfolio of the run with this `number` in its turn. The workloads repeat after `period`
 * runs, and start over with each turn.
 */
export function portfolioIndex(
  entries: number,
  { number, period }: { readonly number: number; readonly period: number },
  { turn = 1, runs = 1 }: Partial<Pick<TestOptions, 'turn' | 'runs'>>,
): number {
  const firstOfTurn = withSkips((turn - 1) * runs, entries, period === 1 ? 1 : runs);
  return (firstOfTurn + withSkips(number, entries, period)) % entries;
}

/**
 * Counts through the entries beside a cycle of workloads. If their lengths have a common divisor, some pairs of entry
 * and workload would never meet, so one entry is skipped each time that the pairs would repeat.
 */
function withSkips(position: number, entries: number, cycle: number): number {
  let repeatsAfter = entries;
  while (repeatsAfter % cycle !== 0) repeatsAfter += entries;
  const allPairsMeet = repeatsAfter === entries * cycle;
  return allPairsMeet ? position : position + Math.floor(position / repeatsAfter);
}

/** Draws the load of a run with rounds. Their decisive moments are short, so many clients compete for few keys. */
export function loadOf(random: Random) {
  return { perNode: 4, rate: ROUNDS_RATE, keys: 2, together: random.pick([1, 3]), rereads: true as const };
}

/** The load of a run with rounds in which `served` nodes have clients. `isAsked` means that --concurrency is set. */
export function contendedLoad(plan: Plan, { crowdsTransactions }: TargetTraits, served: number, isAsked: boolean) {
  const { perNode, keys, ...load } = loadOf(Random.fromSeed(plan.seed).fork('load'));
  const perGroup = crowdsTransactions ? workloads[plan.workload]?.clientsPerGroup : undefined;
  const usualConcurrency = served * Math.max(perNode, Math.ceil((perGroup ?? 0) / served));
  return {
    ...(perGroup === undefined ? { keys } : {}),
    ...load,
    together: workloads[plan.workload]?.together ?? load.together,
    concurrency: isAsked ? plan.concurrency : Math.max(plan.concurrency, usualConcurrency),
  };
}
