import type { Shard, TestOptions } from '../../../src/options/test-options.js';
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

/** The schedules through which the runs of `--schedule portfolio` take turns. */
export const PORTFOLIO: readonly string[] = [MIXED, 'quorums', 'leaders', 'restarts', INDEPENDENT];

/** Up to this many runs divide `mixed`. More runs divide `complete`. */
const MOST_MIXED_PARTS = 3;
/** Each part has to start its nodes and measure a failover, so further runs do more good with other schedules. */
const MOST_COMPLETE_PARTS = 4;

/** What one of several runs plays. */
export interface Assignment {
  readonly schedule: string;
  readonly part?: Shard;
}

/** The number of a run in its turn, from 0. The workloads repeat after `period` runs, and start over with each turn. */
interface Position {
  readonly number: number;
  readonly period: number;
}

type Turn = Partial<Pick<TestOptions, 'turn' | 'runs' | 'time'>>;

/** Returns the entry of the portfolio whose turn it is. */
export function inPortfolio(entries: readonly string[], position: Position, { turn = 1, runs = 1 }: Turn): Assignment {
  const { number, period } = position;
  const { length } = entries;
  const firstOfTurn = withSkips((turn - 1) * runs, length, period === 1 ? 1 : runs);
  return { schedule: entries[(firstOfTurn + withSkips(number, length, period)) % length] ?? INDEPENDENT };
}

/**
 * Lets the runs of a batch divide one list of rounds. `further` are the entries of the portfolio after `mixed`. The
 * runs change places whenever the turns start over, so that every workload gets to meet every part.
 */
export function inDividedBatch(further: readonly string[], position: Position, options: Turn): Assignment {
  const { turn = 1, runs = 1, time } = options;
  // `complete` keeps the best sequences for last, where --time might not reach them. `mixed` goes on to the others.
  const thorough = time === undefined ? COMPLETE : MIXED;
  const turns = runs > MOST_MIXED_PARTS ? [thoroughTurn(thorough, further, runs)] : quickTurns(further, runs);
  const assignments = turns[(turn - 1) % turns.length] ?? [];
  const laps = Math.floor((turn - 1) / turns.length);
  const { length } = assignments;
  return assignments[(laps + withSkips(position.number, length, position.period)) % length] ?? { schedule: MIXED };
}

/** A few runs divide a default run, and leave the further schedules to the next turns. */
function quickTurns(further: readonly string[], runs: number): readonly (readonly Assignment[])[] {
  const turnAt = (turn: number): readonly Assignment[] =>
    Array.from({ length: runs }, (_, run) => ({ schedule: further[(turn * runs + run) % further.length] ?? MIXED }));
  const later = Array.from({ length: Math.ceil(further.length / runs) }, (_, turn) => turnAt(turn));
  return [inParts(MIXED, runs), ...later];
}

/** Many runs play every sequence in every turn. Independent faults follow, and then the subjects repeat sequences. */
function thoroughTurn(divided: string, further: readonly string[], runs: number): readonly Assignment[] {
  const independent = further.filter((name) => name === INDEPENDENT);
  const subjects = further.filter((name) => name !== INDEPENDENT);
  const parts = inParts(divided, Math.min(MOST_COMPLETE_PARTS, runs - independent.length));
  const others = [...independent, ...subjects].map((schedule) => ({ schedule }));
  return [...parts, ...others].slice(0, runs);
}

function inParts(schedule: string, of: number): readonly Assignment[] {
  return Array.from({ length: of }, (_, index) => ({ schedule, part: { part: index + 1, of } }));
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
